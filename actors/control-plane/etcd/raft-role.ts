/** The actions of a member's role: follower, candidate or leader (Raft §5.2). */

import type { RaftTimeoutNow, RaftVote, RaftVoted } from '../../../protocol/messages/raft.ts';
import type { FastForwardSwitched } from '../../../protocol/messages/system.ts';
import { resumeQueued } from './leader-wait.ts';
import { emptyLeaseExpiry } from './lease-expiry.ts';
import { replyToTransfers } from './membership.ts';
import { isNewcomer } from './newcomer.ts';
import { processReady } from './process-ready.ts';
import * as election from './raft/election.ts';
import { enterTerm, isLeading } from './raft/raft.ts';
import { sendHeartbeat } from './raft/read-index.ts';
import { restartReads } from './raft/reads.ts';
import { becomeLeader, checkQuorum, replicate } from './raft/replication.ts';
import { isTransferOver } from './raft/transfer.ts';
import { requestReadIndex } from './read-handlers.ts';
import type { EtcdSelf } from './state.ts';

/**
 * Starts the election timeout. It is drawn anew each time, so that two members rarely become candidates at once (§5.2).
 */
export function resetElectionTimer(self: EtcdSelf): void {
  const { raft, flags } = self.state;
  const heartbeatMs = flags['heartbeat-interval'];
  const electionMs = flags['election-timeout'];
  const isFirst = raft.patienceMs === 0;
  if (raft.leader === '') raft.quietSince = self.monotonic();
  // As etcd's `--initial-election-tick-advance`: a member that has just started waits less the first time.
  raft.patienceMs = isFirst ? heartbeatMs + self.random() * electionMs : (1 + self.random()) * electionMs;
}

/** Lets the election timeout stand still while fast-forwarding leaves out the heartbeats. */
export function keepElectionTimer({ state: { raft } }: EtcdSelf, { body }: FastForwardSwitched): void {
  if (body.isOn) raft.stoppedQuietSince = raft.quietSince;
  else raft.quietSince = (raft.stoppedQuietSince ?? raft.quietSince) + body.skippedMs;
}

/** Forgets the leader; a member that does not vote can do nothing else. */
export function forgetLeader(self: EtcdSelf): void {
  self.state.raft.leader = '';
  processReady(self);
}

/** Returns how many ms remain until the election timeout. */
export function untilElectionTimeout(self: EtcdSelf): number {
  const { raft } = self.state;
  return Math.max(0, raft.quietSince + raft.patienceMs - self.monotonic());
}

/** Returns whether it has heard from a leader since the election timeout was started. */
export function hasHeardFromLeader(self: EtcdSelf): boolean {
  const { raft } = self.state;
  return self.monotonic() - raft.quietSince < raft.patienceMs;
}

/** Starts a pre-vote, to find out whether it could win an election. */
export function startPreVote(self: EtcdSelf): void {
  const { raft } = self.state;
  drawElectionTimeout(self);
  raft.isTransfer = false;
  election.requestPreVotes(raft);
  processReady(self);
}

/** Starts an election as a candidate. */
export function startElection(self: EtcdSelf): void {
  const { raft } = self.state;
  drawElectionTimeout(self);
  election.requestVotes(raft);
  raft.isTransfer = false;
  self.log('info', 'became candidate', { term: raft.term });
  processReady(self);
}

function drawElectionTimeout(self: EtcdSelf): void {
  const { raft, flags } = self.state;
  raft.patienceMs = (1 + self.random()) * flags['election-timeout'];
}

/** Handles a candidate's request for a vote. */
export function handleVoteRequest(self: EtcdSelf, event: RaftVote): void {
  const { raft } = self.state;
  const { term, vote } = raft;
  if (isNewcomer(self)) return;
  election.handleVoteRequest(raft, event, hasActiveLeader(self));
  if (raft.term > term) self.raise({ type: 'term.passed' });
  if (raft.vote !== '' && raft.vote !== vote) raft.quietSince = self.monotonic();
  processReady(self);
}

function hasActiveLeader(self: EtcdSelf): boolean {
  const { raft, flags } = self.state;
  // A member that has just started may have promised a leader not to vote, and forgotten it.
  const hasPromised =
    flags['read-only-option'] === 'lease-based' && self.monotonic() - raft.bornAt < flags['election-timeout'];
  if (raft.leader === '') return hasPromised;
  return isLeading(raft) || self.monotonic() - raft.quietSince < flags['election-timeout'];
}

/** Counts a reply to its pre-vote. */
export function countPreVote(self: EtcdSelf, event: RaftVoted): void {
  handleVote(self, event, true);
}

/** Counts a reply to its vote request. */
export function countVote(self: EtcdSelf, event: RaftVoted): void {
  handleVote(self, event, false);
}

function handleVote(self: EtcdSelf, event: RaftVoted, isPre: boolean): void {
  const { raft } = self.state;
  if (!event.body.isGranted && adoptTerm(self, event.body.term)) return;
  const status = election.countVote(raft, event, isPre);
  if (status !== 'open') self.raise({ type: `election.${status}` });
}

/** Adopts a term that is later than its own. Returns whether it was later. */
export function adoptTerm(self: EtcdSelf, term: number): boolean {
  const { raft } = self.state;
  if (term <= raft.term) return false;
  enterTerm(raft, term, '');
  self.raise({ type: 'term.passed' });
  processReady(self);
  return true;
}

/** Becomes the leader. The state left by earlier leaders is known once the first entry of its term is applied. */
export function startLeading(self: EtcdSelf): void {
  const { raft } = self.state;
  becomeLeader(raft);
  self.log('info', 'became leader', { term: raft.term });
  replicate(raft, self.monotonic());
  processReady(self);
}

/** Stops leading: lease expiry stops, and open requests wait for the next leader. */
export function stepDown(self: EtcdSelf): void {
  const { raft, leaseClock, lateRenewals } = self.state;
  if (isLeading(raft)) raft.leader = '';
  raft.progress = new Map();
  raft.transferee = '';
  Object.assign(leaseClock, emptyLeaseExpiry());
  raft.waiting.push(...[...lateRenewals.values()].flat());
  lateRenewals.clear();
  restartReads(raft.reads);
  // Followers send their own reads to the next leader.
  raft.reads.gathered = raft.reads.gathered.filter(({ type }) => type !== 'raft.read');
  self.log('info', 'stepped down', { term: raft.term });
  processReady(self);
}

/** Sends a heartbeat to every other member. */
export function sendHeartbeats(self: EtcdSelf): void {
  const { raft } = self.state;
  const now = self.monotonic();
  // No more heartbeats are queued behind those that still wait for the disk.
  const areHeartbeatsWaiting = raft.outbox.ready.some(({ type }) => type === 'raft.heartbeat');
  if (!areHeartbeatsWaiting) for (const peer of raft.progress.keys()) sendHeartbeat(raft, peer, now);
  requestReadIndex(self);
  processReady(self);
}

/**
 * Steps down when no majority has answered for an election timeout, since another leader may exist by now (thesis
 * §6.2).
 */
export function checkQuorumInterval(self: EtcdSelf): void {
  const { raft, flags } = self.state;
  if (isTransferOver(raft, self.monotonic(), flags['election-timeout'])) {
    raft.transferee = '';
    replyToTransfers(self);
    resumeQueued(self);
  }
  if (!checkQuorum(raft)) self.raise({ type: 'quorum.lost' });
}

/** Handles the leader's request to start an election at once, which transfers leadership. */
export function handleTimeoutNow(self: EtcdSelf, { body }: RaftTimeoutNow): void {
  const { raft } = self.state;
  if (body.term < raft.term) return;
  raft.isTransfer = true;
  self.raise({ type: 'leadership.offered' });
}
