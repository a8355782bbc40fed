/** The locks of a process. Within it they exclude each other at once. For those in volumes, it also asks its node. */

import { systemCall } from '../../../actors/node/container/system-call.ts';
import { mountAt, volumePathOf } from '../../../kernel/files/mounts.ts';
import { excludes, type NamedLock } from '../../../protocol/files/locks.ts';
import type { LocksSet } from '../../../protocol/messages/container.ts';
import { isFolder, isInCloud } from '../../../protocol/messages/volume-files.ts';
import { type KernelProcess, wake } from '../process-state.ts';
import { resultOf, waits } from './call-errors.ts';
import type { HeldLock, OpenFile } from './file-state.ts';

/** A caller that waits for a lock asks again after this time. */
const retryMs = 50;
const refusal = resultOf('Resource temporarily unavailable');

/** Returns a lock of the process that is in the way of another. */
export function findConflict({ state: { files } }: KernelProcess, lock: HeldLock): HeldLock | undefined {
  const all = [...files.locks, ...[...files.wanted.values()].map((one) => one.lock)];
  return all.find((one) => one.inode === lock.inode && one.owner !== lock.owner && excludes(one, lock));
}

/** Takes a lock for a caller, and returns the result of its call. */
export function takeLock(process: KernelProcess, caller: number, lock: HeldLock, mayWait: boolean): number {
  // flock gives up the old lock before it tries the new one.
  if (findConflict(process, lock) !== undefined) {
    if (lock.kind === 'flock') unlock(process, lock);
    return mayWait ? retryLater(process, caller) : refusal;
  }
  const [wanted] = nameLock(process, lock);
  if (wanted === undefined) {
    replaceLocks(process, lock, [lock]);
    return 0;
  }
  const { volume = '', kind } = mountAt(process.input.config, lock.inode.path);
  if (isInCloud(volume) && kind === 'shared') process.notSimulated('a lock against pods on other nodes');
  reportLocks(process, wanted, caller);
  process.state.files.wanted.set(caller, { lock, waits: mayWait });
  return waits;
}

/** Handles the node's answer. Who gets a lock also gets what its last owner has written. */
export function handleLockReply(process: KernelProcess, caller: number, isGranted: boolean): void {
  const { state } = process;
  const wanted = state.files.wanted.get(caller);
  if (wanted === undefined) return;
  state.files.wanted.delete(caller);
  if (!isGranted && wanted.lock.kind === 'flock') unlock(process, wanted.lock);
  if (isGranted) {
    replaceLocks(process, wanted.lock, [wanted.lock]);
    state.results.set(caller, 0);
    process.fetchVolumes({ synced: [caller] });
  } else if (wanted.waits) retryLater(process, caller);
  else wake(state, caller, refusal);
  state.hasOtherLocks = true;
}

/** Ends an owner's locks within a range. */
export function unlock(process: KernelProcess, range: HeldLock): void {
  replaceLocks(process, range, []);
  process.state.hasOtherLocks = true;
}

/** Ends the locks that go with a descriptor: the process's own of that file, and those of its last copy. */
export function releaseLocks(process: KernelProcess, closed: OpenFile): void {
  const { locks, descriptors } = process.state.files;
  for (const lock of locks) {
    if (lock.inode !== closed.inode) continue;
    if (lock.owner === undefined || ![...descriptors.values()].includes(lock.owner)) unlock(process, lock);
  }
}

/** Tells the node which locks the process has or is about to get. */
export function reportLocks(process: KernelProcess, wanted?: NamedLock, locker = 0): void {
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

function retryLater(process: KernelProcess, caller: number): number {
  process.setTimer(retryMs, { retrying: caller });
  return waits;
}

function replaceLocks({ state: { files } }: KernelProcess, range: HeldLock, added: readonly HeldLock[]): void {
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
function nameLock({ input }: KernelProcess, { inode, owner, ...lock }: HeldLock): NamedLock[] {
  const place = inode.isLinked ? volumePathOf(input.config, inode.path) : undefined;
  return place ? [{ ...lock, file: `${isFolder(place.volume) ? '' : input.pause} ${place.volume}/${place.path}` }] : [];
}
