/**
 * What a power cut leaves of the changes to a volume. Each outcome is one that ext4 permits with its default options
 * (`data=ordered`, `auto_da_alloc`):
 *
 * - Names, sizes that were set and modes change in order, and any sync saves all earlier changes of them.
 * - Data is safe only after a sync of its own file. Without one, an appended part is cut off somewhere, and each page that
 *   was overwritten is old or new.
 */

import { ownField } from '../copy-object.ts';
import { getOrCreate } from '../memoize.ts';
import { plural } from '../text/counts.ts';
import { applyChange, type FileChange, type FileTable, isSync, movedPaths } from './changes.ts';
import { sizeOfContent } from './file-content.ts';
import { pageBytes, splitAtPages } from './pages.ts';

/** A change that may have been only in the page cache. Syncs are among these only if they have ended. */
export interface CachedChange {
  readonly change: FileChange;
  /** The time from it to the power cut. */
  readonly ageMs: number;
  /** Whether it replaces a file whole, name and data at once, as programs in TypeScript do. */
  readonly isWhole: boolean;
}

/** What a file has lost. */
export interface FileLoss {
  readonly path: string;
  writes: number;
  bytes: number;
  /** Its other changes, such as `rename`. */
  readonly undone: string[];
}

/** The message of the log line that reports a loss. It has `volume`, and `losses` as a list of `FileLoss`. */
export const writesLost = 'a power cut has lost unsynced writes';

/** Describes the loss of a file: `wal: 3 writes (120 bytes), rename`. */
export function describeLoss({ path, writes, bytes, undone }: FileLoss): string {
  const data = writes === 0 ? [] : [`${plural(writes, 'write', 'writes')} (${plural(bytes, 'byte', 'bytes')})`];
  return `${path}: ${[...data, ...new Set(undone)].join(', ')}`;
}

/** How long Linux keeps data in its page cache (`vm.dirty_expire_centisecs`). */
export const writeBackMs = 30_000;
/** How long ext4 keeps a transaction open (`commit`). */
export const commitMs = 5000;
/** The share of power cuts that lose all that they may. An idle disk writes nothing early. */
const worstShare = 0.6;

type PageWrite = Extract<FileChange, { do: 'write' }>;

/** Applies the changes that survive, and returns the losses, the largest first. */
export function survivePowerCut(files: FileTable, changes: readonly CachedChange[], random: () => number): FileLoss[] {
  const isWorst = random() < worstShare;
  const someOf = (count: number) => (isWorst ? 0 : Math.floor(random() * (count + 1)));
  const committed = changes.findLastIndex(isCommitted) + 1;
  const end = committed + someOf(changes.length - committed);
  const unsynced = unsyncedWrites(changes.slice(0, end));
  const losses = new Map<string, FileLoss>();
  const lossOf = (path: string) => getOrCreate(losses, path, () => ({ path, writes: 0, bytes: 0, undone: [] }));
  const lose = (path: string, bytes: number) => {
    lossOf(path).writes++;
    lossOf(path).bytes += bytes;
  };
  const fates = new Map<readonly PageWrite[], (at: number) => boolean>();
  const drawFate = (writes: readonly PageWrite[], size: number) => {
    let left = someOf(writes.reduce((sum, { at, bytes }) => sum + splitAtPages(at, bytes).length, 0));
    const isWritten = new Map<number, boolean>();
    return (at: number) => {
      const page = Math.floor(at / pageBytes);
      return left-- > 0 && ((page + 1) * pageBytes > size || getOrCreate(isWritten, page, () => random() < 0.7));
    };
  };
  for (const [i, { change, isWhole }] of changes.entries()) {
    const { path } = change;
    const writes = unsynced.get(change);
    if (i < end && writes === undefined) applyChange(files, change);
    else if (change.do === 'write') {
      const fate =
        writes && getOrCreate(fates, writes, () => drawFate(writes, sizeOfContent(ownField(files, path) ?? '')));
      const kept = splitAtPages(change.at, change.bytes).filter(({ at }) => fate?.(at));
      for (const piece of kept) applyChange(files, { ...change, ...piece });
      const lost = kept.reduce((rest, { bytes }) => rest - bytes.length, change.bytes.length);
      if (lost > 0) lose(path, lost);
    } else if (change.do === 'put' && isWhole && change.content !== undefined) lose(path, change.content.length);
    else if (change.do === 'put') lossOf(path).undone.push(change.attributes === undefined ? 'remove' : 'create');
    else if (change.do === 'rename' || change.do === 'resize') lossOf(path).undone.push(change.do);
  }
  return [...losses.values()].sort((one, other) => other.writes - one.writes);
}

function isCommitted({ change, ageMs, isWhole }: CachedChange): boolean {
  return isSync(change) || ageMs >= (isWhole ? writeBackMs : commitMs);
}

/** Returns the writes that nothing has saved, each with all such writes of its file. */
function unsyncedWrites(changes: readonly CachedChange[]): Map<FileChange, readonly PageWrite[]> {
  const byPath = new Map<string, PageWrite[]>();
  for (const { change, ageMs } of changes) {
    if (change.do === 'write') {
      if (ageMs < writeBackMs) getOrCreate(byPath, change.path, () => []).push(change);
    } else if (change.do === 'rename') {
      byPath.delete(change.to);
      for (const [from, to] of movedPaths(byPath.keys(), change.path, change.to)) {
        byPath.set(to, byPath.get(from) ?? []);
        byPath.delete(from);
      }
    } else if (change.do === 'syncAll') byPath.clear();
    else if (change.do !== 'attributes') byPath.delete(change.path);
  }
  return new Map([...byPath.values()].flatMap((writes) => writes.map((one) => [one, writes] as const)));
}
