/** Reads a trace: all of it, a range of time, or only the blocks that concern certain actors. */

import type { RecordsLost, TraceRecord } from '../protocol/trace/records.ts';
import { type BlockDamage, BlockScan, damageOf } from './block-scan.ts';
import { readRecords, readTables } from './format/block-reader.ts';
import { decodeContent, decodeHead, headBytes, isSound } from './format/frame.ts';
import type { TraceHeader } from './format/header.ts';
import { decodeHeader } from './format/header-block.ts';
import { decodeIndex } from './format/index-block.ts';
import { decodeTrailer, preambleBytes, trailerBytes } from './format/preamble.ts';
import { type BlockPlace, bitsOf, IndexBuilder, type TraceIndex } from './format/trace-index.ts';
import { openTrace } from './open-trace.ts';
import type { RandomAccessFile } from './random-access-file.ts';
import { lostRecordsOf, matcherOf, type TraceRange, type TraceRecords } from './trace-range.ts';

/** An open trace. It is read block by block, so that only one block is in memory. */
export class TraceReader implements TraceRecords {
  readonly path: string;
  /** Undefined where the header is damaged; the records can still be read. */
  readonly header: TraceHeader | undefined;
  readonly index: TraceIndex;
  /** False where the file was cut off, or is still being written. Then it is read up to that point. */
  readonly isComplete: boolean;
  /** By the number of the block and the description, so that the same damage is reported once. */
  readonly #damage = new Map<string, BlockDamage>();
  /** The damage with lost records whose blocks are not in the index. */
  readonly #unplaced: readonly BlockDamage[];
  readonly #file: RandomAccessFile;
  /** The ms of the run before the moment that times count from. */
  readonly #leadMs: number;
  #gaps: readonly RecordsLost[] | undefined;

  /** Opens a trace, and finds its blocks. @throws TraceError where it is not a trace, or has another format */
  constructor(path: string, leadMs = 0) {
    this.#leadMs = leadMs;
    this.path = path;
    this.#file = openTrace(path);
    try {
      const index = this.#readIndex();
      const contents = index === undefined ? this.#scan() : { index, header: this.#readHeader(), isWhole: true };
      this.header = contents.header;
      this.index = contents.index;
      this.isComplete = contents.isWhole;
      this.#unplaced = this.damage.filter(({ records }) => records !== 0);
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** Returns the damage that was found until now, in the order of blocks. `verify` checks all of them. */
  get damage(): readonly BlockDamage[] {
    return [...this.#damage.values()].sort((a, b) => a.block - b.block);
  }

  /** Returns the places at which the recording itself says that records of a host never reached the file. */
  get gaps(): readonly RecordsLost[] {
    const bits = bitsOf(['records.lost']);
    this.#gaps ??= this.index.blocks
      .filter(({ kinds }) => (kinds & bits) !== 0)
      .flatMap((block) => [...this.#recordsOf(block)].filter((record) => record.what === 'records.lost'));
    return this.#gaps;
  }

  /** Returns when the run began, in ms since the Unix epoch. Times count from there. */
  get beginMs(): number {
    return (this.header?.epochMs ?? this.span?.fromMs ?? 0) + this.#leadMs;
  }

  /** Returns the ms since the beginning before which no record is missing; Infinity for a whole trace. Checks every block. */
  get wholeForMs(): number {
    const { beginMs } = this;
    const damaged = this.verify().find(({ records }) => records !== 0)?.block ?? Number.POSITIVE_INFINITY;
    const hasEnd = this.isComplete && damaged === Number.POSITIVE_INFINITY;
    const lastMs = this.index.blocks.findLast(({ number }) => number < damaged)?.toMs ?? beginMs;
    const endMs = hasEnd ? Number.POSITIVE_INFINITY : lastMs;
    return this.gaps.reduce((least, { clockMs }) => Math.min(least, clockMs), endMs) - beginMs;
  }

  /** Returns the earliest and the latest time of the records, by the common clock; undefined where there are none. */
  get span(): { readonly fromMs: number; readonly toMs: number } | undefined {
    const { blocks } = this.index;
    if (blocks.length === 0) return undefined;
    return {
      fromMs: blocks.reduce((least, { fromMs }) => Math.min(least, fromMs), Number.POSITIVE_INFINITY),
      toMs: blocks.reduce((most, { toMs }) => Math.max(most, toMs), Number.NEGATIVE_INFINITY),
    };
  }

  /** Returns records in their order. In the place of a damaged block comes a record that reports the loss. */
  *records(range: TraceRange = {}): Generator<TraceRecord> {
    const isWanted = matcherOf(range);
    for (const part of this.#partsOf(range)) {
      for (const record of part) if (isWanted(record)) yield record;
    }
  }

  /** Returns the same records as `records`, block by block. */
  *batches(range: TraceRange = {}): Generator<readonly TraceRecord[]> {
    const isWanted = matcherOf(range);
    for (const part of this.#partsOf(range)) yield [...part].filter(isWanted);
  }

  /** Returns all records of some blocks of the index. */
  *recordsIn(blocks: readonly BlockPlace[]): Generator<TraceRecord> {
    for (const block of blocks) yield* this.#recordsOf(block);
  }

  /** Checks the checksum of every block. */
  verify(): readonly BlockDamage[] {
    for (const block of this.index.blocks) this.#bytesOf(block);
    return this.damage;
  }

  close(): void {
    this.#file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #blocksOf({ fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY, actors, kinds }: TraceRange) {
    const bits = kinds === undefined ? -1 : bitsOf(kinds);
    const isWanted = (block: BlockPlace) => block.toMs >= fromMs && block.fromMs <= toMs && (block.kinds & bits) !== 0;
    const blocks = this.index.blocks;
    if (actors === undefined) return blocks.filter(isWanted);
    const places = new Set<number>();
    for (const [address, actorPlaces] of this.index.actors) {
      if (actors(address)) for (const place of actorPlaces) places.add(place);
    }
    // The actors of lost records are unknown, so these blocks are always included.
    const isOfActors = ({ kinds }: BlockPlace, place: number) =>
      places.has(place) || (kinds & bitsOf(['records.lost'])) !== 0;
    return blocks.filter((block, place) => isOfActors(block, place) && isWanted(block));
  }

  /** Returns the records of each block, and between them records that report losses. */
  *#partsOf(range: TraceRange): Generator<Iterable<TraceRecord>> {
    let last = -1;
    const lostBefore = (next: number, atMs: number) =>
      this.#unplaced.filter(({ block }) => block > last && block < next).map((damage) => lostRecordsOf(damage, atMs));
    for (const block of this.#blocksOf(range)) {
      yield lostBefore(block.number, block.fromMs);
      yield this.#recordsOf(block);
      // Damage within a block is known only after it was read.
      const damageOfBlock = this.damage.filter((damage) => damage.block === block.number && damage.records !== 0);
      yield damageOfBlock.map((damage) => lostRecordsOf(damage, block.fromMs));
      last = block.number;
    }
    yield lostBefore(Number.POSITIVE_INFINITY, this.span?.toMs ?? 0);
  }

  *#recordsOf(block: BlockPlace): Generator<TraceRecord> {
    const content = this.contentOf(block);
    if (content === undefined) return;
    try {
      yield* readRecords(content);
    } catch (error) {
      this.#addMalformed(block, error);
    }
  }

  /**
   * Decodes a block with a valid checksum. If its writer has made an error all the same, that is recorded as damage.
   */
  #decode<T>(block: Pick<BlockPlace, 'number' | 'records'>, decode: () => T): T | undefined {
    try {
      return decode();
    } catch (error) {
      this.#addMalformed(block, error);
      return undefined;
    }
  }

  /** Returns the decoded bytes of a block; undefined where they are damaged, which is recorded. */
  contentOf(place: BlockPlace): Buffer | undefined {
    const bytes = this.#bytesOf(place);
    const content = bytes && decodeContent(bytes);
    if (bytes !== undefined && content === undefined) this.#addDamage(damageOf({ ...place, kind: 'records' }));
    return content;
  }

  /** Returns a block as it is in the file; undefined where it does not match the index, which is recorded as damage. */
  #bytesOf(place: BlockPlace): Buffer | undefined {
    const { at, end, number, records } = place;
    const bytes = this.#file.read(at, end - at);
    const head = decodeHead(bytes.subarray(0, headBytes), at);
    if (head?.number !== number || head.end !== end) this.#addDamage({ block: number, what: headDamaged, records });
    else if (isSound(bytes)) return bytes;
    else this.#addDamage(damageOf({ number, records, kind: 'records' }));
    return undefined;
  }

  /** Reads the index; undefined unless the file was closed, and both its trailer and the index are valid. */
  #readIndex(): TraceIndex | undefined {
    const at = this.#indexAt();
    const head = at === undefined ? undefined : decodeHead(this.#file.read(at, headBytes), at);
    if (head?.kind !== 'index' || head.end !== this.#file.size - trailerBytes) return undefined;
    const content = decodeContent(this.#file.read(head.at, head.end - head.at));
    return content && this.#decode(head, () => decodeIndex(content));
  }

  /** Returns the position of the index from the trailer of a closed file. */
  #indexAt(): number | undefined {
    const { size } = this.#file;
    return size < preambleBytes + trailerBytes
      ? undefined
      : decodeTrailer(this.#file.read(size - trailerBytes, trailerBytes));
  }

  #readHeader(): TraceHeader | undefined {
    const head = decodeHead(this.#file.read(preambleBytes, headBytes), preambleBytes);
    const content = head && decodeContent(this.#file.read(head.at, head.end - head.at));
    if (content === undefined || head?.kind !== 'header') {
      this.#addDamage({ block: 0, what: 'the header is damaged', records: 0 });
      return undefined;
    }
    return this.#decode(head, () => decodeHeader(content));
  }

  #scan(): { header: TraceHeader | undefined; index: TraceIndex; isWhole: boolean } {
    const indexBuilder = new IndexBuilder();
    const scan = new BlockScan(this.#file);
    let header: TraceHeader | undefined;
    for (let result = scan.next(); result !== undefined; result = scan.next()) {
      if (result.damage !== undefined) {
        this.#addDamage(result.damage);
        continue;
      }
      const { block, content } = result;
      if (block.kind === 'header') header = this.#decode(block, () => decodeHeader(content));
      else if (block.kind === 'records') this.#decode(block, () => indexBuilder.add(block, readTables(content)));
    }
    const trailingDamage = scan.trailingDamage();
    if (trailingDamage !== undefined) this.#addDamage(trailingDamage);
    return { header, index: indexBuilder.index, isWhole: scan.hasIndex || this.#indexAt() !== undefined };
  }

  #addMalformed({ number, records }: Pick<BlockPlace, 'number' | 'records'>, error: unknown): void {
    this.#addDamage({ block: number, what: `it is malformed: ${(error as Error).message}`, records });
  }

  #addDamage(damage: BlockDamage): void {
    this.#damage.set(`${damage.block} ${damage.what}`, damage);
  }
}

const headDamaged = 'its header is damaged';
