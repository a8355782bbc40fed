/** The limits of Troupe that may have caused a finding. They turn it into a question, and never remove it. */

import { takenAsCrash } from '../../../protocol/assumptions.ts';
import { type DistinctFailure, isOutage } from './distinct-failures.ts';
import { kindOf } from './fault-kinds.ts';

const noKeepAlives =
  'Go programs send no TCP keep-alives here, so one that waits for a peer without a timeout never notices its power cut';

/** Returns a sentence for each limit. A panic is the program's own. */
export function doubtsAbout({ reason, trial, candidate }: DistinctFailure): string[] {
  const { assumptions = [], histories = [], crashLogs = [] } = trial;
  if (histories.some(({ panics = [] }) => panics.length > 0)) return [];
  const crashes = assumptions.flatMap(({ text }) => text.split('; ')).filter((one) => one.includes(takenAsCrash));
  const servers = new Set(histories.flatMap(({ pod, hasClients }) => (hasClients ? [] : pod)));
  const hasGoPeers = servers.size > 1 && assumptions.some(({ name }) => name === 'go');
  const isHanging = isOutage(reason) && crashLogs.length === 0;
  const hasPowerCut = candidate.schedule.some(({ act }) => kindOf(act) === 'power-cut');
  return hasGoPeers && isHanging && hasPowerCut ? [...crashes, noKeepAlives] : crashes;
}
