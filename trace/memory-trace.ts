/** A trace in memory: its records are kept as objects, so that it needs no file and is read at once. */

import type { RunCheckpoint } from '../engine/input-replay.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import type { EventRecorder } from './event-recorder.ts';
import type { BlockContent } from './format/block-writer.ts';
import type { RunHeader } from './format/header.ts';
import { type BlockPlace, bitsOf, IndexBuilder, type TraceIndex } from './format/trace-index.ts';
import { streamRecords } from './record-stream.ts';
import type { RecordedSetUp, RunRecording } from './run-recorder.ts';
import { matcherOf, type TraceRange, type TraceRecords } from './trace-range.ts';

/** Records a run, and gives its records back. */
export class MemoryTrace implements TraceRecords, RunRecording {
  readonly path = '';
  readonly header: RunHeader;
  readonly recorder: EventRecorder;
  readonly #builder = new IndexBuilder();
  /** The index, until another block is added. */
  #index: TraceIndex | undefined;
  readonly #blocks: (readonly TraceRecord[])[] = [];

  constructor(header: RecordedSetUp) {
    this.header = { ...header, level: 'full', source: 'run', code: '' };
    this.recorder = streamRecords(header.epochMs, (records, block) => this.#add(block, records));
  }

  get index(): TraceIndex {
    this.#index ??= this.#builder.index;
    return this.#index;
  }

  get span(): TraceRecords['span'] {
    const { blocks } = this.index;
    return blocks.length === 0 ? undefined : { fromMs: blocks[0]!.fromMs, toMs: blocks.at(-1)!.toMs };
  }

  recordCheckpoint(mark: RunCheckpoint): void {
    this.recorder.recordCheckpoint(mark);
  }

  /** Ends the recording: the last records can be read, too. */
  close(): void {
    this.recorder.flush();
  }

  *records(range: TraceRange = {}): Generator<TraceRecord> {
    const isWanted = matcherOf(range);
    const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY, actors, kinds } = range;
    const bits = kinds === undefined ? -1 : bitsOf(kinds);
    const { index } = this;
    const places = new Set<number>();
    if (actors !== undefined)
      for (const [address, own] of index.actors) if (actors(address)) for (const place of own) places.add(place);
    for (const [place, block] of index.blocks.entries()) {
      if (block.toMs < fromMs || block.fromMs > toMs || (block.kinds & bits) === 0) continue;
      if (actors !== undefined && !places.has(place)) continue;
      for (const record of this.#blocks[place]!) if (isWanted(record)) yield record;
    }
  }

  *recordsIn(blocks: readonly BlockPlace[]): Generator<TraceRecord> {
    for (const { number } of blocks) yield* this.#blocks[number]!;
  }

  #add(block: BlockContent, records: readonly TraceRecord[]): void {
    const number = this.#blocks.length;
    this.#builder.add({ ...block, number, at: number, end: number + 1 }, block);
    this.#blocks.push(records);
    this.#index = undefined;
  }
}
