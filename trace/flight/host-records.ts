/** Joins the segments of one host into one sequence of records, and marks what is missing between them. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import { lossReasons } from '../hosts/loss-reasons.ts';
import { type CopiedSegment, isSameProcess, openIfTrace } from './copied-segments.ts';

/** The segments of a host that a trace needs. */
export interface HostSegments {
  readonly host: string;
  /** Oldest first. */
  readonly segments: readonly CopiedSegment[];
  /** Why records are missing before the first segment, and after the last one. */
  readonly missingBefore: string | undefined;
  readonly missingAfter: string | undefined;
}

/** Returns why records are missing between two segments; undefined where none are, or the host had been stopped. */
function gapBetween(last: CopiedSegment, next: CopiedSegment): string | undefined {
  const before = last.header.segment;
  const after = next.header.segment;
  if (isSameProcess(last, next))
    return after.gap ?? (last.isComplete && after.index === before.index + 1 ? undefined : damagedFiles);
  if (!last.isComplete) return lossReasons.killed;
  return after.gap ?? (after.index === 0 ? undefined : damagedFiles);
}

const damagedFiles = 'files of its flight recorder are missing or damaged';

/** Returns the records of a host in batches. Times are ms since the Unix epoch on the common clock. */
export function* readHost(
  { host, segments, missingBefore, missingAfter }: HostSegments,
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
): Generator<readonly TraceRecord[]> {
  let lastMs = Math.min(fromMs, segments[0]?.fromMs ?? Number.POSITIVE_INFINITY);
  let isOpen = false;
  const at = (clockMs: number) => ({ host, clockMs, atMs: clockMs });
  const lost = (why: string | undefined): TraceRecord[] =>
    why === undefined ? [] : [{ what: 'records.lost', count: -1, why, ...at(lastMs) }];
  const end = (): TraceRecord[] =>
    isOpen ? [{ what: 'host.ended', why: 'the recording was stopped', ...at(untilMs) }] : [];
  yield lost(missingBefore);
  for (const [i, segment] of segments.entries()) {
    const last = segments[i - 1];
    const gap = last && gapBetween(last, segment);
    yield lost(gap);
    isOpen &&= gap === undefined;
    if (segment.fromMs > untilMs) return yield end();
    lastMs = segment.fromMs;
    const isContinued = isOpen && last !== undefined && isSameProcess(last, segment);
    for (const batch of batchesOf(segment, isContinued)) {
      if (typeof batch === 'string') {
        yield lost(batch);
        continue;
      }
      const records = batch.flatMap((record): TraceRecord[] => {
        const clockMs = record.atMs;
        if (clockMs > untilMs) return [];
        // The number of a damaged block means nothing in the merged file.
        if (record.what === 'records.lost')
          return [{ what: record.what, count: record.count, why: record.why, ...at(lastMs) }];
        lastMs = clockMs;
        isOpen = record.what !== 'host.ended';
        // A checkpoint only says that the host was still alive.
        return record.what === 'run.marked' ? [] : [{ ...record, host, clockMs }];
      });
      yield records;
      if ((batch.at(-1)?.atMs ?? 0) > untilMs) return yield end();
    }
  }
  yield missingAfter === undefined ? end() : lost(missingAfter);
}

/** Returns the records of a segment, and in place of missing ones the reason. */
function* batchesOf({ paths }: CopiedSegment, isContinued: boolean): Generator<readonly TraceRecord[] | string> {
  const states = openIfTrace(paths.states);
  const messages = openIfTrace(paths.messages);
  try {
    const hasAllStates = states?.isComplete === true && states.verify().length === 0;
    if (!isContinued && !hasAllStates) yield 'its flight recorder does not have the state of every actor';
    // Where the records go on without a gap, the states only serve as keyframes.
    const isWanted = ({ what }: TraceRecord) => (isContinued ? what === 'actor.saved' : what !== 'records.lost');
    for (const batch of states?.batches() ?? []) yield batch.filter(isWanted);
    if (messages === undefined) yield damagedFiles;
    else yield* messages.batches();
  } finally {
    states?.close();
    messages?.close();
  }
}
