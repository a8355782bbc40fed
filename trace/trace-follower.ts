/** Reads a trace that is still being written: its present records, and then the new ones until it is closed. */

import { setTimeout as rest } from 'node:timers/promises';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { type BlockDamage, BlockScan, type ScanResult } from './block-scan.ts';
import { readRecords } from './format/block-reader.ts';
import type { TraceHeader } from './format/header.ts';
import { decodeHeader } from './format/header-block.ts';
import { TraceError } from './format/trace-error.ts';
import { openTrace } from './open-trace.ts';
import type { RandomAccessFile } from './random-access-file.ts';
import { lostRecordsOf } from './trace-range.ts';

/** Interval between two reads, in ms. */
const pollMs = 100;

/** A trace that is followed. */
export class TraceFollower {
  readonly path: string;
  /** The damage that was found until now. */
  readonly damage: BlockDamage[] = [];
  readonly #file: RandomAccessFile;
  readonly #scan: BlockScan;
  readonly #signal: AbortSignal;

  /**
   * Opens a trace. The signal ends the waiting for new records.
   *
   * @throws TraceError where it is not a trace, or has another format
   */
  constructor(path: string, signal: AbortSignal) {
    this.path = path;
    this.#signal = signal;
    this.#file = openTrace(path);
    this.#scan = new BlockScan(this.#file);
  }

  /** Returns whether the trace was closed, and is read to its end. */
  get isComplete(): boolean {
    return this.#scan.hasIndex;
  }

  /** Waits for the header, which comes first; undefined where it is damaged, or after the signal. */
  async header(): Promise<TraceHeader | undefined> {
    const first = await this.#next();
    const header = first && this.#read(first, decodeHeader);
    return first?.block?.kind === 'header' ? header : undefined;
  }

  /**
   * Returns the records of each block as it comes.
   *
   * @throws TraceError where another recording has overwritten the file
   */
  async *batches(): AsyncGenerator<readonly TraceRecord[]> {
    let atMs = 0;
    for (let next = await this.#next(); next !== undefined; next = await this.#next()) {
      if (next.block?.kind === 'index') continue;
      const records =
        this.#read(next, (content) => [...readRecords(content)]) ??
        this.damage.slice(-1).map((damage) => lostRecordsOf(damage, atMs));
      atMs = records.at(-1)?.clockMs ?? atMs;
      yield records;
    }
  }

  close(): void {
    this.#file.close();
  }

  /** Waits for the next block; undefined when no more will come. */
  async #next(): Promise<ScanResult | undefined> {
    while (!this.#signal.aborted) {
      const next = this.#readNext();
      if (next !== undefined || this.#scan.hasIndex) return next;
      await rest(pollMs, undefined, { signal: this.#signal }).catch(() => {});
    }
    return undefined;
  }

  #readNext(): ScanResult | undefined {
    try {
      return this.#scan.next();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw new TraceError(this.path, 'was overwritten by another recording', 'follow it again');
    }
  }

  #read<T>(result: ScanResult, decode: (content: Buffer) => T): T | undefined {
    if (result.damage !== undefined) {
      this.damage.push(result.damage);
      return undefined;
    }
    const { number, records } = result.block;
    try {
      return decode(result.content);
    } catch (error) {
      this.damage.push({ block: number, what: `it is malformed: ${(error as Error).message}`, records });
      return undefined;
    }
  }
}
