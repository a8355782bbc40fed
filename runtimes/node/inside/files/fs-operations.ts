/** What each function of the binding `fs` does. */

import { guardedBinding } from '../bindings.ts';
import { builtin, type Internal, nativeBinding } from '../internals.ts';
import { calls, isDirectory } from './file-calls.ts';
import { unlessFails } from './file-errors.ts';
import { entryTypeOf, statsOf } from './stats.ts';
import {
  beginCopy,
  checkCopy,
  makeDirectories,
  makeTemporary,
  readWhole,
  removeAll,
  writeWhole,
} from './whole-files.ts';

/** A function of the binding. It gets its paths as texts. */
export interface FsOperation {
  /** What its first arguments are: `p` for a path, `d` for a descriptor, `f` for either, and `m` for a mode. */
  readonly takes: string;
  /** The name of the system call in errors, if it is not that of the function. */
  readonly syscall?: string;
  run(...args: Internal[]): unknown;
}

const { kUsePromises } = nativeBinding('fs');

const positionOf = (given: unknown) => (Number.isSafeInteger(given) || typeof given === 'bigint' ? Number(given) : -1);
export const bytesOf = (view: ArrayBufferView, start = 0, size = view.byteLength - start) =>
  new Uint8Array(view.buffer, view.byteOffset + start, size);
export const encoded = (name: string, encoding: BufferEncoding | 'buffer' | undefined) =>
  encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8');
const timeOf = (seconds: number) => ({ modifiedMs: seconds * 1000 });
const ownerOf = (uid: number, gid: number) => ({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) });

function stat(isLink: boolean): FsOperation {
  const run = (path: string, isBig: boolean, _: unknown, mustExist = true) => {
    const look = () => statsOf(calls.stat(path, isLink), isBig);
    return mustExist ? look() : unlessFails(look, 'ENOENT', 'ENOTDIR');
  };
  return { takes: 'p', run };
}

function readInto(fd: number, views: readonly ArrayBufferView[], position: unknown): number {
  const all = Buffer.allocUnsafe(views.reduce((sum, view) => sum + view.byteLength, 0));
  const count = calls.read(fd, all, positionOf(position));
  let at = 0;
  for (const view of views) at += all.copy(bytesOf(view), 0, Math.min(at, count), count);
  return count;
}

function sortedEntries(path: string): [name: string, mode: number][] {
  return calls.list(path).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Returns all paths below a directory. With types, it returns names, types, the count in each directory, and those. */
function listAll(root: string, encoding: BufferEncoding, hasTypes: boolean): unknown[] {
  const directories = [''];
  const all: { name: string; path: string; mode: number }[][] = [];
  for (const directory of directories) {
    const entries = sortedEntries(`${root}/${directory}`).map(([name, mode]) => ({
      name,
      mode,
      path: `${directory}${name}`,
    }));
    for (const { path } of entries)
      if (isDirectory(unlessFails(() => calls.stat(`${root}/${path}`)))) directories.push(`${path}/`);
    all.push(entries);
  }
  if (!hasTypes) return all.flat().map(({ path }) => encoded(path, encoding));
  const names = all.flat().map(({ name }) => encoded(name, encoding));
  const types = all.flat().map(({ mode }) => entryTypeOf(mode));
  return [names, types, all.map(({ length }) => length), directories.map((one) => one.slice(0, -1))];
}

/** With a filter, Node copies a directory in JavaScript. */
export function copyOptions([
  force,
  dereference,
  errorOnExist,
  verbatimSymlinks,
  preserveTimestamps,
]: boolean[]): object {
  return {
    force,
    dereference,
    errorOnExist,
    verbatimSymlinks,
    preserveTimestamps,
    recursive: true,
    filter: () => true,
  };
}

function fileHandle(fd: number): object {
  const binding = guardedBinding('fs');
  return { fd, getAsyncId: () => -1, close: () => binding.close(fd, kUsePromises), closeSync: () => binding.close(fd) };
}

export const operations: Readonly<Record<string, FsOperation>> = {
  open: { takes: 'p', run: calls.open },
  openFileHandle: {
    takes: 'p',
    syscall: 'open',
    run: (path, flags, mode) => fileHandle(calls.open(path, flags, mode)),
  },
  close: { takes: 'd', run: calls.close },
  read: { takes: 'd', run: (fd, into, start, size, at) => calls.read(fd, bytesOf(into, start, size), positionOf(at)) },
  readBuffers: { takes: 'd', syscall: 'read', run: readInto },
  readFileUtf8: { takes: 'f', syscall: 'open', run: (file, flags) => readWhole(file, flags).toString() },
  writeBuffer: {
    takes: 'd',
    syscall: 'write',
    run: (fd, all, start, size, at) => calls.write(fd, bytesOf(all, start ?? 0, size ?? undefined), positionOf(at)),
  },
  writeBuffers: {
    takes: 'd',
    syscall: 'write',
    run: (fd, views: ArrayBufferView[], at) =>
      calls.write(fd, Buffer.concat(views.map((view) => bytesOf(view))), positionOf(at)),
  },
  writeString: {
    takes: 'd',
    syscall: 'write',
    run: (fd, text, at, encoding) =>
      calls.write(fd, Buffer.from(text, Buffer.isEncoding(encoding) ? encoding : 'utf8'), positionOf(at)),
  },
  writeFileUtf8: {
    takes: 'f',
    syscall: 'open',
    run: (file, text, flags, mode) => writeWhole(file, Buffer.from(text), flags, mode),
  },
  fsync: { takes: 'd', run: calls.sync },
  fdatasync: { takes: 'd', run: calls.sync },
  ftruncate: { takes: 'd', run: calls.truncate },

  stat: stat(false),
  lstat: stat(true),
  fstat: { takes: 'd', run: (fd, isBig) => statsOf(calls.fstat(fd), isBig) },
  statfs: {
    takes: 'p',
    run(path, isBig) {
      const [type, blocks, free] = calls.statfs(path);
      const all = [type, 4096, 4096, blocks, free, free, blocks, blocks];
      return isBig ? BigInt64Array.from(all, BigInt) : Float64Array.from(all);
    },
  },
  access: { takes: 'pm', run: calls.access },
  existsSync: { takes: 'p', run: (path) => unlessFails(() => calls.stat(path)) !== undefined },
  readlink: { takes: 'p', run: (path, encoding) => encoded(calls.readlink(path), encoding) },
  realpath: { takes: 'p', run: (path, encoding) => encoded(calls.realpath(path), encoding) },
  readdir: {
    takes: 'p',
    syscall: 'scandir',
    run(path, encoding, hasTypes) {
      const entries = sortedEntries(path);
      const names = entries.map(([name]) => encoded(name, encoding));
      return hasTypes ? [names, entries.map(([, mode]) => entryTypeOf(mode))] : names;
    },
  },
  readdirRecursive: { takes: 'p', syscall: 'scandir', run: listAll },

  mkdir: {
    takes: 'p',
    run(path, mode, isRecursive) {
      const first = isRecursive ? makeDirectories(path, mode) : calls.mkdir(path, mode);
      return first === undefined ? undefined : builtin('path').resolve(first);
    },
  },
  mkdtemp: { takes: 'p', run: (prefix, encoding) => encoded(makeTemporary(prefix), encoding) },
  symlink: { takes: 'pp', run: calls.symlink },
  rename: { takes: 'pp', run: calls.rename },
  copyFile: { takes: 'ppm', syscall: 'copyfile', run: (from, to, mode) => beginCopy(from, to, (mode & 1) !== 0) },
  unlink: { takes: 'p', run: (path) => calls.remove(path, false) },
  rmdir: { takes: 'p', run: (path) => calls.remove(path, true) },
  rmSync: { takes: 'p', syscall: 'rm', run: removeAll },
  cpSyncCheckPaths: { takes: 'pp', syscall: 'lstat', run: checkCopy },
  cpSyncOverrideFile: {
    takes: 'pp',
    syscall: 'cp',
    run(from, to, _, keepsTime) {
      calls.remove(to, false);
      beginCopy(from, to, false)?.finish();
      if (keepsTime) calls.change(to, { modifiedMs: calls.stat(from).modifiedMs });
    },
  },
  cpSyncCopyDir: { takes: 'pp', run: (from, to, ...flags) => builtin('fs').cpSync(from, to, copyOptions(flags)) },

  chmod: { takes: 'p', run: (path, mode) => calls.change(path, { mode: mode & 0o7777 }) },
  fchmod: { takes: 'd', run: (fd, mode) => calls.change(fd, { mode: mode & 0o7777 }) },
  chown: { takes: 'p', run: (path, uid, gid) => calls.change(path, ownerOf(uid, gid)) },
  fchown: { takes: 'd', run: (fd, uid, gid) => calls.change(fd, ownerOf(uid, gid)) },
  lchown: { takes: 'p', run: (path, uid, gid) => calls.change(path, ownerOf(uid, gid), true) },
  utimes: { takes: 'p', syscall: 'utime', run: (path, _, time) => calls.change(path, timeOf(time)) },
  futimes: { takes: 'd', syscall: 'futime', run: (fd, _, time) => calls.change(fd, timeOf(time)) },
  lutimes: { takes: 'p', syscall: 'lutime', run: (path, _, time) => calls.change(path, timeOf(time), true) },
};
