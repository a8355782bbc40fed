/** Finds out which servers serve side by side without faults, and whether they serve again at the end of the run. */

import { describeFailure } from '../../../protocol/client-history.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { formatLength } from '../../../protocol/text/text-output.ts';
import { type HistoryCall, isAcknowledged, isRead, isWrite, type Read } from './calls.ts';
import { type ClientHistory, findMissed } from './history.ts';
import { findUnexcused, isDrained } from './queue-account.ts';

/** How a server answers writes, or reads. */
interface Role {
  /** Its last call without faults, unless one has failed since. */
  lastServed: HistoryCall | undefined;
  /** Whether another server has served between two of its calls without faults. Then it does not serve as a leader. */
  isShared: boolean;
  /** Whether it has served after the end of the story. */
  isFinal: boolean;
}

export interface Member {
  readonly server: string;
  readonly write: Role;
  readonly read: Role;
  /** Whether a read has failed here before the first fault, when the system was up. */
  hasRefused: boolean;
  /** Whether a read has failed here after the story. */
  hasRefusedAtEnd: boolean;
  /** Whether any call has failed here after the story. */
  hasFailedAtEnd: boolean;
  /** Whether the queue has delivered an item that was written here after the story. */
  hasFinalItem: boolean;
  /** The keys that its final reads have yet to return, each with the place in the history that they must follow. */
  unread: Map<string, number>;
  /** What went wrong last. */
  problem: string | undefined;
}

export interface Members {
  readonly all: readonly Member[];
  /** The place in the history at which the story has ended. Calls that begin there or later are final. */
  endedAt: number;
  hasHadFault: boolean;
  /** When a write was last acknowledged, on the clients' clock. */
  servedMs: number | undefined;
  problem: string | undefined;
}

export function initialMembers(servers: readonly string[]): Members {
  const role = () => ({ lastServed: undefined, isShared: false, isFinal: false });
  const all = [...new Set(servers)].map((server) => ({
    server,
    write: role(),
    read: role(),
    hasRefused: false,
    hasRefusedAtEnd: false,
    hasFailedAtEnd: false,
    hasFinalItem: false,
    unread: new Map<string, number>(),
    problem: undefined,
  }));
  return { all, endedAt: Number.POSITIVE_INFINITY, hasHadFault: false, servedMs: undefined, problem: undefined };
}

/** Notes that the story has ended. Only calls that begin from now on can show that the clients are served. */
export function beginFinalCalls(members: Members, { timesMs, writes, queue }: ClientHistory): void {
  members.endedAt = timesMs.length;
  queue.dueBefore = timesMs.length;
  const keys = [...writes.values()].filter(isAcknowledged).map(({ key }) => key);
  for (const member of members.all) member.unread = new Map(keys.map((key) => [key, members.endedAt]));
}

/** Notes a call that has succeeded, or that has failed with an error. */
export function noteCall(
  members: Members,
  history: ClientHistory,
  call: HistoryCall,
  error: string | undefined,
  isFaultFree: boolean,
): void {
  members.hasHadFault ||= !isFaultFree;
  if (!isRead(call) && !isWrite(call)) return;
  const member = members.all.find(({ server }) => server === call.server) as Member;
  const role = isRead(call) ? 'read' : 'write';
  const isFinal = call.start >= members.endedAt;
  // A queue that takes no items is not asked for any.
  const tellsOfReads = role === 'read' || history.setup.kind === 'queue';
  if (error !== undefined) {
    noteProblem(members, member, describeFailure(call.name, call.server, error));
    member.hasRefused ||= !members.hasHadFault && tellsOfReads && members.servedMs !== undefined;
    member.hasRefusedAtEnd ||= isFinal && tellsOfReads;
    member.hasFailedAtEnd ||= isFinal;
    // No write follows a read that has failed.
    member.write.lastServed = undefined;
    member[role].lastServed = undefined;
    return;
  }
  const since = member[role].lastServed?.end ?? Number.POSITIVE_INFINITY;
  const isBetween = (other: HistoryCall | undefined) => other && other.start > since && other.end < call.start;
  member[role].isShared ||= isFaultFree && members.all.some((other) => isBetween(other[role].lastServed));
  member[role].lastServed = isFaultFree ? call : undefined;
  if (!isRead(call)) {
    members.servedMs = call.endMs;
    if (isFinal && !member.write.isFinal) noteFinalWrite(members, member, call);
  } else if (isFinal) noteFinalRead(members, member, history, call);
}

/** An acknowledgement alone does not show that a server keeps what it takes, so every server is read again. */
function noteFinalWrite({ all }: Members, member: Member, { key, end }: HistoryCall): void {
  member.write.isFinal = true;
  for (const other of all) {
    other.unread.set(key, end + 1);
    other.read.isFinal = false;
  }
}

function noteFinalRead(members: Members, member: Member, history: ClientHistory, read: Read): void {
  const isQueue = history.setup.kind === 'queue';
  const item = isQueue ? history.writes.get(read.seen[0] ?? Number.NaN) : undefined;
  if (item !== undefined && item.start >= members.endedAt)
    for (const one of members.all) one.hasFinalItem ||= one.server === item.server;
  const dueFrom = member.unread.get(read.key) ?? members.endedAt;
  if (member.read.isFinal || read.start < dueFrom) return;
  const problem = isQueue ? undefined : describeMissed(history, read, dueFrom);
  if (problem === undefined) member.unread.delete(read.key);
  else noteProblem(members, member, problem);
  member.read.isFinal = member.unread.size === 0;
}

function noteProblem(members: Members, member: Member, problem: string): void {
  member.problem = problem;
  members.problem = problem;
}

/** A read that may be stale is final only once it has all that was acknowledged before a place in the history. */
function describeMissed(history: ClientHistory, read: Read, before: number) {
  const missed = findMissed(history, read, before);
  return missed && `reads${read.server === '' ? '' : ` at ${read.server}`} miss the write of ${missed.value}`;
}

/** Returns what the final calls have not shown yet; undefined once the clients are served. */
export function findUnserved(members: Members, history: ClientHistory, isGone: (server: string) => boolean) {
  const { all, servedMs, problem = 'no call has ended' } = members;
  if (servedMs === undefined) return `they were never served: ${problem}`;
  if (!all.some(({ write }) => write.isFinal)) {
    const forMs = (history.timesMs.at(-1) as number) - servedMs;
    return `they have not been served for ${formatLength(forMs)}: ${problem}`;
  }
  if (!all.some(({ read }) => read.isFinal)) return `they cannot read everything: ${problem}`;
  const stuck = all.filter((one) => isStuck(one) && !isGone(one.server));
  if (stuck.length > 0) {
    const names = listWords(stuck.map(({ server }) => server));
    return `${names} served earlier, but not at the end: ${stuck[0]?.problem ?? 'no call has ended'}`;
  }
  const unasked = all.find(({ read, hasRefusedAtEnd }) => !read.isFinal && !hasRefusedAtEnd);
  if (unasked !== undefined) return `they cannot read everything: ${unasked.problem ?? 'no call has ended'}`;
  const unwritten = all.find(({ write, hasFailedAtEnd }) => !write.isFinal && !hasFailedAtEnd);
  if (unwritten !== undefined) return `no write has ended at ${unwritten.server} after the story`;
  if (history.setup.kind !== 'queue') return undefined;
  if (!isDrained(history.queue)) return `the queue is never empty: ${problem}`;
  const owed = findUnexcused(history.queue);
  if (owed !== undefined) return `the queue is empty, but has not delivered ${owed.value}`;
  const dropping = all.find(({ write, hasFinalItem }) => write.isFinal && !hasFinalItem);
  return dropping && `the queue has delivered nothing that ${dropping.server || 'it'} acknowledged after the story`;
}

function isStuck({ write, read }: Member): boolean {
  return [write, read].some(({ isShared, isFinal }) => isShared && !isFinal);
}

/** Returns the servers without final reads, unless the run without faults has shown that only a leader serves. */
export function findSilent({ all }: Members): Member[] {
  const hasLeader = all.some(({ hasRefused }) => hasRefused) && !all.some(({ read }) => read.isShared);
  return hasLeader ? [] : all.filter(({ read }) => !read.isFinal);
}
