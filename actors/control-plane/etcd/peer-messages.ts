/** The handlers for the messages between members: appends, heartbeats, snapshots, and their replies (Raft §5.3, §7). */

import type {
  RaftAppend,
  RaftAppended,
  RaftHeard,
  RaftHeartbeat,
  RaftPropose,
  RaftRead,
  RaftSnapshot,
} from '../../../protocol/messages/raft.ts';
import { applyCommitted } from './commit.ts';
import { updateMembers } from './membership.ts';
import { isComplete, isNewcomer } from './newcomer.ts';
import { processReady, raiseCaughtUp } from './process-ready.ts';
import { acceptHeartbeat, acknowledgeEntries, appendEntries } from './raft/follower.ts';
import { addEntry, enterTerm, isLeading } from './raft/raft.ts';
import { termAt } from './raft/raft-log.ts';
import { confirmReadIndex } from './raft/read-index.ts';
import { advanceCommit, broadcastCommit, probeFollower, recordAppendReply, replicate } from './raft/replication.ts';
import { sendTimeoutNow } from './raft/transfer.ts';
import { adoptTerm } from './raft-role.ts';
import { answerConfirmed, requestReadIndex } from './read-handlers.ts';
import type { EtcdSelf } from './state.ts';
import { readSnapshot } from './store/snapshot.ts';
import { recordTruncation, replaceAll } from './wal.ts';
import { markUnsynced } from './watches.ts';

/** Handles entries from the leader. */
export function handleAppend(self: EtcdSelf, event: RaftAppend): void {
  const { raft, wal } = self.state;
  if (!followLeader(self, event)) return;
  const cut = appendEntries(raft, event);
  if (cut !== undefined) {
    recordTruncation(wal, cut);
    updateMembers(self);
  }
  applyUpTo(self, event.body.commit);
  processReady(self);
}

/** Handles a heartbeat from the leader. */
export function handleHeartbeat(self: EtcdSelf, event: RaftHeartbeat): void {
  if (!followLeader(self, event)) return;
  acceptHeartbeat(self.state.raft, event);
  applyUpTo(self, event.body.commit);
  processReady(self);
}

/** Handles a snapshot from the leader, which replaces a store that is too far behind (§7). */
export function installSnapshot(self: EtcdSelf, event: RaftSnapshot): void {
  if (!followLeader(self, event)) return;
  // The leader sends another one when this has timed out.
  if (isNewcomer(self) && !isComplete(event)) {
    processReady(self);
    return;
  }
  const { raft } = self.state;
  const { lastIndex, lastTerm, records } = event.body;
  if (lastIndex <= raft.commit) acknowledgeEntries(raft, event.from, raft.commit);
  else if (termAt(raft.log, lastIndex) === lastTerm) {
    // The log has all of it already; only the commit index is new.
    raft.commit = lastIndex;
    acknowledgeEntries(raft, event.from, lastIndex);
  } else replaceStore(self, event, records);
  applyUpTo(self, lastIndex);
  processReady(self);
}

function replaceStore(self: EtcdSelf, { from, body }: RaftSnapshot, records: readonly unknown[]): void {
  const { state } = self;
  const { raft, wal } = state;
  const snapshot = readSnapshot(records);
  if (snapshot === undefined) return;
  const { lastIndex, lastTerm } = body;
  self.log('info', 'received and saved database snapshot', { from, index: lastIndex });
  replaceAll(wal, self.disk, records, lastIndex);
  raft.log = { offset: lastIndex, offsetTerm: lastTerm, entries: [] };
  raft.commit = state.applied = lastIndex;
  state.store = snapshot.store;
  const { voters, learners } = snapshot.store.members;
  Object.assign(raft, { voters, learners });
  markUnsynced(state.watches, snapshot.store.mvcc);
  acknowledgeEntries(raft, from, lastIndex);
  answerConfirmed(self);
}

/** Applies what is committed. Once everything up to the leader's commit index is applied, the member has caught up. */
function applyUpTo(self: EtcdSelf, committed: number): void {
  applyCommitted(self);
  if (committed > 0 && self.state.applied >= committed) raiseCaughtUp(self);
}

/**
 * Follows the sender if it is the leader of this term or a later one, whatever this member was (§5.1, §5.2). Returns
 * false for a leader of an earlier term, which is told so.
 */
function followLeader(self: EtcdSelf, { from, body }: RaftAppend | RaftHeartbeat | RaftSnapshot): boolean {
  const { raft } = self.state;
  if (body.term < raft.term) {
    const refusal = { term: raft.term, index: 0, isRefused: true, hint: 0, hintTerm: 0, needsSnapshot: false };
    raft.outbox.ready.push({ to: from, type: 'raft.appended', body: refusal });
    processReady(self);
    return false;
  }
  raft.quietSince = self.monotonic();
  if (body.term === raft.term && raft.leader === from) return true;
  if (body.term === raft.term && raft.leader !== '') {
    throw new Error(`${from} leads term ${body.term}, and so does ${raft.leader}: at most one can (Raft §5.2)`);
  }
  enterTerm(raft, body.term, from);
  self.raise({ type: 'leader.heard' });
  return true;
}

/** Handles a follower's reply to an append: what a majority has is committed. Runs on the leader. */
export function handleAppendReply(self: EtcdSelf, event: RaftAppended): void {
  const { raft, wal } = self.state;
  const { from, body } = event;
  if (adoptTerm(self, body.term) || body.term < raft.term || !isLeading(raft)) return;
  const now = self.monotonic();
  // While the leader's own disk is syncing it does not commit: the end of the sync does.
  if (recordAppendReply(raft, event, now) && !wal.isSyncing && advanceCommit(raft, wal.durable)) {
    // The commit index is sent first, because applying a change of members may remove one of the receivers.
    broadcastCommit(raft, now);
    applyCommitted(self);
    requestReadIndex(self);
  }
  if (raft.transferee === from) sendTimeoutNow(raft);
  processReady(self);
}

/** Handles a follower's reply to a heartbeat; runs on the leader. */
export function handleHeartbeatReply(self: EtcdSelf, { from, body }: RaftHeard): void {
  const { raft } = self.state;
  if (adoptTerm(self, body.term) || body.term < raft.term || !isLeading(raft)) return;
  const progress = raft.progress.get(from);
  if (progress !== undefined) {
    progress.promisedAt = Math.max(progress.promisedAt, body.sentAt);
    probeFollower(raft, from, progress, body.sentAt, self.monotonic());
  }
  const confirmed = confirmReadIndex(raft, from, body.read);
  if (confirmed !== undefined) {
    raft.reads.confirmed.push(confirmed);
    answerConfirmed(self);
    requestReadIndex(self);
  }
  processReady(self);
}

/** Handles a proposal that another member forwards; runs on the leader. During a leadership transfer it is ignored. */
export function handleForwardedProposal(self: EtcdSelf, { body }: RaftPropose): void {
  const { raft } = self.state;
  if (!isLeading(raft) || raft.transferee !== '') return;
  addEntry(raft, body.command, body.proposer, body.number);
  replicate(raft, self.monotonic());
  processReady(self);
}

/** Handles a follower's request for a read index; runs on the leader. */
export function handleReadIndexRequest(self: EtcdSelf, event: RaftRead): void {
  const { raft } = self.state;
  if (!isLeading(raft)) return;
  raft.reads.gathered.push(event);
  requestReadIndex(self);
  processReady(self);
}
