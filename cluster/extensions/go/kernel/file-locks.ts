/** The locks of a Go process. Within it they exclude each other at once. For those in volumes, it also asks its node. */

import { systemCall } from '../../../../actors/node/container/system-call.ts';
import { mountAt } from '../../../../actors/programs/files/mounts.ts';
import { volumePathOf } from '../../../../actors/programs/volume-paths.ts';
import { excludes, type NamedLock } from '../../../../protocol/files/locks.ts';
import type { LocksSet } from '../../../../protocol/messages/container.ts';
import { isFolder, isInCloud } from '../../../../protocol/messages/volume-files.ts';
import { type GoProcess, wake } from '../process/state.ts';
import { resultOf, waits } from './call-errors.ts';
import type { HeldLock, OpenFile } from './file-state.ts';

/** A goroutine that waits for a lock asks again after this time. */
const retryMs = 50;
const refusal = resultOf('Resource temporarily unavailable');

/** Returns a lock of the process that is in the way of another. */
export function findConflict({ state: { files } }: GoProcess, lock: HeldLock): HeldLock | undefined {
  const all = [...files.locks, ...[...files.wanted.values()].map((one) => one.lock)];
  return all.find((one) => one.inode === lock.inode && one.owner !== lock.owner && excludes(one, lock));
}

/** Takes a lock for a goroutine, and returns the result of its call. */
export function takeLock(process: GoProcess, goroutine: number, lock: HeldLock, mayWait: boolean): number {
  // flock gives up the old lock before it tries the new one.
  if (findConflict(process, lock) !== undefined) {
    if (lock.kind === 'flock') unlock(process, lock);
    return mayWait ? retryLater(process, goroutine) : refusal;
  }
  const [wanted] = nameLock(process, lock);
  if (wanted === undefined) {
    replaceLocks(process, lock, [lock]);
    return 0;
  }
  const { volume = '', kind } = mountAt(process.input.config, lock.inode.path);
  if (isInCloud(volume) && kind === 'shared') process.notSimulated('a lock against pods on other nodes');
  reportLocks(process, wanted, goroutine);
  process.state.files.wanted.set(goroutine, { lock, waits: mayWait });
  return waits;
}

/** Handles the node's answer. Who gets a lock also gets what its last owner has written. */
export function handleLockReply(process: GoProcess, goroutine: number, isGranted: boolean): void {
  const { state } = process;
  const wanted = state.files.wanted.get(goroutine);
  if (wanted === undefined) return;
  state.files.wanted.delete(goroutine);
  if (!isGranted && wanted.lock.kind === 'flock') unlock(process, wanted.lock);
  if (isGranted) {
    replaceLocks(process, wanted.lock, [wanted.lock]);
    state.results.set(goroutine, 0);
    process.fetchVolumes({ synced: [goroutine] });
  } else if (wanted.waits) retryLater(process, goroutine);
  else wake(state, goroutine, refusal);
  state.hasOtherLocks = true;
}

/** Ends an owner's locks within a range. */
export function unlock(process: GoProcess, range: HeldLock): void {
  replaceLocks(process, range, []);
  process.state.hasOtherLocks = true;
}

/** Ends the locks that go with a descriptor: the process's own of that file, and those of its last copy. */
export function releaseLocks(process: GoProcess, closed: OpenFile): void {
  const { locks, descriptors } = process.state.files;
  for (const lock of locks) {
    if (lock.inode !== closed.inode) continue;
    if (lock.owner === undefined || ![...descriptors.values()].includes(lock.owner)) unlock(process, lock);
  }
}

/** Tells the node which locks the process has or is about to get. */
export function reportLocks(process: GoProcess, wanted?: NamedLock, locker = 0): void {
  const { input, state, actor } = process;
  const all = [...state.files.locks, ...[...state.files.wanted.values()].map(({ lock }) => lock)];
  const body = {
    containerId: input.containerId,
    held: all.flatMap((lock) => nameLock(process, lock)),
    ...(wanted && { wanted }),
  };
  actor.request<LocksSet>(input.runtime, 'locks.set', body, { ...systemCall, note: { locker } });
  state.hasOtherLocks = false;
}

function retryLater(process: GoProcess, goroutine: number): number {
  process.setTimer(retryMs, { retrying: goroutine });
  return waits;
}

function replaceLocks({ state: { files } }: GoProcess, range: HeldLock, added: readonly HeldLock[]): void {
  const rest = files.locks.flatMap((one) =>
    one.inode === range.inode && one.owner === range.owner && one.kind === range.kind
      ? [
          { ...one, end: Math.min(one.end, range.start) },
          { ...one, start: Math.max(one.start, range.end) },
        ]
      : one,
  );
  files.locks = [...rest.filter(({ start, end }) => start < end), ...added];
}

/** Returns a lock as the node knows it, or none if no other container can see its file. */
function nameLock({ input }: GoProcess, { inode, owner, ...lock }: HeldLock): NamedLock[] {
  const place = inode.isLinked ? volumePathOf(input.config, inode.path) : undefined;
  return place ? [{ ...lock, file: `${isFolder(place.volume) ? '' : input.pause} ${place.volume}/${place.path}` }] : [];
}
