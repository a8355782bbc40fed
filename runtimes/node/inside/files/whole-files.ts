/** What Node's native code does with several calls for files. All of it throws a `Failure`. */

import { openFlags } from '../../../../kernel/files/open-flags.ts';
import { builtin } from '../internals.ts';
import { random } from '../random.ts';
import { calls, isDirectory } from './file-calls.ts';
import { fail, isFailure, unlessFails } from './file-errors.ts';

const { dirname, resolve } = builtin('path').posix;
const chunkBytes = 65_536;
const nameCharacters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

/** Works with a descriptor, or opens a path for that. */
function withFile<Result>(file: string | number, flags: number, mode: number, work: (fd: number) => Result): Result {
  if (typeof file === 'number') return work(file);
  const fd = calls.open(file, flags, mode);
  try {
    return work(fd);
  } finally {
    calls.close(fd);
  }
}

export function readWhole(file: string | number, flags = 0): Buffer {
  return withFile(file, flags, 0o666, (fd) => {
    const parts: Buffer[] = [];
    const status = calls.fstat(fd);
    if (isDirectory(status)) fail('EISDIR', 'read');
    for (let size = status.size + 1; ; size = chunkBytes) {
      const part = Buffer.allocUnsafe(size);
      const count = calls.read(fd, part, -1);
      parts.push(part.subarray(0, count));
      if (count === 0 || (count === status.size && parts.length === 1)) break;
    }
    return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
  });
}

export function writeWhole(file: string | number, bytes: Uint8Array, flags: number, mode: number): void {
  withFile(file, flags, mode, (fd) => {
    for (let at = 0; at < bytes.length;) at += calls.write(fd, bytes.subarray(at), -1);
  });
}

/** What is left of an operation after a system call whose effect other threads can see. */
export class Unfinished {
  readonly finish: () => void;
  constructor(finish: () => void) {
    this.finish = finish;
  }
}

/** Empties the target of a copy. Returns the rest of the work, if there is any. */
export function beginCopy(from: string, to: string, isExclusive: boolean): Unfinished | undefined {
  const source = calls.stat(from);
  const target = unlessFails(() => calls.stat(to));
  if (isExclusive && target !== undefined) fail('EEXIST');
  if (target?.number === source.number && target.device === source.device) return undefined;
  const bytes = readWhole(from);
  const fd = calls.open(to, openFlags.create | openFlags.truncate | 1, source.mode & 0o777);
  return new Unfinished(() => {
    try {
      writeWhole(fd, bytes, 0, 0);
      calls.change(fd, { mode: source.mode & 0o7777 });
    } finally {
      calls.close(fd);
    }
  });
}

/** Makes a directory with those above it. Returns the first that it has made. */
export function makeDirectories(path: string, mode: number): string | undefined {
  try {
    calls.mkdir(path, mode);
    return path;
  } catch (error) {
    // For a link that leads nowhere, Node returns the error of this second call.
    if (isFailure(error, 'EEXIST') && isDirectory(calls.stat(path))) return undefined;
    if (isFailure(error, 'EROFS', 'EACCES') && isDirectory(unlessFails(() => calls.stat(path)))) return undefined;
    if (!isFailure(error, 'ENOENT') || dirname(path) === path) throw error;
    const first = makeDirectories(dirname(path), mode);
    if (unlessFails(() => calls.stat(path)) === undefined) calls.mkdir(path, mode);
    return first ?? path;
  }
}

export function makeTemporary(prefix: string): string {
  const name = Array.from({ length: 6 }, () => nameCharacters[Math.floor(random() * nameCharacters.length)]).join('');
  calls.mkdir(`${prefix}${name}`, 0o700);
  return `${prefix}${name}`;
}

export function removeAll(path: string): void {
  const status = unlessFails(() => calls.stat(path, true), 'ENOENT');
  if (status === undefined) return;
  if (isDirectory(status)) for (const [name] of calls.list(path)) removeAll(`${path}/${name}`);
  calls.remove(path, isDirectory(status));
}

/** The checks of `fs.cpSync`. It also makes the directory that the copy goes into. */
export function checkCopy(from: string, to: string, follows: boolean, isRecursive: boolean): void {
  const refuse = (code: string, message: string) => Object.assign(new Error(message), { code: `ERR_FS_${code}` });
  const source = calls.stat(from, !follows);
  const target = unlessFails(() => calls.stat(to, !follows), 'ENOENT');
  if (target?.number === source.number && target.device === source.device)
    throw refuse('CP_EINVAL', `src and dest cannot be the same ${to}`);
  if (target !== undefined && isDirectory(source) && !isDirectory(target))
    throw refuse('CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${from} with directory ${to}`);
  if (isDirectory(target) && !isDirectory(source))
    throw refuse('CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${to} with non-directory ${from}`);
  if (isDirectory(source) && resolve(to).startsWith(`${resolve(from)}/`))
    throw refuse('CP_EINVAL', `Cannot copy ${from}/ to a subdirectory of self ${to}`);
  if (isDirectory(source) && !isRecursive)
    throw refuse('EISDIR', `Recursive option not enabled, cannot copy a directory: ${from}`);
  makeDirectories(dirname(to), 0o777);
}
