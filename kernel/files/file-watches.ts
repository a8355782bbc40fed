/** inotify(7): the events that the calls of a container cause for those who watch its files. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { fail } from '../calls/errors.ts';
import { announce, newDescription, pollEvents } from '../calls/readiness.ts';
import type { FileState, FileWatch, Inotify, KnownInode, QueuedEvent } from './file-state.ts';
import { joinPath, mountAt, parentOf, pathBelow } from './mounts.ts';

export const fileEvents = {
  read: 0x1,
  modified: 0x2,
  attributes: 0x4,
  closedAfterWrite: 0x8,
  closed: 0x10,
  opened: 0x20,
  movedFrom: 0x40,
  movedTo: 0x80,
  created: 0x100,
  deleted: 0x200,
  selfDeleted: 0x400,
  selfMoved: 0x800,
  overflow: 0x4000,
  ignored: 0x8000,
  isDirectory: 0x4000_0000,
} as const;
export const allFileEvents = 0xfff;
/** fs.inotify.max_queued_events */
const queuedMax = 16_384;
const headBytes = 16;

export function makeInotify(flags: number): Inotify {
  return { kind: 'inotify', ...newDescription(flags), watches: new Map(), watchCount: 0, queue: [] };
}

export function findWatch({ watches }: FileState, inotify: Inotify, inode: KnownInode): FileWatch | undefined {
  return watches
    .get(inode.number)
    ?.values()
    .find((one) => one.inotify === inotify);
}

/** Returns a new watch that asks for nothing yet. */
export function addWatch({ watches }: FileState, inotify: Inotify, { number, path }: KnownInode): FileWatch {
  const watch = { inotify, number: ++inotify.watchCount, inode: number, path, mask: 0, isOnce: false };
  inotify.watches.set(watch.number, watch);
  watches.getOrInsertComputed(number, () => new Set()).add(watch);
  return watch;
}

export function removeWatch(state: FileState, watch: FileWatch): void {
  const others = state.watches.get(watch.inode);
  others?.delete(watch);
  if (others?.size === 0) state.watches.delete(watch.inode);
  state.volumeWatches.delete(watch);
  watch.inotify.watches.delete(watch.number);
  enqueue(state, watch.inotify, { watch: watch.number, mask: fileEvents.ignored, cookie: 0, name: '' });
}

export function closeInotify(state: FileState, inotify: Inotify): void {
  for (const watch of inotify.watches.values()) removeWatch(state, watch);
}

/** Reports an event to one watch, if that has asked for it. */
export function reportTo(state: FileState, watch: FileWatch, mask: number, name = '', cookie = 0): void {
  const isAsked = (watch.mask & mask & allFileEvents) !== 0;
  if (isAsked) enqueue(state, watch.inotify, { watch: watch.number, mask, cookie, name });
  if ((isAsked && watch.isOnce) || mask === fileEvents.selfDeleted) removeWatch(state, watch);
}

/** Reports an event of a name to those who watch its directory. */
export function reportName(state: FileState, path: string, isDirectory: boolean, event: number, cookie = 0): void {
  if (state.watches.size === 0 || path === '/') return;
  const name = path.slice(path.lastIndexOf('/') + 1);
  for (const watch of state.watches.get(state.inodes.get(parentOf(path))?.number ?? 0) ?? [])
    reportTo(state, watch, event | (isDirectory ? fileEvents.isDirectory : 0), name, cookie);
}

/** Reports an event to those who watch an inode itself. */
export function reportSelf(state: FileState, { number }: KnownInode, event: number): void {
  for (const watch of state.watches.get(number) ?? []) reportTo(state, watch, event);
}

/** Reports what has happened to an inode, to its directory too. */
export function reportEvent(state: FileState, inode: KnownInode, event: number): void {
  if (state.watches.size === 0) return;
  const isDirectory = inode.status.type === 'directory';
  if (inode.isLinked || inode.isCopy) reportName(state, inode.path, isDirectory, event);
  reportSelf(state, inode, event | (isDirectory ? fileEvents.isDirectory : 0));
}

/**
 * Reports that the kubelet has updated a file of a ConfigMap or Secret. It writes all files to a new directory, moves a link
 * to that over `..data`, and removes the old directory, with the watches on its files (`AtomicWriter`).
 */
export function reportKubeletUpdate(state: FileState, config: ContainerConfig, path: string): void {
  const folder = mountAt(config, path).path;
  const data = joinPath(folder, '..data');
  reportName(state, `${data}_tmp`, false, fileEvents.created);
  reportName(state, `${data}_tmp`, false, fileEvents.movedFrom, ++state.renameCount);
  reportName(state, data, false, fileEvents.movedTo, state.renameCount);
  for (const watch of [...state.watches.values()].flatMap((watches) => [...watches])) {
    if (!pathBelow(folder, watch.path)?.startsWith('..')) continue;
    reportTo(state, watch, fileEvents.attributes);
    if (watch.inotify.watches.has(watch.number)) reportTo(state, watch, fileEvents.selfDeleted);
  }
}

/** An event that is like the last unread one is dropped. */
function enqueue({ waits }: FileState, inotify: Inotify, event: QueuedEvent): void {
  const { queue } = inotify;
  const last = queue.at(-1);
  const isRepeated = last?.watch === event.watch && last.mask === event.mask && last.name === event.name;
  if (isRepeated || queue.length > queuedMax) return;
  queue.push(queue.length < queuedMax ? event : { watch: -1, mask: fileEvents.overflow, cookie: 0, name: '' });
  announce(waits, inotify, pollEvents.in);
}

/** A name ends with at least one zero, and fills a multiple of the head's size. */
function sizeOfEvent({ name }: QueuedEvent): number {
  return name === '' ? headBytes : headBytes * (2 + Math.floor(encodeBytes(name).length / headBytes));
}

export function unreadInInotify({ queue }: Inotify): number {
  return queue.reduce((sum, event) => sum + sizeOfEvent(event), 0);
}

/** Returns the number of bytes, or undefined if the reader has to wait. */
export function readInotify({ queue }: Inotify, into: Buffer): number | undefined {
  if (queue.length === 0) return undefined;
  let end = 0;
  for (let event = queue[0]; event !== undefined && end + sizeOfEvent(event) <= into.length; event = queue[0]) {
    const size = sizeOfEvent(event);
    into.fill(0, end, end + size);
    for (const [i, number] of [event.watch, event.mask, event.cookie, size - headBytes].entries())
      into.writeInt32LE(number, end + 4 * i);
    into.set(encodeBytes(event.name), end + headBytes);
    end += size;
    queue.shift();
  }
  return end || fail('Invalid argument');
}
