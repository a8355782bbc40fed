/** The creation and deletion of pods by controllers, and the events about it on the pods' owner (`RealPodControl`). */

import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Pod } from '../../../../protocol/objects.ts';
import { type Expectations, observeCreation, observeDeletion } from '../controller/expectations.ts';
import { createCall, deleteCall } from '../controller/patches.ts';
import { type ControllerSelf, recordObjectEvent } from '../controller/reconciler.ts';
import type { CallFor } from '../controller/stages.ts';
import { type ApiResult, errorOf, isNamespaceTerminating, isRefusedAs, refusalsOf } from '../controller/sync.ts';

/** The pods that a sync creates, in batches that grow as long as all creations succeed. */
export interface PodBatches {
  /** The pods that are not created yet. Those of the current batch come first. */
  readonly left: readonly Pod[];
  /** The size of the current batch. */
  readonly size: number;
}

/** Begins to create pods. The first batch is a single one. */
export function startBatches(pods: readonly Pod[]): PodBatches {
  return { left: pods, size: nextBatch(0, pods.length) };
}

/** Returns the calls that create the current batch. */
export function batchCalls({ left, size }: PodBatches): CallFor<Pod>[] {
  return left.slice(0, size).map((pod) => createCall('pods', pod));
}

/** Handles the results of a batch. Returns what is left, and the error if a creation failed. Then nothing is left. */
export function handleBatchResults(
  self: PodControllerSelf,
  { key, answers }: SyncAnswers,
  owner: KubernetesObject,
  { left, size }: PodBatches,
): { readonly created: PodBatches; readonly failure: string | undefined } {
  for (const answer of answers) recordCreation(self, owner, answer);
  const rest = left.slice(size);
  // In a namespace that is being deleted, no pod can be created and none is needed.
  const failed = refusalsOf(answers).filter((status) => !isNamespaceTerminating(status));
  if (failed.length === 0) return { created: { left: rest, size: nextBatch(size, rest.length) }, failure: undefined };
  // Pods that were not tried or that failed will never be observed.
  observeCreation(self.state.known.expectations, key, rest.length + failed.length);
  return { created: { left: [], size: 0 }, failure: errorOf(failed.slice(0, 1)) };
}

/** The `self` of a controller that creates and deletes pods. */
type PodControllerSelf = ControllerSelf<{ readonly expectations: Expectations }>;

/** The key of a sync, and the answers to its calls. */
interface SyncAnswers {
  readonly key: string;
  readonly answers: readonly ApiResult[];
}

/** Returns the size of the next batch of creations: 1, 2, 4... (`slowStartBatch`). */
export function nextBatch(lastBatch: number, remaining: number): number {
  return Math.min(lastBatch === 0 ? 1 : 2 * lastBatch, remaining);
}

/** Returns the call that deletes a pod. */
export function deletionCall(pod: Pod): CallFor<Pod> {
  return deleteCall('pods', pod);
}

/** Handles the results of deletions. Returns the error if one failed. */
export function handleDeletionResults(
  self: PodControllerSelf,
  { key, answers }: SyncAnswers,
  owner: KubernetesObject,
  pods: readonly Pod[],
): string | undefined {
  pods.forEach((pod, index) => {
    recordDeletion(self, owner, pod, answers[index]);
    if (answers[index]?.object === undefined) observeDeletion(self.state.known.expectations, key, objectKey(pod));
  });
  const failed = refusalsOf(answers, ['NotFound']);
  return failed.length === 0 ? undefined : errorOf(failed.slice(0, 1));
}

/** Records the event about a creation, but none if the namespace is being deleted. */
function recordCreation<Cache>(
  self: ControllerSelf<Cache>,
  owner: KubernetesObject,
  { object, refusal }: ApiResult,
): void {
  if (object !== undefined) {
    const message = `Created pod: ${object.metadata.name}`;
    recordObjectEvent(self, owner, 'Normal', 'SuccessfulCreate', message);
  } else if (!isNamespaceTerminating(refusal)) {
    recordObjectEvent(self, owner, 'Warning', 'FailedCreate', `Error creating: ${refusal.message}`);
  }
}

/** Records the event about a deletion, but none if the pod was already gone. */
function recordDeletion<Cache>(
  self: ControllerSelf<Cache>,
  owner: KubernetesObject,
  pod: Pod,
  answer: ApiResult | undefined,
): void {
  if (answer?.object !== undefined) {
    const message = `Deleted pod: ${pod.metadata.name}`;
    recordObjectEvent(self, owner, 'Normal', 'SuccessfulDelete', message);
  } else if (!isRefusedAs(answer, 'NotFound')) {
    const message = `Error deleting: ${answer?.refusal?.message}`;
    recordObjectEvent(self, owner, 'Warning', 'FailedDelete', message);
  }
}
