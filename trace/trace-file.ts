/** Writes a trace file: the header, the blocks as they come, and the index at the end. */

import { closeSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { openOutput } from '../cluster/files/output-file.ts';
import { syncInBackground } from '../engine/disk/durable-files.ts';
import { outputKinds } from '../engine/disk/output-kinds.ts';
import type { BlockContent } from './format/block-writer.ts';
import { type BlockHead, encodeBlock } from './format/frame.ts';
import type { TraceHeader } from './format/header.ts';
import { encodeHeader } from './format/header-block.ts';
import { encodeIndex } from './format/index-block.ts';
import { encodePreamble, encodeTrailer } from './format/preamble.ts';
import { IndexBuilder } from './format/trace-index.ts';

/** A trace that is being written. Each added block is passed to the operating system at once. */
export class TraceFile {
  readonly path: string;
  readonly #file: number;
  readonly #index = new IndexBuilder();
  readonly #reserve: ((bytes: number) => void) | undefined;
  #isOpen = true;
  #bytes = 0;
  #blocks = 0;
  #records = 0;
  /** The size at which the last sync began, and whether that still runs. */
  #syncedBytes = 0;
  #isSyncing = false;

  /**
   * Creates the file, and overwrites an earlier trace. `reserve` is called with the size of each write before it is made,
   * and may throw to prevent it.
   *
   * @throws FileError, Error of the system
   */
  constructor(path: string, header: TraceHeader, reserve?: (bytes: number) => void) {
    this.path = path;
    this.#reserve = reserve;
    this.#file = openOutput(path, outputKinds.trace, 'anew');
    try {
      this.#write(encodePreamble());
      const { epochMs } = header;
      this.#block({ kind: 'header', records: 0, fromMs: epochMs, toMs: epochMs }, encodeHeader(header));
    } catch (error) {
      this.abandon();
      throw error;
    }
  }

  /** Returns the size of the file until now, in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get records(): number {
    return this.#records;
  }

  /** Adds a block; with `isPlain` without compressing it. */
  add(block: BlockContent, isPlain = false): void {
    const { bytes, records, fromMs, toMs } = block;
    const at = this.#bytes;
    const number = this.#blocks;
    this.#block({ kind: 'records', records, fromMs, toMs }, bytes, isPlain);
    this.#records += records;
    this.#index.add({ number, at, end: this.#bytes, records, fromMs, toMs }, block);
  }

  /** Begins to take what was added to the disk, so that a power cut keeps it. A live run must not wait for that. */
  sync(): void {
    if (this.#isSyncing || this.#syncedBytes === this.#bytes) return;
    const paths = this.#syncedBytes === 0 ? [this.path, dirname(this.path)] : [this.path];
    this.#syncedBytes = this.#bytes;
    this.#isSyncing = true;
    void syncInBackground(paths).then(() => {
      this.#isSyncing = false;
    });
  }

  /** Writes the index, and closes the file. */
  close(): void {
    const at = this.#bytes;
    const { index } = this.#index;
    const fromMs = index.blocks[0]?.fromMs ?? 0;
    this.#block({ kind: 'index', records: 0, fromMs, toMs: index.blocks.at(-1)?.toMs ?? 0 }, encodeIndex(index));
    this.#write(encodeTrailer(at));
    this.abandon();
  }

  /** Closes the file as it is. Without an index, readers know that it was cut off. */
  abandon(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    closeSync(this.#file);
  }

  #block(head: Omit<BlockHead, 'number' | 'recordsBefore'>, content: Uint8Array, isPlain = false): void {
    this.#write(encodeBlock({ ...head, number: this.#blocks, recordsBefore: this.#records }, content, isPlain));
    this.#blocks++;
  }

  #write(bytes: Buffer): void {
    // By now its descriptor may belong to another file.
    if (!this.#isOpen) throw new Error(`${this.path} is closed`);
    this.#reserve?.(bytes.length);
    for (let done = 0; done < bytes.length;) done += writeSync(this.#file, bytes, done);
    this.#bytes += bytes.length;
  }
}
