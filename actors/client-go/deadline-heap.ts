/** A heap of keys ordered by deadline, as plain data. */

import { popHeap, pushHeap } from '../../protocol/heap.ts';

/** The deadline of a key. `order` decides between equal deadlines. */
interface DueEntry {
  key: string;
  dueMs: number;
  order: number;
}

/** A heap of entries, and the valid entry of each key. All other entries are stale. */
export interface DeadlineHeap {
  entries: DueEntry[];
  due: Map<string, DueEntry>;
  count: number;
}

/** Makes an empty heap. */
export function makeDeadlineHeap(): DeadlineHeap {
  return { entries: [], due: new Map(), count: 0 };
}

/** Sets the deadline of a key and replaces an earlier one. */
export function setDeadline(heap: DeadlineHeap, key: string, dueMs: number): void {
  if (heap.due.get(key)?.dueMs === dueMs) return;
  const entry = { key, dueMs, order: heap.count++ };
  heap.due.set(key, entry);
  pushHeap(heap.entries, entry, isBefore);
}

/** Returns the deadline of a key, or undefined if it is not in the heap. */
export function deadlineOf(heap: DeadlineHeap, key: string): number | undefined {
  return heap.due.get(key)?.dueMs;
}

/** Removes a key. Returns true if it was in the heap. */
export function removeDeadline(heap: DeadlineHeap, key: string): boolean {
  return heap.due.delete(key);
}

/** Returns the earliest deadline, or undefined for an empty heap. */
export function earliestDeadline(heap: DeadlineHeap): number | undefined {
  return first(heap)?.dueMs;
}

/** Removes and returns the earliest key if its deadline is at or before `nowMs`. */
export function popExpired(heap: DeadlineHeap, nowMs: number): string | undefined {
  const entry = first(heap);
  if (entry === undefined || entry.dueMs > nowMs) return undefined;
  heap.due.delete(entry.key);
  popHeap(heap.entries, isBefore);
  return entry.key;
}

function first(heap: DeadlineHeap): DueEntry | undefined {
  for (let entry = heap.entries[0]; entry !== undefined; entry = heap.entries[0]) {
    // Compared by order: after a restore from a snapshot the two are not the same object.
    if (heap.due.get(entry.key)?.order === entry.order) return entry;
    popHeap(heap.entries, isBefore);
  }
  return undefined;
}

function isBefore(a: DueEntry, b: DueEntry): boolean {
  return a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order);
}
