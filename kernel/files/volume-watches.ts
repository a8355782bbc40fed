/**
 * What inotify reports of other containers. Their calls are not known, so the container fetches its volumes from time to time,
 * and each difference in a watched file becomes an event.
 */

import type { FileState, FileWatch, KnownInode } from './file-state.ts';
import { fileEvents, reportTo } from './file-watches.ts';
import { type FileStore, type Inode, inodeAt, namesAt } from './inodes.ts';
import { joinPath } from './mounts.ts';

/** How often the volumes are fetched while a file in them is watched, in ms. */
export const watchPauseMs = 250;

/** Returns what a watch covers: its inode under the empty name, and the entries of a directory. */
function lookAt(store: FileStore, { path, isLinked }: KnownInode): Map<string, Inode> {
  const own = isLinked ? inodeAt(store, path) : undefined;
  const names = own?.type === 'directory' ? namesAt(store, store.keys(path), path) : [];
  const entries = names.map((name) => [name, inodeAt(store, joinPath(path, name)) as Inode] as const);
  return new Map(own === undefined ? [] : [['', own], ...entries]);
}

export function watchInVolume(
  { volumeWatches }: FileState,
  store: FileStore,
  watch: FileWatch,
  inode: KnownInode,
): void {
  volumeWatches.set(watch, { inode, seen: lookAt(store, inode) });
}

/** Notes how the container's own calls have left the watched files. Those have reported their events themselves. */
export function noteWatchedFiles({ volumeWatches }: FileState, store: FileStore): void {
  for (const watched of volumeWatches.values()) watched.seen = lookAt(store, watched.inode);
}

/** Reports what is new in the volumes. A rename shows as a removal and a new file. */
export function reportOthersChanges(state: FileState, store: FileStore): void {
  for (const [watch, watched] of state.volumeWatches) {
    const { seen } = watched;
    watched.seen = lookAt(store, watched.inode);
    for (const name of new Set([...watched.seen.keys(), ...[...seen.keys()].reverse()]))
      for (const event of eventsBetween(seen.get(name), watched.seen.get(name), name === ''))
        if (state.volumeWatches.has(watch)) reportTo(state, watch, event, name);
  }
}

function eventsBetween(before: Inode | undefined, after: Inode | undefined, isWatched: boolean): number[] {
  const kind = (after ?? before)?.type === 'directory' ? fileEvents.isDirectory : 0;
  const written = after?.type === 'file' ? [fileEvents.modified, fileEvents.closedAfterWrite] : [];
  if (after === undefined)
    return isWatched ? [fileEvents.attributes, fileEvents.selfDeleted] : [fileEvents.deleted | kind];
  if (before === undefined) return [fileEvents.created | kind, ...written];
  if (before.size !== after.size || before.modifiedMs !== after.modifiedMs) return written;
  const isSame = before.mode === after.mode && before.uid === after.uid && before.gid === after.gid;
  return isSame ? [] : [fileEvents.attributes | kind];
}
