/** The file of a trace, opened for reading. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { refuseEarlyLayouts } from './early-layouts.ts';
import { oldestVersion } from './format/layout.ts';
import { checkPreamble, preambleBytes } from './format/preamble.ts';
import { TraceError } from './trace-error.ts';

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

/** Opens the file of a trace. @throws TraceError where it is not a trace, or has another format */
export function openTrace(path: string): RandomAccessFile {
  let file: RandomAccessFile | undefined;
  try {
    file = new RandomAccessFile(path);
    const version = checkPreamble(path, file.read(0, preambleBytes));
    if (version === oldestVersion) refuseEarlyLayouts(path, file);
    return file;
  } catch (error) {
    file?.close();
    if (error instanceof TraceError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const what = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
    throw new TraceError(path, what, 'pass a file written by --record or troupe trace record');
  }
}
