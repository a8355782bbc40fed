/** A recorded run as read from its file: its set-up, its inputs and its checkpoints. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { RunCheckpoint } from '../../engine/input-replay.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { RunHeader, TraceHeader } from '../../trace/format/header.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import { type BlockPlace, bitsOf } from '../../trace/format/trace-index.ts';
import { TraceReader } from '../../trace/trace-reader.ts';

/** A recorded run as read from its file. */
export interface RecordedRun {
  readonly path: string;
  readonly header: RunHeader;
  readonly entries: readonly (RecordedInput | RunCheckpoint)[];
  /** The readable blocks of records, from the first on. */
  readonly blocks: readonly BlockPlace[];
  /** False where the file was cut off or damaged, or its writer was killed. Then the run is read up to that point. */
  readonly isComplete: boolean;
}

/**
 * Reads a recorded run up to its end, or up to the first damage.
 *
 * @throws TraceError where the file has no readable run
 */
export function readRecordedRun(path: string): RecordedRun {
  using reader = new TraceReader(path);
  const header = runHeaderOf(reader);
  const entries: (RecordedInput | RunCheckpoint)[] = [];
  let lostFrom = Number.POSITIVE_INFINITY;
  for (const { block } of reader.verify()) lostFrom = Math.min(lostFrom, block);
  const blocks = reader.index.blocks.filter(({ number }) => number < lostFrom);
  const bits = bitsOf(['input.entered', 'run.marked']);
  for (const record of reader.recordsIn(blocks.filter(({ kinds }) => (kinds & bits) !== 0))) {
    if (record.what === 'input.entered') entries.push(record.input as RecordedInput);
    if (record.what === 'run.marked') entries.push(record.mark as RunCheckpoint);
  }
  const isWhole = reader.isComplete && blocks.length === reader.index.blocks.length;
  return { path, header, entries, blocks, isComplete: isWhole };
}

/** Returns the header of a trace. @throws TraceError where it is damaged */
export function headerOf({ path, header }: TraceReader): TraceHeader {
  if (header !== undefined) return header;
  throw new TraceError(path, 'has a damaged header, so the start of its run is unknown', 'restore it from a backup');
}

function runHeaderOf(reader: TraceReader): RunHeader {
  const { path } = reader;
  const header = headerOf(reader);
  const { source, cluster } = header;
  if (source === 'hosts' || cluster === undefined) {
    const fix = `troupe import ${shellQuote(path)} writes a story that reproduces it in virtual time, and checks it against the trace`;
    throw new TraceError(path, 'was recorded by several hosts, so it cannot be rerun as a single run', fix);
  }
  return { ...header, cluster };
}
