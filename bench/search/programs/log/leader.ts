/** The leader of the replicated log: it replicates entries, commits them, and answers the clients. */

import type { HttpRequest } from 'troupe/actors';
import {
  type AppendNote,
  callPeer,
  driftPpm,
  has,
  hasLeases,
  leaseMs,
  type PeerReply,
  peersOf,
  type RaftProcess,
  store,
  sync,
  termAt,
} from './member.ts';

export function lead(member: RaftProcess): void {
  const { state } = member;
  const next = state.log.length;
  member.log(`leads in term ${state.term}`);
  state.role = 'leader';
  state.synced = next;
  for (const peer of peersOf(member))
    state.followers[peer] = { next, matched: 0, read: 0, confirmedMs: -leaseMs, isAsked: false };
  // A leader that commits old entries by counting has no need for an empty one of its own.
  if (has(member, 'counts-old-term')) replicate(member);
  else append(member, '');
  state.inherited = has(member, 'early-read') ? 0 : state.log.length;
}

export function handleClient(member: RaftProcess, request: HttpRequest): void {
  const { state } = member;
  if (state.role !== 'leader') member.respond(request, { status: 503, body: 'not the leader' });
  else if (request.method === 'POST' && isHeldBack(member)) member.respond(request, { status: 503, body: 'busy' });
  else if (request.method === 'POST') {
    append(member, request.body);
    state.waiting.push({ request, length: state.log.length, read: 0 });
  } else {
    state.waiting.push({ request, length: state.inherited, read: ++state.reads });
    replicate(member);
    commit(member);
  }
}

function isHeldBack(member: RaftProcess): boolean {
  const { followers, log } = member.state;
  return has(member, 'waits-for-slowest') && Object.values(followers).some(({ next }) => log.length - next > 30);
}

function append(member: RaftProcess, value: string): void {
  const { term, log } = member.state;
  log.push([term, value]);
  store(member);
  sync(member, { is: 'entry', term, length: log.length });
}

/** Sends followers what they lack, or a heartbeat. Each has one request at a time. */
export function replicate(member: RaftProcess, peers = peersOf(member)): void {
  const { state } = member;
  const { term, log, committed, synced, reads } = state;
  if (has(member, 'one-lock') && Object.values(state.followers).some(({ isAsked }) => isAsked)) return;
  for (const peer of peers) {
    const follower = state.followers[peer];
    if (follower === undefined || follower.isAsked) continue;
    follower.isAsked = true;
    const at = follower.next;
    const request = { term, at, termBefore: termAt(state, at), entries: log.slice(at, synced), committed };
    callPeer(member, peer, request, {
      is: 'append',
      term,
      peer,
      length: synced,
      read: reads,
      sentMs: member.monotonic(),
    });
  }
}

export function handleAppended(
  member: RaftProcess,
  { peer, length, read, sentMs }: AppendNote,
  reply: PeerReply | undefined,
): void {
  const { state } = member;
  const follower = state.followers[peer];
  if (follower === undefined) return;
  follower.isAsked = false;
  if (reply === undefined) return;
  const isRetried = !reply.isAccepted && follower.next > 0;
  follower.read = read;
  follower.confirmedMs = sentMs;
  // With a bug, even committed entries may differ.
  const agreed = reply.committed < follower.next ? reply.committed : 0;
  follower.next = reply.isAccepted ? length : agreed;
  if (reply.isAccepted) follower.matched = length;
  commit(member);
  if (isRetried || length < state.synced || read < state.reads) replicate(member, [peer]);
}

function holdsLease(member: RaftProcess): boolean {
  const lastsMs = has(member, 'lease-fixed') ? leaseMs * (1 - (2 * driftPpm) / 1e6) : leaseMs;
  const isRecent = ({ confirmedMs }: { confirmedMs: number }) => member.monotonic() < confirmedMs + lastsMs;
  return hasLeases(member) && Object.values(member.state.followers).some(isRecent);
}

/** The leader sends only what it has synced, so one follower completes a majority. */
function commit(member: RaftProcess): void {
  const { state } = member;
  const followers = Object.values(state.followers);
  const replicated = Math.max(...followers.map(({ matched }) => matched));
  if (termAt(state, replicated) === state.term || has(member, 'counts-old-term'))
    state.committed = Math.max(state.committed, replicated);
  const isSure = has(member, 'stale-read') || holdsLease(member);
  const confirmed = isSure ? state.reads : Math.max(...followers.map(({ read }) => read));
  const done = state.waiting.filter(({ length, read }) => length <= state.committed && read <= confirmed);
  state.waiting = state.waiting.filter((call) => !done.includes(call));
  for (const { request, read } of done) {
    const entries = read === 0 ? [] : state.log.slice(0, state.committed);
    member.respond(request, { body: entries.map(([, value]) => value).join(' ') });
  }
}
