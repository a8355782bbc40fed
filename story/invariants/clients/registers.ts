/**
 * Checks that a register is linearizable. No two writes have the same value, so this needs no search (Gibbons and
 * Korach, "Testing shared memories", 1997).
 *
 * A write and the reads of its value are a version, and a version with the swaps that follow it is a chain. Nothing can
 * come between the calls of either. So a history is linearizable unless two versions, or two chains, each have a call
 * that ended before a call of the other began, or two swaps have replaced the same value.
 *
 * A delete is a write with a value of its own. A read of nothing counts as a read of that, if no other explains it.
 * Otherwise it is left to `whole-history.ts`.
 */

import type { ClientSetup, Contradiction } from '../../../protocol/client-history.ts';
import { deletesOf, isAcknowledged, isRead, proofOf, type Read, type RecordedCalls, type Write } from './calls.ts';
import { explainMissed, explainOrder } from './contradictions.ts';

interface Version {
  /** Undefined for the empty register. */
  readonly write: Write | undefined;
  /** The read of its value that has to reflect the most. */
  lastRead: Read | undefined;
  readonly chain: Version[];
}

/** The versions of a register that have taken effect, by their values. That of the empty register is 0. */
export type Register = Map<number, Version>;

export function emptyRegister(): Register {
  return new Map([[0, appendVersion([], undefined)]]);
}

/** Adds a write that has just been acknowledged. */
export function addRegisterWrite(
  { setup }: RecordedCalls,
  register: Register,
  write: Write,
): Contradiction | undefined {
  return register.has(write.value) ? undefined : addVersion(setup, register, write, undefined);
}

/** Adds a read that has returned nothing, or the value of a write to this register. */
export function addRegisterRead(calls: RecordedCalls, register: Register, read: Read): Contradiction | undefined {
  const { setup } = calls;
  if (read.seen.length === 0 && !attributeEmptyRead(calls, register, read)) return undefined;
  const value = valueSeenBy(read);
  const version = register.get(value);
  if (version !== undefined) {
    if (read.from > (version.lastRead?.from ?? Number.NEGATIVE_INFINITY)) version.lastRead = read;
    return findConflict(setup, register, version);
  }
  const write = calls.writes.get(value) as Write;
  if (!setup.dirtyReads) return addVersion(setup, register, write, read);
  // A dirty read binds no other read, but it must not hide an acknowledged write.
  const hidden = findReplacing(calls, register, read, read.from);
  return hidden && explainMissed(setup, read, hidden, hidden, [write, write.seenBy as Read]);
}

function valueSeenBy({ seen, emptiedBy = 0 }: Read): number {
  return seen[0] ?? emptiedBy;
}

/** Decides which delete a read of nothing has seen. Returns false if several explain it. With none, the last gets the blame. */
function attributeEmptyRead(calls: RecordedCalls, register: Register, read: Read): boolean {
  const [value = deletesOf(calls, read.key).at(-1)?.value ?? 0, other] = findEmptying(
    calls,
    register,
    read.key,
    read.from,
  );
  if (other !== undefined) return false;
  read.emptiedBy = value;
  const write = calls.writes.get(value);
  if (write !== undefined && !isAcknowledged(write)) write.seenBy ??= read;
  return true;
}

/** Returns the values of a key's deletes, and 0 for the empty register, without those that were replaced before some place. */
function findEmptying(calls: RecordedCalls, register: Register, key: string, before: number): number[] {
  const { setup } = calls;
  const earlier = [...register.values()].filter((one) => endOf(setup, one) < before);
  return [0, ...deletesOf(calls, key).map(({ value }) => value)].filter((value) => {
    const version = register.get(value);
    return version === undefined || !earlier.some((one) => one !== version && precedes(setup, version, one));
  });
}

/** Returns a write that has replaced the value of a read, and that was acknowledged before some place. */
export function findReplacing(calls: RecordedCalls, register: Register, read: Read, before: number): Write | undefined {
  const isAmbiguous = read.seen.length === 0 && read.emptiedBy === undefined;
  if (isAmbiguous && findEmptying(calls, register, read.key, before).length > 0) return undefined;
  const seen = calls.writes.get(valueSeenBy(read));
  const proof = seen && (isAcknowledged(seen) ? proofOf(calls.setup, seen) : seen.seenBy);
  const shownAt = proof?.end ?? -1;
  return [...register.values()].findLast(({ write }) => write && write.start > shownAt && write.end < before)?.write;
}

function appendVersion(chain: Version[], write: Write | undefined, lastRead?: Read): Version {
  const version = { write, lastRead, chain };
  chain.push(version);
  return version;
}

/** A swap from a value that only a dirty read has shown counts as a plain write. */
function addVersion(setup: ClientSetup, register: Register, write: Write, read: Read | undefined) {
  const old = write.old === undefined ? undefined : register.get(write.old);
  const chain = old !== undefined && endOf(setup, old) < write.start ? old.chain : [];
  const rival = chain[chain.indexOf(old as Version) + 1]?.write;
  if (rival !== undefined) return explainOrder(setup, [old?.write as Write, ...withProof(rival), ...withProof(write)]);
  const version = appendVersion(chain, write, read);
  register.set(write.value, version);
  return findConflict(setup, register, version);
}

function withProof(write: Write): (Write | Read)[] {
  return isAcknowledged(write) ? [write] : [write, write.seenBy as Read];
}

/** Returns by when a version has taken effect. */
function endOf(setup: ClientSetup, { write }: Version): number {
  return write === undefined ? Number.NEGATIVE_INFINITY : proofOf(setup, write).end;
}

/** Returns until when a version has lasted at least. */
function startOf({ write, lastRead }: Version): number {
  return Math.max(write?.start ?? Number.NEGATIVE_INFINITY, lastRead?.from ?? Number.NEGATIVE_INFINITY);
}

/** Returns whether a call of one version has ended before a call of another began. */
function precedes(setup: ClientSetup, one: Version, other: Version): boolean {
  return endOf(setup, one) < startOf(other);
}

function findConflict(setup: ClientSetup, register: Register, changed: Version): Contradiction | undefined {
  const others = [...register.values()].filter((one) => one !== changed);
  const conflicting = others.filter((one) => precedes(setup, one, changed) && precedes(setup, changed, one));
  // The loss of an acknowledged write is the worse finding.
  const missed = conflicting.findLast(({ write }) => write && write.end < startOf(changed)) ?? conflicting.at(-1);
  if (missed !== undefined) return explainVersions(setup, changed, missed);
  const head = changed.chain[0] as Version;
  for (const otherHead of others.filter((one) => one !== head && one === one.chain[0])) {
    const own = head.chain.find((one) => precedes(setup, otherHead, one));
    const other = otherHead.chain.find((one) => precedes(setup, head, one));
    if (own !== undefined && other !== undefined)
      return explainOrder(setup, [...callsOfChain(setup, own, other), ...callsOfChain(setup, other, own)]);
  }
  return undefined;
}

/** Returns the calls of a chain from its last version that precedes `other` to the version `last`. */
function callsOfChain(setup: ClientSetup, last: Version, other: Version): (Write | Read)[] {
  const versions = last.chain.slice(0, last.chain.indexOf(last) + 1);
  const needed = versions.slice(versions.findLastIndex((one) => precedes(setup, one, other)));
  const writes = needed.flatMap(({ write }) => (write ? withProof(write) : []));
  return [...writes, ...orderingCalls(setup, needed[0] as Version, other)];
}

/** Returns a call of one version, and a later call of another. Writes are preferred, since they are shown anyway. */
function orderingCalls(setup: ClientSetup, earlier: Version, later: Version): (Write | Read)[] {
  if (earlier.write === undefined) return [];
  const laterCalls = [later.write, later.lastRead].filter((call) => call !== undefined);
  for (const one of [earlier.write, proofOf(setup, earlier.write)])
    for (const other of laterCalls) if (one.end < (isRead(other) ? other.from : other.start)) return [one, other];
  return [];
}

function explainVersions(setup: ClientSetup, changed: Version, missed: Version): Contradiction {
  const [proof, read] = orderingCalls(setup, missed, changed);
  const others = [changed.write ?? [], orderingCalls(setup, changed, missed)].flat();
  const isMissed = missed.write !== undefined && proof !== undefined && read !== undefined && isRead(read);
  return isMissed
    ? explainMissed(setup, read, missed.write, proof, others)
    : explainOrder(setup, [missed.write ?? [], proof ?? [], read ?? [], others].flat());
}
