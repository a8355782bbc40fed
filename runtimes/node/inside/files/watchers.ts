/** `fs.watch` and `fs.watchFile`. Both compare what is at a path with what was there. */

import type { InodeStatus } from '../../../../kernel/files/file-status.ts';
import { Handle } from '../handle.ts';
import { builtin, errnoOf } from '../internals.ts';
import { omit } from '../kernel.ts';
import { defer, inContext } from '../loop.ts';
import { calls, isDirectory } from './file-calls.ts';
import { unlessFails } from './file-errors.ts';
import { statsOf } from './stats.ts';

const noFile: InodeStatus = {
  device: 0,
  number: 0,
  mode: 0,
  links: 0,
  uid: 0,
  gid: 0,
  size: 0,
  blocks: 0,
  modifiedMs: 0,
};
const watchers = new Set<FileWatcher>();

function isSame(a: InodeStatus | undefined, b: InodeStatus | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** Returns the status of a file by its name, or of all in a directory. */
function look(path: string): Map<string, InodeStatus | undefined> {
  const status = unlessFails(() => calls.stat(path));
  if (!isDirectory(status)) return new Map(status && [[builtin('path').basename(path), status]]);
  return new Map(calls.list(path).map(([name]) => [name, unlessFails(() => calls.stat(`${path}/${name}`))]));
}

class FileWatcher extends Handle {
  readonly resourceName = 'FSEventWrap';
  initialized = false;
  declare onchange: (status: number, event: string, name: string | Buffer) => void;
  #path = '';
  #seen = new Map<string, InodeStatus | undefined>();
  #report = (_event: string, _name: string) => {};

  start(given: string | Buffer, isPersistent: boolean, _isRecursive: boolean, encoding: string): number {
    this.#path = builtin('path').resolve(String(given));
    if (unlessFails(() => calls.stat(this.#path)) === undefined) return errnoOf('ENOENT');
    omit('what fs.watch sees of changes by other containers or the kubelet');
    this.#seen = look(this.#path);
    this.#report = inContext((event, name) => {
      const bytes = Buffer.from(name);
      if (!this.isClosed) this.onchange(0, event, encoding === 'buffer' ? bytes : bytes.toString(encoding as never));
    });
    this.initialized = true;
    this.isReferenced = isPersistent;
    this.hold();
    watchers.add(this);
    return 0;
  }

  check(): void {
    const before = this.#seen;
    const after = look(this.#path);
    this.#seen = after;
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      if (before.has(name) !== after.has(name)) defer(() => this.#report('rename', name));
      else if (!isSame(before.get(name), after.get(name))) defer(() => this.#report('change', name));
    }
  }

  override close(done?: () => void): void {
    watchers.delete(this);
    super.close(done);
  }
}

/** Called when the program or the kubelet has changed files. */
export function checkWatchers(): void {
  for (const watcher of watchers) watcher.check();
}

/** Replaces the binding `fs_event_wrap`. */
export function watcherCalls(): object {
  return { FSEvent: FileWatcher };
}

/** Polls, as libuv does. */
export class StatWatcher extends Handle {
  readonly resourceName = 'StatWatcher';
  declare onchange: (status: number, stats: Float64Array | BigInt64Array) => void;
  readonly #isBig: boolean;
  #timer: NodeJS.Timeout | undefined;

  constructor(isBig: boolean) {
    super();
    this.#isBig = isBig;
  }

  start(given: string, intervalMs: number): number {
    const read = () => unlessFails(() => calls.stat(String(given)));
    let last = read();
    let lastFound = noFile;
    const report = (status: InodeStatus | undefined, before: InodeStatus) => {
      const both = [status ?? noFile, before].flatMap((one) => [...statsOf(one, this.#isBig)]);
      const stats = this.#isBig ? BigInt64Array.from(both as bigint[]) : Float64Array.from(both as number[]);
      if (!this.isClosed) this.onchange(status === undefined ? errnoOf('ENOENT') : 0, stats);
    };
    if (last === undefined) defer(() => report(undefined, noFile));
    const poll = () => {
      const status = read();
      const before = last;
      lastFound = before ?? lastFound;
      last = status;
      if (!isSame(status, before)) report(status, lastFound);
    };
    this.#timer = builtin('timers').setInterval(poll, intervalMs).unref();
    this.hold();
    return 0;
  }

  override close(done?: () => void): void {
    builtin('timers').clearInterval(this.#timer);
    super.close(done);
  }
}
