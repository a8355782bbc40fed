/** The recovery of a member: it reads its store from disk, while incoming messages wait. */

import type { WithNote } from '../../../protocol/message.ts';
import type { DiskSynced } from '../../../protocol/messages/system.ts';
import type { XStateEvent } from '../../../protocol/setup.ts';
import { startHistory } from './auto-compaction.ts';
import type { EtcdEvent } from './events.ts';
import { updateMembers } from './membership.ts';
import { isDiskOfNewcomer } from './newcomer.ts';
import { refuse } from './propose.ts';
import { makeRaft } from './raft/raft.ts';
import { lastIndex } from './raft/raft-log.ts';
import type { EtcdMemberState, EtcdSelf } from './state.ts';
import { noMembers } from './store/members.ts';
import { markDurable, recoverLog, type SyncPoint } from './wal.ts';

/** Reads the disk and restores the store, or records why it is corrupt. */
export function readDisk(self: EtcdSelf): void {
  const { members, flags } = self.state;
  const founders = { voters: members, learners: [] };
  const isFounder = flags['initial-cluster-state'] === 'new' && !isDiskOfNewcomer(self.disk);
  const recovered = recoverLog(self.disk, isFounder ? founders : noMembers);
  if ('corrupt' in recovered) {
    self.state.corruption = recovered.corrupt;
    self.log('error', 'etcd does not start: its data is corrupt', { found: recovered.corrupt });
    return;
  }
  const { wal, log, state, store, applied } = recovered;
  // Each incarnation has an id of its own: it must not answer what an earlier one proposed.
  const raft = makeRaft(self.address, `${self.address}#${self.boot}.${self.incarnation}`, store.members);
  Object.assign(self.state, { wal, store, applied });
  self.state.raft = Object.assign(raft, state, { log, commit: applied, bornAt: self.monotonic() });
  raft.number = lastProposal(self.state);
  updateMembers(self);
}

/**
 * Returns the number of the last proposal under this incarnation's id. There is one only where the count of boots was
 * lost. Lower numbers would be taken for proposals that arrived twice.
 */
function lastProposal({ raft: { proposer, log }, store }: EtcdMemberState): number {
  let last = store.proposals.get(proposer) ?? 0;
  for (const entry of log.entries) if (entry.proposer === proposer) last = Math.max(last, entry.number);
  return last;
}

/** Records that everything that was read is durable. */
export function finishRecovery(self: EtcdSelf, event: WithNote<DiskSynced, SyncPoint>): void {
  markDurable(self.state.wal, self.disk, event.note);
}

/** Starts to serve: timers start, and waiting messages are handled in order. */
export function beginServing(self: EtcdSelf): void {
  const { store, raft, applied, held } = self.state;
  self.state.compactions = startHistory(self.monotonic(), store.mvcc.revision);
  self.state.held = [];
  // Without a snapshot, the entries of the log are applied only when a leader says that they are committed.
  const found = { revision: store.mvcc.revision, appliedIndex: applied, lastIndex: lastIndex(raft.log) };
  self.log('info', 'ready to serve client requests', found);
  for (const message of held) self.raise(message);
}

/** Queues a message until the store is recovered. */
export function queueUntilReady(self: EtcdSelf, event: { type: string }): void {
  self.state.held.push(event);
}

/** Refuses every request, because corrupt data is never served. */
export function refuseCorrupt(self: EtcdSelf, event: EtcdEvent | XStateEvent): void {
  if ('request' in event && event.request > 0) refuse(self, event, 'Corrupt');
  else if (event.type === 'key.watch') self.endStream(event, 'etcdserver: corrupt cluster');
}
