/** All observations of a run, and what they add up to in a period. */

import { sumOf } from '../explain/servers.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { ObjectGraph } from './object-graph.ts';
import { observeObjects } from './object-observations.ts';
import { isWithin, keyOf, type Observation, type Period } from './observation.ts';
import { observeProcesses } from './process-observations.ts';
import { observeSpread } from './spread-observations.ts';

/** The equal observations of a period. It has the words and the time of the first, or of the longest state. */
export interface ObservationTotal extends Observation {
  readonly count: number;
  /** Those of them that have exactly its words, also from before the period if that is asked for. */
  readonly repeats: readonly Observation[];
  /** For a state: how long it has lasted in the period, in all objects together. */
  readonly lastedMs: number;
  readonly lastMs: number;
}

function observationsOf(facts: RunFacts): ReadonlyMap<string, readonly Observation[]> {
  return facts.remember('observations', () => {
    const all = [...observeObjects(facts), ...observeSpread(facts), ...observeProcesses(facts)]
      .map((one) => ({ ...one, text: facts.hideSecrets(one.text) }))
      .sort((a, b) => a.fromMs - b.fromMs);
    return Map.groupBy(all, keyOf);
  });
}

export function graphOf(facts: RunFacts): ObjectGraph {
  const firstOfEach = () => [...observationsOf(facts).values()].flatMap((alike) => alike.slice(0, 1));
  return facts.remember('graph', () => new ObjectGraph(facts, firstOfEach()));
}

/** Returns what a run shows in a period, by keys that are the same in other runs. */
export function totalsOf(
  facts: RunFacts,
  period: Period,
  sinceMs = period.fromMs,
): ReadonlyMap<string, ObservationTotal> {
  return facts.remember(`totals ${period.fromMs} ${period.toMs} ${sinceMs}`, () => {
    const lengthOf = ({ fromMs, toMs = fromMs }: Observation) =>
      Math.min(toMs, period.toMs) - Math.max(fromMs, period.fromMs);
    const totals = new Map<string, ObservationTotal>();
    for (const [key, all] of observationsOf(facts)) {
      const alike = all.filter((one) => isWithin(one, period));
      if (alike.length === 0) continue;
      const told = alike.reduce((a, b) => (lengthOf(b) > 2 * lengthOf(a) ? b : a));
      const lastMs = alike.reduce((last, { fromMs, toMs = fromMs }) => Math.max(last, toMs), 0);
      const isRepeat = (one: Observation) => one.text === told.text && isWithin(one, { ...period, fromMs: sinceMs });
      const repeats = told.toMs === undefined ? all.filter(isRepeat) : [told];
      totals.set(key, {
        ...(repeats[0] as Observation),
        repeats,
        count: alike.length,
        lastedMs: sumOf(alike, lengthOf),
        lastMs,
      });
    }
    return totals;
  });
}
