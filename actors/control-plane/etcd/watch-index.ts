/** The index of watchers by key: the key space is split wherever a watched range begins or ends. */

import { countBefore } from '../../../protocol/binary-search.ts';
import { appendTo } from '../../../protocol/multimap.ts';

/**
 * Watchers by the keys they watch. Plain data.
 *
 * `bounds` are sorted. Segment i is [bounds[i], bounds[i + 1]), the last one has no end, and `pieces[i]` lists the
 * watchers of the whole segment, in the order in which they were added. So one binary search finds the watchers of a
 * key.
 */
export interface WatchIndex {
  readonly single: Map<string, string[]>;
  readonly bounds: string[];
  readonly pieces: string[][];
}

/** Creates an index without watchers. */
export function emptyWatchIndex(): WatchIndex {
  return { single: new Map(), bounds: [], pieces: [] };
}

/** Adds a watcher of [key, rangeEnd). An empty end selects the single key, and `'\0'` all keys from `key` on. */
export function addWatcher(index: WatchIndex, id: string, key: string, rangeEnd: string): void {
  if (rangeEnd === '') {
    appendTo(index.single, key, id);
    return;
  }
  const first = splitAt(index, key);
  const end = rangeEnd === '\0' ? index.bounds.length : splitAt(index, rangeEnd);
  for (let i = first; i < end; i++) index.pieces[i]!.push(id);
}

/** Removes a watcher that was added with the same arguments. */
export function removeWatcher(index: WatchIndex, id: string, key: string, rangeEnd: string): void {
  if (rangeEnd === '') {
    const watchers = index.single.get(key);
    if (watchers === undefined) return;
    removeId(watchers, id);
    if (watchers.length === 0) index.single.delete(key);
    return;
  }
  const first = segmentOf(index, key);
  const end = rangeEnd === '\0' ? index.bounds.length : segmentOf(index, rangeEnd);
  for (let i = Math.max(first, 0); i < end; i++) removeId(index.pieces[i]!, id);
  if (rangeEnd !== '\0') joinAt(index, end);
  joinAt(index, first);
}

/** Returns the watchers of ranges that contain a key, in the order in which they were added. */
export function rangeWatchers(index: WatchIndex, key: string): readonly string[] {
  const at = segmentOf(index, key);
  return at < 0 ? noWatchers : index.pieces[at]!;
}

/** Returns the watchers of this single key. */
export function keyWatchers(index: WatchIndex, key: string): readonly string[] {
  return index.single.get(key) ?? noWatchers;
}

const noWatchers: readonly string[] = Object.freeze([]);

/** Makes a segment begin at a bound, and returns its index. */
function splitAt(index: WatchIndex, bound: string): number {
  const at = segmentOf(index, bound);
  if (at >= 0 && index.bounds[at] === bound) return at;
  index.bounds.splice(at + 1, 0, bound);
  index.pieces.splice(at + 1, 0, at < 0 ? [] : [...index.pieces[at]!]);
  return at + 1;
}

/** Merges a segment with the previous one if both have the same watchers. */
function joinAt(index: WatchIndex, at: number): void {
  const segment = index.pieces[at];
  if (segment === undefined) return;
  const before = at === 0 ? noWatchers : index.pieces[at - 1]!;
  if (segment.length !== before.length || segment.some((id, i) => id !== before[i])) return;
  index.bounds.splice(at, 1);
  index.pieces.splice(at, 1);
}

/** Returns the index of the segment that contains a key; -1 before the first. */
function segmentOf(index: WatchIndex, key: string): number {
  const { bounds } = index;
  return countBefore(bounds.length, (i) => bounds[i]! <= key) - 1;
}

function removeId(ids: string[], id: string): void {
  const at = ids.indexOf(id);
  if (at >= 0) ids.splice(at, 1);
}
