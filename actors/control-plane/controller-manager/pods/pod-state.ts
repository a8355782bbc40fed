/** Questions about the state of a pod (Kubernetes's `podutil`). */

import { conditionOf, isReady } from '../../../../protocol/kubernetes/conditions.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';

/** Returns when a pod's Ready condition last changed, in ms, or undefined if that is unknown. */
export function readySinceMs(pod: Pod): number | undefined {
  const since = conditionOf(pod.status?.conditions, 'Ready')?.lastTransitionTime;
  return since === undefined ? undefined : fromRfc3339(since);
}

/** Returns whether a pod has been ready for at least `minReadySeconds`. */
export function isAvailable(pod: Pod, minReadySeconds: number, nowMs: number): boolean {
  if (!isReady(pod)) return false;
  if (minReadySeconds === 0) return true;
  const sinceMs = readySinceMs(pod);
  return sinceMs !== undefined && sinceMs + minReadySeconds * 1000 <= nowMs;
}

/** Returns in how many ms the next of these pods becomes available, or `minReadySeconds` if none does. */
export function untilNextAvailableMs(pods: readonly Pod[], minReadySeconds: number, nowMs: number): number {
  const waits = pods.map((pod) => (isReady(pod) ? (readySinceMs(pod) ?? 0) + minReadySeconds * 1000 - nowMs : 0));
  const next = Math.min(...waits.filter((waitMs) => waitMs > 0));
  return next === Number.POSITIVE_INFINITY ? minReadySeconds * 1000 : next;
}

/** Returns whether all containers of a pod have ended for good. */
export function isEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Returns whether a pod is being deleted and has not ended yet. */
export function isTerminating(pod: Pod): boolean {
  return !isEnded(pod) && pod.metadata.deletionTimestamp !== undefined;
}

/** Returns whether a pod counts as a replica: it has not ended and is not being deleted. */
export function isActive(pod: Pod): boolean {
  return !isEnded(pod) && pod.metadata.deletionTimestamp === undefined;
}
