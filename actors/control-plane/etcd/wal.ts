/** The write-ahead log: Raft entries in segments, the hard state, and a snapshot. What is synced survives any crash. */

import { type Disk, damageOf, type FileName } from '../../../protocol/actor.ts';
import type { RaftEntry } from '../../../protocol/messages/raft.ts';
import { emptyRaftLog, entryAt, lastIndex, lastTerm, type RaftLog, truncateAfter } from './raft/raft-log.ts';
import { noMembers } from './store/members.ts';
import { readSnapshot, snapshotOf } from './store/snapshot.ts';
import { type EtcdStore, emptyStore } from './store/store.ts';

/** A log entry as it is written. An entry with an index that was written before replaces that one and all after it. */
export interface WalRecord {
  readonly index: number;
  readonly entry: RaftEntry;
}

/** The part of the Raft state that a member must never forget (Raft, Figure 2). */
export interface HardState {
  readonly term: number;
  readonly vote: string;
}

/** A file of the log. Entries are written to the last one. */
interface Segment {
  readonly file: FileName;
  /** The index of its last record. */
  last: number;
}

/** What a member knows of its write-ahead log. All indexes are 0 before the first entry. */
export interface Wal {
  /** The index of the last entry written. */
  written: number;
  /** The index of the last entry known to survive a crash. */
  durable: number;
  /** The index after which entries were truncated since the last sync began; that sync does not cover later ones. */
  cut: number;
  /** Whether the hard state was written but may still be lost. */
  isStateUnsynced: boolean;
  /** Whether a sync is running, or has failed and will be retried. */
  isSyncing: boolean;
  readonly segments: Segment[];
  /**
   * The number of the newest segment. Segments are read in the order of creation, which may differ from that of their
   * indexes.
   */
  begun: number;
  /** The last entry in the latest durable snapshot, and in the latest one written. */
  snapshotDurable: number;
  snapshotWritten: number;
}

/** How far the log was written when a sync was requested. */
export interface SyncPoint {
  readonly last: number;
  readonly snapshot: number;
}

/** The state that was recovered from a disk. */
export interface RecoveredLog {
  readonly wal: Wal;
  readonly log: RaftLog;
  readonly state: HardState;
  /** The store as of `applied`, the snapshot's last entry. It is not known yet which later entries are committed. */
  readonly store: EtcdStore;
  readonly applied: number;
}

/** The file with the latest snapshot. */
export const snapshotFile: FileName = 'snapshot';
const stateFile: FileName = 'hard-state';
const segmentPrefix = 'wal-';

/** Creates a log without entries. */
export function emptyWal(): Wal {
  return {
    written: 0,
    durable: 0,
    cut: Number.POSITIVE_INFINITY,
    isStateUnsynced: false,
    isSyncing: false,
    segments: [],
    begun: 0,
    snapshotDurable: 0,
    snapshotWritten: 0,
  };
}

/** Writes the new entries. A crash may lose them until they are synced. */
export function writeEntries(wal: Wal, disk: Disk, log: RaftLog): void {
  const last = lastIndex(log);
  for (let index = wal.written + 1; index <= last; index++) {
    const segment = wal.segments.at(-1) ?? startSegment(wal, index - 1);
    segment.last = Math.max(segment.last, index);
    disk.append(segment.file, { index, entry: entryAt(log, index) } satisfies WalRecord);
  }
  wal.written = last;
}

/** Records that entries were truncated. Their replacements must be written and are not durable yet. */
export function recordTruncation(wal: Wal, after: number): void {
  wal.written = Math.min(wal.written, after);
  wal.durable = Math.min(wal.durable, after);
  wal.cut = Math.min(wal.cut, after);
}

/** Writes the hard state. */
export function writeState(wal: Wal, disk: Disk, state: HardState): void {
  disk.replace(stateFile, [state]);
  wal.isStateUnsynced = true;
}

/** Returns whether something was written that a crash may lose. */
export function hasUnsynced(wal: Wal): boolean {
  return wal.written > wal.durable || wal.isStateUnsynced || wal.snapshotWritten > wal.snapshotDurable;
}

/** Records that a sync begins. Returns how far the log is written, which the sync will make durable. */
export function beginSync(wal: Wal): SyncPoint {
  wal.cut = Number.POSITIVE_INFINITY;
  wal.isStateUnsynced = false;
  wal.isSyncing = true;
  return { last: wal.written, snapshot: wal.snapshotWritten };
}

/** Records that a sync has failed: everything it covered may be lost. */
export function recordFailedSync(wal: Wal): void {
  // It may have covered the term or the vote. Messages that depend on them must wait for the next sync.
  wal.isStateUnsynced = true;
}

/** Records that a sync has ended, and removes the entries that the snapshot replaces. */
export function markDurable(wal: Wal, disk: Disk, point: SyncPoint): void {
  wal.isSyncing = false;
  wal.durable = Math.max(wal.durable, Math.min(point.last, wal.cut));
  if (point.snapshot <= wal.snapshotDurable) return;
  wal.snapshotDurable = point.snapshot;
  while (wal.segments.length > 1 && wal.segments[0]!.last <= wal.snapshotDurable)
    disk.remove(wal.segments.shift()!.file);
  if (wal.segments.length < 2) return;
  // In a busy member, the last entries of a segment were not applied yet. They must not keep all of it on the disk.
  const { file } = wal.segments[0]!;
  const records = disk.read(file) as readonly WalRecord[];
  const replaced = records.findLastIndex(({ index }) => index <= wal.snapshotDurable) + 1;
  if (replaced > 0) disk.replace(file, records.slice(replaced));
}

/** Writes a snapshot of the applied state and starts a new segment. The next sync makes it durable. */
export function writeSnapshot(wal: Wal, disk: Disk, store: EtcdStore, applied: number, term: number): void {
  disk.replace(snapshotFile, snapshotOf(store, applied, term));
  wal.snapshotWritten = applied;
  startSegment(wal, wal.written);
}

/** Replaces everything on the disk with a snapshot from the leader. */
export function replaceAll(wal: Wal, disk: Disk, records: readonly unknown[], index: number): void {
  disk.replace(snapshotFile, records);
  for (const { file } of wal.segments.splice(0)) disk.remove(file);
  recordTruncation(wal, index);
  wal.written = wal.durable = wal.snapshotWritten = index;
  startSegment(wal, index);
}

/**
 * Writes again everything that is not known to be durable. After a failed sync, a later successful one guarantees
 * nothing about earlier writes, because the page cache may have dropped them.
 */
export function rewriteUnsynced(wal: Wal, disk: Disk): void {
  for (const { file, last } of wal.segments) if (last > wal.durable) disk.replace(file, disk.read(file));
  if (wal.snapshotWritten > wal.snapshotDurable) disk.replace(snapshotFile, disk.read(snapshotFile));
  const state = disk.read(stateFile);
  if (state.length > 0) disk.replace(stateFile, state);
  wal.isStateUnsynced = state.length > 0;
}

/**
 * Reads the disk: the snapshot, then the log's entries after it.
 *
 * Nothing of it counts as durable yet: it may include data that a crash left only in the page cache, so a sync must
 * follow before any message is sent. `members` are those of a group that is being founded. If the result is `corrupt`,
 * it says what is wrong, and nothing may be served.
 */
export function recoverLog(disk: Disk, members = noMembers): RecoveredLog | { corrupt: string } {
  const wal = emptyWal();
  const records = disk.read(snapshotFile);
  const snapshot = records.length > 0 ? readSnapshot(records) : { store: emptyStore(members), index: 0, term: 0 };
  if (snapshot === undefined) return { corrupt: 'snapshot: not whole' };
  const log: RaftLog = { ...emptyRaftLog(), offset: snapshot.index, offsetTerm: snapshot.term };
  for (const file of disk.files()) {
    if (!file.startsWith(segmentPrefix)) continue;
    wal.begun = Number(file.slice(segmentPrefix.length));
    const segment: Segment = { file, last: 0 };
    const written = disk.read(file);
    const intact = intactRecords(written);
    // Half a record at the end was never synced and never acknowledged, so it is removed (as etcd repairs its log).
    if (intact.length < written.length - 1 || hasDecayedRecord(written))
      return { corrupt: `${file}: record checksum does not match` };
    if (intact.length < written.length) disk.replace(file, intact);
    for (const { index, entry } of intact) {
      segment.last = Math.max(segment.last, index);
      const last = lastIndex(log);
      if (index > last + 1) return { corrupt: `${file}: record ${index} after ${last}` };
      // Even an entry that the snapshot includes replaces all after it, because they were truncated.
      truncateAfter(log, Math.max(snapshot.index, index - 1));
      if (index > snapshot.index) log.entries.push(entry);
    }
    wal.segments.push(segment);
  }
  wal.written = lastIndex(log);
  wal.snapshotWritten = snapshot.index;
  const [found] = disk.read(stateFile);
  if (damageOf(found) !== undefined) return { corrupt: `${stateFile}: record checksum does not match` };
  const state = stateForTerm((found ?? { term: 0, vote: '' }) as HardState, lastTerm(log));
  wal.isStateUnsynced = state.term > 0;
  return { wal, log, state, store: snapshot.store, applied: snapshot.index };
}

/** Returns the records before the first damaged one. */
function intactRecords(records: readonly unknown[]): readonly WalRecord[] {
  const bad = records.findIndex((record) => damageOf(record) !== undefined);
  return (bad < 0 ? records : records.slice(0, bad)) as readonly WalRecord[];
}

function hasDecayedRecord(records: readonly unknown[]): boolean {
  return records.some((record) => damageOf(record) === 'decayed');
}

/**
 * Returns the hard state for the last term in the log. A power loss may keep an entry but lose the hard state of its
 * term; the vote in that term was then never sent.
 */
function stateForTerm(state: HardState, term: number): HardState {
  return term > state.term ? { term, vote: '' } : state;
}

function startSegment(wal: Wal, last: number): Segment {
  wal.begun += 1;
  const segment: Segment = { file: `${segmentPrefix}${String(wal.begun).padStart(16, '0')}`, last };
  wal.segments.push(segment);
  return segment;
}
