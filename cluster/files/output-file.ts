/**
 * The one way to write a file at a path that a user has named. It replaces only an empty file or an earlier one of the
 * same kind, writes through links, and gives a secret its mode before its content.
 */

import {
  accessSync,
  appendFileSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import { makeFolder } from '../../engine/disk/durable-files.ts';
import { isFullDiskError, syncFolder } from '../../engine/disk/file-operations.ts';
import type { OutputKind } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** A file that a command will write. */
export interface OutputFile {
  readonly path: string;
  readonly kind: OutputKind;
}

/** Where a path leads. */
interface Target {
  /** The path without links. */
  readonly real: string;
  /** Whether it is a device, a pipe or an open descriptor such as `/dev/stdout`. These are only ever appended to. */
  readonly isStream: boolean;
}

/** As in Linux. */
const linksMax = 40;
const headBytes = 1 << 20;
const chunkLength = 1 << 20;
/** A name can have 255 bytes, and that of the temporary file has up to 11 more. */
const nameBytesMax = 244;
const otherFile = 'name another file';

/** Checks that a file can be written, and that nothing would be lost. @throws FileError */
export function checkOutput(path: string, kind: OutputKind): Target {
  return explaining(path, () => {
    const target = targetOf(path);
    if (target.isStream) return target;
    const { real } = target;
    const stats = statSync(real, { throwIfNoEntry: false });
    if (stats?.isDirectory() || path.endsWith('/')) throw new FileError(path, 'is a folder', 'name a file in it');
    if (stats !== undefined) {
      const head = headOf(real);
      const isEmpty = head === '' && stats.size <= headBytes;
      if (!isEmpty && !kind.recognizes(head, path))
        throw new FileError(path, `exists, and is not ${kind.name}`, `${otherFile}, or delete this one first`);
      // The system lets root write to any file.
      if ((stats.mode & 0o222) === 0) throw new FileError(path, 'is read-only', `${otherFile}, or make it writable`);
      accessSync(real, constants.W_OK);
    }
    if (stats === undefined || !kind.grows) checkFolder(path, real, kind);
    return target;
  });
}

/** Writes a file. After a crash or a power cut, it is the old one or the new one. @throws FileError */
export function writeOutput(
  path: string,
  kind: OutputKind,
  content: string | Uint8Array,
  owner?: { readonly uid: number; readonly gid: number },
): void {
  const { real, isStream } = prepare(path, kind);
  explaining(path, () => {
    if (isStream) return appendFileSync(path, content);
    // The library's own write would not notice that a full disk has taken only a part.
    const tmpfileCreated = (unfinished: string) => {
      if (owner !== undefined) chownSync(unfinished, owner.uid, owner.gid);
      appendFileSync(unfinished, content);
    };
    writeFileAtomic.sync(real, '', { mode: kind.mode, chown: owner, tmpfileCreated });
    syncFolder(dirname(real));
  });
}

/** Writes a file as `writeOutput` does, from pieces. An error of `pieces`, or Ctrl-C, leaves the old file. @throws FileError */
export async function streamOutput(
  path: string,
  kind: OutputKind,
  pieces: Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>,
): Promise<void> {
  const { real, isStream } = prepare(path, kind);
  const refuse = (error: unknown) => Promise.reject(explain(path, error));
  let isSourceBroken = false;
  const append = async (to: string) => {
    const file = await open(to, 'a');
    try {
      isSourceBroken = true;
      for await (const piece of pieces) await file.appendFile(piece).catch(refuse);
      isSourceBroken = false;
    } finally {
      await file.close();
    }
  };
  const writing = isStream ? append(path) : writeFileAtomic(real, '', { mode: kind.mode, tmpfileCreated: append });
  await writing.catch((error) => (isSourceBroken ? Promise.reject(error) : refuse(error)));
  if (!isStream) explaining(path, () => syncFolder(dirname(real)));
}

/** Joins small pieces of text, so that they take few writes. */
export function* chunksOf(pieces: Iterable<string>): Iterable<string> {
  let gathered = '';
  for (const piece of pieces) {
    gathered += piece;
    if (gathered.length < chunkLength) continue;
    yield gathered;
    gathered = '';
  }
  yield gathered;
}

/** Opens a file that grows, and returns its descriptor. A new one gets `newMode`, unless its kind has a mode. @throws FileError */
export function openOutput(path: string, kind: OutputKind, start: 'anew' | 'at its end', newMode = 0o666): number {
  const { isStream } = prepare(path, kind);
  return explaining(path, () => {
    const file = openSync(path, 'a', kind.mode ?? newMode);
    if (isStream) return file;
    try {
      if (kind.mode !== undefined) fchmodSync(file, kind.mode);
      if (start === 'anew') ftruncateSync(file);
    } catch (error) {
      closeSync(file);
      throw error;
    }
    return file;
  });
}

/** Adds to a file that grows. @throws FileError */
export function appendOutput(path: string, kind: OutputKind, text: string): void {
  const file = openOutput(path, kind, 'at its end');
  try {
    explaining(path, () => appendFileSync(file, text));
  } finally {
    closeSync(file);
  }
}

/** Creates or checks a log that a library opens by itself. @throws FileError */
export function prepareLog(path: string, kind: OutputKind, newMode?: number): void {
  // Whoever reads a pipe would take its closing for the end.
  if (!checkOutput(path, kind).isStream) closeSync(openOutput(path, kind, 'at its end', newMode));
}

/** Returns a text that is the same for all names of a file, also of a future one; undefined for a device or a pipe. */
export function identityOf(path: string): string | undefined {
  try {
    const { real } = targetOf(path);
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    if (stats === undefined) return real;
    return stats.isFile() || stats.isDirectory() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    return undefined;
  }
}

function prepare(path: string, kind: OutputKind): Target {
  const target = checkOutput(path, kind);
  if (kind.makesFolders && !target.isStream) explaining(path, () => makeFolder(dirname(target.real), 0o777));
  return target;
}

/** Follows links as the system does when it creates a file: also those whose target does not exist yet. */
function targetOf(path: string): Target {
  let next = path;
  for (let links = 0; links < linksMax; links++) {
    const folder = realFolder(dirname(next));
    const real = join(folder, basename(next));
    if (/^\/(dev|proc\/[\w/]+)\/fd$/.test(folder)) return { real, isStream: true };
    const stats = lstatSync(real, { throwIfNoEntry: false });
    if (stats?.isSymbolicLink() !== true) return { real, isStream: stats?.isFile() === false && !stats.isDirectory() };
    const target = readlinkSync(real);
    next = isAbsolute(target) ? target : `${folder}/${target}`;
  }
  throw new FileError(path, 'is a link that leads in a circle', 'remove the link');
}

function realFolder(folder: string): string {
  return existsSync(folder) ? realpathSync.native(folder) : join(realFolder(dirname(folder)), basename(folder));
}

/** Checks that a file can be created in its folder, and then take the place of the old one. */
function checkFolder(path: string, real: string, kind: OutputKind): void {
  let folder = dirname(real);
  if (!kind.makesFolders && !existsSync(folder))
    throw new FileError(path, `cannot be written: its folder ${folder} does not exist`, `create it, or ${otherFile}`);
  while (!existsSync(folder)) folder = dirname(folder);
  accessSync(folder, constants.W_OK);
  if (kind.grows) return;
  if (Buffer.byteLength(basename(real)) > nameBytesMax)
    throw new FileError(path, `has a name of more than ${nameBytesMax} bytes`, 'choose a shorter one');
  const mounts = existsSync(real) && process.platform === 'linux' ? readFileSync('/proc/self/mountinfo', 'utf8') : '';
  if (mounts.split('\n').some((line) => line.split(' ')[4] === real.replaceAll(' ', '\\040')))
    throw new FileError(path, 'is a mount point, so it cannot be replaced in one step', 'mount its folder instead');
}

/** Returns the first bytes of a file, after white space and the zeros that a power cut can leave. */
function headOf(path: string): string {
  const bytes = Buffer.allocUnsafe(headBytes);
  const file = openSync(path, 'r');
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes)).replace(/^(\xef\xbb\xbf)?[\0\t\n\r ]*/, '');
  } finally {
    closeSync(file);
  }
}

function explaining<Result>(path: string, task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    throw explain(path, error);
  }
}

/** Returns an error of the system as one for people. */
function explain(path: string, error: unknown): unknown {
  const { syscall, code, message } = error as NodeJS.ErrnoException;
  if (syscall === undefined) return error;
  if (isFullDiskError(error))
    return new FileError(path, 'cannot be written: its disk is full', 'free up disk space, or choose another disk');
  if (code === 'ENOTDIR') return new FileError(path, 'a part of its path is not a folder', otherFile);
  return new FileError(path, `cannot be written: ${message}`, `${otherFile}, or check its permissions`);
}
