/** A part of a trace, and what those who read traces need of one, in a file or in memory. */

import type { RecordsLost, TraceRecord } from '../protocol/trace/records.ts';
import type { BlockDamage } from './block-scan.ts';
import type { TraceHeader } from './format/header.ts';
import type { BlockPlace, TraceIndex } from './format/trace-index.ts';

/** The part of a trace to read; all of it by default. */
export interface TraceRange {
  /** ms since the Unix epoch, by the common clock; both ends are included. */
  readonly fromMs?: number;
  readonly toMs?: number;
  /** Only blocks in which one of these actors occurs. */
  readonly actors?: (address: string) => boolean;
  /** Only records of these kinds; blocks without any are not read. */
  readonly kinds?: readonly TraceRecord['what'][];
}

/** The records of a run. */
export interface TraceRecords {
  /** Empty for a trace in memory. */
  readonly path: string;
  /** Undefined where the header is damaged; the records can still be read. */
  readonly header: TraceHeader | undefined;
  readonly index: TraceIndex;
  /** The earliest and the latest time of the records, by the common clock; undefined where there are none. */
  readonly span: { readonly fromMs: number; readonly toMs: number } | undefined;
  /** The damaged blocks that were found until now; a trace in memory has none. */
  readonly damage?: readonly BlockDamage[];
  /** Returns records in their order. */
  records(range?: TraceRange): Generator<TraceRecord>;
  /** Returns all records of some blocks of the index. */
  recordsIn(blocks: readonly BlockPlace[]): Generator<TraceRecord>;
}

/** Returns a function that tells whether a record belongs to a range. */
export function matcherOf(range: TraceRange): (record: TraceRecord) => boolean {
  const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY, kinds } = range;
  const wantedKinds = kinds && new Set(kinds);
  return ({ clockMs, what }) => clockMs >= fromMs && clockMs <= toMs && wantedKinds?.has(what) !== false;
}

/** Returns the record that stands in for those of a damaged block. */
export function lostRecordsOf({ block, what, records }: BlockDamage, atMs: number): RecordsLost {
  const why = `block ${block} is damaged: ${what}`;
  return { what: 'records.lost', atMs, clockMs: atMs, host: '', count: records, why, block };
}
