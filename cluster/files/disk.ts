/** The files of this machine. In browsers, `no-disk.ts` takes the place of this module (`browser` in `package.json`). */

import { closeSync, openSync, readdirSync, readSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FileError } from '../../protocol/text/file-error.ts';
import type { Files } from './files.ts';

const partBytes = 1 << 16;

export const disk: Files = {
  kindOf(path) {
    const stats = statsOf(path);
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
  // Reading a device or a pipe may never end, so one has to be named to be read.
  list: (folder) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() || entry.isDirectory() || !isSpecialFile(join(folder, entry.name)))
      .map(({ name }) => name),
  realPath(path) {
    try {
      return realpathSync(path);
    } catch {
      return resolve(path);
    }
  },
};

/** Returns whether a path leads to a device, a pipe or a socket. */
export function isSpecialFile(path: string): boolean {
  try {
    const stats = statSync(path);
    return !stats.isFile() && !stats.isDirectory();
  } catch {
    return false;
  }
}

/** Returns undefined where a path leads to nothing, also through a circle of links. */
function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if (/^(ELOOP|ENOTDIR)$/.test((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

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
