/** Auto-compaction: the choice of the revision that is old enough to be compacted, by age or by count. */

import { parseDuration } from '../../../protocol/flags.ts';
import type { EtcdFlags } from './flags.ts';

/**
 * The history that is kept: revisions younger than a time, or a number of the latest ones; undefined keeps everything.
 */
export type Retention =
  { readonly mode: 'periodic'; readonly periodMs: number } | { readonly mode: 'revision'; readonly revisions: number };

/** What periodic compaction remembers between its checks. */
export interface CompactionHistory {
  /** The revision at each check within the last period, oldest first. */
  revisions: number[];
  lastRevision: number;
  /** The time of the last compaction, or of the start, in ms on the monotonic clock. */
  lastAt: number;
  /** Whether the first full period has passed. */
  hasCompacted: boolean;
}

const hourMs = 3_600_000;
/** As etcd's `revInterval`. */
const revisionCheckMs = 300_000;
/** How many checks there are in a period. As etcd's `retryDivisor`. */
const checksPerPeriod = 10;

/** Reads the retention from the flags. A period without a unit is in hours, as in etcd. */
export function retentionOf(flags: EtcdFlags): Retention | undefined {
  const retention = flags['auto-compaction-retention'];
  if (flags['auto-compaction-mode'] === 'revision') {
    const revisions = Number(retention);
    return revisions > 0 ? { mode: 'revision', revisions } : undefined;
  }
  const periodMs = /^\d+$/.test(retention) ? Number(retention) * hourMs : (parseDuration(retention) ?? 0);
  return periodMs > 0 ? { mode: 'periodic', periodMs } : undefined;
}

/** Returns the time between two checks in ms. */
export function checkInterval(retention: Retention): number {
  if (retention.mode === 'revision') return revisionCheckMs;
  return Math.max(1, Math.min(retention.periodMs, hourMs) / checksPerPeriod);
}

/** Creates the history of a member that starts now. */
export function startHistory(now: number, revision: number): CompactionHistory {
  return { revisions: [revision], lastRevision: 0, lastAt: now, hasCompacted: false };
}

/**
 * Runs one check: returns the revision to compact now, if any, and records that it was compacted.
 *
 * Periodic compaction works as in etcd: after a first full period, it compacts once per period (at least hourly) to the
 * revision of one period ago.
 */
export function checkCompaction(
  history: CompactionHistory,
  retention: Retention,
  now: number,
  revision: number,
): number | undefined {
  const target = retention.mode === 'revision' ? revision - retention.revisions : history.revisions[0]!;
  const isDue =
    retention.mode === 'revision' || now - history.lastAt >= compactionIntervalMs(history, retention.periodMs);
  const compactTo = isDue && target > 0 && target !== history.lastRevision ? target : undefined;
  if (compactTo !== undefined) {
    history.lastRevision = compactTo;
    history.lastAt = now;
    history.hasCompacted = true;
  }
  if (retention.mode === 'periodic')
    recordRevision(history, revision, retention.periodMs / checkInterval(retention) + 1);
  return compactTo;
}

function compactionIntervalMs(history: CompactionHistory, periodMs: number): number {
  return history.hasCompacted ? Math.min(periodMs, hourMs) : periodMs;
}

function recordRevision(history: CompactionHistory, revision: number, count: number): void {
  history.revisions.push(revision);
  if (history.revisions.length > Math.floor(count)) history.revisions.shift();
}
