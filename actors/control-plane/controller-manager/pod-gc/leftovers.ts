/** The choice of the pods that no other component will delete (`PodGCController`). */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { Node, Pod } from '../../../../protocol/objects.ts';
import { byIndex, type Indexers, type Store } from '../../../client-go/store.ts';

/** The cache of the controller. */
export interface PodGcCache {
  nodes: Store<Node>;
  pods: Store<Pod>;
  /** The missing nodes that pods refer to, and when to read them from the API server, in ms since boot. */
  missing: Map<string, number>;
  /** Whether the controller of ResourceClaims was asked for. */
  usesDevices?: boolean;
}

/** A pod to delete. An orphan also gets a condition with the reason. */
export interface Leftover {
  readonly pod: Pod;
  readonly isOrphan: boolean;
}

const terminated = 'terminated';
const unscheduled = 'unscheduled';

/** Indexes pods by their node, and by the reasons to delete them, so that a pass only visits candidates. */
export const podIndexers: Indexers<Pod> = {
  node: ({ spec: { nodeName } }) => (nodeName ? [nodeName] : []),
  candidate: (pod) => {
    const values: string[] = [];
    if (isTerminated(pod)) values.push(terminated);
    if (isUnscheduledTerminating(pod)) values.push(unscheduled);
    return values;
  },
};

/** Returns all these pods: ended ones beyond a threshold, and those of nodes that are gone or out of service. */
export function chooseLeftovers(known: PodGcCache, goneNodes: readonly string[], threshold: number): Leftover[] {
  const chosen = new Map<string, Leftover>();
  const choose = (pod: Pod, isOrphan = false) => {
    if (!chosen.has(objectKey(pod))) chosen.set(objectKey(pod), { pod, isOrphan });
  };
  const ended = byIndex(known.pods, 'candidate', terminated).values();
  for (const pod of choosePodsBeyond(ended, threshold)) choose(pod);
  for (const [name, node] of known.nodes.objects) {
    if (!isOutOfService(node)) continue;
    for (const pod of byIndex(known.pods, 'node', name).values()) {
      if (pod.metadata.deletionTimestamp !== undefined) choose(pod);
    }
  }
  for (const name of goneNodes) for (const pod of byIndex(known.pods, 'node', name).values()) choose(pod, true);
  for (const pod of byIndex(known.pods, 'candidate', unscheduled).values()) choose(pod);
  return [...chosen.values()];
}

/** Returns whether a pod is being deleted and has no node whose kubelet could stop it. */
export function isUnscheduledTerminating({ metadata, spec }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined && !spec.nodeName;
}

/** Returns whether a pod has ended. Any phase counts except those in which a pod may still run. */
export function isTerminated({ status }: Pod): boolean {
  return !['Pending', 'Running', 'Unknown'].includes(status?.phase ?? '');
}

/** Returns whether an unready node has the taint that says it is out of service. Its pods have stopped. */
export function isOutOfService(node: Node): boolean {
  return !isReady(node) && node.spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service') === true;
}

/** Returns the ended pods beyond a threshold, the evicted ones first, then the oldest. 0 means no limit. */
export function choosePodsBeyond(ended: Iterable<Pod>, threshold: number): Pod[] {
  if (threshold <= 0) return [];
  const pods = [...ended];
  const count = pods.length - threshold;
  return count <= 0 ? [] : pods.sort(byEvictionAndAge).slice(0, count);
}

function byEvictionAndAge(a: Pod, b: Pod): number {
  const evictedA = isEvicted(a);
  const evictedB = isEvicted(b);
  if (evictedA !== evictedB) return evictedA ? -1 : 1;
  // The times are in UTC, so they can be compared as text.
  const bornA = a.metadata.creationTimestamp ?? '';
  const bornB = b.metadata.creationTimestamp ?? '';
  if (bornA !== bornB) return bornA < bornB ? -1 : 1;
  return a.metadata.name < b.metadata.name ? -1 : objectKey(a) < objectKey(b) ? -1 : 1;
}

function isEvicted({ status }: Pod): boolean {
  return status?.phase === 'Failed' && status.reason === 'Evicted';
}
