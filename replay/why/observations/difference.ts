/** What a failing run has and healthy ones lack, and the other way round. */

import type { RunFacts } from '../facts/run-facts.ts';
import { compareContainers } from './container-differences.ts';
import { compareObjects } from './object-differences.ts';
import { type Period, weights } from './observation.ts';
import { type ObservationTotal, totalsOf } from './run-observations.ts';

/** The runs that a failing one is compared with. */
export interface ComparedRuns {
  /** Without the trigger, each with another seed. What only some of them have is chance. */
  readonly healthy: readonly RunFacts[];
  /** Without one of the other causes. */
  readonly otherFixes: readonly RunFacts[];
  /** Without something harmless. What they lack is not part of the failure. */
  readonly failing: readonly RunFacts[];
}

// What both runs have differs if it is this many times as frequent or as long in one, and longer by this many ms.
const leastFactor = 3;
const leastAddedMs = 10_000;
// A state that ends sooner than this many ms is only a step on the way.
const leastStateMs = 3000;
const leastProblemMs = 500;

type Amount = Pick<ObservationTotal, 'count' | 'lastedMs' | 'lastMs' | 'toMs' | 'weight'>;

/** Returns whether one run has clearly more of something than another. */
function exceeds(own: Amount | undefined, other: Amount | undefined): boolean {
  if (own === undefined) return false;
  if (own.toMs === undefined) return own.count > leastFactor * (other?.count ?? 0);
  if (other === undefined)
    return own.lastedMs >= (own.weight >= weights.problem ? leastProblemMs : leastStateMs) || own.lastMs === Infinity;
  return own.lastedMs > leastFactor * other.lastedMs && own.lastedMs - other.lastedMs >= leastAddedMs;
}

/** Compares runs from the first cause to the end of a symptom. The objects are compared at `atMs`. */
export function findDifferences(facts: RunFacts, runs: ComparedRuns, period: Period, atMs: number): ObservationTotal[] {
  const { healthy, otherFixes, failing } = runs;
  const [fixed] = healthy;
  if (fixed === undefined) return [];
  const totalIn = (run: RunFacts, key: string) => totalsOf(run, period).get(key);
  const added = [...totalsOf(facts, period)].flatMap(([key, own]) => {
    if (failing.some((run) => totalIn(run, key) === undefined)) return [];
    const isLackedBy = (run: RunFacts) => exceeds(own, totalIn(run, key));
    if (healthy.every(isLackedBy)) return own;
    // What another cause has done long ago, it would have done in any run.
    const isLasting = own.weight >= weights.problem && own.lastMs >= atMs - recentMs;
    return isLasting && otherFixes.some(isLackedBy) ? { ...own, weight: own.weight - 1 } : [];
  });
  const missing = [...totalsOf(fixed, period)].flatMap(([key, total]): ObservationTotal[] => {
    const isMissing =
      total.code === 'event' &&
      total.weight < weights.problem &&
      healthy.every((run) => totalIn(run, key) !== undefined) &&
      [facts, ...failing].every((run) => totalIn(run, key) === undefined);
    return isMissing
      ? [{ ...total, code: 'missing', origin: undefined, text: `Only in the healthy run: ${total.text}` }]
      : [];
  });
  const objects = compareObjects(facts, healthy, failing, atMs);
  return [...added, ...missing, ...objects, ...compareContainers(facts, healthy, atMs)];
}

/** How long before a symptom a warning still counts, in ms. */
const recentMs = 60_000;

/** Returns what is wrong or keeps happening around a symptom, in its run and in all of some reruns. */
export function findProblems(facts: RunFacts, reruns: readonly RunFacts[], symptom: Period): ObservationTotal[] {
  const period = { fromMs: Math.max(facts.setUpEndMs, symptom.fromMs - recentMs), toMs: symptom.toMs };
  return [...totalsOf(facts, period, 0)].flatMap(([key, total]) => {
    const isState = total.toMs !== undefined;
    const isPresent = !isState || (total.lastMs >= symptom.fromMs && total.lastedMs >= leastStateMs);
    const isShared = reruns.every((run) => totalsOf(run, period).has(key));
    // Only a comparison tells whether the state of a component is unusual.
    return total.code !== 'component' && total.weight >= weights.notable && isPresent && isShared ? total : [];
  });
}
