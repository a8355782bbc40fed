/** Shared memory, as files in memory that traced processes map. A checkpoint writes back into the same files, so no mapping changes. */

import { closeSync, fstatSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import type { SharedPages } from '../../../kernel/memory/shared-memory.ts';
import type { ByteRange } from '../../../protocol/files/file-content.ts';
import { numberOf, openMemoryFile, ownCall } from './own-calls.ts';

/** It stays open as long as the run or a checkpoint has it. */
interface MemoryFile {
  readonly fd: number;
  readonly isCounted: boolean;
  references: number;
}

export interface SavedFiles {
  readonly count: number;
  readonly files: ReadonlyMap<number, { file: MemoryFile; size: number; parts: { at: number; bytes: Buffer }[] }>;
}

const whences = { data: 3, hole: 4 } as const;
/** FALLOC_FL_PUNCH_HOLE with FALLOC_FL_KEEP_SIZE */
const punchesHole = 3;

export class SharedFiles implements SharedPages {
  readonly #files = new Map<number, MemoryFile>();
  readonly #beforeFree: () => void;
  #count = 0;
  /** How many bytes Troupe has written to them. */
  writtenBytes = 0;

  constructor(beforeFree: () => void) {
    this.#beforeFree = beforeFree;
  }

  descriptorOf(piece: number): number {
    return (this.#files.get(piece) as MemoryFile).fd;
  }

  make(isCounted: boolean): number {
    this.#files.set(++this.#count, { fd: openMemoryFile(), isCounted, references: 1 });
    return this.#count;
  }

  resize(piece: number, size: number): void {
    ftruncateSync(this.descriptorOf(piece), size);
  }

  write(piece: number, at: number, bytes: string): void {
    this.writtenBytes += writeSync(this.descriptorOf(piece), bytes, at, 'latin1');
  }

  read(piece: number, range: ByteRange): string {
    return readRange(this.descriptorOf(piece), range).toString('latin1');
  }

  touchedRanges(piece: number): ByteRange[] {
    const seek = (from: number, whence: number) => ownCall(numberOf('lseek'), this.descriptorOf(piece), from, whence);
    const ranges: ByteRange[] = [];
    for (let start = seek(0, whences.data); start >= 0; start = seek(ranges.at(-1)?.end ?? 0, whences.data))
      ranges.push({ start, end: seek(start, whences.hole) });
    return ranges;
  }

  erase(piece: number, { start, end }: ByteRange): void {
    if (end > start) ownCall(numberOf('fallocate'), this.descriptorOf(piece), punchesHole, start, end - start);
  }

  free(piece: number): void {
    this.#beforeFree();
    dropReference(this.#files.get(piece) as MemoryFile);
    this.#files.delete(piece);
  }

  usedBytes(): number {
    return this.#files
      .values()
      .reduce((sum, { fd, isCounted }) => sum + (isCounted ? 512 * fstatSync(fd).blocks : 0), 0);
  }

  release(): void {
    for (const file of this.#files.values()) dropReference(file);
    this.#files.clear();
  }

  save(): SavedFiles {
    const files = this.#files.entries().map(([piece, file]) => {
      file.references++;
      const parts = this.touchedRanges(piece).map((range) => ({ at: range.start, bytes: readRange(file.fd, range) }));
      return [piece, { file, size: fstatSync(file.fd).size, parts }] as const;
    });
    return { count: this.#count, files: new Map(files) };
  }

  restore({ count, files }: SavedFiles): void {
    this.release();
    this.#count = count;
    for (const [piece, { file, size, parts }] of files) {
      file.references++;
      this.#files.set(piece, file);
      this.resize(piece, size);
      let start = 0;
      for (const { at, bytes } of parts) {
        this.erase(piece, { start, end: at });
        start = at + writeSync(file.fd, bytes, 0, bytes.length, at);
      }
      this.erase(piece, { start, end: size });
    }
  }
}

export function releaseSavedFiles({ files }: SavedFiles): void {
  for (const { file } of files.values()) dropReference(file);
}

function dropReference(file: MemoryFile): void {
  if (--file.references === 0) closeSync(file.fd);
}

function readRange(fd: number, { start, end }: ByteRange): Buffer {
  const bytes = Buffer.allocUnsafe(end - start);
  return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, start));
}
