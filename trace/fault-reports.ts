/** Finds the inputs that belong to each report of a fault. Commands and stories apply a fault, and then report it by name. */

import type { EngineCommand, EngineInput, RecordedInput } from '../engine/core/engine-input.ts';
import type { FaultBoundary } from '../engine/core/faults.ts';
import { deepEqual } from '../protocol/deep-equal.ts';
import { repeatedFaultSender } from '../protocol/subjects.ts';

/** What follows within this time, in ms, is part of the same command: the clock of a live cluster moves meanwhile. */
export const atOnceMs = 20;
/** The same for a story on a live cluster, which calls each host over the network. */
export const stepMs = 1000;

const faultCommands: ReadonlySet<string> = new Set([
  ...['cut', 'fault', 'inject', 'pause', 'setClock', 'setDisk'],
  ...['crash', 'damage', 'loseNext', 'powerOff', 'resetStreams', 'restart', 'setCertificate'],
]);
/** The commands that begin or end a fault that lasts until it is healed. */
const lastingCommands: readonly string[] = ['cut', 'fault', 'inject', 'lift', 'pause', 'resume', 'setClock', 'setDisk'];
/** The injected messages of which that is not true. */
const otherMessages = /^(images|manifest|registry|traffic)\.|^(node\.shutdown|pause\.kill)$/;

/** Returns whether an input is of a kind that breaks something. Some of these kinds also heal. */
export function isFaultCommand(deed: EngineInput): boolean {
  return 'do' in deed && faultCommands.has(deed.do);
}

/** An input that is a command to the engine. */
export interface CommandInput extends RecordedInput {
  readonly deed: EngineCommand;
}

/** The report that a fault begins or ends. */
export interface FaultReport extends FaultBoundary {
  readonly what: string;
  readonly input: CommandInput;
  readonly host: string;
  readonly atMs: number;
  /** A step applies a fault to all of its targets, and then reports each. */
  readonly step: { readonly inputs: CommandInput[]; readonly reports: FaultReport[] };
}

/** Returns the inputs that have done what a report says; all of its step if the targets cannot be told apart. */
export function inputsOf(report: FaultReport): readonly CommandInput[] {
  const { inputs, reports } = report.step;
  const aimed = reports.length > 1 ? inputs.filter((input) => isAimedAt(input, report)) : [];
  if (aimed.length > 0) return aimed;
  return inputs.length === reports.length ? [inputs[reports.indexOf(report)] as CommandInput] : inputs;
}

/** Collects the reports. It handles the inputs of a trace in their order. */
export class FaultReports {
  readonly all: FaultReport[] = [];
  #unreported: { readonly input: CommandInput; readonly host: string; readonly atMs: number }[] = [];

  /** Handles an input. Returns its report, if it is one. */
  handleInput(given: RecordedInput, atMs: number, host = ''): FaultReport | undefined {
    if (!('do' in given.deed)) return undefined;
    const input = given as CommandInput;
    const { deed } = input;
    if (deed.do !== 'tellFault') {
      if (!isFaultCommand(deed) && !isLasting(deed) && deed.do !== 'powerOn') return undefined;
      const first = this.#findRepeatedReport(deed);
      if (first !== undefined) return void first.step.inputs.push(input);
      while (atMs - (this.#unreported[0]?.atMs ?? atMs) > stepMs) this.#unreported.shift();
      const early = this.#findEarlyReport(input, atMs, host);
      if (early === undefined) this.#unreported.push({ input, host, atMs });
      else early.step.inputs.push(input);
      return undefined;
    }
    const [what, boundary] = deed.args;
    const inputs = this.#take(boundary, atMs, host);
    const last = this.all.at(-1);
    const isNext =
      inputs.length === 0 &&
      isOfStory(boundary) &&
      atMs - (last?.atMs ?? 0) < gapOf(boundary) &&
      specOf(last).kind === specOf(boundary).kind;
    const step = isNext && last?.is === boundary.is && last.is !== 'end' ? last.step : { inputs, reports: [] };
    const report: FaultReport = { ...boundary, what, input, host, atMs, step };
    report.step.reports.push(report);
    this.all.push(report);
    return report;
  }

  /** A fault that outlasts a restart is sent again to the new actor. Returns the report of its beginning. */
  #findRepeatedReport(deed: EngineCommand): FaultReport | undefined {
    if (deed.do !== 'inject' || deed.args[3]?.from !== repeatedFaultSender) return undefined;
    const isSame = (other: CommandInput) => deepEqual(other.deed.args.slice(0, 3), deed.args.slice(0, 3));
    return this.all.findLast(({ is, step }) => is !== 'end' && step.inputs.some(isSame));
  }

  /** The clocks of hosts differ a little, so the report of a story can come before its input on another host. */
  #findEarlyReport(input: CommandInput, atMs: number, host: string): FaultReport | undefined {
    if (!isLasting(input.deed)) return undefined;
    const recent = this.all
      .slice(this.all.findLastIndex((one) => atMs - one.atMs >= atOnceMs) + 1)
      .filter((one) => isOfStory(one) && one.host !== host);
    return (
      recent.find(({ step }) => step.inputs.some(({ deed }) => deepEqual(deed, input.deed))) ??
      recent.find((one) => isAimedAt(input, one) && !one.step.inputs.some((other) => isAimedAt(other, one))) ??
      recent.find(({ step }) => step.inputs.length < step.reports.length)
    );
  }

  #take(boundary: FaultBoundary, atMs: number, host: string): CommandInput[] {
    // Each host reports a command, and only one reports the step of a story.
    const isOwn = (one: { host: string }) => isOfStory(boundary) || one.host === host;
    const own = this.#unreported.filter(isOwn);
    this.#unreported = this.#unreported.filter((one) => !isOwn(one));
    const gap = own.findLastIndex((one, i) => (own[i + 1]?.atMs ?? atMs) - one.atMs >= gapOf(boundary));
    const inputs = own.slice(gap + 1).map(({ input }) => input);
    if (!isOfStory(boundary)) return inputs;
    // What comes before is from earlier steps, such as a crash, that a story does not report.
    const first = inputs.findIndex(({ deed }) => isLasting(deed) && (boundary.is === 'end' || deed.do !== 'lift'));
    if (first >= 0) return inputs.slice(first);
    return boundary.fault === undefined ? [] : inputs.filter(({ deed }) => !isCrashCommand(deed));
  }
}

/** Returns whether a story has made a report. Its IDs begin with the name; those of commands have no spaces. */
export function isOfStory({ id }: FaultBoundary): boolean {
  return id.includes(' ');
}

/** Returns whether an input ends or starts processes. */
export function isCrashCommand(deed: EngineInput): boolean {
  return 'do' in deed && ['crash', 'restart', 'powerOff', 'powerOn'].includes(deed.do);
}

/** Only the reports of live clusters have the fault as data. */
function specOf(boundary: FaultBoundary | undefined): { readonly kind?: string; readonly whom?: string } {
  return boundary?.fault ?? {};
}

function isAimedAt({ deed }: CommandInput, report: FaultReport): boolean {
  return typeof deed.args[0] === 'string' && deed.args[0] === specOf(report).whom;
}

function gapOf(boundary: FaultBoundary): number {
  return isOfStory(boundary) && boundary.fault !== undefined ? stepMs : atOnceMs;
}

function isLasting(deed: EngineCommand): boolean {
  return lastingCommands.includes(deed.do) && !(deed.do === 'inject' && otherMessages.test(deed.args[1]));
}

/** Follows the address in the report that a crashed process is not restarted. It is part of the format, and never changes. */
export const staysDownMark = ' stays down';

/** Returns the address in such a report; undefined for any other. */
export function stayingDownOf(what: string): string | undefined {
  return what.endsWith(staysDownMark) ? what.slice(0, -staysDownMark.length) : undefined;
}
