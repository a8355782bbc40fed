/**
 * The backoff before a failed daemon pod is replaced. Without it, a kubelet that rejects the pod would get it again at
 * once.
 */

/** The current delay and the time of the last failure, in ms, by DaemonSet, generation and node. */
export type FailureBackoff = Map<string, { pauseMs: number; sinceMs: number }>;

// The shortest and the longest delay (`failedPodsBackoff`).
const firstMs = 1_000;
const longestMs = 15 * 60_000;

/** Returns how long the pod must still wait. If that is 0, the next delay begins, which is twice as long. */
export function untilReplacedMs(failures: FailureBackoff, key: string, nowMs: number): number {
  const last = failures.get(key);
  const isOver = last === undefined || nowMs - last.sinceMs > 2 * longestMs;
  if (isOver) {
    failures.set(key, { pauseMs: firstMs, sinceMs: nowMs });
    return 0;
  }
  const leftMs = last.sinceMs + last.pauseMs - nowMs;
  if (leftMs > 0) return leftMs;
  failures.set(key, { pauseMs: Math.min(2 * last.pauseMs, longestMs), sinceMs: nowMs });
  return 0;
}
