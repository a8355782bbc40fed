/** Does what the reports from inside a container's Node.js processes ask for. */

import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import { logPanic, type RaisedError } from '../process/panics.ts';
import type { KernelProcess, UnchangedState } from '../process/process-state.ts';
import { ContainerContexts, type Reporter } from './container-contexts.ts';
import type { ProgramReports } from './reports.ts';
import type { ValueChanges } from './statecharts/value-changes.ts';

export interface ReportedState extends UnchangedState {
  contexts?: ContainerContexts;
}

export class ReportHandler implements ProgramReports {
  readonly #process: KernelProcess<ReportedState>;
  readonly #reporter: Reporter;

  constructor(process: KernelProcess<ReportedState>, reporter: Reporter) {
    this.#process = process;
    this.#reporter = reporter;
  }

  timer(ms: number): void {
    const { state } = this.#process;
    if (!state.timersMs.includes(ms)) state.timersMs = [...state.timersMs, ms];
  }

  contexts(changes: ValueChanges): void {
    const { state } = this.#process;
    state.contexts ??= new ContainerContexts();
    state.contexts.apply(this.#reporter, changes);
  }

  statechart(step: StatechartStep): void {
    reportStep(this.#process, this.#process.state.contexts?.note(this.#reporter, step) ?? step);
  }

  panic(panic: RaisedError): void {
    logPanic(this.#process, panic);
  }

  omit(what: string): void {
    this.#process.notSimulated(what);
  }
}

/** Lets the actors stop whose process has ended while its container goes on. */
export function stopEndedActors(process: KernelProcess<ReportedState>): void {
  process.state.contexts?.stopEnded((step) => reportStep(process, step));
}

function reportStep({ actor, input }: KernelProcess<ReportedState>, step: StatechartStep): void {
  actor.report({ type: 'statechart.stepped', pod: input.pod, ...step });
}
