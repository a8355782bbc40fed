/** The decision which nodes are not needed: little is requested of them, and their pods fit on others. */

import { isMirror } from '../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { amountsOf, podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { CloudNodeGroupStatus as NodeGroup } from '../../../protocol/messages/cloud.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import type { DeviceObjects } from '../../control-plane/scheduler/devices/device-objects.ts';
import type { NodeInfo } from '../../control-plane/scheduler/node-pods.ts';
import { deviceUtilizationOf } from './devices.ts';
import { type BlockingReason, budgetsOf, type DrainContext, isLongTerminating, podsToMove } from './drainability.ts';
import type { ClusterAutoscalerConfig } from './flags.ts';
import { readinessOf } from './readiness.ts';
import {
  addNode,
  candidateOf,
  type PlacementHints,
  placeAgain,
  revert,
  type Snapshot,
  takeNode,
  takePod,
} from './snapshot.ts';
import { deletionTaint, isDaemonPod } from './templates.ts';

/** Why a node stays. The names are the real one's. */
export type UnremovableReason =
  | 'ScaleDownDisabledAnnotation'
  | 'ScaleDownUnreadyDisabled'
  | 'NotUnneededLongEnough'
  | 'NotUnreadyLongEnough'
  | 'NodeGroupMinSizeReached'
  | 'MinimalResourceLimitExceeded'
  | 'CurrentlyBeingDeleted'
  | 'NotUnderutilized'
  | 'RecentlyUnremovable'
  | 'NoPlaceToMovePods'
  | 'BlockedByOnCompletionPod'
  | BlockingReason;

/** A node that is not needed. */
export interface UnneededNode {
  readonly node: Node;
  readonly group: NodeGroup;
  readonly podsToMove: readonly Pod[];
  readonly waitedFor: readonly Pod[];
  /** Whether its pods cannot all be evicted at once. */
  readonly isRisky: boolean;
}

/** A node that might go, with its group. */
export interface ScaleDownCandidate {
  readonly node: Node;
  readonly group: NodeGroup;
}

/** How long a node counts as being deleted after its taint. */
const maxDeletionMs = 300_000;

/** Returns whether a node has been told to go a short while ago. */
export function isBeingDeleted({ spec }: Node, nowMs: number): boolean {
  const taint = spec?.taints?.find(({ key }) => key === deletionTaint);
  return taint !== undefined && nowMs - Number(taint.value) * 1000 < maxDeletionMs;
}

/** The extended resources that are GPUs. */
export const gpuNames = ['nvidia.com/gpu', 'amd.com/gpu', 'gpu.intel.com/i915', 'intel.com/gpu'];

/** Returns whether a node has GPUs, whether its driver offers them yet or not. */
export function hasGpuLabel({ metadata }: Node): boolean {
  return metadata.labels?.['nvidia.com/gpu.present'] === 'true';
}

/** Returns which share of a node is requested: of its GPUs or other devices if it has any, else of its cores or memory. */
export function utilizationOf(
  { name, node, pods }: NodeInfo,
  devices: DeviceObjects | undefined,
  config: ClusterAutoscalerConfig,
  nowMs: number,
) {
  const allocatable = amountsOf(node?.status?.allocatable);
  const gpu = gpuNames.find((name) => allocatable[name]);
  const leavesOut = (pod: Pod) =>
    (config['ignore-daemonsets-utilization'] && isDaemonPod(pod)) ||
    (config['ignore-mirror-pods-utilization'] && isMirror(pod));
  const shareOf = (resource: string) => {
    let requested = 0;
    let all = allocatable[resource] ?? 0;
    for (const { pod } of pods.values()) {
      const amount = podRequests(pod)[resource] ?? 0;
      if (leavesOut(pod)) all -= amount;
      else if (!isLongTerminating(pod, nowMs)) requested += amount;
    }
    return requested / all;
  };
  const none = { cpu: 0, memory: 0, gpus: 0, claimed: 0 };
  if (gpu !== undefined) return { ...none, resource: gpu, share: shareOf(gpu), gpus: shareOf(gpu), isOfGpus: true };
  const isOfGpus = node !== undefined && hasGpuLabel(node);
  const pool =
    devices &&
    deviceUtilizationOf(
      devices,
      name,
      [...pods.values()].map(({ pod }) => pod),
    );
  if (pool !== undefined) return { ...none, ...pool, claimed: pool.share, isOfGpus };
  // A node whose GPUs do not work may go.
  if (isOfGpus) return { ...none, resource: 'nvidia.com/gpu', share: 0, isOfGpus };
  const cpu = shareOf('cpu');
  const memory = shareOf('memory');
  return { ...none, resource: cpu > memory ? 'cpu' : 'memory', share: Math.max(cpu, memory), cpu, memory, isOfGpus };
}

/** Returns why a node cannot be given up, whatever its pods are. */
export function ineligibility(
  { node }: ScaleDownCandidate,
  { cache, devices }: Snapshot,
  config: ClusterAutoscalerConfig,
  nowMs: number,
): UnremovableReason | undefined {
  if (isBeingDeleted(node, nowMs)) return 'CurrentlyBeingDeleted';
  if (isProtected(node)) return 'ScaleDownDisabledAnnotation';
  if (!config['scale-down-unready-enabled'] && !readinessOf(node).isReady) return 'ScaleDownUnreadyDisabled';
  const info = cache.nodes.get(node.metadata.name) as NodeInfo;
  const { share, isOfGpus } = utilizationOf(info, devices, config, nowMs);
  const threshold = config[`scale-down-${isOfGpus ? 'gpu-' : ''}utilization-threshold`];
  return share > threshold ? 'NotUnderutilized' : undefined;
}

/** Returns whether an annotation keeps a node. */
export function isProtected({ metadata }: Node): boolean {
  return metadata.annotations?.['cluster-autoscaler.kubernetes.io/scale-down-disabled'] === 'true';
}

/**
 * Finds the nodes that are not needed, in this order: each is taken out, and its pods find places on the others. The
 * snapshot keeps these changes, and the budgets what they allow after them. `unremovable` gets the reasons of others.
 */
export function findUnneeded(
  snapshot: Snapshot,
  candidates: readonly ScaleDownCandidate[],
  destinations: ReadonlySet<string>,
  context: DrainContext,
  limit: number,
  hints: PlacementHints,
  unremovable: Map<string, UnremovableReason>,
): UnneededNode[] {
  const left = new Set(destinations);
  const unneeded: UnneededNode[] = [];
  for (const { node, group } of candidates) {
    if (unneeded.length >= limit) break;
    const { name } = node.metadata;
    const info = snapshot.cache.nodes.get(name) as NodeInfo;
    const { pods, waitedFor, blocking } = podsToMove(
      [...info.pods.values()].map(({ pod }) => pod),
      context,
    );
    const isDestination = (other: string) => other !== name && left.has(other);
    const canMove = blocking === undefined && movePods(snapshot, info, pods, isDestination, hints, context.nowMs);
    const reason = canMove ? undefined : (blocking?.reason ?? 'NoPlaceToMovePods');
    if (reason !== undefined) {
      unremovable.set(name, reason);
      continue;
    }
    left.delete(name);
    unneeded.push({ node, group, podsToMove: pods, waitedFor, isRisky: !takeBudgets(pods, context) });
  }
  return unneeded;
}

/** Lowers the budgets by these pods. Returns whether they allow all of them at once. */
function takeBudgets(pods: readonly Pod[], { budgets }: DrainContext): boolean {
  const counts = new Map<DrainContext['budgets'][number], number>();
  for (const pod of pods) for (const one of budgetsOf(pod, budgets)) counts.set(one, (counts.get(one) ?? 0) + 1);
  const isEnough = [...counts].every(([{ allowed }, count]) => allowed >= count);
  for (const [budget, count] of counts) budget.allowed -= count;
  return isEnough;
}

/** Moves the pods of a node to others, and removes it. If a pod finds no place, nothing changes. */
function movePods(
  snapshot: Snapshot,
  info: NodeInfo,
  pods: readonly Pod[],
  isDestination: (name: string) => boolean,
  hints: PlacementHints,
  nowMs: number,
): boolean {
  const before = snapshot.undo.length;
  const node = info.node as Node;
  for (const pod of [...info.pods.values()]) takePod(snapshot, pod);
  // The node stays while its pods look for places: a spread over nodes still counts it.
  const taint = { key: deletionTaint, value: `${Math.floor(nowMs / 1000)}`, effect: 'NoSchedule' };
  addNode(snapshot, { node: { ...node, spec: { ...node.spec, taints: [...(node.spec?.taints ?? []), taint] } } });
  for (const pod of pods) {
    const { nodeName, ...spec } = pod.spec;
    if (placeAgain(snapshot, candidateOf({ ...pod, spec }), hints, isDestination) !== undefined) continue;
    revert(snapshot, before);
    return false;
  }
  takeNode(snapshot, info.name);
  return true;
}
