/**
 * The calls for files. The image is read within the process. As in an overlay file system, what the program changes in it
 * is first copied to the kernel. All of them throw a `Failure`.
 */

import type { InodeStatus } from '../../../../kernel/files/file-status.ts';
import { openFlags } from '../../../../kernel/files/open-flags.ts';
import { decodeBytes, encodeBytes } from '../../../../protocol/byte-text.ts';
import { type ImageEntry, imageFolder, isImageDirectory, isImageFile } from '../../image/image-format.ts';
import { builtin } from '../internals.ts';
import { ask, image, setup, tell } from '../kernel.ts';
import { errorOf, Failure, fail, isFailure, unlessFails } from './file-errors.ts';
import { cover, coveredNamesIn, enterDirectory, isCovered, locate, noteLink, type Place } from './paths.ts';

const { dirname } = builtin('path').posix;
/** The most that one call reads or writes. */
const transferBytesMax = 8 * 2 ** 20;
const modes = { directory: 0o40_000, file: 0o100_000, link: 0o120_000 } as const;
export const typeMask = 0o170_000;

/** The open files of the image. Their descriptors are above those of the kernel. */
const imageFiles = new Map<number, { readonly path: string; readonly entry: ImageEntry; position: number }>();
const firstImageDescriptor = 100_000;
let lastCaller = 0;

/** What the present call of the program has done: the sync that it has to wait for, and whether it has asked the kernel. */
export const present: { caller: number | undefined; hasChanged: boolean } = { caller: undefined, hasChanged: false };

function kernel<Result = undefined>(name: string, ...args: readonly unknown[]): Result {
  const { value, errno, waits } = ask('file', ++lastCaller, name, args);
  if (errno !== undefined) throw new Failure(errno);
  if (waits) present.caller = lastCaller;
  return value as Result;
}

function entryOf(place: Place): ImageEntry {
  return place.entry ?? fail('ENOENT');
}

function statusOf(path: string, entry: ImageEntry): InodeStatus {
  const isFile = isImageFile(entry);
  const ownMode = isFile ? modes.file | (entry[2] ? 0o755 : 0o644) : modes.directory | 0o755;
  const size = isFile ? entry[1] : typeof entry === 'string' ? entry.length : 4096;
  const number = [...path].reduce((hash, character) => (hash * 31 + character.charCodeAt(0)) >>> 0, 0);
  const { uid, gid } = setup.user;
  const mode = typeof entry === 'string' ? modes.link | 0o777 : ownMode;
  return { device: 0, number, mode, links: 1, uid, gid, size, blocks: 8 * Math.ceil(size / 4096), modifiedMs: 0 };
}

function copyUp(path: string, entry: ImageEntry): void {
  if (isImageDirectory(entry)) {
    unlessFails(() => kernel('mkdir', path, 0o755), 'EEXIST');
    for (const [name, inner] of Object.entries(entry))
      if (!isCovered(`${path}/${name}`)) copyUp(`${path}/${name}`, inner);
  } else if (isImageFile(entry)) {
    const fd = kernel<number>('open', path, openFlags.create | 1, entry[2] ? 0o755 : 0o644);
    kernel('write', fd, decodeBytes(image.contentOf(entry)), -1);
    kernel('close', fd);
  } else kernel('symlink', entry, path);
}

function makeParents(path: string): void {
  if (path === imageFolder) return;
  makeParents(dirname(path));
  unlessFails(() => kernel('mkdir', dirname(path), 0o755), 'EEXIST');
}

/** Returns a path at which the kernel has all that the image had. */
function writable(given: string, isLink = false): string {
  present.hasChanged = true;
  const { path, isInImage, entry } = locate(given, isLink);
  if (!isInImage) return path;
  if (entry === undefined && !isDirectory(calls.stat(dirname(path)))) fail('ENOTDIR');
  makeParents(path);
  if (entry !== undefined) copyUp(path, entry);
  cover(path);
  return path;
}

export function isDirectory(status: InodeStatus | undefined): boolean {
  return ((status?.mode ?? 0) & typeMask) === modes.directory;
}

/** Returns a descriptor of the kernel. */
function writableDescriptor(fd: number, code: string): number {
  present.hasChanged = true;
  return imageFiles.has(fd) ? fail(code) : fd;
}

/** Paths are as the program gives them. A position of -1 is the descriptor's own. */
export const calls = {
  open(given: string, flags: number, mode: number): number {
    const place = locate(given, (flags & openFlags.noFollow) !== 0);
    const changes = (flags & (openFlags.access | openFlags.create | openFlags.truncate)) !== 0;
    if (changes && isImageDirectory(place.entry)) fail('EISDIR');
    if (changes || !place.isInImage) return kernel('open', changes ? writable(given) : place.path, flags, mode);
    const entry = entryOf(place);
    if (typeof entry === 'string') fail('ELOOP');
    if (isImageFile(entry) && flags & openFlags.directory) fail('ENOTDIR');
    let fd = firstImageDescriptor;
    while (imageFiles.has(fd)) fd++;
    imageFiles.set(fd, { path: place.path, entry, position: 0 });
    return fd;
  },
  close(fd: number): void {
    if (!imageFiles.delete(fd)) kernel('close', fd);
  },
  read(fd: number, into: Uint8Array, position: number): number {
    const file = imageFiles.get(fd);
    if (file === undefined) {
      const bytes = encodeBytes(kernel('read', fd, Math.min(into.length, transferBytesMax), position));
      into.set(bytes);
      return bytes.length;
    }
    if (!isImageFile(file.entry)) fail('EISDIR', 'read');
    const count = image.read(file.entry, into, position < 0 ? file.position : position);
    if (position < 0) file.position += count;
    return count;
  },
  write(fd: number, bytes: Uint8Array, position: number): number {
    if (fd !== 1 && fd !== 2) return kernel('write', writableDescriptor(fd, 'EBADF'), decodeBytes(bytes), position);
    tell('print', fd === 1 ? 'stdout' : 'stderr', decodeBytes(bytes));
    return bytes.length;
  },
  stat(given: string, isLink = false): InodeStatus {
    const place = locate(given, isLink);
    return place.isInImage ? statusOf(place.path, entryOf(place)) : kernel('stat', place.path, isLink);
  },
  fstat(fd: number): InodeStatus {
    const file = imageFiles.get(fd);
    return file === undefined ? kernel('fstat', fd) : statusOf(file.path, file.entry);
  },
  access(given: string, mode: number): void {
    const place = locate(given);
    if (!place.isInImage) kernel('access', place.path, mode);
    else if (mode & 1 && (statusOf(place.path, entryOf(place)).mode & 1) === 0) fail('EACCES');
    else if (entryOf(place) && mode & 2) kernel('access', '/', 2);
  },
  readlink(given: string): string {
    const place = locate(given, true);
    if (!place.isInImage) return kernel('readlink', place.path);
    const entry = entryOf(place);
    return typeof entry === 'string' ? entry : fail('EINVAL');
  },
  realpath(given: string): string {
    const place = locate(given);
    if (!place.isInImage) return kernel('realpath', place.path);
    entryOf(place);
    return place.path;
  },
  /** Returns the names in a directory, each with its mode. */
  list(given: string): [name: string, mode: number][] {
    const place = locate(given);
    if (!place.isInImage) return kernel('list', place.path);
    const entry = entryOf(place);
    if (!isImageDirectory(entry)) fail('ENOTDIR');
    // The sources of compiled files are links to them, which only imports follow.
    const sources = new Set(Object.values(image.index.compiled).map(([source]) => source));
    const names = new Set([...Object.keys(entry), ...coveredNamesIn(place.path)]);
    return [...names].flatMap((name) => {
      const path = `${place.path}/${name}`;
      const status = sources.has(path) ? undefined : unlessFails(() => calls.stat(path, true));
      return status === undefined ? [] : [[name, status.mode]];
    });
  },
  mkdir(given: string, mode: number): void {
    if (locate(given, true).entry !== undefined) fail('EEXIST');
    kernel('mkdir', writable(given, true), mode);
  },
  symlink(target: string, given: string): void {
    kernel('symlink', target, writable(given, true));
    noteLink();
  },
  remove(given: string, isFolder: boolean): void {
    const { entry } = locate(given, true);
    if (isImageDirectory(entry) && (!isFolder || calls.list(given).length > 0)) fail(isFolder ? 'ENOTEMPTY' : 'EISDIR');
    kernel('remove', writable(given, true), isFolder);
  },
  rename: (from: string, to: string): void => kernel('rename', writable(from, true), writable(to, true)),
  truncate: (fd: number, size: number): void => kernel('truncate', writableDescriptor(fd, 'EINVAL'), size),
  sync: (fd: number): void => (imageFiles.has(fd) ? undefined : kernel('sync', fd)),
  /** Changes the mode, the owner or the time of a file, which has a path or is open. */
  change(file: string | number, change: object, isLink = false): void {
    const named = typeof file === 'number' ? (imageFiles.get(file)?.path ?? file) : file;
    kernel(
      'change',
      typeof named === 'number' ? writableDescriptor(named, 'EBADF') : writable(named, isLink),
      change,
      isLink,
    );
  },
  statfs(given: string): readonly [type: number, blocks: number, free: number] {
    const place = locate(given);
    return kernel('statfs', place.isInImage && entryOf(place) ? '/' : place.path);
  },
  umask: (mask?: number | string): number =>
    kernel('umask', mask === undefined ? null : builtin('internal/validators').parseFileMode(mask, 'mask')),
  chdir(given: string): void {
    if (!isDirectory(calls.stat(given))) fail('ENOTDIR');
    enterDirectory(calls.realpath(given));
  },
};

/** Makes a call that never waits, and throws an `Error` if it fails. */
export function fileCall(name: 'umask' | 'chdir', argument: unknown): unknown {
  try {
    return calls[name](argument as never);
  } catch (error) {
    throw isFailure(error) ? errorOf(error, name, [process.cwd(), String(argument)]) : error;
  }
}

/** Returns whether a call on a file stays within the process, and so takes no time. */
export function isLocal(file: unknown): boolean {
  if (typeof file === 'number') return file === 1 || file === 2 || imageFiles.has(file);
  return unlessFails(() => locate(String(file), true).entry) !== undefined;
}
