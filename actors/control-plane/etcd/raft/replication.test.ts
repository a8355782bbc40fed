import { describe, expect, test } from 'vitest';
import type { RaftAppend, RaftAppended } from '../../../../protocol/messages/raft.ts';
import { Group } from '../testing/group.ts';
import { appendEntries } from './follower.ts';
import { inflightMax } from './progress.ts';
import { makeRaft, type RaftState } from './raft.ts';
import {
  advanceCommit,
  becomeLeader,
  broadcastCommit,
  probeFollower,
  recordAppendReply,
  replicate,
  sendAppends,
} from './replication.ts';

const voters = ['a', 'b', 'c', 'd', 'e'];

/** Creates the state of a single member whose log has entries of these terms. */
function makeMember(id: string, term: number, log: readonly number[]): RaftState {
  const raft = makeRaft(id, '', { voters, learners: [] });
  raft.term = term;
  raft.log.entries = log.map((one) => ({ term: one, command: undefined, proposer: '', number: 0 }));
  return raft;
}

/** Handles an acknowledgement from a follower up to an index. */
function acknowledge(raft: RaftState, from: string, index: number): boolean {
  const body = { term: raft.term, index, isRefused: false, hint: 0, hintTerm: 0 };
  return recordAppendReply(raft, { type: 'raft.appended', from, body } as RaftAppended, 0);
}

/** Describes the messages in an outbox, as `append b after 2: 1`. */
function describeOutbox(raft: RaftState): string[] {
  return raft.outbox.ready.splice(0).map(({ to, type, body }) => {
    const { prevIndex, entries = [] } = (body ?? {}) as { prevIndex?: number; entries?: unknown[] };
    return `${type.slice(5)} ${to}${prevIndex === undefined ? '' : ` after ${prevIndex}: ${entries.length}`}`;
  });
}

describe('Figure 7: a leader with the log 1 1 1 4 4 5 5 6 6 6 begins term 8', () => {
  const ofLeader = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
  const followers = {
    'a, who lacks an entry': [1, 1, 1, 4, 4, 5, 5, 6, 6],
    'b, who lacks many': [1, 1, 1, 4],
    'c, who has one too many': [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    'd, who has two of a later term': [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    'e, who lacks some and has others': [1, 1, 1, 4, 4, 4, 4],
    'f, who has other entries of two terms': [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  };

  function electLeader(log: readonly number[]): Group {
    const pasts = [ofLeader, ofLeader, log].map((one) => ({ term: 7, log: one }));
    const group = new Group(3, { pasts });
    group.advance(5);
    group.stand(0);
    expect(group.elect()).toBe(0);
    group.advance(200);
    return group;
  }

  for (const [follower, log] of Object.entries(followers)) {
    test(`${follower}, gets the leader's log`, () => {
      const group = electLeader(log);
      expect(group.memory(0).raft.term).toBe(8);
      expect(group.terms(2)).toEqual([...ofLeader, 8]);
      expect(group.stored(2)).toBe(group.stored(0));
      // Its disk has that log, too.
      group.losePower(2);
      group.restart(2);
      expect(group.terms(2)).toEqual([...ofLeader, 8]);
    });
  }

  test('the leader finds where the logs differ one term at a time, not one entry at a time (§5.3, at its end)', () => {
    const group = electLeader(followers['f, who has other entries of two terms']);
    expect(group.transcript.take(0, 2)).toMatchInlineSnapshot(`
      "0→2 vote t8 (transfer)? my log ends 10/6
      2→0 yes to vote, t8
      0→2 append t8 after 10/6: 1 entry, commit 0
      2→0 appended t8 not after 10, perhaps after 10/3
      0→2 append t8 after 3/1: 8 entries, commit 0
      2→0 appended t8 up to 11"
    `);
  });
});

describe('Figure 8: an entry of an earlier term', () => {
  test('is not committed by being on a majority, but together with the first one of the current term (§5.4.2)', () => {
    const leader = makeMember('a', 4, [1, 2]);
    leader.commit = 1;
    becomeLeader(leader);
    acknowledge(leader, 'b', 2);
    acknowledge(leader, 'c', 2);
    expect(advanceCommit(leader, 2)).toBe(false);
    expect(leader.commit).toBe(1);
    acknowledge(leader, 'b', 3);
    acknowledge(leader, 'c', 3);
    expect(advanceCommit(leader, 2)).toBe(false);
    expect(advanceCommit(leader, 3)).toBe(true);
    expect(leader.commit).toBe(3);
  });

  test('that a majority has may still be replaced by a leader of a later term', () => {
    const logs = [[1, 2], [1, 2], [1, 2], [1], [1, 3]];
    const group = new Group(5, { pasts: logs.map((log) => ({ term: 4, log })) });
    group.advance(5);
    group.stand(4);
    expect(group.elect()).toBe(4);
    group.advance(200);
    for (const i of group.others()) expect(group.terms(i)).toEqual([1, 3, 5]);
  });
});

test('a write takes one append to each follower, and one more with the new commit index', () => {
  const group = new Group(3);
  const leader = group.elect();
  group.advance(200);
  group.transcript.take();
  expect(group.written(leader, '/a')).toBe('committed 2');
  group.advance(5);
  expect(group.transcript.take()).toMatchInlineSnapshot(`
    "1→0 append t1 after 1/1: 1 entry, commit 1
    1→2 append t1 after 1/1: 1 entry, commit 1
    0→1 appended t1 up to 2
    2→1 appended t1 up to 2
    1→0 append t1 after 2/1: 0 entries, commit 2
    1→2 append t1 after 2/1: 0 entries, commit 2"
  `);
});

test('writes do not wait for earlier ones that are still unanswered', () => {
  const group = new Group(3);
  const leader = group.elect();
  group.advance(200);
  const writes = Array.from({ length: 20 }, (_, i) => group.put(leader, `/${i}`));
  group.advance(6);
  expect(writes.map((write) => group.answer(write))).toEqual(writes.map((_, i) => `committed ${i + 2}`));
});

test('a leader that is cut off commits nothing and steps down, and its entries are replaced', () => {
  const group = new Group(3);
  const old = group.elect();
  group.isolate(old);
  const lost = group.put(old, '/lost');
  group.advance(3_000);
  expect(group.role(old)).not.toBe('leader');
  expect(group.terms(old)).toEqual([1, 1]);
  const next = group.elect();
  expect(group.written(next, '/kept')).toBe('committed 2');
  group.heal();
  group.advance(2_000);
  for (const i of group.others()) {
    expect(group.terms(i)).toEqual(group.terms(next));
    expect(group.stored(i)).toBe('/kept=/kept');
  }
  expect(group.answered(lost)).toBe('refused Timeout');
});

test('an entry that a leader sent only to a minority survives if a member of that minority wins the election', () => {
  const group = new Group(3);
  const old = group.elect();
  const [heir, other] = group.others(old) as [number, number];
  group.advance(200);
  group.engine.cut(`m${old}`, `m${other}`);
  group.engine.cut(`m${heir}`, `m${old}`, { oneWay: true });
  group.put(old, '/a');
  group.advance(20);
  group.crash(old);
  group.heal();
  group.elect();
  expect(group.leader()).toBe(heir);
  expect(group.stored(heir)).toBe('/a=/a');
});

describe('after a partition heals', () => {
  const faults = {
    'when appends get lost': { type: 'raft.append', verdict: 'drop' },
    'when answers get lost': { type: 'raft.appended', verdict: 'drop' },
    'when appends come twice': { type: 'raft.append', verdict: { duplicateAfterMs: 3 } },
    'when answers come twice': { type: 'raft.appended', verdict: { duplicateAfterMs: 30 } },
    'when appends overtake each other': { type: 'raft.append', verdict: { delayMs: 5, isOvertaken: true } },
    'when answers overtake each other': { type: 'raft.appended', verdict: { delayMs: 5, isOvertaken: true } },
    'when proposals come twice': { type: 'raft.propose', verdict: { duplicateAfterMs: 30 } },
  } as const;
  for (const [when, { type, verdict }] of Object.entries(faults)) {
    test(when, () => {
      const group = new Group(3);
      group.elect();
      const fault = group.engine.addMessageFault({ type, probability: 0.4 }, verdict);
      const writes: number[] = [];
      for (let i = 0; i < 60; i++) {
        writes.push(group.put(i % 3, `/${i % 10}`, i));
        group.advance(i % 4);
      }
      group.advance(3_000);
      expect(fault.touched).toBeGreaterThan(5);
      const revisions = writes.map((write) => Number(group.answer(write).slice('committed '.length)));
      expect([...revisions].sort((a, b) => a - b)).toEqual(writes.map((_, i) => i + 2));
      for (const i of group.others()) {
        expect(group.memory(i).store.mvcc.revision).toBe(61);
        expect(group.memory(i).store).toEqual(group.memory(0).store);
        expect(group.terms(i)).toEqual(group.terms(0));
      }
    });
  }
});

test('a last append that was lost is sent again without another write', () => {
  const group = new Group(3);
  const leader = group.elect();
  const [late] = group.others(leader) as [number];
  group.advance(200);
  group.engine.addMessageFault({ type: 'raft.append', to: group.members[late]!, count: 3 }, 'drop');
  group.written(leader, '/a');
  expect(group.stored(late)).toBe('');
  group.advance(400);
  expect(group.stored(late)).toBe('/a=/a');
});

test('a silent follower is sent no more than the limit', () => {
  const leader = makeMember('a', 1, []);
  becomeLeader(leader);
  replicate(leader, 0);
  acknowledge(leader, 'b', 1);
  describeOutbox(leader);
  for (let i = 0; i < 2 * inflightMax; i++) {
    leader.log.entries.push({ term: 1, command: i, proposer: '', number: 0 });
    sendAppends(leader, 'b', leader.progress.get('b')!, 0);
  }
  expect(describeOutbox(leader)).toHaveLength(inflightMax);
  acknowledge(leader, 'b', 2);
  expect(describeOutbox(leader)).toEqual([`append b after ${inflightMax + 1}: 512`]);
});

test('a follower whose progress is unknown gets one append at a time, and the next one after a sign of life', () => {
  const leader = makeMember('a', 1, [1, 1]);
  becomeLeader(leader);
  const progress = leader.progress.get('b')!;
  sendAppends(leader, 'b', progress, 0);
  leader.log.entries.push({ term: 1, command: 1, proposer: '', number: 0 });
  sendAppends(leader, 'b', progress, 0);
  expect(describeOutbox(leader)).toEqual(['append b after 2: 1']);
  probeFollower(leader, 'b', progress, 100, 102);
  expect(describeOutbox(leader)).toEqual(['append b after 2: 2']);
});

test('a delayed append does not undo later ones (§5.3: only a conflict truncates a log)', () => {
  const follower = makeMember('b', 1, [1, 1, 1]);
  follower.leader = 'a';
  const entries = follower.log.entries.slice(0, 1);
  const body = { term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 1 };
  expect(appendEntries(follower, { type: 'raft.append', from: 'a', body } as unknown as RaftAppend)).toBeUndefined();
  expect(follower.log.entries).toHaveLength(3);
  expect(follower.commit).toBe(1);
  expect(follower.outbox.held).toMatchObject([{ to: 'a', body: { index: 1, isRefused: false } }]);
});

test('a follower never considers entries committed unless the leader has shown that it has them (§5.3)', () => {
  const follower = makeMember('b', 2, [1, 1, 1]);
  const body = { term: 2, prevIndex: 1, prevTerm: 1, entries: [], commit: 3 };
  appendEntries(follower, { type: 'raft.append', from: 'a', body } as unknown as RaftAppend);
  expect(follower.commit).toBe(1);
});

test('the leader sends the commit index with the next entries, or without any', () => {
  const leader = makeMember('a', 1, []);
  becomeLeader(leader);
  replicate(leader, 0);
  for (const peer of ['b', 'c']) acknowledge(leader, peer, 1);
  advanceCommit(leader, 1);
  describeOutbox(leader);
  broadcastCommit(leader, 0);
  expect(describeOutbox(leader)).toEqual(['append b after 1: 0', 'append c after 1: 0']);
});
