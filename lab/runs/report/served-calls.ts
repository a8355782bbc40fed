/** What a report draws of the calls of clients over a whole run. */

import type { CallRates, InjectedFault, WriteGap } from '../../../story/outcome.ts';
import type { Trial } from '../trial/run-trial.ts';

/** Times are in ms since the start. */
export interface ReportedCalls extends CallRates {
  readonly faults: readonly Pick<InjectedFault, 'what' | 'atMs' | 'untilMs'>[];
  readonly longestGap: WriteGap | undefined;
}

/** Returns the calls of a trial that has failed, if it has clients. */
export function servedCallsOf({ clients, faults }: Trial): ReportedCalls | undefined {
  return clients?.rates && { ...clients.rates, faults, longestGap: clients.longestGap };
}
