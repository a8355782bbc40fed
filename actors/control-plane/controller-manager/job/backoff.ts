/** The backoff before a Job replaces failed pods: 10 s, 20 s, 40 s... up to 10 min. */

import type { Pod } from '../../../../protocol/objects.ts';
import { endedAtMs } from './job-pod.ts';

/** The number of failures since a pod last succeeded, and the time of the last one, in ms. */
export interface JobFailures {
  readonly count: number;
  readonly lastMs: number;
}

// The shortest and the longest delay (`DefaultJobPodFailureBackOff` and `MaxJobPodFailureBackOff`). The documentation
// still has the limit from before v1.26, which was 6 min.
const firstMs = 10_000;
const longestMs = 600_000;

/** The value without any failure. */
export const noFailures: JobFailures = { count: 0, lastMs: 0 };

/** Adds newly ended pods. A success resets the failures before it. */
export function addEnded(before: JobFailures, succeeded: readonly Pod[], failed: readonly Pod[]): JobFailures {
  if (succeeded.length === 0 && failed.length === 0) return before;
  const successMs = succeeded.length === 0 ? undefined : Math.max(...succeeded.map(endedAtMs));
  const later = failed.map(endedAtMs).filter((ms) => successMs === undefined || ms > successMs);
  const count = later.length + (successMs === undefined ? before.count : 0);
  return count === 0 ? noFailures : { count, lastMs: Math.max(...later) };
}

/** Returns how long to wait before a pod may be created, in ms. */
export function untilRetryMs({ count, lastMs }: JobFailures, nowMs: number): number {
  if (count === 0) return 0;
  return Math.max(0, lastMs + Math.min(firstMs * 2 ** (count - 1), longestMs) - nowMs);
}
