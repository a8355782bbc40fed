/** The memory of a program, wherever its runtime keeps that. All methods throw a `CallFailure` for a bad address. */

import type { Wait } from '../calls/waits.ts';
import type { DiskFile, FileMapping } from '../files/file-state.ts';

/** The arguments of mmap(2). Without a file, it maps zeros. */
export interface MappingRequest {
  readonly length: number;
  readonly protection: number;
  readonly flags: number;
  readonly file: DiskFile | undefined;
  readonly offset: number;
}

export interface Memory {
  /** Returns some bytes. They may be a view, so do not change or keep them. */
  read(at: number, size: number): Buffer;
  /** Returns a text that ends with a zero. It is read with `decodeBytes`, so that a name need not be UTF-8. */
  readText(at: number): string;
  /** Lets `produce` write to the start of a range. That returns how many bytes it has written, and so does this. */
  fill(at: number, size: number, produce: (into: Buffer) => number): number;

  /** Returns the pointer to a new mapping. */
  map(request: MappingRequest): number | Wait;
  remap(pointer: number, length: number, newLength: number, flags: number): number;
  unmap(pointer: number, length: number): void;
  mappingAt(pointer: number): FileMapping;
}
