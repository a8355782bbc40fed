/**
 * The history of one register, set or log, which is checked after each read.
 *
 * Two things keep that cheap. A read that overlaps no other call tells the whole state, so the next check begins there.
 * And a write without an acknowledgement counts only once a read has returned it: until then it can as well never
 * happen.
 */

import { isAcknowledged, type Read, type Write } from './calls.ts';
import { judgeCalls, type ReadableKind } from './models.ts';

export interface KeyHistory {
  /** All writes by their values, from their start on. */
  readonly writes: Map<number, Write>;
  /** The last read that overlapped no other call. */
  base: Read | undefined;
  /** The reads since then, and the values that were acknowledged or first seen since then. */
  reads: Read[];
  values: number[];
  /** How many calls are waiting for their answer. */
  open: number;
}

/** With more calls than this since the base, the clients make room for a read that overlaps none. */
const crowdedCalls = 60;

export function emptyHistory(): KeyHistory {
  return { writes: new Map(), base: undefined, reads: [], values: [], open: 0 };
}

export function isCrowded({ reads, values }: KeyHistory): boolean {
  return reads.length + values.length > crowdedCalls;
}

/** Notes that a write was acknowledged. */
export function addAcknowledged(history: KeyHistory, write: Write): void {
  if (write.seenBy === undefined) history.values.push(write.value);
}

/** Adds a read that has returned only values of this history, each once, and is no longer open. Returns the verdict. */
export function addRead(history: KeyHistory, kind: ReadableKind, read: Read) {
  for (const write of writesOf(history, read.seen)) {
    if (isAcknowledged(write) || write.seenBy !== undefined) continue;
    write.seenBy = read;
    history.values.push(write.value);
  }
  const writes = writesOf(history, history.values);
  const earlier = [...writes.filter(isAcknowledged), ...history.reads];
  history.reads.push(read);
  const verdict = judgeCalls(kind, [...writes.map(withKnownEnd), ...history.reads], history.base?.seen);
  if (verdict === 'linearizable' && history.open === 0 && earlier.every(({ endMs }) => endMs < read.startMs)) {
    history.base = read;
    history.reads = [];
    history.values = [];
  }
  return verdict;
}

/** Returns a read as far as it is about acknowledged writes; undefined if that tells nothing certain. */
export function withoutDirtyValues(history: KeyHistory, kind: ReadableKind, read: Read): Read | undefined {
  const dirty = writesOf(history, read.seen).filter((write) => !isAcknowledged(write));
  if (dirty.length === 0) return read;
  if (kind === 'register' || dirty.some(({ error }) => error === undefined)) return undefined;
  const failed = new Set(dirty.map(({ value }) => value));
  return { ...read, seen: read.seen.filter((value) => !failed.has(value)) };
}

/** A write has taken effect by the end of a read that returns it. */
export function withKnownEnd(write: Write): Write {
  return write.seenBy === undefined ? write : { ...write, endMs: Math.min(write.endMs, write.seenBy.endMs) };
}

function writesOf({ writes }: KeyHistory, values: readonly number[]): Write[] {
  return values.map((value) => writes.get(value) as Write);
}
