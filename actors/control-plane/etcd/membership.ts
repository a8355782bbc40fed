/** The handlers for changes of the group: adding, promoting and removing members, and transferring leadership. */

import type { Self } from '../../../protocol/actor.ts';
import type { Message } from '../../../protocol/message.ts';
import type {
  LeaderMove,
  LeaderMoved,
  MemberAdd,
  MemberListed,
  MemberPromote,
  MemberRemove,
} from '../../../protocol/messages/etcd.ts';
import { processReady } from './process-ready.ts';
import { findProposal } from './proposals.ts';
import { pendingEntries, propose, refuse } from './propose.ts';
import { isLeading, quorumOf, type RaftState } from './raft/raft.ts';
import { lastIndex } from './raft/raft-log.ts';
import { updateFollowers } from './raft/replication.ts';
import { beginTransfer } from './raft/transfer.ts';
import type { EtcdMemberState, EtcdSelf } from './state.ts';
import { changeMembers, isMember, type MemberChange, type Members } from './store/members.ts';
import type { StoreErrorCode } from './store/store-errors.ts';

/** Handles a request to add a member; runs on the leader. */
export function handleMemberAdd(self: EtcdSelf, event: MemberAdd): void {
  const { member, isLearner } = event.body;
  proposeChange(self, event, { do: isLearner === true ? 'add-learner' : 'add', member });
}

/** Handles a request to promote a learner to a voter; runs on the leader. */
export function handleMemberPromote(self: EtcdSelf, event: MemberPromote): void {
  proposeChange(self, event, { do: 'promote', member: event.body.member });
}

/** Handles a request to remove a member, possibly the leader itself; runs on the leader. */
export function handleMemberRemove(self: EtcdSelf, event: MemberRemove): void {
  proposeChange(self, event, { do: 'remove', member: event.body.member });
}

/**
 * Proposes a change of members. Only one is made at a time, the next waits until it is applied, so that any two
 * majorities overlap.
 */
function proposeChange(self: EtcdSelf, message: Message, change: MemberChange): void {
  const { state } = self;
  const earlier = findProposal(state.proposals, message);
  if (earlier === 'waiting') return;
  if (earlier !== 'new') {
    self.reply(message, earlier.type, earlier.body);
    return;
  }
  if (pendingEntries(state).some(({ kind }) => kind === 'member')) {
    state.raft.waiting.push(message);
    return;
  }
  const fault = changeFault(state, change);
  if (fault !== undefined) refuse(self, message, fault);
  else propose(self, { kind: 'member', change }, message);
}

/**
 * Returns why a change is refused. As etcd with `--strict-reconfig-check`: the active members must still have a
 * majority after it.
 */
function changeFault({ raft, store, flags }: EtcdMemberState, change: MemberChange): StoreErrorCode | undefined {
  const next = changeMembers(store.members, change);
  if (typeof next === 'string') return next;
  if (next.learners.length > Math.max(flags['max-learners'], store.members.learners.length)) return 'TooManyLearners';
  if (change.do === 'promote' && !isInSync(raft, change.member)) return 'LearnerNotReady';
  const isPresent = (voter: string) => voter === raft.id || raft.progress.get(voter)?.isRecent === true;
  const present = next.voters.filter(isPresent).length;
  // A new voter has not started yet, and a majority must not depend on it. A single member has no other way to grow.
  const isSecond = change.do === 'add' && next.voters.length === 2;
  return isSecond || present >= quorumOf(next) ? undefined : 'NotEnoughStarted';
}

/** Returns whether a learner has nine tenths of the log, so that it may vote. As etcd's `readyPercent`. */
function isInSync(raft: RaftState, learner: string): boolean {
  return (raft.progress.get(learner)?.match ?? 0) >= 0.9 * lastIndex(raft.log);
}

/**
 * Returns the members according to the log: those in the store, with the changes that are not applied yet. After a
 * restart it is unknown which of these are committed, so each counts from the moment it is in the log, as in the paper
 * (thesis §4.1).
 */
export function loggedMembers(state: EtcdMemberState): Members {
  let { members } = state.store;
  for (const entry of pendingEntries(state)) {
    const next = entry.kind === 'member' ? changeMembers(members, entry.change) : members;
    if (typeof next !== 'string') members = next;
  }
  return members;
}

/** Updates the Raft state with the members according to the log. */
export function updateMembers({ state }: Self<EtcdMemberState>): void {
  const { voters, learners } = loggedMembers(state);
  Object.assign(state.raft, { voters, learners });
}

/** Puts an applied change of members into effect. */
export function applyMemberChange(self: EtcdSelf): void {
  const { raft, store } = self.state;
  const { voters, learners } = store.members;
  self.log('info', 'applied a configuration change through raft', { voters, learners });
  updateMembers(self);
  if (!isMember(raft, raft.id)) self.raise({ type: 'member.removed' });
  if (!isLeading(raft)) return;
  updateFollowers(raft);
  self.raise({ type: 'members.changed' });
}

/** Logs that the member was removed. */
export function logRemoval(self: EtcdSelf): void {
  self.log('error', 'the member has been permanently removed from the cluster');
}

/** Replies with the list of members. */
export function listMembers(self: EtcdSelf, event: Message): void {
  const { store, raft } = self.state;
  self.reply<MemberListed>(event, 'member.listed', { ...store.members, leader: raft.leader });
}

/** Transfers leadership to another voter, once that one has the whole log (thesis §3.10); runs on the leader. */
export function moveLeader(self: EtcdSelf, event: LeaderMove): void {
  const { raft } = self.state;
  const { to } = event.body;
  if (to === raft.id) {
    self.reply<LeaderMoved>(event, 'leader.moved', { leader: to });
    return;
  }
  if (!raft.voters.includes(to)) {
    refuse(self, event, 'BadLeaderTransferee');
    return;
  }
  raft.transfers.push(event);
  beginTransfer(raft, to, self.monotonic());
  processReady(self);
}

/** Offers leadership, if this member has it, to the voter with the longest log. */
export function giveUpLeadership(self: EtcdSelf): void {
  const { raft } = self.state;
  if (!isLeading(raft) || raft.transferee !== '') return;
  const matchOf = (voter: string) => raft.progress.get(voter)?.match ?? 0;
  const [best] = raft.voters.filter((voter) => voter !== raft.id).sort((a, b) => matchOf(b) - matchOf(a));
  if (best === undefined) return;
  beginTransfer(raft, best, self.monotonic());
  processReady(self);
}

/** Replies to requests for a leadership transfer, now that it has succeeded or failed. */
export function replyToTransfers(self: EtcdSelf): void {
  const { raft } = self.state;
  for (const event of raft.transfers.splice(0)) {
    const { to } = (event as LeaderMove).body;
    if (raft.leader === to) self.reply<LeaderMoved>(event, 'leader.moved', { leader: to });
    else refuse(self, event, 'TimeoutLeaderTransfer');
  }
}
