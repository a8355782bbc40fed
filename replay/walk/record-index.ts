/** The records of a trace by position: read one directly, or read on from any position. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { BlockPlace } from '../../trace/format/trace-index.ts';
import { lostRecordsOf, type TraceRecords } from '../../trace/trace-range.ts';
import { PauseEnds } from '../actor/pause-ends.ts';

/** How many decoded blocks are cached: enough to walk back and forth without using more memory. */
const cachedBlocksMax = 8;

/** A record with its position among all records of the trace, from 0. */
export interface IndexedRecord<R extends TraceRecord = TraceRecord> {
  readonly position: number;
  readonly record: R;
}

/** Returns whether a block is read. By default all are. */
export type BlockChoice = (block: BlockPlace, index: number) => boolean;

/** Reads the records of an open trace by their position. */
export class RecordIndex {
  readonly reader: TraceRecords;
  /** The number of records, damaged ones included. */
  readonly count: number;
  /** The position of each block's first record. */
  readonly #firstPositions: readonly number[];
  readonly #cachedBlocks = new Map<number, readonly TraceRecord[]>();
  /** The records that stand for damaged blocks, by the block that they begin: the damaged one, or the next in the index. */
  readonly #losses = new Map<number, TraceRecord>();
  #pauseEnds: PauseEnds | undefined;

  /** Indexes a trace, with the damage that its reader has found until now. */
  constructor(reader: TraceRecords) {
    this.reader = reader;
    const { blocks } = reader.index;
    for (const damage of reader.damage ?? []) {
      const block = blocks.findIndex(({ number }) => number >= damage.block);
      const atMs = blocks[block - 1]?.toMs ?? blocks[block]?.fromMs;
      if (damage.records !== 0 && atMs !== undefined) this.#losses.set(block, lostRecordsOf(damage, atMs));
    }
    let count = 0;
    this.#firstPositions = blocks.map(({ records }, block) => {
      const first = count;
      count += records + (this.#losses.has(block) ? 1 : 0);
      return first;
    });
    this.count = count;
  }

  /** Returns when pauses end in the whole trace. */
  get pauseEnds(): PauseEnds {
    if (this.#pauseEnds === undefined) {
      this.#pauseEnds = new PauseEnds();
      for (const record of this.reader.records({ kinds: ['input.entered'] })) this.#pauseEnds.handleRecord(record);
    }
    return this.#pauseEnds;
  }

  /** Returns the record at a position; undefined where there is none, or its block is damaged. */
  at(position: number): TraceRecord | undefined {
    const block = this.blockOf(position);
    return this.#recordsOf(block)[position - (this.#firstPositions[block] ?? 0)];
  }

  /** Returns the records from a position on, of the chosen blocks. */
  *from(position: number, isChosen: BlockChoice = () => true): Generator<IndexedRecord> {
    for (let block = this.blockOf(position); block < this.#firstPositions.length; block++) {
      if (!this.#isChosen(block, isChosen)) continue;
      let at = this.#firstPositions[block] as number;
      for (const record of this.#readOnce(block)) {
        if (at >= position) yield { position: at, record };
        at++;
      }
    }
  }

  /** Returns the records before a position, the nearest first, of the chosen blocks. */
  *before(position: number, isChosen: BlockChoice = () => true): Generator<IndexedRecord> {
    for (let block = this.blockOf(position); block >= 0; block--) {
      if (!this.#isChosen(block, isChosen)) continue;
      const first = this.#firstPositions[block] as number;
      const records = this.#recordsOf(block);
      for (let i = Math.min(records.length, position - first) - 1; i >= 0; i--) {
        yield { position: first + i, record: records[i] as TraceRecord };
      }
    }
  }

  /** Returns the position of the first record at or after a time, in ms of the common Unix clock; `count` for none. */
  firstAt(ms: number): number {
    const { blocks } = this.reader.index;
    const block = blocks.findIndex(({ toMs }) => toMs >= ms);
    if (block < 0) return this.count;
    const at = this.#recordsOf(block).findIndex(({ clockMs }) => clockMs >= ms);
    return (this.#firstPositions[block] as number) + Math.max(0, at);
  }

  /** Chooses the blocks that have records of an actor. */
  blocksOf(address: string): BlockChoice {
    const blocks = new Set(this.reader.index.actors.get(address));
    return (_, block) => blocks.has(block);
  }

  /**
   * Returns the position at which an actor sent the message with a number; undefined where it is not in the trace.
   * Actors number their messages in order, so a binary search reads only a few blocks.
   */
  positionOfMessage(from: string, seq: number): number | undefined {
    const blocks = this.reader.index.actors.get(from) ?? [];
    let low = 0;
    let high = blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const next = this.#firstSeqOf(from, blocks.slice(middle, high + 1));
      if (next !== undefined && next <= seq) low = middle;
      else high = middle - 1;
    }
    const block = blocks[low];
    if (block === undefined) return undefined;
    const at = this.#recordsOf(block).findIndex((record) => sentSeq(record, from) === seq);
    return at < 0 ? undefined : (this.#firstPositions[block] as number) + at;
  }

  /** Returns the number of the first message that an actor sent in some blocks. The first ones may have none. */
  #firstSeqOf(from: string, blocks: readonly number[]): number | undefined {
    for (const block of blocks) {
      for (const record of this.#recordsOf(block)) {
        const seq = sentSeq(record, from);
        if (seq !== undefined) return seq;
      }
    }
    return undefined;
  }

  /** Returns the index of the block that contains a position. */
  blockOf(position: number): number {
    let low = 0;
    let high = this.#firstPositions.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.#firstPositions[middle] as number) <= position) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #isChosen(block: number, isChosen: BlockChoice): boolean {
    const blockPlace = this.reader.index.blocks[block];
    return blockPlace !== undefined && (this.#losses.has(block) || isChosen(blockPlace, block));
  }

  /** Reads a block without caching it: to keep many records costs more than to read them again. */
  #readOnce(block: number): Iterable<TraceRecord> {
    const cached = this.#cachedBlocks.get(block);
    if (cached !== undefined) return cached;
    const records = this.reader.recordsIn(this.reader.index.blocks.slice(block, block + 1));
    const loss = this.#losses.get(block);
    return loss === undefined ? records : [loss, ...records];
  }

  /** Returns all records of a block, and caches them for walking back and forth. */
  #recordsOf(block: number): readonly TraceRecord[] {
    if (this.reader.index.blocks[block] === undefined) return [];
    const records = this.#cachedBlocks.get(block) ?? [...this.#readOnce(block)];
    // The block that was read last stays in the cache longest.
    this.#cachedBlocks.delete(block);
    this.#cachedBlocks.set(block, records);
    for (const oldest of this.#cachedBlocks.keys()) {
      if (this.#cachedBlocks.size <= cachedBlocksMax) break;
      this.#cachedBlocks.delete(oldest);
    }
    return records;
  }
}

/** Returns the number of the message that the actor sends in this record; undefined for any other record. */
function sentSeq(record: TraceRecord, from: string): number | undefined {
  return record.what === 'message.sent' && record.message.from === from ? record.message.seq : undefined;
}

/** Returns the address of the actor that a record happens to; empty where there is none. */
export function receiverOf(record: TraceRecord): string {
  if (record.what === 'message.delivered') return record.receiver;
  return 'address' in record ? record.address : '';
}
