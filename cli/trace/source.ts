/** The source of records for a listing: a finished trace, or one that is still written. */

import type { RecordsLost, TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { TraceFollower } from '../../trace/trace-follower.ts';
import type { TraceRange } from '../../trace/trace-range.ts';
import type { TraceLosses } from './damage.ts';

/** A source of records, with the losses that were found so far. A `TraceReader` is one. */
export interface RecordSource extends TraceLosses {
  readonly header: TraceHeader | undefined;
  /**
   * Returns the records block by block. In a finished trace, blocks that cannot have any record of the range are
   * skipped.
   */
  batches(range: TraceRange): Iterable<readonly TraceRecord[]> | AsyncIterable<readonly TraceRecord[]>;
}

/** Waits for the beginning of a trace that is still written, and returns a source for it. */
export async function followedSource(tail: TraceFollower): Promise<RecordSource> {
  const header = await tail.header();
  const gaps: RecordsLost[] = [];
  return {
    header,
    beginMs: header?.epochMs ?? 0,
    async *batches() {
      for await (const records of tail.batches()) {
        for (const record of records)
          if (record.what === 'records.lost' && record.block === undefined) gaps.push(record);
        yield records;
      }
    },
    damage: tail.damage,
    gaps,
    // A reader that stops following a trace early does not miss its end.
    isComplete: true,
  };
}
