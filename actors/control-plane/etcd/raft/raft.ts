/** The Raft state of one member (Raft, Figure 2). */

import type { Message } from '../../../../protocol/message.ts';
import { emptyOutbox, type Outbox } from './outbox.ts';
import type { Progress } from './progress.ts';
import { emptyRaftLog, lastIndex, type RaftLog } from './raft-log.ts';
import { emptyReads, type PendingReads } from './reads.ts';

/**
 * A member's Raft state as plain data. `term` and `vote` are durable before any message that depends on them is sent.
 */
export interface RaftState {
  /** This member's address. */
  readonly id: string;
  /** The members that vote, and those that only receive the log; empty while they are not known. */
  voters: readonly string[];
  learners: readonly string[];
  /** Identifies this incarnation of the member as the proposer of its entries. */
  readonly proposer: string;
  /** The number of its last proposal. */
  number: number;

  term: number;
  /** The candidate it voted for in this term; '' for none. */
  vote: string;
  log: RaftLog;
  /** The index of the last entry known to be committed. */
  commit: number;

  /** The leader of this term, as far as it is known; '' for none. */
  leader: string;
  /** When it last heard from a leader, in ms since boot, and the election timeout, which is drawn anew each time. */
  quietSince: number;
  /** `quietSince` when fast-forwarding began. */
  stoppedQuietSince?: number;
  patienceMs: number;
  /** When this incarnation started, and when it learned of the current leader, in ms since boot. */
  bornAt: number;
  electedAt: number;

  /** The replies in the current election. */
  votes: Map<string, boolean>;
  /** Whether the leader requested this election. */
  isTransfer: boolean;
  /** On the leader: the progress of each other member. */
  progress: Map<string, Progress>;
  /** On the leader: the first index of its term. What is committed from there on is known to be the latest (§8). */
  termStart: number;
  /**
   * On the leader: the member it transfers leadership to, '' for none; since when, in ms since boot; and the requests
   * for it.
   */
  transferee: string;
  transferSince: number;
  transfers: Message[];
  /**
   * On the leader: whether it has offered leadership in this term. The other may still accept, whatever the others have
   * promised.
   */
  hasOffered: boolean;
  readonly outbox: Outbox;
  reads: PendingReads;
  /** Requests that wait for a leader. */
  waiting: Message[];
}

/** The members of the group. */
export type RaftGroup = Pick<RaftState, 'voters' | 'learners'>;

/** Creates the state of a member that knows nothing yet. */
export function makeRaft(id: string, proposer: string, { voters, learners }: RaftGroup): RaftState {
  return {
    id,
    voters,
    learners,
    proposer,
    number: 0,
    term: 0,
    vote: '',
    log: emptyRaftLog(),
    commit: 0,
    leader: '',
    quietSince: 0,
    patienceMs: 0,
    bornAt: 0,
    electedAt: 0,
    votes: new Map(),
    isTransfer: false,
    progress: new Map(),
    termStart: 0,
    transferee: '',
    transferSince: 0,
    transfers: [],
    hasOffered: false,
    outbox: emptyOutbox(),
    reads: emptyReads(),
    waiting: [],
  };
}

/** Returns whether this member is the leader. */
export function isLeading({ leader, id }: RaftState): boolean {
  return leader === id;
}

/** Returns all other members. */
export function peersOf({ voters, learners, id }: RaftState): string[] {
  return [...voters, ...learners].filter((peer) => peer !== id);
}

/** Returns how many voters are a majority. */
export function quorumOf({ voters }: Pick<RaftGroup, 'voters'>): number {
  return Math.floor(voters.length / 2) + 1;
}

/**
 * Enters a later term (§5.1). Everything known of the previous one becomes void, and its unsent messages are dropped: a
 * late acknowledgement could count for a former leader.
 */
export function enterTerm(raft: RaftState, term: number, leader: string): void {
  if (term > raft.term) {
    raft.term = term;
    raft.vote = '';
    raft.outbox.ready = [];
    raft.outbox.held = [];
    raft.outbox.syncing = [];
    raft.outbox.isStateNew = true;
  }
  raft.leader = leader;
}

/** Appends an entry of this term to the leader's log. Returns its index. */
export function addEntry(raft: RaftState, command: unknown, proposer: string, number: number): number {
  raft.log.entries.push({ term: raft.term, command, proposer, number });
  return lastIndex(raft.log);
}
