/** The rollout of a DaemonSet's new template, a few nodes at a time (`rollingUpdate`). */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { DaemonSet, Pod } from '../../../../protocol/objects.ts';
import { isAvailable } from '../pods/pod-state.ts';
import { scaledValue } from '../pods/scaled-value.ts';
import { isUpdated } from './daemon-pod.ts';

/** The next step of a rollout: the old pods to delete, and the nodes that get a new pod beside the old one. */
export interface RolloutStep {
  readonly old: readonly Pod[];
  readonly nodes: readonly string[];
  /** Why there is no step. */
  readonly failure?: string;
}

/**
 * The rollout state of a node, by its new and its old pod. A pod that is being deleted does not count.
 *
 * - `crowded`, `empty`: it has too many pods or none, and the rollout does not change it.
 * - `arriving`, `done`: it has only the new pod.
 * - `overlapping`, `replaced`: it has both pods.
 * - `outdated`, `broken`: it has only the old pod.
 */
interface NodeRollout {
  readonly is: 'crowded' | 'empty' | 'arriving' | 'done' | 'overlapping' | 'replaced' | 'outdated' | 'broken';
  readonly old?: Pod;
  /** Whether its old pod is available, or the new one if it has no old pod. */
  readonly isAvailable?: boolean;
}

/**
 * Decides from the pods of every node that has some or should have one, and the hash of the present revision. `isDue`
 * says whether a node should have a pod. It is undefined for a node that does not exist.
 */
export function nextRolloutStep(
  set: DaemonSet,
  nodes: ReadonlyMap<string, readonly Pod[]>,
  isDue: (node: string) => boolean | undefined,
  dueNodeCount: number,
  hash: string,
  nowMs: number,
): RolloutStep {
  const { maxSurge = 0, maxUnavailable = 0 } = set.spec.updateStrategy?.rollingUpdate ?? {};
  const surge = scaledValue(maxSurge, dueNodeCount, Math.ceil);
  const rollouts = [...nodes].map(([node, pods]) => ({ node, standing: nodeRolloutOf(set, pods, hash, nowMs) }));
  if (surge > 0) return nextSurgeStep(rollouts, isDue, dueNodeCount, surge);
  const busy = countOf(rollouts, 'crowded', 'empty', 'arriving', 'overlapping', 'replaced', 'broken');
  // If both limits were 0, the rollout would never proceed.
  const free = Math.max(0, (scaledValue(maxUnavailable, dueNodeCount, Math.ceil) || Math.min(1, dueNodeCount)) - busy);
  return { old: [...oldOf(rollouts, 'broken'), ...oldOf(rollouts, 'outdated').slice(0, free)], nodes: [] };
}

interface RolloutOfNode {
  readonly node: string;
  readonly standing: NodeRollout;
}

/**
 * Creates new pods beside the old ones. An available pod on a node that should have none any more stays until enough
 * others are available.
 */
function nextSurgeStep(
  rollouts: readonly RolloutOfNode[],
  isDue: (node: string) => boolean | undefined,
  dueNodeCount: number,
  surge: number,
): RolloutStep {
  const lost = rollouts.find(({ node, standing }) => isOutdated(standing) && isDue(node) === undefined)?.node;
  if (lost !== undefined) {
    return { old: [], nodes: [], failure: `couldn't get node for nodeName "${lost}": node "${lost}" not found` };
  }
  const due = rollouts.filter(({ node }) => isDue(node));
  const others = rollouts.filter(({ node }) => !isDue(node));
  const namesOf = (is: NodeRollout['is']) => due.flatMap(({ node, standing }) => (standing.is === is ? [node] : []));
  const available = rollouts.filter(({ standing }) => standing.isAvailable).length;
  const free = Math.max(0, surge - countOf(rollouts, 'crowded', 'overlapping'));
  return {
    old: [
      ...oldOf(rollouts, 'replaced'),
      ...oldOf(others, 'broken'),
      ...oldOf(others, 'outdated').slice(0, Math.max(0, available - dueNodeCount)),
    ],
    nodes: [...namesOf('broken'), ...namesOf('outdated').slice(0, free)],
  };
}

function isOutdated({ is }: NodeRollout): boolean {
  return is === 'outdated' || is === 'broken';
}

function countOf(rollouts: readonly RolloutOfNode[], ...states: NodeRollout['is'][]): number {
  return rollouts.filter(({ standing }) => states.includes(standing.is)).length;
}

function oldOf(rollouts: readonly RolloutOfNode[], is: NodeRollout['is']): Pod[] {
  return rollouts.flatMap(({ standing }) => (standing.is === is && standing.old !== undefined ? [standing.old] : []));
}

function nodeRolloutOf(set: DaemonSet, pods: readonly Pod[], hash: string, nowMs: number): NodeRollout {
  const staying = pods.filter((pod) => !isDeleting(pod));
  const [fresh, secondFresh] = staying.filter((pod) => isUpdated(set, pod, hash));
  const [old, secondOld] = staying.filter((pod) => !isUpdated(set, pod, hash));
  if (secondFresh !== undefined || secondOld !== undefined) return { is: 'crowded' };
  const isPodAvailable = (pod: Pod) => isAvailable(pod, set.spec.minReadySeconds ?? 0, nowMs);
  if (old === undefined) {
    if (fresh === undefined) return { is: 'empty' };
    return isPodAvailable(fresh) ? { is: 'done', isAvailable: true } : { is: 'arriving' };
  }
  const state = { old, isAvailable: isPodAvailable(old) };
  if (fresh !== undefined) return { is: isPodAvailable(fresh) ? 'replaced' : 'overlapping', ...state };
  return { is: state.isAvailable ? 'outdated' : 'broken', ...state };
}
