/** What Troupe hears from inside a Node.js process. */

import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import type { RaisedError } from '../process/panics.ts';
import type { ValueChanges } from './statecharts/value-changes.ts';

export interface ProgramReports {
  /** The first timer that lasts so long. */
  timer(ms: number): void;
  /** The changes of the contexts of its XState actors. */
  contexts(changes: ValueChanges): void;
  statechart(step: StatechartStep): void;
  /** An exception that nothing has caught. */
  panic(panic: RaisedError): void;
  /** Something that is not simulated. */
  omit(what: string): void;
}

export type CallOf<Calls> = {
  [Name in keyof Calls]: Calls[Name] extends (...args: infer Args) => unknown ? [Name, ...Args] : never;
}[keyof Calls];

/** Where a container has the preload. No listing shows it. */
export const preloadPath = '/.troupe-preload.cjs';
/** Under this name, it fails unless the script exports an adapter. */
export const adapterPreloadPath = '/.troupe-adapter.cjs';

const timerSecondsMax = 600;

/** Returns a function that passes on each length of a timer once, in whole seconds. The search lets its faults outlast those. */
export function timerReporter(report: ProgramReports['timer']): (ms: number) => void {
  const known = new Set<number>();
  return (ms) => {
    const seconds = Math.round(ms / 1000);
    if (seconds <= 0 || seconds > timerSecondsMax || known.has(seconds)) return;
    known.add(seconds);
    report(seconds * 1000);
  };
}
