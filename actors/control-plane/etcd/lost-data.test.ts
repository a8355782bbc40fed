/** A member that starts again without its data, as after `troupe cluster hosts --forget-etcd`. */

import { expect, test } from 'vitest';
import { Group } from './testing/group.ts';

/** Stops a member, and removes all that it has written. */
function loseData(group: Group, member: number): void {
  const { disk } = group.engine.selfOf(group.members[member]!);
  for (const file of disk.files()) disk.remove(file);
  group.crash(member);
}

// Entries that change nothing make the log so much longer than the store that the leader compacts it.
test.each([
  { by: 'the log', idleEntries: 0, missed: 0 },
  { by: 'the log, with what it missed', idleEntries: 0, missed: 5 },
  { by: 'a snapshot', idleEntries: 5_500, missed: 5 },
])('catches up by $by under the same leader, and then makes a majority with it', ({ by, idleEntries, missed }) => {
  const group = new Group(3, { config: { 'snapshot-count': 100 } });
  const leader = group.elect();
  const [replaced, other] = group.others(leader) as [number, number];
  group.written(leader, '/before');
  for (let i = 0; i < idleEntries; i++) group.answered(group.txn(leader, { op: 'delete', key: '/none' }));
  group.advance(200);
  loseData(group, replaced);
  for (let i = 0; i < missed; i++) group.written(leader, `/missed/${i}`);

  group.transcript.take();
  group.restart(replaced);
  group.written(leader, '/after');
  group.advance(1_000);
  expect(group.leader()).toBe(leader);
  expect(group.stored(replaced)).toBe(group.stored(leader));
  expect(group.transcript.take(leader, replaced).includes('snapshot')).toBe(by === 'a snapshot');

  group.losePower(other);
  expect(group.written(replaced, '/last')).toBe(`committed ${missed + 4}`);
});
