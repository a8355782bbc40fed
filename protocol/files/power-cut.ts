/**
 * What a power cut leaves of the changes to a volume. Each outcome is one that ext4 permits with its default options
 * (`data=ordered`, `auto_da_alloc`):
 *
 * - Names, sizes that were set and modes change in order, and any sync saves all earlier changes of them.
 * - Data is safe only after a sync of its own file, or of a range with its page. Without one, an appended part is cut off
 *   somewhere, and each page that was overwritten is old or new. Setting the size saves no data: what is lost below that size
 *   reads as zeros.
 */

import { ownField } from '../copy-object.ts';
import { plural } from '../text/counts.ts';
import { applyChange, type FileChange, type FileTable, isSync, moveEntries, movesOf } from './changes.ts';
import { sizeOfContent } from './file-content.ts';
import { pageBytes, splitAtPages, touchesPage } from './pages.ts';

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

/** The part of a write that lies in one page. */
type Piece = ReturnType<typeof splitAtPages>[number];

/** A write in pieces, with all pieces of its file that nothing has saved. */
interface SplitWrite {
  readonly pieces: readonly Piece[];
  readonly unsynced: ReadonlySet<Piece>;
}

/**
 * Applies the changes that survive, and returns the losses, the largest first. With `isTearing`, each file is saved up to
 * the middle of its last unsynced write that spans pages. What failed syncs have left `unsaved` is lost for certain.
 */
export function survivePowerCut(
  files: FileTable,
  changes: readonly CachedChange[],
  random: () => number,
  isTearing = false,
  unsaved: readonly { readonly path: string; readonly bytes: string }[] = [],
): FileLoss[] {
  const isWorst = random() < worstShare;
  const someOf = (count: number) => (isWorst ? 0 : Math.floor(random() * (count + 1)));
  const committed = changes.findLastIndex(isCommitted) + 1;
  const end = isTearing ? changes.length : committed + someOf(changes.length - committed);
  const writes = splitWrites(changes.slice(0, end));
  const losses = new Map<string, FileLoss>();
  const lossOf = (path: string) => losses.getOrInsertComputed(path, () => ({ path, writes: 0, bytes: 0, undone: [] }));
  const lose = (path: string, bytes: number) => {
    lossOf(path).writes++;
    lossOf(path).bytes += bytes;
  };
  for (const { path, bytes } of unsaved) lose(path, bytes.length);
  const fates = new Map<ReadonlySet<Piece>, (piece: Piece, size: number) => boolean>();
  for (const { pieces, unsynced } of isTearing ? writes.values() : []) {
    const middle = pieces[pieces.length >> 1] as Piece;
    if (pieces.length < 2 || !unsynced.has(middle)) continue;
    let isReached = false;
    fates.set(unsynced, (piece) => {
      isReached ||= piece === middle;
      return !isReached;
    });
  }
  const drawFate = (count: number) => {
    let left = someOf(count);
    const isWritten = new Map<number, boolean>();
    return (piece: Piece, size: number) => {
      const page = pageOf(piece);
      const isAppended = (page + 1) * pageBytes > size && !isWritten.has(page);
      return left-- > 0 && (isAppended || isWritten.getOrInsertComputed(page, () => random() < 0.7));
    };
  };
  const survivorsOf = ({ pieces, unsynced }: SplitWrite, size: number) =>
    pieces.filter(
      (piece) =>
        !unsynced.has(piece) || fates.getOrInsertComputed(unsynced, () => drawFate(unsynced.size))(piece, size),
    );
  for (const [i, { change, isWhole }] of changes.entries()) {
    const { path } = change;
    const split = writes.get(change);
    if (i < end && split === undefined) applyChange(files, change);
    else if (change.do === 'write') {
      const kept = split === undefined ? [] : survivorsOf(split, sizeOfContent(ownField(files, path) ?? ''));
      for (const piece of kept) applyChange(files, { ...change, ...piece });
      const lost = kept.reduce((rest, { bytes }) => rest - bytes.length, change.bytes.length);
      if (lost > 0) lose(path, lost);
    } else if (change.do === 'put' && isWhole && change.content !== undefined)
      lose(path, sizeOfContent(change.content));
    else if (change.do === 'put') lossOf(path).undone.push(change.attributes === undefined ? 'remove' : 'create');
    else if (change.do === 'link') lossOf(change.to).undone.push('create');
    else if (change.do === 'rename' || change.do === 'exchange' || change.do === 'resize')
      lossOf(path).undone.push(change.do);
  }
  return [...losses.values()].sort((one, other) => other.writes - one.writes);
}

function isCommitted({ change, ageMs, isWhole }: CachedChange): boolean {
  return isSync(change) || ageMs >= (isWhole ? writeBackMs : commitMs);
}

function pageOf({ at }: Piece): number {
  return Math.floor(at / pageBytes);
}

/** Splits the writes that Linux need not have written back yet, and finds the pieces that nothing has saved. */
function splitWrites(changes: readonly CachedChange[]): Map<FileChange, SplitWrite> {
  const writes = new Map<FileChange, SplitWrite>();
  const byPath = new Map<string, Set<Piece>>();
  // A piece that a later change removes counts as saved, since nothing is lost with it.
  const save = (path: string, isSaved = (_: Piece) => true) => {
    const unsynced = byPath.get(path);
    for (const piece of unsynced ?? []) if (isSaved(piece)) unsynced?.delete(piece);
    if (unsynced?.size === 0) byPath.delete(path);
  };
  // The names of one file share its pieces.
  const remove = (path: string) => {
    const unsynced = byPath.get(path);
    byPath.delete(path);
    if (unsynced !== undefined && !byPath.values().some((other) => other === unsynced)) unsynced.clear();
  };
  for (const { change, ageMs } of changes) {
    const { path } = change;
    if (change.do === 'write' && ageMs < writeBackMs) {
      const pieces = splitAtPages(change.at, change.bytes);
      const unsynced = byPath.getOrInsertComputed(path, () => new Set<Piece>());
      for (const piece of pieces) unsynced.add(piece);
      for (const other of change.otherPaths ?? []) byPath.set(other, unsynced);
      writes.set(change, { pieces, unsynced });
    } else if (change.do === 'rename' || change.do === 'exchange') {
      if (change.do === 'rename') remove(change.to);
      moveEntries(byPath, movesOf([...byPath.keys()], change));
    } else if (change.do === 'link') {
      const unsynced = byPath.get(path);
      if (unsynced !== undefined) byPath.set(change.to, unsynced);
    } else if (change.do === 'sync') save(path, (piece) => !change.range || touchesPage(change.range, pageOf(piece)));
    else if (change.do === 'syncAll') for (const one of byPath.keys()) save(one);
    else if (change.do === 'resize') save(path, ({ at }) => at >= change.size);
    else if (change.do === 'put') remove(path);
    else if (change.do === 'flush') save(path);
  }
  return writes;
}
