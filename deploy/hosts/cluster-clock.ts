/** The time of a cluster on several hosts, read from its document. All functions are pure. */

import type { CodeVersion } from '../../engine/process/code-version.ts';
import { HostsError } from '../nats/hosts-error.ts';
import {
  type ClusterClock,
  type ClusterDocument,
  documentFormatAtMax,
  documentFormatRestored,
  documentFormatWithClock,
} from './cluster-document.ts';
import { checkHostsAreCurrent, isPaced, olderHosts } from './version-skew.ts';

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

/** Returns whether all hosts count the same time, and not each that of its machine. */
export function hasCommonTime(document: ClusterDocument): boolean {
  return document.clock !== undefined || olderHosts(document, isPaced).length === 0;
}

/**
 * Returns what the cluster's clock shows at a wall time; the hosts may lag behind it. Shortly before a change, this is
 * the time of that change.
 */
export function clusterTimeOf(document: Pick<ClusterDocument, 'clock'>, nowMs: number): number {
  const { atMs, wallMs, speed, isPaused } = clockOf(document);
  return isPaused ? atMs : atMs + Math.max(0, nowMs - wallMs) * speed;
}

/** Returns the code of a running host, once all of them can follow the cluster's clock. @throws HostsError */
export function checkClockHosts(document: ClusterDocument): CodeVersion {
  checkHostsAreCurrent(document, 'pause or change its speed');
  const { code } = Object.values(document.hosts).find(({ leftAt }) => leftAt === undefined) ?? {};
  if (code !== undefined) return { version: code.version, fingerprint: code.fingerprint };
  throw new HostsError('bad-ask', `cluster ${document.frame.name}`, 'has no running host', 'start one first');
}

/** Returns the document with another clock. @throws HostsError if a host would ignore it */
export function withClock(document: ClusterDocument, clock: ClusterClock): ClusterDocument {
  if (clock.isMax) checkHostsAreCurrent(document, 'run at speed max', isPaced);
  const ofClock = clock.isMax ? documentFormatAtMax : documentFormatWithClock;
  const format = document.format === documentFormatRestored ? documentFormatRestored : ofClock;
  // An older host that is refused names `code` as the version to run.
  return { ...document, code: checkClockHosts(document), format, clock };
}
