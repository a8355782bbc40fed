/**
 * The leader's side of replication: it sends entries, handles the replies, and commits what a majority has (Raft §5.3,
 * §5.4.2).
 */

import type { RaftAppend, RaftAppended } from '../../../../protocol/messages/raft.ts';
import {
  appendBytesMax,
  entriesMax,
  isPaused,
  makeProgress,
  type Progress,
  probeFrom,
  recordMatch,
  recordRefusal,
  recordSent,
} from './progress.ts';
import { addEntry, peersOf, quorumOf, type RaftState } from './raft.ts';
import { agreeingIndex, entriesFrom, entryAt, lastIndex, type RaftLog, termAt } from './raft-log.ts';

/**
 * Becomes the leader: starts to probe all followers, and adds an entry without a command to learn what is committed
 * (§8).
 */
export function becomeLeader(raft: RaftState): void {
  raft.leader = raft.id;
  raft.transferee = '';
  raft.hasOffered = false;
  raft.progress = new Map(peersOf(raft).map((peer) => [peer, makeProgress(lastIndex(raft.log) + 1)]));
  raft.termStart = addEntry(raft, undefined, '', 0);
}

/** Updates the followers after a change of members. */
export function updateFollowers(raft: RaftState): void {
  const peers = peersOf(raft);
  for (const peer of raft.progress.keys()) if (!peers.includes(peer)) raft.progress.delete(peer);
  for (const peer of peers) {
    if (raft.progress.has(peer)) continue;
    const progress = makeProgress(lastIndex(raft.log) + 1);
    progress.isRecent = false;
    raft.progress.set(peer, progress);
  }
}

/** Sends every follower the entries it lacks, as far as the limits allow. */
export function replicate(raft: RaftState, nowMs: number): void {
  for (const [peer, progress] of raft.progress) sendAppends(raft, peer, progress, nowMs);
}

/** Sends one follower the entries it lacks. If they are no longer in the log, a snapshot is sent instead. */
export function sendAppends(raft: RaftState, peer: string, progress: Progress, nowMs: number): void {
  while (!isPaused(progress)) {
    const prevIndex = progress.next - 1;
    const prevTerm = termAt(raft.log, prevIndex);
    if (prevTerm === undefined) {
      // An unreachable follower would not receive it.
      if (progress.isActive) beginSnapshot(raft, peer, progress, nowMs);
      return;
    }
    const count = countFitting(raft.log, prevIndex);
    if (count === 0 && progress.mode === 'replicate') return;
    sendEntries(raft, peer, prevIndex, prevTerm, count);
    recordSent(progress, prevIndex + count, count, nowMs);
  }
}

/** Returns how many of the entries after an index fit in one append. A command tells its size in bytes as `cost`. */
function countFitting(log: RaftLog, prevIndex: number): number {
  const available = Math.min(lastIndex(log) - prevIndex, entriesMax);
  let bytes = 0;
  for (let count = 0; count < available; count++) {
    bytes += (entryAt(log, prevIndex + 1 + count).command as { cost?: number } | undefined)?.cost ?? 0;
    if (bytes > appendBytesMax) return Math.max(count, 1);
  }
  return available;
}

function sendEntries(
  raft: RaftState,
  to: string,
  prevIndex: number,
  prevTerm: number,
  count: number,
  isNotice = false,
): void {
  const body = appendBody(raft, prevIndex, prevTerm, count, isNotice);
  raft.outbox.ready.push({ to, type: 'raft.append', body });
}

/** Makes the body of an append. Followers at the same index share one, so that it is built and hashed only once. */
function appendBody(
  { outbox, term, commit, log }: RaftState,
  prevIndex: number,
  prevTerm: number,
  count: number,
  isNotice: boolean,
): RaftAppend['body'] {
  const before = outbox.ready.at(-1);
  if (before?.type === 'raft.append') {
    const body = before.body as RaftAppend['body'];
    const isSame = body.prevIndex === prevIndex && body.entries.length === count && body.isNotice === isNotice;
    if (isSame && body.commit === commit) return body;
  }
  return { term, prevIndex, prevTerm, entries: entriesFrom(log, prevIndex + 1, count), commit, isNotice };
}

/** Starts to send a snapshot. The member adds the records, from its applied state, when the message is sent. */
function beginSnapshot(raft: RaftState, to: string, progress: Progress, nowMs: number): void {
  progress.mode = 'snapshot';
  progress.snapshot = raft.commit;
  progress.snapshotAt = nowMs;
  raft.outbox.ready.push({ to, type: 'raft.snapshot', body: undefined });
}

/** Sends the new commit index to the followers that are not paused, with the next entries or without any. */
export function broadcastCommit(raft: RaftState, nowMs: number): void {
  for (const [peer, progress] of raft.progress) {
    if (progress.mode !== 'replicate' || isPaused(progress)) continue;
    const sent = raft.outbox.ready.length;
    sendAppends(raft, peer, progress, nowMs);
    const prevIndex = progress.next - 1;
    const prevTerm = termAt(raft.log, prevIndex);
    if (raft.outbox.ready.length === sent && prevTerm !== undefined) {
      sendEntries(raft, peer, prevIndex, prevTerm, 0, true);
    }
  }
}

/** Handles a reply to an append. Returns whether something new may be committed. */
export function recordAppendReply(raft: RaftState, { from, body }: RaftAppended, nowMs: number): boolean {
  const progress = raft.progress.get(from);
  if (progress === undefined) return false;
  progress.isActive = true;
  if (body.isRefused) {
    if (body.needsSnapshot) {
      // What an earlier member of this name has acknowledged is gone.
      progress.match = 0;
      if (progress.mode !== 'snapshot') beginSnapshot(raft, from, progress, nowMs);
      return false;
    }
    const next = agreeingIndex(raft.log, body.hint, body.hintTerm) + 1;
    if (recordRefusal(progress, body.index, next)) sendAppends(raft, from, progress, nowMs);
    return false;
  }
  const isNews = recordMatch(progress, body.index);
  sendAppends(raft, from, progress, nowMs);
  return isNews;
}

/** ms after which an unanswered snapshot counts as lost. */
const snapshotTimeoutMs = 10_000;

/**
 * Checks the progress of a follower that has answered a heartbeat, in case an append or its reply was lost: the reply
 * to an append without entries shows it. `sentAt` is when that heartbeat was sent: the reply says nothing about what was
 * sent after it, so the replies that a late follower sends together repeat a probe at most once.
 */
export function probeFollower(raft: RaftState, peer: string, progress: Progress, sentAt: number, nowMs: number): void {
  progress.isActive = true;
  if (sentAt > progress.probedAt) progress.isPaused = false;
  const isSnapshotLost = progress.mode === 'snapshot' && sentAt - progress.snapshotAt >= snapshotTimeoutMs;
  if (isSnapshotLost) probeFrom(progress, progress.match + 1);
  if (progress.mode === 'probe') sendAppends(raft, peer, progress, nowMs);
  if (progress.mode !== 'replicate' || progress.match >= lastIndex(raft.log)) return;
  const prevTerm = termAt(raft.log, progress.next - 1);
  if (prevTerm === undefined) probeFrom(progress, progress.match + 1);
  else sendEntries(raft, peer, progress.next - 1, prevTerm, 0);
}

/**
 * Commits what a majority has durably. Only entries of the current term are counted, earlier ones are committed with
 * them (§5.4.2, Figure 8). `ownIndex` is the last durable entry of this member. Returns whether the commit index has
 * changed.
 */
export function advanceCommit(raft: RaftState, ownIndex: number): boolean {
  const matches = raft.voters.map((voter) => (voter === raft.id ? ownIndex : (raft.progress.get(voter)?.match ?? 0)));
  matches.sort((a, b) => b - a);
  const index = matches[quorumOf(raft) - 1] ?? 0;
  if (index <= raft.commit || termAt(raft.log, index) !== raft.term) return false;
  raft.commit = index;
  return true;
}

/**
 * Returns whether a majority was active since the last check (check-quorum, thesis §6.2), and starts the next interval.
 */
export function checkQuorum(raft: RaftState): boolean {
  let active = 0;
  for (const voter of raft.voters) if (voter === raft.id || raft.progress.get(voter)?.isActive === true) active++;
  for (const progress of raft.progress.values()) {
    progress.isRecent = progress.isActive;
    progress.isActive = false;
  }
  return active >= quorumOf(raft);
}
