/** The multi-version store: every key with its versions, which can be read at the current or an earlier revision. */

import { countBefore } from '../../../../protocol/binary-search.ts';
import type { KeyValue, KvOpResult, RangeBody } from '../../../../protocol/messages/etcd.ts';
import { deleteKey, emptyIndex, insertKey, type KeyIndex, scanKeys } from './key-index.ts';

/** An earlier version of a key, kept until it is compacted away. */
export interface PastVersion {
  readonly kv: KeyValue;
  readonly bytes: number;
}

/** A key and its versions. Version 0 marks a tombstone: the key was deleted at that `modRevision`. */
export interface KeyHistory {
  readonly key: string;
  head: KeyValue;
  /** How many bytes of the quota the head uses. */
  bytes: number;
  /** Versions before the head, oldest first. A generation ends at each tombstone. */
  readonly past: PastVersion[];
}

/** All keys, and all changes since the last compaction. */
export interface Mvcc {
  /** The revision of the last write; 1 before the first one, as in etcd. */
  revision: number;
  /** The oldest revision that can be read; 0 before the first compaction. */
  compactRevision: number;
  readonly histories: Map<string, KeyHistory>;
  readonly index: KeyIndex<KeyHistory>;
  /** Every change from `compactRevision` on, in order: the events for a watch that starts in the past. */
  changes: KeyValue[];
  /** How many bytes of the quota all kept versions use. */
  bytesInUse: number;
  /** The size of the database file, which grows with use and shrinks only by defragmentation. */
  bytesOnDisk: number;
}

/** A change of one key by a transaction; `prev` is the previous version, if the key existed. */
export interface KeyChange {
  readonly kv: KeyValue;
  readonly prev: KeyValue | undefined;
}

/** The result of a range request. */
export type RangeResult = Omit<Extract<KvOpResult, { op: 'range' }>, 'op'>;

/** How many bytes of the quota each version uses in addition to its key and value. As etcd's `kvOverhead`. */
export const versionOverheadBytes = 256;

/** Creates an empty store. */
export function emptyMvcc(): Mvcc {
  const histories = new Map<string, KeyHistory>();
  const index = emptyIndex<KeyHistory>();
  return { revision: 1, compactRevision: 0, histories, index, changes: [], bytesInUse: 0, bytesOnDisk: 0 };
}

/** Returns whether a version is a put, not a tombstone. */
export function isAlive(kv: KeyValue): boolean {
  return kv.version > 0;
}

/** Returns why a revision cannot be read, as one of etcd's two errors; undefined when it can. */
export function revisionFault(mvcc: Mvcc, revision: number | undefined): 'Compacted' | 'FutureRevision' | undefined {
  if (revision === undefined || revision <= 0) return undefined;
  if (revision > mvcc.revision) return 'FutureRevision';
  return revision < mvcc.compactRevision ? 'Compacted' : undefined;
}

/** Returns the current version of a key; undefined when the key does not exist. */
export function currentVersion(mvcc: Mvcc, key: string): KeyValue | undefined {
  const head = mvcc.histories.get(key)?.head;
  return head !== undefined && isAlive(head) ? head : undefined;
}

/** Returns the version of a key at a revision that is not compacted; undefined when the key did not exist then. */
export function versionAt(history: KeyHistory, revision: number): KeyValue | undefined {
  const { head, past } = history;
  if (head.modRevision <= revision) return isAlive(head) ? head : undefined;
  const count = countBefore(past.length, (i) => past[i]!.kv.modRevision <= revision);
  const found = past[count - 1]?.kv;
  return found !== undefined && isAlive(found) ? found : undefined;
}

/**
 * Reads a range, now or at `revision`, which the caller has checked with `revisionFault`.
 *
 * As in etcd, `count` includes all keys in the range regardless of limit and filters, and filters apply before the
 * limit.
 */
export function selectRange(mvcc: Mvcc, body: RangeBody): RangeResult {
  const { key, rangeEnd = '', limit = 0, minModRevision = 0, maxModRevision = 0 } = body;
  const revision = body.revision !== undefined && body.revision > 0 ? body.revision : Number.POSITIVE_INFINITY;
  const returnedMax = body.countOnly === true ? 0 : limit > 0 ? limit : Number.POSITIVE_INFINITY;
  const newest = maxModRevision > 0 ? maxModRevision : Number.POSITIVE_INFINITY;
  const kvs: KeyValue[] = [];
  let count = 0;
  let matched = 0;
  const visit = (history: KeyHistory): boolean => {
    const kv = versionAt(history, revision);
    if (kv === undefined) return true;
    count++;
    if (kv.modRevision < minModRevision || kv.modRevision > newest) return true;
    if (matched++ < returnedMax) kvs.push(body.keysOnly === true ? withoutValue(kv) : kv);
    return true;
  };
  if (rangeEnd !== '') scanKeys(mvcc.index, key, rangeEnd, visit);
  else {
    const history = mvcc.histories.get(key);
    if (history !== undefined) visit(history);
  }
  return { kvs, more: body.countOnly !== true && matched > kvs.length, count };
}

/** Returns the keys that currently exist in a range, in order. */
export function keysIn(mvcc: Mvcc, key: string, rangeEnd: string): string[] {
  if (rangeEnd === '') return currentVersion(mvcc, key) === undefined ? [] : [key];
  const keys: string[] = [];
  scanKeys(mvcc.index, key, rangeEnd, (history) => {
    if (isAlive(history.head)) keys.push(history.key);
    return true;
  });
  return keys;
}

/**
 * Writes a version at the next revision. That is the transaction's own, and becomes the store's at the end of the
 * transaction.
 *
 * `valueBytes` is the size of the value as its proposer measured it.
 */
export function putVersion(mvcc: Mvcc, key: string, value: unknown, lease: number, valueBytes: number): KeyChange {
  const revision = mvcc.revision + 1;
  const history = mvcc.histories.get(key);
  const prev = history !== undefined && isAlive(history.head) ? history.head : undefined;
  const created = prev === undefined ? revision : prev.createRevision;
  const version = prev === undefined ? 1 : prev.version + 1;
  const kv: KeyValue = { key, value, createRevision: created, modRevision: revision, version, lease };
  appendVersion(mvcc, history, kv, versionOverheadBytes + key.length + valueBytes);
  return { kv, prev };
}

/** Writes a tombstone at the next revision, for a key that exists. */
export function putTombstone(mvcc: Mvcc, key: string): KeyChange {
  const prev = currentVersion(mvcc, key);
  const modRevision = mvcc.revision + 1;
  const kv: KeyValue = { key, value: undefined, createRevision: 0, modRevision, version: 0, lease: 0 };
  addVersion(mvcc, kv, versionOverheadBytes + key.length);
  return { kv, prev };
}

/** Adds a version to the end of its key's history; recovery calls it for each version it reads. */
export function addVersion(mvcc: Mvcc, kv: KeyValue, bytes: number): void {
  appendVersion(mvcc, mvcc.histories.get(kv.key), kv, bytes);
}

function appendVersion(mvcc: Mvcc, history: KeyHistory | undefined, kv: KeyValue, bytes: number): void {
  if (history === undefined) {
    const newHistory: KeyHistory = { key: kv.key, head: kv, bytes, past: [] };
    mvcc.histories.set(kv.key, newHistory);
    insertKey(mvcc.index, newHistory);
  } else {
    history.past.push({ kv: history.head, bytes: history.bytes });
    history.head = kv;
    history.bytes = bytes;
  }
  mvcc.changes.push(kv);
  mvcc.bytesInUse += bytes;
  if (mvcc.bytesInUse > mvcc.bytesOnDisk) mvcc.bytesOnDisk = mvcc.bytesInUse;
}

/** Removes a key with all its versions; compaction does this when only a tombstone is left. */
export function dropHistory(mvcc: Mvcc, history: KeyHistory): void {
  mvcc.bytesInUse -= history.bytes;
  mvcc.histories.delete(history.key);
  deleteKey(mvcc.index, history.key);
}

/** Returns the index in `changes` of the first change at or after a revision. */
export function firstChange(mvcc: Pick<Mvcc, 'changes'>, revision: number): number {
  const { changes } = mvcc;
  return countBefore(changes.length, (i) => changes[i]!.modRevision < revision);
}

function withoutValue(kv: KeyValue): KeyValue {
  const { key, createRevision, modRevision, version, lease } = kv;
  return { key, value: undefined, createRevision, modRevision, version, lease };
}
