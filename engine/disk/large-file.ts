/** Reads a file in pieces. The journal of a large cluster can have more than the 4 GiB that a Buffer holds. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** The bytes of a file, of which a part can be had. A Buffer is one too. */
export interface FileBytes {
  readonly length: number;
  /** Returns the bytes between two offsets, or as many of them as exist. They never change. */
  subarray(from: number, to: number): Buffer;
}

const defaultPieceBytes = 4 << 20;

/** Passes the bytes of a file to a function, and returns its result. Reading from start to end is the fastest. */
export function readLargeFile<Result>(
  path: string,
  read: (bytes: FileBytes) => Result,
  pieceBytes = defaultPieceBytes,
): Result {
  const file = openLargeFile(path, pieceBytes);
  try {
    return read(file);
  } finally {
    file.close();
  }
}

/** Opens a file. It stays the same one if another takes its name. @throws the system's error */
export function openLargeFile(path: string, pieceBytes = defaultPieceBytes): FileBytes & { close(): void } {
  return new FilePieces(openSync(path, 'r'), pieceBytes);
}

/** An open file, of which one piece is in memory. */
class FilePieces implements FileBytes {
  readonly length: number;
  readonly #file: number;
  readonly #pieceBytes: number;
  #piece: Buffer = Buffer.alloc(0);
  /** The offset of the piece in the file. */
  #pieceAt = 0;

  constructor(file: number, pieceBytes: number) {
    this.length = fstatSync(file).size;
    this.#file = file;
    this.#pieceBytes = pieceBytes;
  }

  readonly close = (): void => closeSync(this.#file);

  subarray(from: number, to: number): Buffer {
    const end = Math.min(to, this.length);
    if (from < this.#pieceAt || end > this.#pieceAt + this.#piece.length) {
      this.#piece = this.#read(from, Math.min(Math.max(end, from + this.#pieceBytes), this.length));
      this.#pieceAt = from;
    }
    return this.#piece.subarray(from - this.#pieceAt, end - this.#pieceAt);
  }

  /** Reads into a new buffer, since decoded records may share the memory of an earlier one. */
  #read(from: number, to: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(Math.max(0, to - from));
    for (let done = 0; done < bytes.length;) {
      const count = readSync(this.#file, bytes, done, bytes.length - done, from + done);
      if (count === 0) throw new Error('a file became shorter while it was read');
      done += count;
    }
    return bytes;
  }
}
