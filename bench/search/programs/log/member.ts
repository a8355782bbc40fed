/** What a member of the replicated log knows and sends. Sections are those of the Raft paper. */

import type { HttpRequest, Process } from 'troupe/actors';

/** The mistakes that the variable `BUG` can choose. */
export type RaftBug =
  /** The leader answers reads without asking a majority (§8). */
  | 'stale-read'
  /** A new leader answers reads before it has committed an entry of its term (§8). */
  | 'early-read'
  /** A voter compares only the lengths of logs (§5.4.1). */
  | 'compares-length'
  /** A leader commits entries of earlier terms by counting replicas (§5.4.2). */
  | 'counts-old-term'
  /** A follower does not compare the term of the entry before the new ones (§5.3). */
  | 'skips-log-check'
  /** A follower takes entries from the leader of an earlier term (§5.1). */
  | 'obeys-old-leader'
  /** A follower answers before its entries are on its disk (figure 2). */
  | 'answers-before-sync'
  /** A vote is not stored (figure 2). */
  | 'forgets-vote'
  /** One lock guards all calls of a leader, and they have no timeout. */
  | 'one-lock'
  /** A leader whose disk hangs still sends heartbeats. */
  | 'leads-without-disk'
  /** A leader takes no writes while its slowest follower is far behind. */
  | 'waits-for-slowest'
  /** The leader answers reads from a lease that makes no allowance for drifting clocks (§6.4.1 of the thesis). */
  | 'lease-ignores-drift'
  /** No mistake: its lease is short enough. */
  | 'lease-fixed';

/** With leases, a member that has heard from a leader neither votes nor campaigns for this long. */
export const leaseMs = 5000;
/** The bound that the stories with leases state: 5 %. */
export const driftPpm = 50_000;

type Entry = readonly [term: number, value: string];

export interface VoteRequest {
  readonly term: number;
  readonly candidate: string;
  readonly length: number;
  readonly lastTerm: number;
}

export interface AppendRequest {
  readonly term: number;
  /** The number of entries before these, and the term of the last of them. */
  readonly at: number;
  readonly termBefore: number;
  readonly entries: readonly Entry[];
  readonly committed: number;
}

export interface PeerReply {
  readonly term: number;
  readonly isAccepted: boolean;
  readonly committed: number;
}

/** What a leader knows of a follower. */
interface Progress {
  next: number;
  matched: number;
  /** The last read for which it has confirmed the leader. */
  read: number;
  /** When the last request was sent that it has answered. */
  confirmedMs: number;
  isAsked: boolean;
}

export interface MemberState {
  term: number;
  vote: string;
  log: Entry[];
  committed: number;
  role: 'follower' | 'candidate' | 'leader';
  electionMs: number;
  /** When it has started, or last heard from a leader. */
  heardMs: number;
  followers: Record<string, Progress>;
  /** How many entries the leader has on its disk, and how many it must commit before it answers reads. */
  synced: number;
  inherited: number;
  reads: number;
  /** When the syncs have begun that have not ended. */
  syncsMs: number[];
  /** The calls that wait until so many entries are committed. A write has 0 as its `read`. */
  waiting: { request: HttpRequest; length: number; read: number }[];
}

export type Note =
  | { readonly is: 'tick' }
  | { readonly is: 'reply'; readonly request: HttpRequest; readonly body: string }
  | { readonly is: 'vote'; readonly term: number }
  | { readonly is: 'entry'; readonly term: number; readonly length: number }
  | AppendNote;

export interface AppendNote {
  readonly is: 'append';
  readonly term: number;
  readonly peer: string;
  readonly length: number;
  readonly read: number;
  readonly sentMs: number;
}

export type RaftProcess = Process<MemberState, Note>;

export function has({ env }: RaftProcess, bug: RaftBug): boolean {
  return env.BUG === bug;
}

export function hasLeases(member: RaftProcess): boolean {
  return has(member, 'lease-ignores-drift') || has(member, 'lease-fixed');
}

export function peersOf({ hostname }: RaftProcess): string[] {
  return ['db-0', 'db-1', 'db-2'].filter((name) => name !== hostname);
}

/** Returns the term of the last of the first `length` entries. */
export function termAt({ log }: MemberState, length: number): number {
  return log[length - 1]?.[0] ?? 0;
}

export function callPeer(member: RaftProcess, peer: string, request: VoteRequest | AppendRequest, note: Note): void {
  const url = `http://${peer}.db:8080/${note.is}`;
  const timeoutMs = note.is === 'append' && has(member, 'one-lock') ? 120_000 : 600;
  member.call({ url, method: 'POST', body: JSON.stringify(request), timeoutMs }, note);
}

export function sync(member: RaftProcess, note: Note): void {
  member.state.syncsMs.push(member.monotonic());
  member.syncFiles(note);
}

export function isDiskStalled(member: RaftProcess): boolean {
  const [sinceMs] = member.state.syncsMs;
  return sinceMs !== undefined && member.monotonic() - sinceMs > 4000 && !has(member, 'leads-without-disk');
}

/** Writes what must survive a crash, without a sync. */
export function store(member: RaftProcess): void {
  const { term, vote, log } = member.state;
  member.writeFile('/data/state', JSON.stringify({ term, log, vote: has(member, 'forgets-vote') ? '' : vote }));
}
