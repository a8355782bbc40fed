/** For servers whose reads may be stale: a write is lost if a server goes on missing it while none of its calls fails. */

import type { Read, Write } from './calls.ts';
import type { ReadableKind } from './models.ts';

/** The write that each server misses in each key, and since when. */
export type MissedWrites = Map<string, { readonly server: string; readonly value: number; readonly sinceMs: number }>;

/** Returns the first write that was acknowledged before a read began, and that the read does not reflect. */
export function findMissed(kind: ReadableKind, writes: ReadonlyMap<number, Write>, read: Read): Write | undefined {
  const seen = new Set(read.seen);
  // In a register, only a write that began after the one that was read must have replaced it.
  const replacedMs = kind === 'register' ? writes.get(read.seen[0] ?? 0)?.endMs : undefined;
  for (const write of writes.values())
    if (write.endMs < read.startMs && !seen.has(write.value) && write.startMs > (replacedMs ?? -1)) return write;
  return undefined;
}

/** Notes what a read misses, if anything. Returns for how long its server has missed that. */
export function noteMissed(all: MissedWrites, { server, key, endMs }: Read, missed: Write | undefined): number {
  const place = `${server} ${key}`;
  if (missed === undefined) all.delete(place);
  else if (all.get(place)?.value !== missed.value) all.set(place, { server, value: missed.value, sinceMs: endMs });
  return endMs - (all.get(place)?.sinceMs ?? endMs);
}

/** Forgets what a server misses, after a call to it has failed. It may be cut off from the others. */
export function forgetServer(all: MissedWrites, failed: string): void {
  for (const [place, { server }] of all) if (server === failed) all.delete(place);
}
