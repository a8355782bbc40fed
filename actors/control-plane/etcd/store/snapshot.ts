/**
 * Snapshots of the whole store as file records: recovery begins with one, so that the log need not go back to the
 * start.
 */

import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import { attachRecoveredKeys } from './leases.ts';
import type { Members } from './members.ts';
import { addVersion, isAlive, type Mvcc, versionOverheadBytes } from './mvcc.ts';
import { valueBytes } from './quota.ts';
import { type EtcdStore, emptyStore } from './store.ts';

/** The first record of a snapshot: everything except the versions, which follow in blocks, and their number. */
export interface SnapshotHeader {
  readonly format: 1;
  /** The last log entry that the store includes, and its term. */
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  readonly compactRevision: number;
  readonly bytesOnDisk: number;
  readonly noSpace: readonly string[];
  readonly members: Members;
  readonly leases: readonly { readonly id: number; readonly ttlSeconds: number }[];
  /** The last proposal of each incarnation of a member. */
  readonly proposals: readonly (readonly [string, number])[];
  /** The revisions of recent writes by their marks, older ones first; undefined in snapshots of older releases. */
  readonly marks?: readonly [before: readonly MarkedRevision[], latest: readonly MarkedRevision[]];
  /**
   * How many versions are older than the compaction but still the newest of their key; then how many changes follow, in
   * order.
   */
  readonly survivors: number;
  readonly changes: number;
}

type MarkedRevision = readonly [mark: string, revision: number];

/** A block ends with this many versions, or once its large versions have this many bytes. */
const blockSize = 1_000;
const blockBytes = 4 * 1024 * 1024;
const largeBytes = blockBytes / blockSize;

/** Returns a snapshot of a store as of a log entry. Versions are shared, not copied. */
export function snapshotOf(store: EtcdStore, index: number, term: number): unknown[] {
  const { mvcc } = store;
  const survivors = survivorsOf(mvcc);
  const header = { ...headerOf(store, index, term), survivors: survivors.length, changes: mvcc.changes.length };
  const sizes = largeVersionsOf(mvcc);
  return [header satisfies SnapshotHeader, ...blocksOf(survivors, sizes), ...blocksOf(mvcc.changes, sizes)];
}

/** Returns a snapshot with only the newest version of each key, as after a compaction and a defragmentation. */
export function compactSnapshotOf(store: EtcdStore, index: number, term: number): unknown[] {
  const { mvcc } = store;
  const alive = [...mvcc.histories.values()].filter(({ head }) => isAlive(head));
  const header: SnapshotHeader = {
    ...headerOf(store, index, term),
    compactRevision: mvcc.revision,
    bytesOnDisk: alive.reduce((sum, { bytes }) => sum + bytes, 0),
    survivors: alive.length,
    changes: 0,
  };
  const versions = alive.map(({ head }) => head);
  return [header, ...blocksOf(versions, largeVersionsOf(mvcc))];
}

function headerOf(store: EtcdStore, index: number, term: number): Omit<SnapshotHeader, 'survivors' | 'changes'> {
  const { mvcc } = store;
  return {
    format: 1,
    index,
    term,
    revision: mvcc.revision,
    compactRevision: mvcc.compactRevision,
    bytesOnDisk: mvcc.bytesOnDisk,
    noSpace: store.noSpace,
    members: store.members,
    leases: [...store.leases.values()].map(({ id, ttlSeconds }) => ({ id, ttlSeconds })),
    proposals: [...store.proposals],
    marks: [[...store.marks.before], [...store.marks.latest]],
  };
}

/** Reads a snapshot; undefined when it is incomplete. */
export function readSnapshot(
  records: readonly unknown[],
): { store: EtcdStore; index: number; term: number } | undefined {
  const [header, ...blocks] = records as [SnapshotHeader | undefined, ...KeyValue[][]];
  if (header?.format !== 1 || !blocks.every(Array.isArray)) return undefined;
  const versions = blocks.flat() as KeyValue[];
  if (versions.length !== header.survivors + header.changes) return undefined;
  const store = emptyStore(header.members);
  const { mvcc, leases } = store;
  for (const { id, ttlSeconds } of header.leases) leases.set(id, { id, ttlSeconds, keys: new Set() });
  for (const kv of versions) if (!isCompactedDeletion(kv, header)) addVersion(mvcc, kv, bytesOf(kv));
  attachRecoveredKeys(
    leases,
    [...mvcc.histories.values()].map((history) => history.head),
  );
  mvcc.changes = versions.slice(header.survivors);
  mvcc.revision = header.revision;
  mvcc.compactRevision = header.compactRevision;
  mvcc.bytesOnDisk = header.bytesOnDisk;
  store.noSpace = [...header.noSpace];
  for (const [proposer, number] of header.proposals) store.proposals.set(proposer, number);
  const [before, latest] = header.marks ?? [];
  store.marks = { before: new Map(before), latest: new Map(latest) };
  return { store, index: header.index, term: header.term };
}

function survivorsOf(mvcc: Mvcc): KeyValue[] {
  const survivors: KeyValue[] = [];
  for (const { head, past } of mvcc.histories.values()) {
    const oldest = past[0]?.kv ?? head;
    if (oldest.modRevision < mvcc.compactRevision) survivors.push(oldest);
  }
  return survivors;
}

/**
 * Returns whether a version is a deletion up to the compacted revision. A watch from there still sees it, but the key's
 * history is gone.
 */
function isCompactedDeletion(kv: KeyValue, header: SnapshotHeader): boolean {
  return !isAlive(kv) && kv.modRevision <= header.compactRevision;
}

function bytesOf(kv: KeyValue): number {
  return versionOverheadBytes + kv.key.length + (isAlive(kv) ? valueBytes(kv.value) : 0);
}

/** Returns the sizes of the versions that could fill a block before it has all of its versions. */
function largeVersionsOf({ histories }: Mvcc): Map<KeyValue, number> {
  const sizes = new Map<KeyValue, number>();
  for (const { head, bytes, past } of histories.values()) {
    if (bytes > largeBytes) sizes.set(head, bytes);
    for (const version of past) if (version.bytes > largeBytes) sizes.set(version.kv, version.bytes);
  }
  return sizes;
}

function blocksOf(versions: readonly KeyValue[], sizes: ReadonlyMap<KeyValue, number>): KeyValue[][] {
  const blocks: KeyValue[][] = [];
  for (let from = 0, to = 0; from < versions.length; from = to) {
    const end = Math.min(versions.length, from + blockSize);
    for (let bytes = 0; to < end && bytes < blockBytes; to++) bytes += sizes.get(versions[to] as KeyValue) ?? 0;
    blocks.push(versions.slice(from, to));
  }
  return blocks;
}
