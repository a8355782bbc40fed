/** Begins a new group from what one member has, as `etcdutl snapshot restore` and `etcd --force-new-cluster` do. */

import type { Disk, FileName } from '../../../protocol/actor.ts';
import { lastIndex, lastTerm, termAt } from './raft/raft-log.ts';
import type { EtcdMemberState } from './state.ts';
import { compactSnapshotOf, type SnapshotHeader } from './store/snapshot.ts';
import { applyCommand, isNewProposal, type StoreCommand } from './store/store.ts';
import { type RecoveredLog, recoverLog } from './wal.ts';

/** The files of a member's disk. */
export type MemberFiles = ReadonlyMap<FileName, readonly unknown[]>;

/**
 * Clients may have seen later revisions than the restored one, and would wait for them, or miss changes. So revisions go
 * on far ahead, and all watches must begin anew. The number is the one that etcd's manual suggests for Kubernetes.
 */
export const revisionBump = 1_000_000_000;

/** Returns a snapshot, without history, of what a running member has applied. */
export function snapshotOfMember({ store, applied, raft }: EtcdMemberState): unknown[] {
  return compactSnapshotOf(store, applied, termAt(raft.log, applied) ?? 0);
}

/** Reads a member's files, without changing them. `corrupt` says what is wrong with them. */
export function readMemberFiles(files: MemberFiles): RecoveredLog | { corrupt: string } {
  const disk: Disk = {
    files: () => [...files.keys()].sort(),
    read: (file) => files.get(file) ?? [],
    append: () => {},
    replace: () => {},
    remove: () => {},
    sync: () => {},
  };
  return recoverLog(disk);
}

/** Compares two logs as an election does: the result is positive if the first is the later one (Raft §5.4.1). */
export function compareLogs({ log: first }: RecoveredLog, { log: second }: RecoveredLog): number {
  return lastTerm(first) - lastTerm(second) || lastIndex(first) - lastIndex(second);
}

/**
 * Returns such a snapshot of a stopped member, and uses up `recovered`. A member does not store which entries are
 * committed, so all are applied: a write that got no answer may have taken effect.
 */
export function snapshotOfLog({ store, log, state }: RecoveredLog): unknown[] {
  for (const { command, proposer, number } of log.entries)
    if (command !== undefined && (number === 0 || isNewProposal(store, proposer, number)))
      applyCommand(store, command as StoreCommand);
  return compactSnapshotOf(store, lastIndex(log), state.term);
}

/** Returns the header with which such a snapshot begins a new group of these voters. */
export function beginGroup({ marks, ...header }: SnapshotHeader, voters: readonly string[]): SnapshotHeader {
  const revision = header.revision + revisionBump;
  return {
    ...header,
    index: header.index + 1,
    term: header.term + 1,
    revision,
    compactRevision: revision,
    // The old members have raised these alarms. A store that is still too large raises a new one.
    noSpace: [],
    members: { voters, learners: [] },
    proposals: [],
  };
}
