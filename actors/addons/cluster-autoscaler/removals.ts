/** The removal of nodes that were not needed for long enough, as many at a time as may go. */

import { isMirror } from '../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { byteCount, cpuMilli } from '../../../protocol/kubernetes/quantity.ts';
import type { Node, PodDisruptionBudget } from '../../../protocol/objects.ts';
import type { NodeInfo } from '../../control-plane/scheduler/node-pods.ts';
import { type DrainContext, podsToMove } from './drainability.ts';
import type { Effect } from './effects.ts';
import type { GroupState } from './group-states.ts';
import { type Clock, readinessOf } from './readiness.ts';
import {
  findUnneeded,
  ineligibility,
  isProtected,
  type ScaleDownCandidate,
  type UnneededNode,
  type UnremovableReason,
  utilizationOf,
} from './scale-down.ts';
import type { Snapshot } from './snapshot.ts';
import type { ClusterAutoscalerState } from './state.ts';
import { candidateTaint, deletionTaint, isDaemonPod } from './templates.ts';

/** Finds the nodes that are not needed, and removes those that were not for long enough. */
export function removeUnneeded(
  state: ClusterAutoscalerState,
  snapshot: Snapshot,
  states: readonly GroupState[],
  clock: Clock,
  waitsForPods: boolean,
  effects: Effect[],
): void {
  const { config } = state.input;
  const now = clock.monotonicMs;
  const infos = new Map([...snapshot.cache.nodes].map(([name, info]) => [name, { ...info, pods: new Map(info.pods) }]));
  const unneeded = unneededNodes(state, snapshot, states, clock);
  const since = state.unneeded;
  state.unneeded = new Map(unneeded.map(({ node }) => [node.metadata.name, since.get(node.metadata.name) ?? now]));
  const isResting =
    waitsForPods ||
    state.lastGrowthMs + config['scale-down-delay-after-add'] > now ||
    state.lastFailureMs + config['scale-down-delay-after-failure'] > now ||
    state.lastRemovalMs + config['scale-down-delay-after-delete'] > now;
  for (const { node, group, podsToMove } of isResting ? [] : nodesToRemove(state, unneeded, states, now)) {
    const { name } = node.metadata;
    const isEmpty = podsToMove.length === 0;
    const info = infos.get(name) as NodeInfo;
    const { cpu, memory, gpus, claimed, resource, share } = utilizationOf(info, state.devices, config, clock.nowMs);
    const utilization = `{${cpu} ${memory} ${gpus} ${claimed} ${resource} ${share}}`;
    const pods = podsToMove.map(({ metadata }) => metadata.name).join(',');
    const message = isEmpty
      ? `Scale-down: removing empty node "${name}"`
      : `Scale-down: removing node ${name}, utilization: ${utilization}, pods to reschedule: ${pods}`;
    effects.push({ do: 'report', type: 'Normal', reason: isEmpty ? 'ScaleDownEmpty' : 'ScaleDown', message });
    effects.push({ do: 'remove', node, isEmpty });
    state.removals.set(name, { group: group.name, isEmpty });
    state.lastRemovalMs = now;
  }
  markCandidates(state, states, effects);
}

/** Returns what the rules look at when pods are moved. */
export function drainContextOf(state: ClusterAutoscalerState, nowMs: number): DrainContext {
  const budgets = [...state.budgets.objects.values()].map((budget: PodDisruptionBudget) => ({
    budget,
    allowed: budget.status?.disruptionsAllowed ?? 0,
  }));
  return { controllers: state.controllers, budgets, config: state.input.config, nowMs };
}

function unneededNodes(
  state: ClusterAutoscalerState,
  snapshot: Snapshot,
  states: readonly GroupState[],
  { nowMs, monotonicMs }: Clock,
): UnneededNode[] {
  const { config } = state.input;
  const context = drainContextOf(state, nowMs);
  const infoOf = ({ node }: { node: Node }) => snapshot.cache.nodes.get(node.metadata.name);
  const isThere = (one: { node: Node }) =>
    infoOf(one)?.node !== undefined && !state.removals.has(one.node.metadata.name);
  const shrinkable = states.filter(({ group }) => group.size > group.minSize);
  const candidates = shrinkable.flatMap(({ group, registered }) => registered.map((node) => ({ node, group })));
  const present = candidates.filter(isThere);
  for (const [name, untilMs] of state.unremovable) if (untilMs <= monotonicMs) state.unremovable.delete(name);
  const eligible = present.filter(
    (one) =>
      !state.unremovable.has(one.node.metadata.name) && ineligibility(one, snapshot, config, nowMs) === undefined,
  );
  const emptyFirst = (one: ScaleDownCandidate) => {
    const { pods } = infoOf(one) as NodeInfo;
    const moved = podsToMove(
      [...pods.values()].map(({ pod }) => pod),
      { ...context, controllers: undefined, budgets: [] },
    );
    const isEmpty = moved.blocking === undefined && moved.pods.length === 0;
    const rank = isEmpty ? Math.min(1, moved.waitedFor.length) : 2;
    return rank * 2 + (state.unneeded.has(one.node.metadata.name) ? 0 : 1);
  };
  const ranked = eligible.map((one) => ({ one, rank: emptyFirst(one) })).sort((a, b) => a.rank - b.rank);
  const destinations = [...state.nodes.objects.values()].filter((node) => isThere({ node }));
  const names = new Set(destinations.map(({ metadata }) => metadata.name));
  const parallel = config['max-scale-down-parallelism'];
  const looks = Math.max(1, Math.floor(config['scale-down-unneeded-time'] / Math.max(1, config['scan-interval'])));
  const limit = Math.min(state.unneeded.size + 2 * parallel, parallel * looks + parallel);
  const kept = new Map<string, UnremovableReason>();
  const inOrder = ranked.map(({ one }) => one);
  const unneeded = findUnneeded(snapshot, inOrder, names, context, limit, state.movingHints, kept);
  for (const name of kept.keys()) state.unremovable.set(name, monotonicMs + config['unremovable-node-recheck-timeout']);
  return unneeded;
}

/** Returns the nodes to remove now: first those without pods, then those whose budgets allow all at once. */
function nodesToRemove(
  state: ClusterAutoscalerState,
  unneeded: readonly UnneededNode[],
  states: readonly GroupState[],
  now: number,
): UnneededNode[] {
  const { config } = state.input;
  const removals = [...state.removals.values()];
  const sizes = new Map(
    states.map(({ group }) => [group.name, group.size - removals.filter((one) => one.group === group.name).length]),
  );
  const left = minimumLeft(state);
  const rank = ({ podsToMove, isRisky }: UnneededNode) => (podsToMove.length === 0 ? 0 : isRisky ? 2 : 1);
  const due = [...unneeded]
    .sort((a, b) => rank(a) - rank(b))
    .filter(({ node, group, waitedFor }) => {
      const threshold = config[`scale-down-${readinessOf(node).isReady ? 'unneeded' : 'unready'}-time`];
      const isLongEnough = threshold <= 0 || (state.unneeded.get(node.metadata.name) ?? now) + threshold < now;
      const size = sizes.get(group.name) ?? 0;
      if (isProtected(node) || !isLongEnough || size <= group.minSize || !left.take(node)) return false;
      sizes.set(group.name, size - 1);
      return waitedFor.length === 0;
    });
  const drained = removals.filter(({ isEmpty }) => !isEmpty).length;
  const room = Math.max(0, config['max-scale-down-parallelism'] - removals.length);
  const empty = due.filter(({ podsToMove }) => podsToMove.length === 0).slice(0, room);
  const drains = Math.max(0, Math.min(config['max-drain-parallelism'] - drained, room - empty.length));
  return [...empty, ...due.filter(({ podsToMove }) => podsToMove.length > 0).slice(0, drains)];
}

/** Keeps the fewest cores and the least memory of `--cores-total` and `--memory-total`. */
function minimumLeft({ nodes, input: { config } }: ClusterAutoscalerState) {
  const amounts = ({ status }: Node) =>
    [cpuMilli(status?.capacity?.cpu ?? 0) / 1000, byteCount(status?.capacity?.memory ?? 0) / 2 ** 30] as const;
  let cores = -config['cores-total'][0];
  let memory = -config['memory-total'][0];
  for (const node of nodes.objects.values()) {
    const [own, ownMemory] = amounts(node);
    cores += own;
    memory += ownMemory;
  }
  const take = (node: Node) => {
    const [own, ownMemory] = amounts(node);
    if (cores < own || memory < ownMemory) return false;
    cores -= own;
    memory -= ownMemory;
    return true;
  };
  return { take };
}

/** Taints the nodes that may go soon, so that new pods avoid them, and clears the taints of others. */
function markCandidates(state: ClusterAutoscalerState, states: readonly GroupState[], effects: Effect[]): void {
  const hasTaint = ({ spec }: Node, name: string) => spec?.taints?.some(({ key }) => key === name) === true;
  const nodes = states.flatMap(({ registered }) => registered).filter((node) => !hasTaint(node, deletionTaint));
  const isCandidate = ({ metadata }: Node) => state.unneeded.has(metadata.name) && !state.removals.has(metadata.name);
  const needed = nodes.filter((node) => !isCandidate(node) && hasTaint(node, candidateTaint));
  const others = nodes.filter((node) => isCandidate(node) && !hasTaint(node, candidateTaint));
  const changes: Effect[] = [
    ...needed.map((node) => ({ do: 'unmark candidate', node }) as const),
    ...others.map((node) => ({ do: 'mark candidate', node }) as const),
  ];
  effects.push(...changes.slice(0, state.input.config['max-bulk-soft-taint-count']));
}

/** Returns the pods that have to go from a node now, or why it has to stay. */
export function planRemoval(state: ClusterAutoscalerState, name: string, nowMs: number) {
  const { config } = state.input;
  const own = [...state.pods.objects.values()].filter(({ spec }) => spec.nodeName === name);
  const { pods, waitedFor, blocking } = podsToMove(own, drainContextOf(state, nowMs));
  const isEmpty = state.removals.get(name)?.isEmpty === true;
  const evictsDaemons = config[`daemonset-eviction-for-${isEmpty ? 'empty' : 'occupied'}-nodes`];
  const daemonPods = own.filter((pod) => {
    const wanted = pod.metadata.annotations?.['cluster-autoscaler.kubernetes.io/enable-ds-eviction'];
    return isDaemonPod(pod) && !isMirror(pod) && (wanted === undefined ? evictsDaemons : wanted === 'true');
  });
  let message: string | undefined;
  if (blocking !== undefined) message = `pod ${objectKey(blocking.pod)} keeps the node: ${blocking.reason}`;
  else if (isEmpty && pods.length > 0) message = `failed to delete empty node "${name}", new pods scheduled`;
  else if (waitedFor.length > 0) message = `failed to delete node "${name}", active on-completion pods present`;
  return { pods, daemonPods, message };
}
