/** The selection of a node for one pod: filters, then scores, then the node with the best score. */

import { nodesInOrder } from './cache.ts';
import type { NodeInfo } from './node-pods.ts';
import { type Nominations, withNominated } from './nominations.ts';
import type { FilterRefusal, NodeFilter, NodesToScore, SchedulingContext } from './plugin.ts';
import { profile } from './profile.ts';

/** The result of a search that found no node, with the reason for each node. */
export interface FitError {
  node: undefined;
  refusals: ReadonlyMap<string, FilterRefusal>;
  nodeCount: number;
}

/** The result of a search. */
export type SearchResult = { node: string; feasible: number; evaluated: number } | FitError;

/** The position of the search among the nodes, kept from pod to pod. */
export interface SearchPosition {
  /** The setting `percentageOfNodesToScore`. With 0, the size of the cluster decides. */
  percentage: number;
  /** The index at which the next search starts, so that every node gets its turn. */
  next: number;
}

/** Selects the best node for a pod. `random` returns numbers in [0, 1) and decides between equal nodes. */
export function selectNode(
  candidate: SchedulingContext,
  nominations: Nominations,
  sweep: SearchPosition,
  random: () => number,
): SearchResult {
  const order = nodesInOrder(candidate.cache);
  const refusals = new Map<string, FilterRefusal>();
  const nodes = findFeasible(candidate, nominations, nodesToCheck(candidate, order), sweep, refusals);
  const feasible = nodes.entries.length;
  if (feasible === 0) return { node: undefined, refusals, nodeCount: order.length };
  const evaluated = feasible + refusals.size;
  const [only] = nodes.entries;
  if (feasible === 1 && only !== undefined) return { node: only.name, feasible, evaluated };
  return { node: selectBest(nodes.entries, scoreNodes(candidate, nodes), random), feasible, evaluated };
}

/** Returns the nodes to check: all of them, or only those that the pod names. If its terms conflict, none can fit. */
function nodesToCheck({ needs, cache }: SchedulingContext, order: readonly NodeInfo[]): readonly NodeInfo[] {
  const { names } = needs.nodes;
  if (names === undefined || names.length === 0) return order;
  return names.flatMap((name) => cache.nodes.get(name) ?? []).filter(({ node }) => node !== undefined);
}

/** Prepares the filters of all plugins for a pod. */
export function preFilter(candidate: SchedulingContext): NodeFilter[] {
  const ready: NodeFilter[] = [];
  for (const plugin of candidate.plugins ?? profile) {
    const filter = plugin.filter?.(candidate);
    if (typeof filter === 'function') ready.push(filter);
    else if (filter !== undefined) return [() => filter];
  }
  return ready;
}

/** Runs the filters on a node, and returns the first refusal. */
export function refusalOf(
  filters: readonly NodeFilter[],
  node: NodeInfo,
  place = node.place,
): FilterRefusal | undefined {
  for (const filter of filters) {
    const refusal = filter(node, place);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function findFeasible(
  candidate: SchedulingContext,
  nominations: Nominations,
  order: readonly NodeInfo[],
  sweep: SearchPosition,
  refusals: Map<string, FilterRefusal>,
): NodesToScore {
  const enoughNodes = nodesToFind(order.length, sweep.percentage);
  const filters = preFilter(candidate);
  const nominated = nominatedNode(candidate, filters, nominations);
  if (nominated !== undefined) return { entries: [nominated], places: [nominated.place] };
  const entries: NodeInfo[] = [];
  const places: number[] = [];
  const { byNode } = nominations;
  const checksAll = order === nodesInOrder(candidate.cache);
  let next = order.length === 0 ? 0 : sweep.next % order.length;
  for (let checked = 0; checked < order.length && entries.length < enoughNodes; checked++) {
    const node = order[next] as NodeInfo;
    const place = checksAll ? next : node.place;
    next = next + 1 === order.length ? 0 : next + 1;
    const isNominated = byNode.size > 0 && byNode.has(node.name);
    const refusal = isNominated
      ? refusalWithNominated(candidate, filters, node, nominations)
      : refusalOf(filters, node, place);
    if (refusal === undefined) {
      entries.push(node);
      places.push(place);
    } else refusals.set(node.name, refusal);
  }
  sweep.next = next;
  return { entries, places };
}

/** Returns the nominated node of a pod if it fits. It is checked first, and other nodes only if it does not fit. */
function nominatedNode(
  { pod, cache, needs }: SchedulingContext,
  filters: readonly NodeFilter[],
  nominations: Nominations,
): NodeInfo | undefined {
  const name =
    pod.status?.nominatedNodeName || nominations.byPod.get(`${pod.metadata.namespace}/${pod.metadata.name}`)?.node;
  const node = name === undefined ? undefined : cache.nodes.get(name);
  if (node?.node === undefined) return undefined;
  const refusal = withNominated(cache, nominations, node, pod, needs.priority, () => refusalOf(filters, node));
  return refusal === undefined ? node : undefined;
}

/** Checks a node with and without the pods nominated for it (of no lower priority). It must fit in both cases. */
function refusalWithNominated(
  candidate: SchedulingContext,
  filters: readonly NodeFilter[],
  node: NodeInfo,
  nominations: Nominations,
): FilterRefusal | undefined {
  const { cache, pod, needs } = candidate;
  const withThem = withNominated(cache, nominations, node, pod, needs.priority, () =>
    refusalOf(preFilter(candidate), node),
  );
  return withThem ?? refusalOf(filters, node);
}

/** The least number of feasible nodes that kube-scheduler looks for, and the least percentage in a large cluster. */
const feasibleMin = 100;
const percentageMin = 5;

/** Returns how many feasible nodes are enough: all in a small cluster, and from 50 % down to 5 % in a larger one. */
export function nodesToFind(nodeCount: number, percentage: number): number {
  if (nodeCount < feasibleMin) return nodeCount;
  const adaptive = Math.max(percentageMin, 50 - Math.floor(nodeCount / 125));
  const percent = percentage > 0 ? percentage : adaptive;
  return percent >= 100 ? nodeCount : Math.max(feasibleMin, Math.floor((nodeCount * percent) / 100));
}

/** Returns the weighted sum of all plugins' scores for each node. */
export function scoreNodes(candidate: SchedulingContext, nodes: NodesToScore): Float64Array {
  const totals = new Float64Array(nodes.entries.length);
  for (const plugin of candidate.plugins ?? profile) {
    const scores = plugin.score?.(candidate, nodes);
    if (scores === undefined) continue;
    const { weight } = plugin;
    for (let i = 0; i < totals.length; i++) totals[i] = (totals[i] as number) + (scores[i] as number) * weight;
  }
  return totals;
}

/** Returns a node with the highest score. Each of several such nodes has the same probability. */
function selectBest(nodes: readonly NodeInfo[], scores: Float64Array, random: () => number): string {
  let best = nodes[0] as NodeInfo;
  let highest = scores[0] ?? 0;
  let ties = 1;
  for (let i = 1; i < nodes.length; i++) {
    const score = scores[i] ?? 0;
    if (score > highest) {
      best = nodes[i] as NodeInfo;
      highest = score;
      ties = 1;
    } else if (score === highest) {
      ties += 1;
      if (Math.floor(random() * ties) === 0) best = nodes[i] as NodeInfo;
    }
  }
  return best.name;
}
