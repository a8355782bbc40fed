/** The decision which pods of a DaemonSet a node lacks, and which it has too many of (`podsShouldBeOnNode`). */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { DaemonSet, Pod } from '../../../../protocol/objects.ts';
import { revisionLabel } from '../history/revisions.ts';
import { isActive, isAvailable, isEnded } from '../pods/pod-state.ts';
import type { NodeFit } from './node-fit.ts';

/** The changes to the pods of a node. */
export interface NodePodChanges {
  readonly isMissing: boolean;
  /** The pods to delete at once. */
  readonly surplus: readonly Pod[];
  /** The ended pods to delete and replace. */
  readonly ended: readonly Pod[];
}

/** Decides from the pods that run on the node or are created for it, and from the hash of the present revision. */
export function podsShouldBeOnNode(
  set: DaemonSet,
  fit: NodeFit,
  pods: readonly Pod[],
  hash: string,
  nowMs: number,
): NodePodChanges {
  if (pods.length === 0) return { isMissing: fit.isDue, surplus: [], ended: [] };
  if (pods.length === 1 && fit.mayStay && pods.every(isActive)) return { isMissing: false, surplus: [], ended: [] };
  const staying = pods.filter((pod) => !isDeleting(pod));
  if (!fit.mayStay) return { isMissing: false, surplus: staying, ended: [] };
  const ended = staying.filter(isEnded);
  const running = staying.filter((pod) => !isEnded(pod)).sort(byAge);
  if (!maySurge(set)) return { isMissing: false, surplus: running.slice(1), ended };
  if (running.length > 1) return { isMissing: false, surplus: surplusInSurge(set, running, hash, nowMs), ended };
  return { isMissing: running.length === 0 && fit.isDue, surplus: [], ended };
}

/** Returns whether a new pod may run beside the old one until it is available. */
export function maySurge({ spec: { updateStrategy } }: DaemonSet): boolean {
  const surge = updateStrategy?.type === 'RollingUpdate' ? (updateStrategy.rollingUpdate?.maxSurge ?? 0) : 0;
  return surge !== 0 && surge !== '0%';
}

/**
 * Returns the pods to delete during a surge. An old pod may stay while it is ready and the new one is not available.
 */
function surplusInSurge({ spec }: DaemonSet, running: readonly Pod[], hash: string, nowMs: number): Pod[] {
  const isNew = (pod: Pod) => pod.metadata.labels?.[revisionLabel] === hash;
  const fresh = running.find(isNew);
  const old = running.find((pod) => !isNew(pod));
  const surplus = running.filter((pod) => pod !== fresh && pod !== old);
  if (fresh === undefined || old === undefined) return surplus;
  const isOver = !isReady(old) || isAvailable(fresh, spec.minReadySeconds ?? 0, nowMs);
  return isOver ? [...surplus, old] : surplus;
}

/** Compares pods so that those with a node come first, then the older ones, then by name. */
export function byAge(a: Pod, b: Pod): number {
  const first = ageKey(a);
  const second = ageKey(b);
  return first < second ? -1 : Number(first > second);
}

function ageKey({ spec, metadata }: Pod): string {
  return `${spec.nodeName ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;
}
