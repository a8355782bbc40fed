/** The properties of a pod that matter to its Job: whether it still has to be counted, its index, and how it ended. */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { Job, Pod } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import { isTerminating } from '../pods/pod-state.ts';

/** The finalizer that keeps a pod until the Job has counted it. */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
/** The annotation and label with the index of a pod. */
export const indexKey = 'batch.kubernetes.io/job-completion-index';
/** The annotations that pass the failure count of an index from one pod to the next. */
export const failuresKey = 'batch.kubernetes.io/job-index-failure-count';
export const ignoredFailuresKey = 'batch.kubernetes.io/job-index-ignored-failure-count';

/** Returns whether a pod has the tracking finalizer. A pod without it was counted, or never will be. */
export function isTracked({ metadata }: Pod): boolean {
  return metadata.finalizers?.includes(trackingFinalizer) === true;
}

/** Returns whether another controller runs the pods of a Job. */
export function isManagedElsewhere({ spec }: Job): boolean {
  return spec.managedBy !== undefined && spec.managedBy !== 'kubernetes.io/job-controller';
}

/** Returns whether each pod of a Job has an index of its own. */
export function isIndexed({ spec }: Job): boolean {
  return spec.completionMode === 'Indexed';
}

/** Returns the index of a pod, or undefined if it has none or one outside the Job's range. */
export function indexOf(pod: Pod, { spec }: Job): number | undefined {
  const index = countAt(pod, indexKey);
  return index !== undefined && index < (spec.completions ?? 0) ? index : undefined;
}

/** Returns the number of failures of a pod's index before this pod. `withIgnored` adds those that a policy ignores. */
export function earlierFailures(pod: Pod, withIgnored = false): number {
  return (countAt(pod, failuresKey) ?? 0) + (withIgnored ? (countAt(pod, ignoredFailuresKey) ?? 0) : 0);
}

function countAt({ metadata }: Pod, key: string): number | undefined {
  const text = metadata.annotations?.[key];
  return text !== undefined && /^\d{1,10}$/.test(text) ? Number(text) : undefined;
}

/** Returns whether a Job replaces a terminating pod only after it has ended. */
export function replacesOnlyEnded({ spec }: Job): boolean {
  return spec.podReplacementPolicy === 'Failed' || spec.podFailurePolicy !== undefined;
}

/** Returns whether a pod counts as failed. A terminating pod does too, since its result may never be known. */
export function hasFailed(pod: Pod, job: Job): boolean {
  if (pod.status?.phase === 'Failed') return true;
  return !replacesOnlyEnded(job) && isTerminating(pod);
}

/** Returns when a pod ended, in ms: by its containers, or else when it became unready, was deleted or was created. */
export function endedAtMs(pod: Pod): number {
  const ends = (pod.status?.containerStatuses ?? []).map(({ state }) => state?.terminated?.finishedAt);
  if (ends.length > 0 && ends.every((end) => end !== undefined)) return Math.max(...ends.map(fromRfc3339));
  const ready = conditionOf(pod.status?.conditions, 'Ready');
  if (ready?.status === 'False' && ready.lastTransitionTime) return fromRfc3339(ready.lastTransitionTime);
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp } = pod.metadata;
  if (deletionTimestamp !== undefined) return fromRfc3339(deletionTimestamp) - deletionGracePeriodSeconds * 1000;
  return creationTimestamp === undefined ? 0 : fromRfc3339(creationTimestamp);
}
