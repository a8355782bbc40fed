/** A sorted index of keys: an array in chunks with binary search, so that an insert moves at most one chunk. */

import { countBefore } from '../../../../protocol/binary-search.ts';

/** An entry of the index: anything with a key. Keys are ordered by UTF-16 code units, like those of `prefixEnd`. */
export interface IndexEntry {
  readonly key: string;
}

/** The entries in order; no chunk is empty. Plain data. */
export interface KeyIndex<T extends IndexEntry> {
  readonly chunks: T[][];
}

/** How many entries a chunk holds before it is split. */
const chunkSize = 256;

/** Creates an empty index. */
export function emptyIndex<T extends IndexEntry>(): KeyIndex<T> {
  return { chunks: [] };
}

/** Adds an entry whose key is not in the index yet. */
export function insertKey<T extends IndexEntry>(index: KeyIndex<T>, entry: T): void {
  const { chunks } = index;
  if (chunks.length === 0) {
    chunks.push([entry]);
    return;
  }
  const at = chunkOf(chunks, entry.key);
  const chunk = chunks[at]!;
  const position = lowerBound(chunk, entry.key);
  if (chunk.length < chunkSize) {
    chunk.splice(position, 0, entry);
  } else if (position === chunk.length) {
    insertAfterChunk(chunks, at, entry);
  } else {
    const half = chunk.splice(chunkSize / 2);
    chunks.splice(at + 1, 0, half);
    if (position <= chunk.length) chunk.splice(position, 0, entry);
    else half.splice(position - chunk.length, 0, entry);
  }
}

/** Removes an entry, if it exists. */
export function deleteKey<T extends IndexEntry>(index: KeyIndex<T>, key: string): void {
  const { chunks } = index;
  if (chunks.length === 0) return;
  const at = chunkOf(chunks, key);
  const chunk = chunks[at]!;
  const position = lowerBound(chunk, key);
  if (chunk[position]?.key !== key) return;
  chunk.splice(position, 1);
  if (chunk.length === 0) chunks.splice(at, 1);
  else if (chunk.length < chunkSize / 4) mergeAt(chunks, at);
}

/**
 * Visits the entries of [key, end) in order, where the end `'\0'` means all. A visitor that returns false stops the
 * scan.
 */
export function scanKeys<T extends IndexEntry>(
  index: KeyIndex<T>,
  key: string,
  end: string,
  visit: (entry: T) => boolean,
): void {
  const { chunks } = index;
  if (chunks.length === 0) return;
  let at = chunkOf(chunks, key);
  let position = lowerBound(chunks[at]!, key);
  for (; at < chunks.length; at++, position = 0) {
    const chunk = chunks[at]!;
    const isWholeChunk = end === '\0' || chunk[chunk.length - 1]!.key < end;
    const stop = isWholeChunk ? chunk.length : lowerBound(chunk, end);
    for (; position < stop; position++) if (!visit(chunk[position]!)) return;
    if (!isWholeChunk) return;
  }
}

/**
 * Inserts after a full chunk. Keys that arrive in order thus fill one chunk after the other instead of leaving each
 * half empty.
 */
function insertAfterChunk<T extends IndexEntry>(chunks: T[][], at: number, entry: T): void {
  const next = chunks[at + 1];
  if (next !== undefined && next.length < chunkSize) next.unshift(entry);
  else chunks.splice(at + 1, 0, [entry]);
}

function mergeAt<T extends IndexEntry>(chunks: T[][], at: number): void {
  const left = at > 0 ? at - 1 : at;
  const a = chunks[left]!;
  const b = chunks[left + 1];
  if (b === undefined || a.length + b.length > chunkSize / 2) return;
  a.push(...b);
  chunks.splice(left + 1, 1);
}

/** Returns the last chunk that begins at or before the key; the first one when there is none. */
function chunkOf<T extends IndexEntry>(chunks: T[][], key: string): number {
  return countBefore(chunks.length - 1, (i) => chunks[i + 1]![0]!.key <= key);
}

function lowerBound<T extends IndexEntry>(chunk: T[], key: string): number {
  return countBefore(chunk.length, (i) => chunk[i]!.key < key);
}
