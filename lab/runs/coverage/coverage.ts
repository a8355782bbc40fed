/** Transition coverage: how often each transition of each statechart was taken, as plain data that can be added up. */

import type { Engine } from '../../../engine/engine.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';

/**
 * For each kind of actor, how often each transition of its chart was taken, by the number of the transition.
 *
 * `outlineOf` returns the names of these numbers, and the states that each transition enters. The first number is the
 * start of the chart, so it counts the actors of that kind. Zeros at the end are left out.
 */
export type Coverage = Readonly<Record<string, readonly number[]>>;

/** Reads the coverage of a run at its end. It records nothing, since the charts count by themselves. */
export class CoverageObserver implements RunObserver {
  coverage: Coverage = {};

  begin(): object {
    return {};
  }

  end(engine: Engine): void {
    this.coverage = coverageOf(engine);
  }
}

/** Returns the coverage of a run until now. */
export function coverageOf(engine: Engine): Coverage {
  const coverage: Record<string, number[]> = {};
  for (const [kind, passageCounts] of engine.transitionCounts()) {
    const taken: number[] = [];
    for (const passage of passageCounts) {
      if (passage.from === '') addToCount(taken, 0, passage.count);
      for (const number of passage.transitions) addToCount(taken, number, passage.count);
    }
    if (taken.length > 0) coverage[kind] = taken;
  }
  return coverage;
}

/** Adds up the coverage of several runs. */
export function addCoverage(all: Iterable<Coverage>): Coverage {
  const sum: Record<string, number[]> = {};
  for (const coverage of all) {
    for (const [kind, taken] of Object.entries(coverage)) {
      sum[kind] ??= [];
      for (const [number, times] of taken.entries()) addToCount(sum[kind], number, times);
    }
  }
  return sum;
}

/** Fills gaps with zeros, since the list is written as JSON. */
function addToCount(counts: number[], at: number, by: number): void {
  if (by === 0) return;
  while (counts.length <= at) counts.push(0);
  counts[at] = (counts[at] ?? 0) + by;
}
