/** The file of a trace, opened for reading. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** A file that is read at any position. */
export class RandomAccessFile {
  readonly #file: number;
  #isClosed = false;

  /** Opens a file. @throws Error of the system */
  constructor(path: string) {
    this.#file = openSync(path, 'r');
  }

  get size(): number {
    return fstatSync(this.#file).size;
  }

  /** Reads `length` bytes from a position on; fewer where the file ends. */
  read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.size - at)));
    let done = 0;
    while (done < bytes.length) {
      const count = readSync(this.#file, bytes, done, bytes.length - done, at + done);
      if (count === 0) break;
      done += count;
    }
    return bytes.subarray(0, done);
  }

  /** Closes the file, unless it is closed already. */
  close(): void {
    if (!this.#isClosed) closeSync(this.#file);
    this.#isClosed = true;
  }
}
