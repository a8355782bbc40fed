/** The locks of a process. Within it they exclude each other at once. For those in volumes, it also asks its node. */

import { excludes, type FileLock, type NamedLock } from '../../protocol/files/locks.ts';
import type { LocksChecked } from '../../protocol/messages/container.ts';
import { isFolder, isInCloud } from '../../protocol/messages/volume-files.ts';
import { fail, wouldBlock } from '../calls/errors.ts';
import { type CallOutcome, settle, type Wait, type WaitState, wake } from '../calls/waits.ts';
import type { FileHost, LockRequest } from './file-host.ts';
import type { DiskFile, FileState, HeldLock } from './file-state.ts';
import { mountAt, volumePathOf } from './mounts.ts';

/** What locks are kept in, and told to. */
interface Locks {
  readonly host: FileHost;
  readonly state: FileState;
}

/** A thread that waits for the lock of another container asks again after this time. */
const retryMs = 50;

/** Returns a lock of the process that is in the way of another. */
function findConflict(state: FileState, lock: HeldLock): HeldLock | undefined {
  return heldOrWanted(state).find((one) => one.inode === lock.inode && one.owner !== lock.owner && excludes(one, lock));
}

/** Returns a lock that is in the way of another. One of another container has no owner, and the thread waits to hear of it. */
export function testLock(
  locks: Locks,
  thread: number,
  lock: HeldLock,
): (FileLock & Partial<HeldLock>) | Wait | undefined {
  const { host, state } = locks;
  const answer = state.obstacles.get(thread);
  const hasAsked = state.obstacles.delete(thread);
  const own = findConflict(state, lock);
  const [named] = nameLock(host, lock);
  if (own !== undefined || hasAsked || named === undefined) return own ?? answer;
  state.obstacles.set(thread, undefined);
  reportLocks(locks, { lock: named, thread, isTest: true });
  return { for: 'lock', untilMs: Number.POSITIVE_INFINITY };
}

/** Takes a lock for a thread. */
export function takeLock(locks: Locks, thread: number, lock: HeldLock, mayWait: boolean): CallOutcome {
  const { host, state } = locks;
  // flock gives up the old lock before it tries the new one.
  if (findConflict(state, lock) !== undefined) {
    if (lock.kind === 'flock') unlock(state, lock);
    if (!mayWait) return wouldBlock;
    if (isDeadlock(state, lock)) fail('Resource deadlock avoided');
    state.blocked.set(thread, lock);
    return { for: 'readiness', files: [state.lockQueue], untilMs: Number.POSITIVE_INFINITY };
  }
  const [named] = nameLock(host, lock);
  if (named === undefined) {
    replaceLocks(state, lock, [lock]);
    return 0;
  }
  const { volume = '', kind } = mountAt(host.config, lock.inode.path);
  if (isInCloud(volume) && kind === 'shared') host.notSimulated('a lock against pods on other nodes');
  reportLocks(locks, { lock: named, thread });
  state.wanted.set(thread, { lock, waits: mayWait });
  return { for: 'lock', untilMs: Number.POSITIVE_INFINITY };
}

/** Returns whether the owners that a process would wait for wait for it. As on Linux, only ten steps are followed. */
function isDeadlock(state: FileState, lock: HeldLock): boolean {
  const waiting = [...state.lockQueue.waiters].flatMap((thread) => state.blocked.get(thread) ?? []);
  let wanted: HeldLock | undefined = lock;
  for (let i = 0; i < 10 && typeof wanted?.owner === 'number'; i++) {
    const owner: HeldLock['owner'] | undefined = findConflict(state, wanted)?.owner;
    if (owner === lock.owner) return true;
    wanted = waiting.find((one) => one.owner === owner);
  }
  return false;
}

/** Lets all who wait for a lock try again. */
function wakeBlocked({ waits, lockQueue, blocked }: FileState): void {
  for (const thread of lockQueue.waiters) wake(waits, thread);
  blocked.clear();
}

/** Handles the node's answer. Who gets a lock also gets what its last owner has written. */
export function handleLockReply(
  { host, state }: Locks,
  waits: WaitState,
  thread: number,
  reply: LocksChecked['body'],
): void {
  const { isGranted, obstacle } = reply;
  if (state.obstacles.has(thread)) {
    state.obstacles.set(thread, obstacle);
    wake(waits, thread);
  }
  const wanted = state.wanted.get(thread);
  if (wanted === undefined) return;
  state.wanted.delete(thread);
  wakeBlocked(state);
  state.hasOtherLocks = true;
  if (!isGranted && wanted.lock.kind === 'flock') unlock(state, wanted.lock);
  if (isGranted) {
    replaceLocks(state, wanted.lock, [wanted.lock]);
    settle(waits, thread, 0);
    host.fetchVolumes(thread);
  } else if (wanted.waits) host.wakeAt(host.monotonic() + retryMs, thread);
  else {
    settle(waits, thread, -wouldBlock.errno);
    wake(waits, thread);
  }
}

/** Ends an owner's locks within a range. */
export function unlock(state: FileState, range: HeldLock): void {
  replaceLocks(state, range, []);
  state.hasOtherLocks = true;
}

/** Ends the locks of a file that an open file or a process owns. */
export function releaseLocks(state: FileState, { inode }: DiskFile, owner: HeldLock['owner']): void {
  for (const lock of state.locks) if (lock.inode === inode && lock.owner === owner) unlock(state, lock);
}

/** Tells the node which locks the process has or is about to get. */
export function reportLocks({ host, state }: Locks, request?: LockRequest): void {
  const held = heldOrWanted(state).flatMap((lock) => nameLock(host, lock));
  host.setLocks(held, request);
  state.hasOtherLocks = false;
}

function heldOrWanted({ locks, wanted }: FileState): HeldLock[] {
  return [...locks, ...wanted.values().map(({ lock }) => lock)];
}

/** As on Linux, ranges of one owner and type that touch become one. */
function replaceLocks(state: FileState, range: HeldLock, added: readonly HeldLock[]): void {
  const isOwn = (one: HeldLock) => one.inode === range.inode && one.owner === range.owner && one.kind === range.kind;
  const rest = state.locks
    .flatMap((one) =>
      isOwn(one)
        ? [
            { ...one, end: Math.min(one.end, range.start) },
            { ...one, start: Math.max(one.start, range.end) },
          ]
        : one,
    )
    .filter(({ start, end }) => start < end);
  const joined = added.map((lock) => {
    const isLike = (one: HeldLock) => isOwn(one) && one.isExclusive === lock.isExclusive;
    const start = rest.find((one) => isLike(one) && one.end === lock.start)?.start ?? lock.start;
    const end = rest.find((one) => isLike(one) && one.start === lock.end)?.end ?? lock.end;
    return { ...lock, start, end };
  });
  const isCovered = (one: HeldLock) =>
    isOwn(one) && joined.some(({ start, end }) => start <= one.start && one.end <= end);
  state.locks = [...rest.filter((one) => !isCovered(one)), ...joined];
  wakeBlocked(state);
}

/** Returns a lock as the node knows it, or none if no other container can see its file. */
function nameLock({ config, podKey }: FileHost, { inode, owner, ...lock }: HeldLock): NamedLock[] {
  const place = inode.isLinked ? volumePathOf(config, inode.path) : undefined;
  return place ? [{ ...lock, file: `${isFolder(place.volume) ? '' : podKey} ${place.volume}/${place.path}` }] : [];
}
