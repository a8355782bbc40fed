/** Groups the shrunk findings that probably show one bug. That is a guess, so each keeps its story and is named. */

import { clientHistory } from '../../../story/invariants/cluster/clients.ts';
import { describePanic } from '../../../story/play/warnings/panics.ts';
import { withoutValues } from '../coverage/abstractions.ts';
import { describeCrash, patternOf } from '../trial/reasons.ts';
import { type DistinctFailure, hasHarmsOf, isOutage } from './distinct-failures.ts';

/** Returns the groups in the order in which they were found. Each begins with the finding that has the fewest faults. */
export function groupByBug<Finding extends DistinctFailure>(findings: readonly Finding[]): [Finding, ...Finding[]][] {
  const groups: [Finding, ...Finding[]][] = [];
  for (const finding of findings.toSorted((a, b) => a.candidate.schedule.length - b.candidate.schedule.length)) {
    const group = groups.find(([first]) => isSameBug(first, finding));
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  const firstOf = (group: readonly Finding[]) => Math.min(...group.map(({ number }) => number));
  return groups.sort((a, b) => firstOf(a) - firstOf(b));
}

function isSameBug(smaller: DistinctFailure, other: DistinctFailure): boolean {
  const reasons = [smaller.reason, other.reason];
  const areOutages = reasons.every(isOutage);
  if (areOutages && (crashOf(smaller) ?? crashOf(other)) !== undefined) return crashOf(smaller) === crashOf(other);
  if (!hasHarmsOf(other.candidate.schedule, smaller.candidate.schedule)) return false;
  if (smaller.reason.symptom === other.reason.symptom) return true;
  // Which contradiction a lost write causes, or which check notices an outage, depends on the timing.
  const areOfOneSort = areOutages || reasons.every(({ group }) => group === clientHistory.name);
  return areOfOneSort && hasHarmsOf(smaller.candidate.schedule, other.candidate.schedule);
}

/** Returns the first panic of a run with its place, or else the last words of a container that has exited. */
function crashOf({ trial: { histories = [], crashLogs = [] } }: DistinctFailure): string | undefined {
  const [panic] = histories.flatMap(({ panics = [] }) => panics);
  const crash = crashLogs.at(-1);
  const words = panic ? describePanic(panic) : crash && describeCrash(crash);
  return words && withoutValues(patternOf(words));
}
