/** The time of a cluster on several hosts, read from its document. All functions are pure. */

import type { ClusterClock, ClusterDocument } from './cluster-document.ts';

/** The clock of a cluster that has never been paused or changed its speed. */
const wallClock: ClusterClock = { atMs: 0, wallMs: 0, speed: 1, isPaused: false };

/** Returns the clock of a cluster. */
export function clockOf({ clock = wallClock }: Pick<ClusterDocument, 'clock'>): ClusterClock {
  return clock;
}

/** Returns the speed of a clock as users give it. */
export function speedOf({ speed = 1, isMax }: { readonly speed?: number; readonly isMax?: boolean }): number | 'max' {
  return isMax ? 'max' : speed;
}

/**
 * Returns what the cluster's clock shows at a wall time; the hosts may lag behind it. Shortly before a change, this is
 * the time of that change.
 */
export function clusterTimeOf(document: Pick<ClusterDocument, 'clock'>, nowMs: number): number {
  const { atMs, wallMs, speed, isPaused } = clockOf(document);
  return isPaused ? atMs : atMs + Math.max(0, nowMs - wallMs) * speed;
}
