/** A log that three members replicate with Raft: their elections, and what a follower does. */

import { defineProgram, type HttpRequest } from 'troupe/actors';
import { load } from '../shared.ts';
import { handleAppended, handleClient, lead, replicate } from './leader.ts';
import {
  type AppendRequest,
  callPeer,
  has,
  hasLeases,
  isDiskStalled,
  leaseMs,
  type MemberState,
  type Note,
  type PeerReply,
  peersOf,
  type RaftProcess,
  store,
  sync,
  termAt,
  type VoteRequest,
} from './member.ts';

const heartbeatMs = 300;
const electionTimeoutMs = 1000;

export const db = defineProgram<MemberState, Note>({
  initialState: () => ({
    term: 0,
    vote: '',
    log: [],
    committed: 0,
    role: 'follower',
    electionMs: 0,
    heardMs: 0,
    followers: {},
    synced: 0,
    inherited: 0,
    reads: 0,
    syncsMs: [],
    waiting: [],
  }),
  onStart(member) {
    load(member);
    member.state.heardMs = member.monotonic();
    postponeElection(member);
    member.setTimer(heartbeatMs, { is: 'tick' });
  },
  onTimer(member) {
    const { state } = member;
    if (isDiskStalled(member)) {
      follow(member, state.term);
      postponeElection(member);
    } else if (state.role === 'leader') replicate(member);
    else if (member.monotonic() >= state.electionMs) campaign(member);
    const leftMs = Math.ceil(state.electionMs - member.monotonic());
    member.setTimer(state.role === 'follower' ? leftMs : heartbeatMs, { is: 'tick' });
  },
  onRequest(member, request) {
    if (request.path === '/log') handleClient(member, request);
    else handlePeer(member, request);
  },
  onSynced(member, note) {
    const { state } = member;
    const { term, log } = state;
    state.syncsMs.shift();
    if (note.is === 'reply') member.respond(note.request, { body: note.body });
    else if (note.is === 'vote' && note.term === term) {
      const request = { term, candidate: member.hostname, length: log.length, lastTerm: termAt(state, log.length) };
      for (const peer of peersOf(member)) callPeer(member, peer, request, note);
    } else if (note.is === 'entry' && note.term === term && state.role === 'leader') {
      state.synced = Math.max(state.synced, note.length);
      replicate(member);
    }
  },
  onResponse(member, { status, body }, note) {
    const { term, role } = member.state;
    const reply = status === 200 ? (JSON.parse(body) as PeerReply) : undefined;
    if (reply !== undefined && reply.term > term) follow(member, reply.term);
    else if (note.is === 'append' && note.term === term && role === 'leader') handleAppended(member, note, reply);
    else if (note.is === 'vote' && note.term === term && role === 'candidate' && reply?.isAccepted) lead(member);
  },
});

function postponeElection(member: RaftProcess): void {
  const leastMs = hasLeases(member) ? leaseMs : electionTimeoutMs;
  member.state.electionMs = member.monotonic() + leastMs + electionTimeoutMs * member.random();
}

function campaign(member: RaftProcess): void {
  const { state } = member;
  state.role = 'candidate';
  state.term++;
  state.vote = member.hostname;
  postponeElection(member);
  store(member);
  sync(member, { is: 'vote', term: state.term });
}

function follow(member: RaftProcess, term: number): void {
  const { state } = member;
  if (state.role === 'leader') postponeElection(member);
  state.role = 'follower';
  for (const { request } of state.waiting.splice(0)) member.respond(request, { status: 503, body: 'deposed' });
  if (term <= state.term) return;
  state.term = term;
  state.vote = '';
  store(member);
}

function handlePeer(member: RaftProcess, request: HttpRequest): void {
  const { state } = member;
  const asked = JSON.parse(request.body) as VoteRequest | AppendRequest;
  const isAppend = 'entries' in asked;
  if (!isAppend && hasLeases(member) && member.monotonic() < state.heardMs + leaseMs) {
    member.respond(request, { status: 503, body: 'a lease may last' });
    return;
  }
  if (asked.term > state.term) follow(member, asked.term);
  const isAccepted = isAppend ? acceptEntries(member, asked) : grantVote(member, asked);
  const body = JSON.stringify({ term: state.term, isAccepted, committed: state.committed } satisfies PeerReply);
  if (isAppend && (asked.entries.length === 0 || has(member, 'answers-before-sync'))) member.respond(request, { body });
  else sync(member, { is: 'reply', request, body });
}

function grantVote(member: RaftProcess, { term, candidate, length, lastTerm }: VoteRequest): boolean {
  const { state } = member;
  const termsAhead = has(member, 'compares-length') ? 0 : lastTerm - termAt(state, state.log.length);
  const isUpToDate = termsAhead > 0 || (termsAhead === 0 && length >= state.log.length);
  if (term < state.term || !isUpToDate || !['', candidate].includes(state.vote)) return false;
  state.vote = candidate;
  postponeElection(member);
  store(member);
  return true;
}

function acceptEntries(member: RaftProcess, { term, at, termBefore, entries, committed }: AppendRequest): boolean {
  const { state } = member;
  if (term < state.term && !has(member, 'obeys-old-leader')) return false;
  follow(member, term);
  postponeElection(member);
  state.heardMs = member.monotonic();
  if (at > state.log.length || (termAt(state, at) !== termBefore && !has(member, 'skips-log-check'))) return false;
  for (const [i, entry] of entries.entries())
    if (termAt(state, at + i + 1) !== entry[0]) state.log.splice(at + i, state.log.length, entry);
  if (entries.length > 0) store(member);
  state.committed = Math.max(state.committed, Math.min(committed, at + entries.length));
  return true;
}
