/** The files of this machine. In browsers, `no-disk.ts` takes the place of this module (`browser` in `package.json`). */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { FileError } from '../file-error.ts';
import type { Files } from './files.ts';

const partBytes = 1 << 16;
/** Large charts print many megabytes. */
const outputMax = 2 ** 30;

export const disk: Files = {
  kindOf(path) {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats && (stats.isDirectory() ? 'folder' : 'file');
  },
  *read(path) {
    const file = orRefuse(path, () => openSync(path, 'r'));
    try {
      const part = Buffer.allocUnsafe(partBytes);
      const readPart = () => orRefuse(path, () => readSync(file, part));
      for (let bytes = readPart(); bytes > 0; bytes = readPart()) yield part.subarray(0, bytes);
    } finally {
      closeSync(file);
    }
  },
  list: (folder) => readdirSync(folder),
  run: (program, options) => spawnSync(program, options, { encoding: 'utf8', maxBuffer: outputMax }),
};

/** Returns what a task on a file returns. @throws FileError where the system refuses it */
function orRefuse<T>(path: string, task: () => T): T {
  try {
    return task();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const fix = code === 'ENOENT' ? 'check the path' : 'check its permissions';
    throw new FileError(path, `cannot be read: ${message}`, fix);
  }
}
