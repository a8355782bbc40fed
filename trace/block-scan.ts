/** Finds the blocks of a trace from its beginning to its end, and skips damaged ones. */

import { decodeContent, decodeHead, type FoundBlock, headBytes, nextMagic } from './format/frame.ts';
import { decodeTrailer, preambleBytes, trailerBytes } from './format/preamble.ts';
import type { RandomAccessFile } from './random-access-file.ts';

/** A part of a trace that cannot be read. */
export interface BlockDamage {
  /** The number of the damaged block. */
  readonly block: number;
  readonly what: string;
  /** How many records are lost; -1 where that is unknown. */
  readonly records: number;
}

/** A block with its content, or the damage in its place. */
export type ScanResult =
  | { readonly block: FoundBlock; readonly content: Buffer; readonly damage?: undefined }
  | { readonly damage: BlockDamage; readonly block?: undefined };

/** How many bytes are searched at once for the next block after damage. */
const searchBytes = 1024 * 1024;

/**
 * Finds the blocks of a file one after the other. At the end of the file, a later call finds what has been added.
 *
 * Only blocks at their right position count: blocks left from another trace, or repeated ones, are damage.
 */
export class BlockScan {
  readonly #file: RandomAccessFile;
  #at = preambleBytes;
  #number = 0;
  #records = 0;
  #hasIndex = false;

  constructor(file: RandomAccessFile) {
    this.#file = file;
  }

  /** Returns whether the last block was an index. Then the file was closed, and only its trailer follows. */
  get hasIndex(): boolean {
    return this.#hasIndex;
  }

  /**
   * Returns the next block, or the damage in its place; undefined where no complete one follows.
   *
   * @throws RangeError where the file has become shorter
   */
  next(): ScanResult | undefined {
    if (this.#hasIndex) return undefined;
    const { size } = this.#file;
    if (size < this.#at) throw new RangeError('the file has been truncated');
    const expected = decodeHead(this.#file.read(this.#at, headBytes), this.#at);
    const block = expected !== undefined && this.#isNext(expected) ? expected : this.#find(this.#at);
    if (block === undefined) return undefined;
    if (block !== expected) return { damage: this.#skipTo(block) };
    if (block.end > size) return undefined;
    const content = decodeContent(this.#file.read(block.at, block.end - block.at));
    this.#at = block.end;
    this.#number = block.number + 1;
    this.#records = block.recordsBefore + block.records;
    this.#hasIndex = block.kind === 'index';
    return content === undefined ? { damage: damageOf(block) } : { block, content };
  }

  /**
   * Returns the damage after the last complete block, once nothing more will be written. Returns undefined where there
   * is none, or only the beginning of a block that was being written.
   */
  trailingDamage(): BlockDamage | undefined {
    const remaining = this.#file.read(this.#at, headBytes);
    if (this.#hasIndex) {
      const isWhole = remaining.length === trailerBytes && decodeTrailer(remaining) !== undefined;
      return isWhole
        ? undefined
        : { block: this.#number, what: 'the last bytes, after all blocks, are damaged', records: 0 };
    }
    if (remaining.length < headBytes || decodeHead(remaining, this.#at) !== undefined) return undefined;
    // The trailer of a closed file shows that this block was the index.
    const { size } = this.#file;
    const indexAt = decodeTrailer(this.#file.read(size - trailerBytes, trailerBytes));
    if (indexAt === this.#at) return { block: this.#number, what: 'the index is damaged', records: 0 };
    return { block: this.#number, what: 'its header is damaged', records: -1 };
  }

  #isNext({ number, recordsBefore }: FoundBlock): boolean {
    return number === this.#number && recordsBefore === this.#records;
  }

  /** Returns whether a block can follow after damage; one that another trace has left cannot. */
  #isLater(head: FoundBlock): boolean {
    return this.#isNext(head) || (head.number > this.#number && head.recordsBefore >= this.#records);
  }

  /** Skips everything before a block. */
  #skipTo({ at, number, recordsBefore }: FoundBlock): BlockDamage {
    const skipped = number - this.#number;
    const what = skipped > 1 ? `it and the blocks up to ${number - 1} are damaged` : 'its header is damaged';
    const damage = {
      block: this.#number,
      what: skipped === 0 ? 'the bytes before it are not a block' : what,
      records: recordsBefore - this.#records,
    };
    this.#at = at;
    this.#number = number;
    this.#records = recordsBefore;
    return damage;
  }

  /** Returns the next valid head from a position on. */
  #find(from: number): FoundBlock | undefined {
    const file = this.#file;
    for (let at = from; at + headBytes <= file.size; at += searchBytes) {
      const bytes = file.read(at, searchBytes + headBytes);
      for (let i = nextMagic(bytes, 0); i >= 0 && i < searchBytes; i = nextMagic(bytes, i + 1)) {
        const head = decodeHead(bytes.subarray(i, i + headBytes), at + i);
        if (head !== undefined && this.#isLater(head)) return head;
      }
    }
    return undefined;
  }
}

/** Returns the damage of a block whose head is valid. */
export function damageOf({ number, kind, records }: Pick<FoundBlock, 'number' | 'kind' | 'records'>): BlockDamage {
  const what = kind === 'records' ? 'its checksum does not match' : `the checksum of the ${kind} does not match`;
  return { block: number, what, records };
}
