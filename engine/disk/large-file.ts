/** The journal of a large cluster can have several GiB. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** Reads a whole file, also beyond the 2 GiB at which `readFileSync` gives up. */
export function readLargeFile(path: string): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.allocUnsafeSlow(fstatSync(file).size);
    for (let at = 0; ; ) {
      const count = readSync(file, bytes.subarray(at, at + 2 ** 30));
      if (count === 0) return bytes.subarray(0, at);
      at += count;
    }
  } finally {
    closeSync(file);
  }
}
