/** The times at which the kubelet lists what the runtime runs (PLEG). */

import type { WorkerContext } from '../../../protocol/messages/pod-worker.ts';
import { isBefore } from '../../../protocol/versions.ts';

/** The period of the list, in ms (`genericPlegRelistPeriod`). */
export const relistPeriodMs = 1000;

/** Returns the ms from a time of the monotonic clock until the next list. */
export function untilRelistMs({ relistOffsetMs = 0 }: WorkerContext, nowMs: number): number {
  return relistPeriodMs - ((nowMs + relistPeriodMs - relistOffsetMs) % relistPeriodMs);
}

/** Returns whether a start shows only in the next list. Since 1.36, a pod is listed after its sync (`PLEGOnDemandRelist`). */
export function awaitsRelist({ version }: WorkerContext): boolean {
  return isBefore(version, '1.36');
}
