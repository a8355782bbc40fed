/** The bindings below `node:fs`. Each call blocks, takes a request with a callback, or returns a promise. */

import { guardedBinding } from '../bindings.ts';
import { builtin, type Internal, nativeBinding } from '../internals.ts';
import { afterSync, blockForSync, defer, inContext, inPool } from '../loop.ts';
import { calls, isDirectory, isLocal, present } from './file-calls.ts';
import { errorOf, Failure, isFailure, unlessFails } from './file-errors.ts';
import { loaderCalls } from './packages.ts';
import { entryTypeOf, statsOf } from './stats.ts';
import { checkWatchers, StatWatcher } from './watchers.ts';
import {
  checkCopy,
  copyFile,
  makeDirectories,
  makeTemporary,
  readWhole,
  removeAll,
  writeWhole,
} from './whole-files.ts';

/** A function of the binding. It gets its paths as texts. */
interface Operation {
  /** What its first arguments are: `p` for a path, `d` for a descriptor, `f` for either, and `m` for a mode. */
  readonly takes: string;
  /** The name of the system call in errors, if it is not that of the function. */
  readonly syscall?: string;
  run(...args: Internal[]): unknown;
}

const { FSReqCallback, kUsePromises } = nativeBinding('fs');

const positionOf = (given: unknown) => (Number.isSafeInteger(given) || typeof given === 'bigint' ? Number(given) : -1);
const bytesOf = (view: ArrayBufferView, start = 0, size = view.byteLength - start) =>
  new Uint8Array(view.buffer, view.byteOffset + start, size);
const encoded = (name: string, encoding: BufferEncoding | 'buffer' | undefined) =>
  encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8');
const timeOf = (seconds: number) => ({ modifiedMs: seconds * 1000 });
const ownerOf = (uid: number, gid: number) => ({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) });

/** The mode of `access` and of `copyFile`. */
function checkedMode(mode: unknown): number {
  if (mode === undefined || mode === null) return 0;
  const { ERR_INVALID_ARG_TYPE, ERR_OUT_OF_RANGE } = builtin('internal/errors').codes;
  if (typeof mode !== 'number') throw new ERR_INVALID_ARG_TYPE('mode', 'int32', mode);
  if (!(mode >= 0 && mode <= 7)) throw new ERR_OUT_OF_RANGE('mode', '>= 0 && <= 7', mode);
  return mode;
}

function stat(isLink: boolean): Operation {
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

function fileHandle(fd: number): object {
  const binding = guardedBinding('fs');
  return { fd, getAsyncId: () => -1, close: () => binding.close(fd, kUsePromises), closeSync: () => binding.close(fd) };
}

const operations: Readonly<Record<string, Operation>> = {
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
      const sizes = process.version.startsWith('v20') ? [4096] : [4096, 4096];
      const all = [type, ...sizes, blocks, free, free, blocks, blocks];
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
      const entries = calls.list(path).sort(([a], [b]) => (a < b ? -1 : 1));
      const names = entries.map(([name]) => encoded(name, encoding));
      return hasTypes ? [names, entries.map(([, mode]) => entryTypeOf(mode))] : names;
    },
  },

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
  copyFile: { takes: 'ppm', syscall: 'copyfile', run: (from, to, mode) => copyFile(from, to, (mode & 1) !== 0) },
  unlink: { takes: 'p', run: (path) => calls.remove(path, false) },
  rmdir: { takes: 'p', run: (path) => calls.remove(path, true) },
  rmSync: { takes: 'p', syscall: 'rm', run: removeAll },
  cpSyncCheckPaths: { takes: 'pp', syscall: 'lstat', run: checkCopy },
  cpSyncOverrideFile: {
    takes: 'pp',
    syscall: 'cp',
    run(from, to, _, keepsTime) {
      calls.remove(to, false);
      copyFile(from, to, false);
      if (keepsTime) calls.change(to, { modifiedMs: calls.stat(from).modifiedMs });
    },
  },
  // With a filter, Node copies in JavaScript.
  cpSyncCopyDir: {
    takes: 'pp',
    run(from, to, force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps) {
      const options = { force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps };
      builtin('fs').cpSync(from, to, { ...options, recursive: true, filter: () => true });
    },
  },

  chmod: { takes: 'p', run: (path, mode) => calls.change(path, { mode: mode & 0o7777 }) },
  fchmod: { takes: 'd', run: (fd, mode) => calls.change(fd, { mode: mode & 0o7777 }) },
  chown: { takes: 'p', run: (path, uid, gid) => calls.change(path, ownerOf(uid, gid)) },
  fchown: { takes: 'd', run: (fd, uid, gid) => calls.change(fd, ownerOf(uid, gid)) },
  lchown: { takes: 'p', run: (path, uid, gid) => calls.change(path, ownerOf(uid, gid), true) },
  utimes: { takes: 'p', syscall: 'utime', run: (path, _, time) => calls.change(path, timeOf(time)) },
  futimes: { takes: 'd', syscall: 'futime', run: (fd, _, time) => calls.change(fd, timeOf(time)) },
  lutimes: { takes: 'p', syscall: 'lutime', run: (path, _, time) => calls.change(path, timeOf(time), true) },
};

/** Checks the arguments that Node leaves to its native code. */
function checkArguments({ takes }: Operation, args: Internal[]): string[] {
  const paths: string[] = [];
  for (const [i, kind] of [...takes].entries()) {
    if (kind === 'm') args[i] = checkedMode(args[i]);
    else if (kind === 'd' || (kind === 'f' && typeof args[i] === 'number'))
      args[i] = builtin('internal/fs/utils').getValidatedFd(args[i]);
    else {
      args[i] = typeof args[i] === 'string' ? args[i] : Buffer.from(args[i]).toString();
      paths.push(args[i]);
    }
  }
  return paths;
}

/** Does an operation. Returns its result or its failure, and the caller whose sync has to end first. */
function perform(operation: Operation, args: readonly unknown[]): [unknown, number | undefined] {
  Object.assign(present, { caller: undefined, hasChanged: false });
  let result: unknown;
  try {
    result = operation.run(...args);
  } catch (error) {
    if (!isFailure(error)) throw error;
    result = error;
  }
  const { caller, hasChanged } = present;
  if (hasChanged) checkWatchers();
  return [result, caller];
}

function functionOf(name: string, operation: Operation): (...args: Internal[]) => unknown {
  return (...args) => {
    const paths = checkArguments(operation, args);
    const errorFor = (failure: Failure) => errorOf(failure, operation.syscall ?? name, paths);
    const request = args.find((one) => one === kUsePromises || one instanceof FSReqCallback);
    if (request === undefined) {
      const [result, caller] = perform(operation, args);
      const errno = caller === undefined ? 0 : blockForSync(caller);
      if (errno !== 0 || isFailure(result)) throw errorFor(isFailure(result) ? result : new Failure(errno));
      return result;
    }
    const start = (done: (error: Error | null, result?: unknown) => void) => {
      const finish = inContext((result: unknown) => (isFailure(result) ? done(errorFor(result)) : done(null, result)));
      (isLocal(args[0]) ? defer : inPool)(() => {
        const [result, caller] = perform(operation, args);
        if (caller === undefined) finish(result);
        else afterSync(caller, (errno) => finish(errno === 0 ? result : new Failure(errno)));
      });
    };
    if (request === kUsePromises)
      return new Promise((resolve, reject) => start((error, result) => (error ? reject(error) : resolve(result))));
    return start((error, result) =>
      result === undefined ? request.oncomplete(error) : request.oncomplete(error, result),
    );
  };
}

function functionsOf(all: Readonly<Record<string, Operation>>): Record<string, Internal> {
  return Object.fromEntries(Object.entries(all).map(([name, operation]) => [name, functionOf(name, operation)]));
}

/** Replaces the binding `fs`. */
export function fsCalls(): object {
  return { ...functionsOf(operations), ...loaderCalls, StatWatcher };
}

/** Replaces the binding `fs_dir`. */
export function directoryCalls(): object {
  const open = (path: string) => {
    const entries = calls.list(path);
    const read = (encoding: BufferEncoding, count: number) => {
      const next = entries.splice(0, count);
      return next.length === 0 ? null : next.flatMap(([name, mode]) => [encoded(name, encoding), entryTypeOf(mode)]);
    };
    return functionsOf({ read: { takes: '', run: read }, close: { takes: '', run: () => {} } });
  };
  const opendir = functionOf('opendir', { takes: 'p', run: open });
  return { opendir, opendirSync: opendir };
}

/** A blob of a file would read it in native code. */
export function prepareFs(): void {
  const fs = builtin('fs');
  fs.openAsBlob = async (path: string, options?: { type?: string }) => {
    if (isDirectory(unlessFails(() => calls.stat(String(path))))) throw new TypeError('Unable to open file as blob');
    return new Blob([fs.readFileSync(path)], options);
  };
}
