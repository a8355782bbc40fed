/** The bindings below `node:fs`. Each call blocks, takes a request with a callback, or returns a promise. */

import { builtin, type Internal, nativeBinding } from '../internals.ts';
import { afterSync, blockForSync, defer, inContext, inPool } from '../loop.ts';
import { calls, isDirectory, isLocal, present } from './file-calls.ts';
import { errorOf, Failure, isFailure, unlessFails } from './file-errors.ts';
import { bytesOf, copyOptions, encoded, type FsOperation, operations } from './fs-operations.ts';
import { loaderCalls } from './packages.ts';
import { entryTypeOf } from './stats.ts';
import { checkWatchers, StatWatcher } from './watchers.ts';
import { readWhole, Unfinished, writeWhole } from './whole-files.ts';

const { FSReqCallback, kUsePromises } = nativeBinding('fs');

/** The mode of `access` and of `copyFile`. */
function checkedMode(mode: unknown): number {
  if (mode === undefined || mode === null) return 0;
  const { ERR_INVALID_ARG_TYPE, ERR_OUT_OF_RANGE } = builtin('internal/errors').codes;
  if (typeof mode !== 'number') throw new ERR_INVALID_ARG_TYPE('mode', 'int32', mode);
  if (!(mode >= 0 && mode <= 7)) throw new ERR_OUT_OF_RANGE('mode', '>= 0 && <= 7', mode);
  return mode;
}

/** Checks the arguments that Node leaves to its native code. */
function checkArguments({ takes }: FsOperation, args: Internal[]): string[] {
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

/** Does some work. Returns its result or its failure, and the caller whose sync has to end first. */
function perform(work: () => unknown): [unknown, number | undefined] {
  Object.assign(present, { caller: undefined, hasChanged: false });
  let result: unknown;
  try {
    result = work();
  } catch (error) {
    if (!isFailure(error)) throw error;
    result = error;
  }
  const { caller, hasChanged } = present;
  if (hasChanged) checkWatchers();
  return [result, caller];
}

function functionOf(name: string, operation: FsOperation): (...args: Internal[]) => unknown {
  return (...args) => {
    const paths = checkArguments(operation, args);
    const errorFor = (failure: Failure) => errorOf(failure, operation.syscall ?? name, paths);
    const request = args.find((one) => one === kUsePromises || one instanceof FSReqCallback);
    if (request === undefined) {
      const [result, caller] = perform(() => {
        const first = operation.run(...args);
        return first instanceof Unfinished ? first.finish() : first;
      });
      const errno = caller === undefined ? 0 : blockForSync(caller);
      if (errno !== 0 || isFailure(result)) throw errorFor(isFailure(result) ? result : new Failure(errno));
      return result;
    }
    const start = (done: (error: Error | null, result?: unknown) => void) => {
      const finish = inContext((result: unknown) => (isFailure(result) ? done(errorFor(result)) : done(null, result)));
      const step = (work: () => unknown) => {
        const [result, caller] = perform(work);
        if (result instanceof Unfinished) inPool(() => step(result.finish));
        else if (caller === undefined) finish(result);
        else afterSync(caller, (errno) => finish(errno === 0 ? result : new Failure(errno)));
      };
      (isLocal(args[0]) ? defer : inPool)(() => step(() => operation.run(...args)));
    };
    if (request === kUsePromises)
      return new Promise((resolve, reject) => start((error, result) => (error ? reject(error) : resolve(result))));
    return start((error, result) =>
      result === undefined ? request.oncomplete(error) : request.oncomplete(error, result),
    );
  };
}

function functionsOf(all: Readonly<Record<string, FsOperation>>): Record<string, Internal> {
  return Object.fromEntries(Object.entries(all).map(([name, operation]) => [name, functionOf(name, operation)]));
}

/** Returns a class whose objects do some work with their arguments, and then call `ondone` with its results. */
function jobOf(work: (...args: Internal[]) => Promise<unknown[]>): unknown {
  return class {
    declare ondone: (...results: unknown[]) => void;
    readonly #args: unknown[];
    constructor(...args: unknown[]) {
      this.#args = args;
    }
    run(): void {
      // An exception of the callback must not become a rejection.
      const done = (...results: unknown[]) => process.nextTick(() => this.ondone(...results));
      work(...this.#args).then((results) => done(null, ...results), done);
    }
  };
}

const jobSteps = functionsOf({
  read: { takes: 'p', syscall: 'open', run: (path, flags) => [readWhole(path, flags), -1] },
  open: { takes: 'p', run: calls.open },
  write: {
    takes: 'd',
    run(fd, data) {
      try {
        writeWhole(fd, bytesOf(data), 0, 0);
      } finally {
        calls.close(fd);
      }
    },
  },
});

/** Node does this in one job, but other threads can still read the file between its two system calls, and find it empty. */
async function writeFileInSteps(path: Internal, flags: number, mode: number, data: Internal): Promise<unknown[]> {
  const fd = await jobSteps.open(path, flags, mode, kUsePromises);
  await jobSteps.write(fd, data, kUsePromises);
  return [];
}

/** What Node does in one job of its thread pool. */
const jobs = {
  ReadFileJob: jobOf((path, flags) => jobSteps.read(path, flags, kUsePromises)),
  WriteFileJob: jobOf(writeFileInSteps),
  CpDirJob: jobOf((from, to, ...flags) =>
    builtin('fs')
      .promises.cp(from, to, copyOptions(flags))
      .then(() => []),
  ),
};

/** Replaces the binding `fs`. */
export function fsCalls(): object {
  return { ...functionsOf(operations), ...jobs, ...loaderCalls, StatWatcher };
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
