/** Finds the files for Linux that a build lacks, and that may change what a program does with its data. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The names, in lower case, by which Go and C sync, lock, map or preallocate a file. */
const fileCalls = new Set(
  [
    ...['sync', 'fsync', 'fdatasync', 'syncfs', 'msync', 'o_sync', 'o_dsync'],
    ...['flock', 'fcntlflock', 'f_setlk', 'f_setlkw', 'f_ofd_setlk', 'f_ofd_setlkw'],
    ...['mmap', 'mremap', 'fallocate'],
  ].flatMap((name) => [name, `sys_${name}`]),
);

/** Returns a file of Go without its comments of one line. */
export function codeOf(file: string): string {
  return readFileSync(file, 'utf8').replace(/\/\/.*/g, '');
}

/** Returns the files for Linux that sync, lock or map a file in a way that the files in their place do not. */
export function lostFilesOf(folder: string, linuxFiles: readonly string[], built: readonly string[]): string[] {
  const leftOut = linuxFiles.filter((file) => !built.includes(file));
  if (leftOut.length === 0) return [];
  const kept = new Set(built.flatMap((file) => (linuxFiles.includes(file) ? [] : callsIn(join(folder, file)))));
  return leftOut.filter((file) => callsIn(join(folder, file)).some((call) => !kept.has(call)));
}

/** Returns the calls of other packages and of methods. A file that only declares such a name does nothing. */
function callsIn(file: string): string[] {
  const members = codeOf(file).match(/\.\w+/g) ?? [];
  return members.map((member) => member.slice(1).toLowerCase()).filter((name) => fileCalls.has(name));
}
