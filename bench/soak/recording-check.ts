/**
 * Decides which records a soak may lose. Those may be missing that a host had not sent when it died, that it did not
 * make because the recorder was out of reach, and that NATS acknowledged and then lost itself. The trace must mark each
 * of these places. Everything else is Troupe's fault.
 */

import type { RecordsLost, TraceRecord } from '../../protocol/trace/records.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';

/** What a trace has of each host. */
export interface TraceSummary {
  readonly records: ReadonlyMap<string, number>;
  readonly gaps: readonly RecordsLost[];
  /** A host for each recording that follows an unfinished one without a mark. */
  readonly unmarked: readonly string[];
}

/** The result of the check. */
export interface RecordingVerdict {
  /** The line for the result of the soak. */
  readonly summary: string;
  readonly problems: readonly string[];
}

const allowedReasons: readonly string[] = [lossReasons.gone, lossReasons.paused, lossReasons.discarded];

/**
 * After a partition, a replica of a stream in NATS 2.9 can lack a message that the others have, without a gap in its
 * sequence numbers. A reader of that replica can only mark the loss. It concerns single blocks, so more is our fault.
 */
const divergedShareMax = 0.02;

/** Counts the records of a trace, and finds its gaps. */
export function summarizeTrace(all: Iterable<TraceRecord>): TraceSummary {
  const records = new Map<string, number>();
  const gaps: RecordsLost[] = [];
  const unmarked: string[] = [];
  const recording = new Set<string>();
  for (const record of all) {
    const { what, host } = record;
    if (what === 'host.begun' && recording.has(host)) unmarked.push(host);
    if (what === 'host.ended' || what === 'records.lost') recording.delete(host);
    else recording.add(host);
    if (record.what === 'records.lost') gaps.push(record);
    else records.set(host, (records.get(host) ?? 0) + 1);
  }
  return { records, gaps, unmarked };
}

/** Checks the trace that was written during the soak against the one that was fetched from NATS after it. */
export function checkRecording(live: TraceSummary, fetched: TraceSummary): RecordingVerdict {
  const problems = [
    ...live.unmarked.map((host) => `the last records of ${host} before a restart are missing without a mark`),
    ...live.gaps
      .filter(({ why }) => !allowedReasons.includes(why))
      .map(({ host, count, why }) => `${count < 0 ? 'some' : count} records of ${host} are lost: ${why}`),
  ];
  const sum = (counts: Iterable<number>) => [...counts].reduce((all, count) => all + Math.max(0, count), 0);
  const gapsOf = (reason: string) => live.gaps.filter(({ why }) => why === reason);
  const lostOf = (gaps: readonly RecordsLost[]) => sum(gaps.map(({ count }) => count));
  const discarded = gapsOf(lossReasons.discarded);
  const isOfReplicas = lostOf(discarded) <= divergedShareMax * sum(live.records.values());
  for (const [host, held] of fetched.records) {
    const marked = isOfReplicas ? lostOf(discarded.filter((gap) => gap.host === host)) : 0;
    const missing = held - (live.records.get(host) ?? 0) - marked;
    if (missing > 0) problems.push(`${missing} records of ${host} are in NATS, and not in the trace`);
  }
  const parts = [
    `${sum(live.records.values())} recorded`,
    `${lostOf(live.gaps)} lost (${lostOf(discarded)} by NATS itself)`,
    `marked as missing: the ends of ${gapsOf(lossReasons.gone).length} hosts that died, and ${gapsOf(lossReasons.paused).length} pauses`,
  ];
  return { summary: `records: ${parts.join(', ')}`, problems };
}
