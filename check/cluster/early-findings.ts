/** Announces each finding as soon as it is certain, while the runs go on. */

import { titleOf } from '../dump/simulated-copy.ts';
import { acceptanceOf, isProvidersConcern, scenarioOf } from './cluster-findings.ts';
import type { ClusterProblem, RehearsalFacts } from './copy-run.ts';
import type { Rehearsal } from './rehearsal.ts';
import { describeProblem } from './wording.ts';

/** Returns a function that passes on the headline of each new finding among some problems. */
export function announcerOf(
  { copy }: Rehearsal,
  accepted: RehearsalFacts['accepted'],
  announce: ((headline: string) => void) | undefined,
) {
  const reasonFor = acceptanceOf(copy, accepted);
  const known = new Set<string>();
  return (problems: readonly ClusterProblem[]): void => {
    for (const problem of problems) {
      const key = `${scenarioOf(problem)} ${problem.workload.kind} ${titleOf(problem.workload)}`;
      if (known.has(key) || problem.caveat || isProvidersConcern(problem) || reasonFor(problem) !== undefined) continue;
      known.add(key);
      announce?.(describeProblem(problem).headline);
    }
  };
}

/** Returns whether a problem of an unfinished run is over. A pod that is Pending or starting may yet be ready in time. */
export function isSettled({ blocker, gap, pending }: ClusterProblem): boolean {
  if (blocker !== undefined) return true;
  return gap !== undefined && !gap.isLasting && (pending === undefined || pending.node !== undefined);
}
