/**
 * Preemption: the choice of the node and of the fewest pods with lower priority to evict for a pod that fits on no
 * node.
 */

import { ownField } from '../../../protocol/copy-object.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { PodDisruptionBudget } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { addPodToNode, nodesInOrder, removePodFromNode } from './cache.ts';
import { noClaims } from './devices/unused-claim.ts';
import { fitErrorMessage } from './fit-error.ts';
import type { NodeInfo, PodInfo } from './node-pods.ts';
import { type Nominations, withNominated } from './nominations.ts';
import type { FilterRefusal, SchedulingContext } from './plugin.ts';
import { preFilter, refusalOf } from './select-node.ts';

/** A node and the pods to evict from it. */
export interface Eviction {
  readonly node: string;
  /** The pods to evict, the most important first. */
  readonly victims: readonly PodInfo[];
  /** The number of victims whose eviction violates a disruption budget. */
  readonly violations: number;
}

/** The result of preemption. */
export interface Preemption {
  readonly eviction: Eviction | undefined;
  /** The reason why there is no eviction, or ''. */
  readonly message: string;
  /** The node that the pod waits for, '' for none, or undefined if it still waits for the same one. */
  readonly nominated: string | undefined;
}

const notHelpful = { reasons: ['Preemption is not helpful for scheduling'] };
const noVictims = { reasons: ['No preemption victims found for incoming pod'] };

/** The minCandidateNodesPercentage and minCandidateNodesAbsolute of kube-scheduler's DefaultPreemption. */
const candidatesMinPercentage = 10;
const candidatesMin = 100;

/**
 * Decides which pods to evict for a pod that every node refused. Disruption budgets are respected if possible.
 * `aboutClaims` is what the plugin DynamicResources says, which comes first.
 */
export function preempt(
  candidate: SchedulingContext,
  refusals: ReadonlyMap<string, FilterRefusal>,
  nominations: Nominations,
  budgets: readonly PodDisruptionBudget[],
  random: () => number,
  aboutClaims = noClaims,
): Preemption {
  // DynamicResources has no state if a plugin before it refuses the pod on all nodes.
  if ([...refusals.values()].some(({ isOfPod, plugin }) => isOfPod && plugin !== 'DynamicResources'))
    return { eviction: undefined, message: 'not found', nominated: undefined };
  const ineligible = ineligibilityReason(candidate, refusals);
  if (ineligible !== undefined)
    return { eviction: undefined, message: `${aboutClaims}, preemption: ${ineligible}`, nominated: undefined };
  const reasons = new Map<string, { reasons: readonly string[] }>();
  const candidates: NodeInfo[] = [];
  for (const node of nodesInOrder(candidate.cache)) {
    if (refusals.get(node.name)?.isResolvable === true) candidates.push(node);
    else reasons.set(node.name, notHelpful);
  }
  const found: Eviction[] = [];
  const candidateCount = Math.min(
    candidates.length,
    Math.max(candidatesMin, Math.floor((candidates.length * candidatesMinPercentage) / 100)),
  );
  const start = candidates.length === 0 ? 0 : Math.floor(random() * candidates.length);
  const isEnough = () => found.length >= candidateCount && found.some(({ violations }) => violations === 0);
  for (let i = 0; i < candidates.length && !isEnough(); i++) {
    const node = candidates[(start + i) % candidates.length] as NodeInfo;
    const outcome = selectVictims(candidate, node, nominations, budgets);
    if ('victims' in outcome) found.push(outcome);
    else reasons.set(node.name, outcome);
  }
  const eviction = pickEviction(found);
  if (eviction !== undefined) return { eviction, message: '', nominated: eviction.node };
  const message = `${aboutClaims}, preemption: ${fitErrorMessage(reasons.size, reasons)}`;
  return { eviction: undefined, message, nominated: '' };
}

/** Returns why a pod may not preempt others: its policy forbids it, or its earlier victims are still terminating. */
function ineligibilityReason(
  { pod, needs, cache }: SchedulingContext,
  refusals: ReadonlyMap<string, FilterRefusal>,
): string | undefined {
  if (pod.spec.preemptionPolicy === 'Never') return 'not eligible due to preemptionPolicy=Never.';
  const name = pod.status?.nominatedNodeName;
  const node = name ? cache.nodes.get(name) : undefined;
  // If its nominated node can no longer help, the pod may preempt on other nodes.
  if (node === undefined || refusals.get(node.name)?.isResolvable === false) return undefined;
  for (const other of node.pods.values()) {
    const isLeaving = other.pod.metadata.deletionTimestamp !== undefined && other.needs.priority < needs.priority;
    if (isLeaving && wasPreempted(other.pod)) return 'not eligible due to a terminating pod on the nominated node.';
  }
  return undefined;
}

function wasPreempted({ status }: PodInfo['pod']): boolean {
  return (status?.conditions ?? []).some(
    ({ type, status, reason }) =>
      type === 'DisruptionTarget' && status === 'True' && reason === 'PreemptionByScheduler',
  );
}

/**
 * Removes all pods of lower priority. If the pod then fits, it adds back as many as possible: first those that are
 * protected by budgets, and within each group the most important first.
 */
function selectVictims(
  candidate: SchedulingContext,
  node: NodeInfo,
  nominations: Nominations,
  budgets: readonly PodDisruptionBudget[],
): Eviction | { reasons: readonly string[] } {
  const { cache, needs, pod } = candidate;
  const lowerPriority = [...node.pods.values()]
    .filter((other) => other.needs.priority < needs.priority)
    .sort(byImportance);
  if (lowerPriority.length === 0) return noVictims;
  const refusal = () => {
    try {
      return withNominated(cache, nominations, node, pod, needs.priority, () => refusalOf(preFilter(candidate), node));
    } catch (error) {
      // The scheduler goes on after the error of a plugin, so it needs all its pods back.
      for (const other of lowerPriority) if (!node.pods.has(other.key)) addPodToNode(cache, other);
      throw error;
    }
  };
  for (const other of lowerPriority) removePodFromNode(cache, other);
  const finalRefusal = refusal();
  const protectedSet = protectedPods(finalRefusal === undefined ? lowerPriority : [], budgets);
  const victims: PodInfo[] = [];
  for (const other of [...protectedSet, ...lowerPriority.filter((one) => !protectedSet.has(one))]) {
    addPodToNode(cache, other);
    if (finalRefusal !== undefined || refusal() === undefined) continue;
    removePodFromNode(cache, other);
    victims.push(other);
  }
  // The cache must be as it was before.
  for (const victim of victims) addPodToNode(cache, victim);
  const violations = victims.filter((victim) => protectedSet.has(victim)).length;
  return finalRefusal ?? { node: node.name, victims: victims.sort(byImportance), violations };
}

/** Compares pods by priority, the highest first, then by start time, the earliest first. */
function byImportance(a: PodInfo, b: PodInfo): number {
  return b.needs.priority - a.needs.priority || startOf(a) - startOf(b) || (a.key < b.key ? -1 : 1);
}

function startOf({ pod }: PodInfo): number {
  const time = pod.status?.startTime;
  return time === undefined ? Number.POSITIVE_INFINITY : fromRfc3339(time);
}

/**
 * Returns the best eviction. These criteria count in order: the fewest violated budgets, the lowest priority of the
 * most important victim, the lowest sum of priorities, the fewest victims, the latest start time, and the position in
 * the list.
 */
function pickEviction(found: readonly Eviction[]): Eviction | undefined {
  let best: Eviction | undefined;
  let bestRank: readonly number[] = [];
  for (const eviction of found) {
    const rank = rankOf(eviction);
    if (best !== undefined && !isBetter(rank, bestRank)) continue;
    best = eviction;
    bestRank = rank;
  }
  return best;
}

/**
 * The offset for priorities, which can be negative. With it, more victims never have a lower sum (as in
 * kube-scheduler).
 */
const priorityShift = 2 ** 31;

function rankOf({ victims, violations }: Eviction): readonly number[] {
  const [first] = victims;
  if (first === undefined) return [0, Number.NEGATIVE_INFINITY, 0, 0, 0];
  const sum = victims.reduce((total, { needs }) => total + needs.priority + priorityShift, 0);
  const highest = victims.filter(({ needs }) => needs.priority === first.needs.priority);
  const earliest = highest.reduce((time, pod) => Math.min(time, startOf(pod)), Number.POSITIVE_INFINITY);
  return [violations, first.needs.priority, sum, victims.length, -earliest];
}

function isBetter(a: readonly number[], b: readonly number[]): boolean {
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return (a[i] as number) < (b[i] as number);
  }
  return false;
}

/** Parses the selector of a budget once, because it is compared with the pods of every node. */
const selectorOf = memoizeByObject(({ spec }: PodDisruptionBudget) => selectorFromLabelSelector(spec?.selector));

/**
 * Returns the pods whose eviction would violate a budget, if all pods were evicted in this order
 * (`filterPodsWithPDBViolation`).
 */
function protectedPods(pods: readonly PodInfo[], budgets: readonly PodDisruptionBudget[]): Set<PodInfo> {
  const protectedSet = new Set<PodInfo>();
  for (const budget of budgets) {
    const { disruptedPods = {}, disruptionsAllowed = 0 } = budget.status ?? {};
    const selector = selectorOf(budget);
    // An empty selector selects no pod for the scheduler, but all pods for an eviction.
    if (selector.requirements.length === 0) continue;
    const own = pods.filter(
      ({ pod: { metadata } }) =>
        metadata.namespace === budget.metadata.namespace &&
        ownField(disruptedPods, metadata.name) === undefined &&
        matchesLabels(selector, metadata.labels),
    );
    for (const pod of own.slice(Math.max(0, disruptionsAllowed))) protectedSet.add(pod);
  }
  // The result keeps the order of `pods`.
  return new Set(pods.filter((pod) => protectedSet.has(pod)));
}
