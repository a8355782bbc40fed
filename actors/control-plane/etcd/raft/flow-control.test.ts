/** Tests of how much a leader sends to a follower that answers late, or not at all. */

import { expect, test } from 'vitest';
import type { RaftAppend, RaftAppended, RaftHeard } from '../../../../protocol/messages/raft.ts';
import { Group } from '../testing/group.ts';
import { inflightMax, type Progress } from './progress.ts';
import { addEntry, makeRaft, type RaftState } from './raft.ts';
import { compactTo } from './raft-log.ts';
import { becomeLeader, broadcastCommit, probeFollower, recordAppendReply, replicate } from './replication.ts';

/** Creates a leader with entries of these sizes. Its only follower has the first entry of the term, and no other. */
function makeLeader(sizes: readonly number[]): { leader: RaftState; progress: Progress } {
  const leader = makeRaft('a', '', { voters: ['a', 'b'], learners: [] });
  leader.term = 1;
  becomeLeader(leader);
  reply(leader, 1);
  for (const cost of sizes) addEntry(leader, { cost }, '', 0);
  return { leader, progress: leader.progress.get('b')! };
}

function reply(leader: RaftState, index: number, isRefused = false): void {
  const body = { term: 1, index, isRefused, hint: 1, hintTerm: 1, needsSnapshot: false };
  recordAppendReply(leader, { type: 'raft.appended', from: 'b', body } as RaftAppended, 0);
}

/** Empties the outbox. Returns the number of entries in each append. */
function takeSent({ outbox }: RaftState): (number | 'snapshot')[] {
  return outbox.ready.splice(0).map(({ body }) => (body as RaftAppend['body'])?.entries.length ?? 'snapshot');
}

test('173 heartbeat replies that arrive together get the log once', () => {
  const group = new Group(3);
  const leader = group.elect();
  const [late] = group.others(leader) as [number];
  const from = group.members[leader]!;
  const to = group.members[late]!;
  group.advance(200);
  group.isolate(late);
  for (let i = 0; i < 100; i++) group.written(leader, `/${i}`);
  group.heal();
  // The follower's refusal makes the leader probe it. The heartbeats behind it were sent before that.
  const { term, commit } = group.memory(leader).raft;
  const { promisedAt } = group.memory(leader).raft.progress.get(to)!;
  const refusal = { term, index: commit, isRefused: true, hint: 1, hintTerm: term, needsSnapshot: false };
  const follower = group.engine.selfOf(to);
  group.transcript.take();
  follower.send<RaftAppended>(from, 'raft.appended', refusal);
  for (let i = 0; i < 173; i++) follower.send<RaftHeard>(from, 'raft.heard', { term, read: 0, sentAt: promisedAt });
  group.advance(500);
  expect(group.transcript.take(leader, late).match(/100 entries/g)).toHaveLength(1);
  expect(group.stored(late)).toBe(group.stored(leader));
});

test('a probe is sent again when the follower has answered a later heartbeat, but not the probe', () => {
  const { leader, progress } = makeLeader([1, 1, 1]);
  reply(leader, 4, true);
  expect(takeSent(leader)).toEqual([3]);
  for (const sentAt of [100, 200, 300]) probeFollower(leader, 'b', progress, sentAt, 350);
  expect(takeSent(leader)).toEqual([3]);
  probeFollower(leader, 'b', progress, 400, 401);
  expect(takeSent(leader)).toEqual([3]);
});

test('an outdated acknowledgement does not end the probing', () => {
  const { leader, progress } = makeLeader([1, 1, 1]);
  reply(leader, 2);
  reply(leader, 4, true);
  takeSent(leader);
  reply(leader, 1);
  expect([progress.mode, takeSent(leader)]).toEqual(['probe', []]);
});

test('an append has at most 1 MiB, or a single entry', () => {
  const { leader } = makeLeader([400_000, 400_000, 400_000, 1_500_000, 10, 10]);
  replicate(leader, 0);
  expect(takeSent(leader)).toEqual([2, 1, 1, 2]);
});

test('a follower with a full window gets no commit index, and an empty append for each heartbeat reply', () => {
  const { leader, progress } = makeLeader(Array(inflightMax + 1).fill(1_000_000));
  replicate(leader, 0);
  expect(takeSent(leader)).toHaveLength(inflightMax);
  broadcastCommit(leader, 0);
  expect(takeSent(leader)).toEqual([]);
  probeFollower(leader, 'b', progress, 100, 101);
  expect(takeSent(leader)).toEqual([0]);
});

test('a snapshot counts as lost only by a heartbeat that was sent long after it', () => {
  const { leader, progress } = makeLeader([1, 1, 1]);
  leader.commit = 4;
  compactTo(leader.log, 4);
  replicate(leader, 0);
  expect(takeSent(leader)).toEqual(['snapshot']);
  probeFollower(leader, 'b', progress, 100, 17_300);
  expect(takeSent(leader)).toEqual([]);
  probeFollower(leader, 'b', progress, 17_300, 17_301);
  expect(takeSent(leader)).toEqual(['snapshot']);
});
