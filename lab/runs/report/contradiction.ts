/** What a report draws of a wrong history of clients. */

import type { ShownCall } from '../../../protocol/client-history.ts';
import type { InjectedFault } from '../../../story/outcome.ts';
import type { Trial } from '../trial/run-trial.ts';

/** The calls that contradict each other, and the last faults before the end of them. Times are in ms since the start. */
export interface ReportedContradiction {
  readonly calls: readonly ShownCall[];
  readonly faults: readonly Pick<InjectedFault, 'what' | 'atMs' | 'untilMs'>[];
}

const faultsMax = 8;

/** Returns the contradiction for which a trial has failed first, if it is one. */
export function contradictionOf({ reasons, violations, faults }: Trial): ReportedContradiction | undefined {
  const { calls, atMs = 0 } = violations.find(({ invariant }) => invariant === reasons[0]?.group) ?? {};
  return calls && { calls, faults: faults.filter((one) => one.atMs <= atMs).slice(-faultsMax) };
}
