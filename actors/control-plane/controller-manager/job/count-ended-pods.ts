/**
 * The counting of a Job's ended pods. Each pod is counted exactly once, even if the controller stops at any moment.
 *
 * First the status lists the pods that have ended (`uncountedTerminatedPods`). Then their finalizers are removed. Then
 * the totals are raised. So a listed pod without a finalizer is counted by the next sync.
 */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { Job, Pod } from '../../../../protocol/objects.ts';
import { matchPodFailurePolicy } from './failure-policy.ts';
import { hasIndex, sizeOf, withIndexes, writeIndexes } from './index-set.ts';
import { hasFailed, indexOf, isIndexed } from './job-pod.ts';
import { hasSucceeded, type IndexTally, type JobPodCounts, uidOf } from './pod-counts.ts';
import { type JobCondition, type JobStatus, withStatus } from './status.ts';

/** The status update for the pods that have ended. */
export interface EndedPodsUpdate {
  readonly status: JobStatus;
  /** The pods whose finalizers may be removed once the status is written. */
  readonly ended: readonly Pod[];
  /** Whether there are more pods, which have to wait for the next sync. */
  readonly isPartial: boolean;
}

/** The most uncounted pods, which keeps the status small and lets other Jobs proceed (`MaxUncountedPods`). */
const uncountedMax = 500;

/**
 * Lists the pods that have ended. With an `ending`, all pods are listed. If the Job fails, those that did not succeed
 * have failed.
 */
export function countEnded(
  job: Job,
  status: JobStatus,
  tally: JobPodCounts,
  ending: JobCondition | undefined,
): EndedPodsUpdate {
  const counted = settleCounts(status, tally.tracked);
  const { succeeded = [], failed = [] } = counted.uncountedTerminatedPods ?? {};
  const uncounted = { succeeded: [...succeeded], failed: [...failed] };
  const indexes: number[] = [];
  const ended: Pod[] = [];
  const isFull = () => indexes.length + uncounted.succeeded.length + uncounted.failed.length >= uncountedMax;
  for (const pod of inOrder(job, tally)) {
    if (!tally.tracked.has(uidOf(pod)) || !canBeCounted(job, tally, pod, ending)) continue;
    ended.push(pod);
    addUncounted(job, tally, pod, ending, uncounted, indexes);
    if (isFull()) break;
  }
  const next = withStatus(counted, {
    uncountedTerminatedPods: uncounted.succeeded.length + uncounted.failed.length === 0 ? {} : withoutEmpty(uncounted),
    ...(tally.indexes && indexFields(tally.indexes, indexes)),
  });
  return { status: next, ended, isPartial: isFull() };
}

/**
 * Counts the listed pods whose finalizer is gone, and removes them from the list. Returns `status` itself if there are
 * none.
 */
export function settleCounts(status: JobStatus, tracked: ReadonlySet<string>): JobStatus {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const left = {
    succeeded: succeeded.filter((uid) => tracked.has(uid)),
    failed: failed.filter((uid) => tracked.has(uid)),
  };
  const more = succeeded.length - left.succeeded.length;
  const moreFailed = failed.length - left.failed.length;
  if (more + moreFailed === 0) return status;
  return withStatus(status, {
    succeeded: (status.succeeded ?? 0) + more || undefined,
    failed: (status.failed ?? 0) + moreFailed || undefined,
    uncountedTerminatedPods: withoutEmpty(left),
  });
}

interface UncountedPods {
  succeeded: string[];
  failed: string[];
}

/** Leaves out empty lists, as Kubernetes does. */
function withoutEmpty({ succeeded, failed }: UncountedPods): Partial<UncountedPods> {
  return { ...(succeeded.length > 0 && { succeeded }), ...(failed.length > 0 && { failed }) };
}

/** Returns the pods in the order of their indexes. */
function inOrder(job: Job, { pods }: JobPodCounts): readonly Pod[] {
  if (!isIndexed(job)) return pods;
  return [...pods].sort((a, b) => (indexOf(a, job) ?? -1) - (indexOf(b, job) ?? -1));
}

/** Returns whether a pod can be counted. A failed pod whose index is retried must first pass on its failure count. */
function canBeCounted(job: Job, { indexes }: JobPodCounts, pod: Pod, ending: JobCondition | undefined): boolean {
  if (isDeleting(job) || ending !== undefined || hasSucceeded(pod)) return true;
  if (!hasFailed(pod, job)) return false;
  return indexes?.awaitingRetry.get(indexOf(pod, job) ?? -1) !== pod;
}

function addUncounted(
  job: Job,
  { indexes }: JobPodCounts,
  pod: Pod,
  ending: JobCondition | undefined,
  uncounted: UncountedPods,
  succeededIndexes: number[],
): void {
  const uid = uidOf(pod);
  const index = indexOf(pod, job);
  const isValid = indexes === undefined || index !== undefined;
  if (hasSucceeded(pod) && !uncounted.failed.includes(uid)) {
    // An indexed Job records the index itself, so the pod need not be listed.
    if (indexes === undefined) {
      if (!uncounted.succeeded.includes(uid)) uncounted.succeeded.push(uid);
    } else if (index !== undefined && !hasIndex(indexes.toldSucceeded, index)) succeededIndexes.push(index);
  } else if ((hasFailed(pod, job) || isFailure(ending)) && isValid && !uncounted.failed.includes(uid)) {
    if (matchPodFailurePolicy(job, pod).isCounted) uncounted.failed.push(uid);
  }
}

function isFailure(ending: JobCondition | undefined): boolean {
  return ending !== undefined && ending.type !== 'SuccessCriteriaMet';
}

function indexFields({ succeeded, failed }: IndexTally, more: readonly number[]): Parameters<typeof withStatus>[1] {
  const all = withIndexes(succeeded, more);
  return {
    succeeded: sizeOf(all) || undefined,
    completedIndexes: writeIndexes(all) || undefined,
    failedIndexes: failed && writeIndexes(failed),
  };
}
