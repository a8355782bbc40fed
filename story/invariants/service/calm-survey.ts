/** Asks the clients of a run without faults for every call, until it is known what each server serves. A round takes a second. */

import type { CallTarget } from '../../../protocol/client-events.ts';
import type { ClientRun } from '../clients/client-run.ts';
import { allTargets, requestsAmong } from './final-calls.ts';

/** The rounds after the first write in which all calls are made. The early ones come before most defects, and the last after a slow start. */
const wholeRounds = [0, 1, 2, 4, 16, 50, 52];
const lastRound = 55;
/** How many rounds may pass without a write. */
const idleRoundsMax = 180;

export class CalmSurvey {
  #round = 0;
  #idleRounds = 0;

  isOver(runs: Iterable<ClientRun>): boolean {
    const isKnown = ({ history, table: { roles } }: ClientRun) =>
      allTargets(history.setup).every((target) => roles.isShared(target) && roles.hasServed(target));
    return this.#idleRounds > idleRoundsMax || this.#round > lastRound || (this.#round > 0 && [...runs].every(isKnown));
  }

  /** Returns the calls of the next round, by the address of the clients. */
  nextRequests(runs: ReadonlyMap<string, ClientRun>): [string, CallTarget[]][] {
    const hasWritten = ({ table }: ClientRun) => table.attempts.some(({ isWrite, problem }) => isWrite && !problem);
    if (![...runs.values()].some(hasWritten)) {
      this.#idleRounds++;
      return [];
    }
    const round = this.#round++;
    const isDue = ({ name }: CallTarget) => name === 'maintain' || wholeRounds.includes(round);
    return [...runs].map(([address, { history }]) => [
      address,
      requestsAmong(allTargets(history.setup).filter(isDue), round),
    ]);
  }
}
