/** The plugin that spreads related pods over nodes, zones and other topologies. */

import { isEverything, matchesLabels } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { acceptsAny, matchesRequired } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import { findUntoleratedTaint } from '../../../../protocol/kubernetes/selectors/tolerations.ts';
import {
  countByPlace,
  countByTopology,
  countMatching,
  nodesInOrder,
  type SchedulerCache,
  type Topology,
  topologyOf,
} from '../cache.ts';
import { hostnameLabel } from '../labels.ts';
import { labelOf, type NodeInfo } from '../node-pods.ts';
import { type FilterRefusal, maxNodeScore, type NodesToScore, type Plugin, type SchedulingContext } from '../plugin.ts';
import { defaultConstraints, type SpreadConstraint } from '../spread.ts';
import { isSpreadChanged } from '../spread-hints.ts';

const name = 'PodTopologySpread';
const noLabel: FilterRefusal = {
  plugin: name,
  reasons: ["node(s) didn't match pod topology spread constraints (missing required label)"],
  isResolvable: false,
};
const tooSkewed: FilterRefusal = {
  plugin: name,
  reasons: ["node(s) didn't match pod topology spread constraints"],
  isResolvable: true,
};

/** The PodTopologySpread plugin. */
export const podTopologySpread: Plugin = {
  name,
  weight: 2,
  filter(candidate) {
    const hard = candidate.needs.spread.filter(({ isHard }) => isHard);
    if (hard.length === 0) return undefined;
    const limits = hard.map((constraint) => limitOf(constraint, hard, candidate));
    return (node) => {
      for (const { topologyKey, counts, most } of limits) {
        const value = labelOf(node, topologyKey);
        if (value === undefined) return noLabel;
        if ((counts.get(value) ?? 0) > most) return tooSkewed;
      }
      return undefined;
    };
  },
  score(candidate, nodes) {
    const { spread } = candidate.needs;
    const isOwn = spread.length > 0;
    const soft = isOwn
      ? spread.filter(({ isHard }) => !isHard)
      : defaultConstraints(candidate.pod, candidate.services, candidate.owners);
    return soft.length === 0 ? undefined : spreadScores(candidate, nodes, soft, isOwn);
  },
  isHelpedBy: ({ pod, needs }, event) => isSpreadChanged(pod, needs, event),
};

/** The number of pods by value of a topology, and the highest number that still allows another pod. */
interface SpreadLimit {
  topologyKey: string;
  counts: ReadonlyMap<string, number>;
  most: number;
}

function limitOf(
  constraint: SpreadConstraint,
  all: readonly SpreadConstraint[],
  candidate: SchedulingContext,
): SpreadLimit {
  const { topologyKey, match, maxSkew, minDomains } = constraint;
  const byNode = countSpread(candidate.cache, constraint);
  const counts = new Map<string, number>();
  for (const entry of nodesInOrder(candidate.cache)) {
    if (!hasAllKeys(entry, all) || !isCountedNode(constraint, candidate, entry)) continue;
    const value = labelOf(entry, topologyKey) as string;
    counts.set(value, (counts.get(value) ?? 0) + (byNode.get(entry.name) ?? 0));
  }
  let fewest = counts.size < minDomains ? 0 : Number.POSITIVE_INFINITY;
  for (const count of counts.values()) if (count < fewest) fewest = count;
  const isOfThem = matchesLabels(match.selector, candidate.pod.metadata.labels) ? 1 : 0;
  return { topologyKey, counts, most: maxSkew + fewest - isOfThem };
}

/** Counts the matching pods by node. A constraint with an empty selector counts none, though every pod matches it. */
function countSpread(cache: SchedulerCache, { match }: SpreadConstraint): ReadonlyMap<string, number> {
  return isEverything(match.selector) ? noPods : countMatching(cache, [match], true);
}

const noPods: ReadonlyMap<string, number> = new Map();

function hasAllKeys(entry: NodeInfo, constraints: readonly SpreadConstraint[]): boolean {
  for (const { topologyKey } of constraints) if (labelOf(entry, topologyKey) === undefined) return false;
  return true;
}

function isCountedNode(constraint: SpreadConstraint, { needs, pod }: SchedulingContext, entry: NodeInfo): boolean {
  if (constraint.honorsAffinity && entry.node !== undefined && !matchesRequired(needs.nodes, entry.node)) return false;
  return !constraint.honorsTaints || findUntoleratedTaint(entry.hardTaints, pod.spec.tolerations) === undefined;
}

function spreadScores(
  candidate: SchedulingContext,
  { entries, places }: NodesToScore,
  soft: readonly SpreadConstraint[],
  needsAllKeys: boolean,
): Float64Array {
  const scored = needsAllKeys ? places.filter((_, i) => hasAllKeys(entries[i] as NodeInfo, soft)) : places;
  const sums = new Float64Array(scored.length);
  for (const constraint of soft) {
    if (constraint.topologyKey === hostnameLabel) addByNode(sums, scored, candidate, constraint);
    else addByValue(sums, scored, candidate, constraint, countsFor(candidate, constraint, soft, needsAllKeys));
  }
  normalizeByFewest(sums);
  if (scored.length === places.length) return sums;
  // Nodes without one of the topologies have the score 0.
  let next = 0;
  return Float64Array.from(places, (place) => (place === scored[next] ? (sums[next++] as number) : 0));
}

/** Counts the matching pods by value of the topology. */
function countsFor(
  candidate: SchedulingContext,
  constraint: SpreadConstraint,
  soft: readonly SpreadConstraint[],
  needsAllKeys: boolean,
): ReadonlyMap<string, number> {
  const { cache } = candidate;
  const { match, topologyKey } = constraint;
  const countsAll = !needsAllKeys && !constraint.honorsTaints && acceptsAny(candidate.needs.nodes);
  if (countsAll) return countByTopology(cache, [match], true, topologyKey);
  const byValue = new Map<string, number>();
  for (const [name, count] of countSpread(cache, constraint)) {
    const entry = cache.nodes.get(name);
    if (entry?.node === undefined || (needsAllKeys && !hasAllKeys(entry, soft))) continue;
    if (!isCountedNode(constraint, candidate, entry)) continue;
    const value = labelOf(entry, topologyKey) ?? '';
    byValue.set(value, (byValue.get(value) ?? 0) + count);
  }
  return byValue;
}

/**
 * Returns the score for a number of pods. Its weight grows with the number of values, so that small topologies are not
 * outweighed.
 */
function scorer({ maxSkew }: SpreadConstraint, valueCount: number): (count: number) => number {
  const weight = Math.log(valueCount + 2);
  return (count) => count * weight + maxSkew - 1;
}

/** Adds the score of a constraint to the sums. */
function addByValue(
  sums: Float64Array,
  scored: readonly number[],
  { cache }: SchedulingContext,
  constraint: SpreadConstraint,
  counts: ReadonlyMap<string, number>,
): void {
  const topology = topologyOf(cache, constraint.topologyKey);
  const { values, valueIndexes } = topology;
  const scoreOf = scorer(constraint, countValues(topology, scored));
  const scores = values.map((value) => scoreOf(counts.get(value) ?? 0));
  for (let i = 0; i < sums.length; i++) {
    const value = valueIndexes[scored[i] as number] as number;
    if (value >= 0) sums[i] = (sums[i] as number) + (scores[value] as number);
  }
}

/** Does the same for hostnames, where each node counts its own pods. */
function addByNode(
  sums: Float64Array,
  scored: readonly number[],
  { cache }: SchedulingContext,
  constraint: SpreadConstraint,
): void {
  const { match } = constraint;
  const { valueIndexes } = topologyOf(cache, hostnameLabel);
  const counts = isEverything(match.selector) ? undefined : countByPlace(cache, [match], true);
  const scoreOf = scorer(constraint, scored.length);
  for (let i = 0; i < sums.length; i++) {
    const place = scored[i] as number;
    if ((valueIndexes[place] as number) >= 0) sums[i] = (sums[i] as number) + scoreOf(counts?.get(place) ?? 0);
  }
}

/** Returns the number of different values on some nodes. The absence of the label is one. */
function countValues({ valueIndexes, size }: Topology, places: readonly number[]): number {
  const found = new Set<number>();
  for (let i = 0; i < places.length && found.size < size; i++) found.add(valueIndexes[places[i] as number] as number);
  return found.size;
}

/** Rounds and reverses the sums, so that fewer pods have a higher score. */
function normalizeByFewest(sums: Float64Array): void {
  let fewest = Number.POSITIVE_INFINITY;
  let most = 0;
  for (let i = 0; i < sums.length; i++) {
    const sum = Math.round(sums[i] ?? 0);
    sums[i] = sum;
    if (sum < fewest) fewest = sum;
    if (sum > most) most = sum;
  }
  for (let i = 0; i < sums.length; i++) {
    sums[i] = most === 0 ? maxNodeScore : Math.floor((maxNodeScore * (most + fewest - (sums[i] ?? 0))) / most);
  }
}
