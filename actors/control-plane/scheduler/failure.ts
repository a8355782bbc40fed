/** The handling of a pod that could not be scheduled or bound: its place in the queue, an event, and a condition. */

import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { podCondition } from '../../client-go/pod-condition.ts';
import { truncateMessage } from './fit-error.ts';
import { addBackoff, type QueuedPod } from './queue.ts';
import { patchStatus, recordPodEvent } from './rate-limited-writes.ts';
import type { SchedulerSelf } from './state.ts';

/** Requeues a pod after an error that is not about whether it fits. */
export function failWithError(self: SchedulerSelf, queued: QueuedPod, message: string): void {
  addBackoff(self.state.queue, queued, self.monotonic());
  reportUnschedulable(self, queued, 'SchedulerError', message, '');
}

/**
 * Reports why a pod has no node: as an event, and as its PodScheduled condition if that changes. `nominated` is the node
 * that it waits for, '' for none, or undefined to keep the present one.
 */
export function reportUnschedulable(
  self: SchedulerSelf,
  { pod }: QueuedPod,
  reason: string,
  message: string,
  nominated: string | undefined,
): void {
  recordPodEvent(self, pod, 'Warning', 'FailedScheduling', truncateMessage(message));
  const existing = conditionOf(pod.status?.conditions, 'PodScheduled');
  const isReported = existing?.status === 'False' && existing.reason === reason && existing.message === message;
  const isSameNode = nominated === undefined || nominated === (pod.status?.nominatedNodeName ?? '');
  if (isReported && isSameNode) return;
  const content = { type: 'PodScheduled', status: 'False', reason, message };
  patchStatus(self, pod, {
    conditions: [podCondition(pod, content, self.now())],
    ...(isSameNode ? {} : { nominatedNodeName: nominated === '' ? null : nominated }),
  });
}
