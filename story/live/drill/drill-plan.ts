/** What the command of a drill shares with the thread of its runner. */

import type { Baseline } from './baseline.ts';

/** The places in `DrillPlan.signals`: whether a client has changed something, and whether the drill is to end now. */
export const drillSignals = { acted: 0, ended: 1 } as const;

/** Makes a live story a drill. */
export interface DrillPlan {
  readonly baseline: Baseline;
  /** In shared memory, since the runner blocks. */
  readonly signals: Int32Array;
}

/** Returns the plan of a drill in which nothing has happened yet. */
export function planDrill(baseline: Baseline): DrillPlan {
  return { baseline, signals: new Int32Array(new SharedArrayBuffer(8)) };
}

/** Tells the runner. */
export function signalDrill({ signals }: DrillPlan, signal: keyof typeof drillSignals): void {
  Atomics.store(signals, drillSignals[signal], 1);
}
