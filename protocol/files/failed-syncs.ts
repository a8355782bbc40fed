/**
 * What a failed sync does to the pages of a file. Linux marks a page clean before it writes it (`clear_page_dirty_for_io`),
 * and after an error only notes that for the next sync (`ext4_finish_bio`). So the page stays in the cache, where reads find
 * it, but no later sync saves it. Only another write to that page makes it dirty again, with all that it holds.
 */

import { type FileChange, isSync, movesOf, namesOf } from './changes.ts';
import { pageBytes, splitAtPages, touchesPage } from './pages.ts';
import { type CachedChange, writeBackMs } from './power-cut.ts';

/** A change, which may be a sync that has failed. */
export interface AttemptedChange extends CachedChange {
  readonly hasFailed?: boolean;
}

export type PageWrite = Extract<FileChange, { do: 'write' }>;

/** The part of a write that lies in one page. */
interface Piece {
  readonly at: number;
  bytes: string;
  /** The path of its file by now. */
  path: string;
  /** The change with which it can reach the disk; undefined while its page is clean but not saved. */
  carrier: AttemptedChange | undefined;
}

/** Returns the changes that can reach the disk, and the writes that failed syncs have left only in the cache. */
export function afterFailedSyncs(all: readonly AttemptedChange[]): {
  changes: readonly CachedChange[];
  unsaved: PageWrite[];
} {
  if (!all.some(({ hasFailed }) => hasFailed)) return { changes: all, unsaved: [] };
  const carried = new Map<AttemptedChange, Piece[]>();
  let pending: Piece[] = [];
  for (const one of all) {
    const { change, hasFailed } = one;
    const dirtied = pending.filter((piece) => piece.carrier === undefined && makesDirty(change, piece));
    const { path } = change;
    const own = change.do === 'write' ? splitAtPages(change.at, change.bytes) : [];
    const added = own.map((piece) => ({ ...piece, path, carrier: one }));
    for (const piece of dirtied) piece.carrier = one;
    carried.set(one, [...dirtied, ...added]);
    pending.push(...added);
    const isDirty = (piece: Piece) => piece.carrier !== undefined && isWrittenBy(change, piece);
    for (const piece of hasFailed ? pending.filter(isDirty) : [])
      if (!isWrittenBack(piece, one)) piece.carrier = undefined;
    pending = pending.filter((piece) => !isDirty(piece) && !isRemovedBy(change, piece));
    for (const piece of pending) follow(change, piece);
  }
  const changes = all.flatMap((one) => (one.hasFailed ? [] : withPieces(one, carried.get(one) ?? [])));
  const unsaved = pending.filter(({ carrier }) => carrier === undefined);
  return { changes, unsaved: unsaved.map(({ path, at, bytes }) => ({ do: 'write', path, at, bytes })) };
}

/** Returns a change with the pieces that it still carries, in place of its own. */
function withPieces(one: AttemptedChange, pieces: readonly Piece[]): CachedChange[] {
  const { change } = one;
  const { path, attributes, otherPaths } = change;
  const names = otherPaths === undefined ? { path } : { path, otherPaths };
  const writes = pieces
    .filter(({ carrier }) => carrier === one)
    .map(({ at, bytes }) => ({ ...one, change: { do: 'write', ...names, at, bytes, attributes } as const }));
  if (change.do !== 'write') return [...writes, one];
  const isWhole =
    writes.length === pieces.length && pieces[0]?.at === change.at && sizeOf(pieces) === change.bytes.length;
  return isWhole ? [one] : writes;
}

function sizeOf(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

/** A size that ends within a page zeroes the rest of it. */
function makesDirty(change: FileChange, piece: Piece): boolean {
  if (!namesOf(change).includes(piece.path)) return false;
  const page = pageOf(piece);
  if (change.do === 'write') return touchesPage({ start: change.at, end: change.at + change.bytes.length }, page);
  return change.do === 'resize' && change.size > page * pageBytes && change.size < (page + 1) * pageBytes;
}

function isWrittenBy(change: FileChange, piece: Piece): boolean {
  if (change.do === 'syncAll') return true;
  if (!namesOf(change).includes(piece.path) || !(isSync(change) || change.do === 'flush')) return false;
  return change.do !== 'sync' || change.range === undefined || touchesPage(change.range, pageOf(piece));
}

function isRemovedBy(change: FileChange, { path, at }: Piece): boolean {
  if (change.do === 'rename') return path === change.to;
  return path === change.path && (change.do === 'put' || (change.do === 'resize' && at >= change.size));
}

function follow(change: FileChange, piece: Piece): void {
  if ('to' in change) piece.path = movesOf([piece.path], change)[0]?.[1] ?? piece.path;
  if (change.do === 'resize' && change.path === piece.path) piece.bytes = piece.bytes.slice(0, change.size - piece.at);
}

function isWrittenBack({ carrier }: Piece, sync: AttemptedChange): boolean {
  return carrier !== undefined && carrier.ageMs >= sync.ageMs + writeBackMs && Number.isFinite(sync.ageMs);
}

function pageOf({ at }: Piece): number {
  return Math.floor(at / pageBytes);
}
