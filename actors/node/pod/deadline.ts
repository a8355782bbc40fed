/** The `activeDeadlineSeconds` of a pod. */

import { fromRfc3339 } from '../../../protocol/time.ts';
import { type PodWorkerSelf, recordPodEvent } from './state.ts';

/** Returns whether the pod has a deadline, and has not ended yet. */
export function hasDeadline({ state }: PodWorkerSelf): boolean {
  const { spec, status } = state.pod;
  if (spec.activeDeadlineSeconds === undefined || state.input.rejection !== undefined) return false;
  return status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
}

/** Why a pod fails that is past its deadline. */
export const deadlineExceeded = {
  reason: 'DeadlineExceeded',
  message: 'Pod was active on the node longer than the specified deadline',
};

/** Fails a pod that is past its deadline, whatever else ends it, and however its containers exit. */
export function applyDeadline(self: PodWorkerSelf): void {
  const { state } = self;
  const { reason, message } = deadlineExceeded;
  if (!isPastDeadline(self) || state.end?.reason === reason) return;
  recordPodEvent(self, 'Normal', reason, message);
  state.end = { ...state.end, reason, message, keepsSuccess: false };
}

/**
 * Returns the ms until activeDeadlineSeconds have passed since the pod's start time, by the wall clock.
 *
 * The real kubelet compares `status.startTime` with its wall clock too (`pastActiveDeadline`). That time comes from the
 * API, and a restarted kubelet has nothing else to go by. So a clock that jumps moves the deadline.
 */
function deadlineLeftMs(self: PodWorkerSelf): number {
  const { startTime, pod } = self.state;
  const startMs = startTime === '' ? self.now() : fromRfc3339(startTime);
  return startMs + (pod.spec.activeDeadlineSeconds ?? 0) * 1000 - self.now();
}

/** Returns whether the pod has exceeded its activeDeadlineSeconds. A timer can be a little early by this clock. */
export function isPastDeadline(self: PodWorkerSelf): boolean {
  return hasDeadline(self) && deadlineLeftMs(self) < 1;
}

/** The ms after which a clock that has jumped is noticed at the latest. The real kubelet looks every second. */
const deadlineCheckMs = 10_000;

/** Returns the ms until the next look at the clock. */
export function deadlineCheckLeftMs(self: PodWorkerSelf): number {
  return Math.max(0, Math.min(deadlineLeftMs(self), deadlineCheckMs));
}
