/**
 * Checks that a set or a log is linearizable. Each read tells the whole state, and no two writes have the same value,
 * so this needs no search. A read is right if it has all writes that ended before it or before one of its own began,
 * if it agrees with the other reads, and if no entry of a log comes after one that began later than it ended.
 */

import type { ClientSetup, Contradiction } from '../../../protocol/client-history.ts';
import { isAcknowledged, isRead, proofOf, type Read, type RecordedCalls, type Write, writesOf } from './calls.ts';
import { explainMissed, explainOrder } from './contradictions.ts';

/** A read that later ones are compared with. */
export interface KeptRead {
  readonly read: Read;
  /** Sorted for a set, and without the dirty values of writes that have failed. */
  readonly values: readonly number[];
  /** Those of its values that were dirty, and may still be acknowledged. It tells nothing about these. */
  readonly dirty: ReadonlySet<number>;
}

/** Checks a read that has returned only values of this history, each once, and adds it to `kept`. */
export function addCollectionRead(calls: RecordedCalls, kept: KeptRead[], read: Read): Contradiction | undefined {
  const { setup } = calls;
  const missing = writesMissingFrom(calls, read);
  const missed = missing.find(({ end }) => end < read.from);
  if (missed !== undefined) return explainMissed(setup, read, missed, missed);
  const undone = missing.find((write) => proofOf(setup, write).end < read.from);
  if (undone !== undefined) return explainMissed(setup, read, undone, proofOf(setup, undone));
  // The replicas of a set may get its members in different orders.
  if (setup.kind === 'set' && setup.staleForMs > 0) return undefined;
  const writes = writesOf(calls, read.seen);
  const clean = setup.dirtyReads ? writes.filter(isAcknowledged) : writes;
  const overtaken = findOvertaken(setup, clean, missing);
  if (overtaken !== undefined) {
    const [earlier, later] = overtaken;
    return explainOrder(setup, [earlier, earlier.end < later.start ? earlier : proofOf(setup, earlier), later, read]);
  }
  const own = keptReadOf(setup, read, writes);
  for (const other of kept) {
    const values = findDisagreement(setup, other, own) ?? findDisagreement(setup, own, other);
    if (values !== undefined) return explainOrder(setup, [...writesOf(calls, values), other.read, read]);
  }
  kept.push(own);
  forgetCoveredReads(calls, kept, read);
  return undefined;
}

export function writesMissingFrom({ writes }: RecordedCalls, read: Read): Write[] {
  const seen = new Set(read.seen);
  return [...writes.values()].filter(({ value }) => !seen.has(value));
}

/** Returns a write, and one that began after its end, but that a read has before it or without it. */
function findOvertaken(setup: ClientSetup, seen: readonly Write[], missing: readonly Write[]) {
  let [latest] = seen;
  if (latest === undefined) return undefined;
  const isOvertaken = (write: Write, by: Write) => proofOf(setup, write).end < by.start;
  for (const write of seen) {
    if (setup.kind === 'log' && isOvertaken(write, latest)) return [write, latest] as const;
    if (write.start > latest.start) latest = write;
  }
  for (const write of missing) if (isOvertaken(write, latest)) return [write, latest] as const;
  return undefined;
}

function keptReadOf({ kind, dirtyReads }: ClientSetup, read: Read, writes: readonly Write[]): KeptRead {
  const counted = dirtyReads ? writes.filter(({ error }) => error === undefined) : writes;
  const dirty = dirtyReads ? counted.filter((write) => !isAcknowledged(write)) : [];
  const values = counted.map(({ value }) => value);
  if (kind === 'set') values.sort((a, b) => a - b);
  return { read, values, dirty: new Set(dirty.map(({ value }) => value)) };
}

/** Returns two values, of which one read puts the first before the second, and the other the second before the first. */
function findDisagreement({ kind }: ClientSetup, one: KeptRead, other: KeptRead): number[] | undefined {
  let common = 0;
  while (common < one.values.length && one.values[common] === other.values[common]) common++;
  const own = one.values.slice(common).filter((value) => !one.dirty.has(value));
  if (own.length === 0) return undefined;
  const theirs = other.values.slice(common);
  const lacked = theirs.find((value) => !other.dirty.has(value) && !one.values.includes(value, common));
  const places = new Map(theirs.map((value, place) => [value, place]));
  const placeOf = (value: number) => places.get(value) ?? Number.POSITIVE_INFINITY;
  const onlyOwn = own.find((value) => !places.has(value));
  if (onlyOwn !== undefined && lacked !== undefined) return [onlyOwn, lacked];
  if (kind === 'set') return undefined;
  const compared = own.filter((value) => !other.dirty.has(value));
  const at = compared.findIndex((value, i) => i > 0 && placeOf(value) < placeOf(compared[i - 1] as number));
  return at < 0 ? undefined : compared.slice(at - 1, at + 1);
}

/** A read that all further ones come after stands for the reads before it. */
function forgetCoveredReads({ open }: RecordedCalls, kept: KeptRead[], last: Read): void {
  const earliest = Math.min(last.from, ...[...open.values()].filter(isRead).map(({ from }) => from));
  const covering = kept.findLast(({ read, dirty }) => read.end < earliest && dirty.size === 0)?.read;
  if (covering !== undefined)
    kept.splice(
      0,
      kept.findIndex(({ read }) => read.end > covering.from),
    );
}
