/** A member whose disk was replaced, and a group that begins again from one member's files. */

import { expect, test } from 'vitest';
import type { MemberAdd, MemberPromote } from '../../../protocol/messages/etcd.ts';
import { newcomerFile } from './newcomer.ts';
import { beginGroup, type MemberFiles, readMemberFiles, revisionBump, snapshotOfLog } from './reset.ts';
import type { SnapshotHeader } from './store/snapshot.ts';
import { Group } from './testing/group.ts';
import type { RecoveredLog } from './wal.ts';

const ofNewcomer: MemberFiles = new Map([[newcomerFile, [true]]]);

/** Stops a member, and gives it another disk. */
function replaceDisk(group: Group, member: number, files: MemberFiles): void {
  const { disk } = group.engine.selfOf(group.members[member]!);
  for (const file of disk.files()) disk.remove(file);
  for (const [file, records] of files) disk.replace(file, records);
  group.crash(member);
}

/** Returns a group in which only the leader and the member that is replaced had the write to `/acknowledged`. */
function groupWithReplacement(seed: number, files: MemberFiles) {
  const group = new Group(3, { seed });
  const leader = group.elect();
  const [replaced, behind] = group.others(leader) as [number, number];
  group.isolate(behind);
  group.written(leader, '/acknowledged');
  replaceDisk(group, replaced, files);
  group.losePower(leader);
  group.heal();
  group.restart(replaced);
  group.advance(20_000);
  return { group, leader, replaced, behind };
}

test.each([1, 2, 3])('a newcomer helps no member to lead that lacks an acknowledged write (seed %i)', (seed) => {
  const { group, leader, replaced, behind } = groupWithReplacement(seed, ofNewcomer);
  expect(group.leader()).toBe(-1);
  group.restart(leader);
  group.advance(20_000);
  expect(group.stored(replaced)).toBe('/acknowledged=/acknowledged');
  group.losePower(leader);
  group.elect(leader);
  expect(group.written(behind, '/later')).toBe('committed 3');
});

test('without its file, that write is lost', () => {
  const { group, behind } = groupWithReplacement(1, new Map());
  expect(group.answered(group.read(behind, '/acknowledged'))).toBe('read');
});

test('a newcomer takes no snapshot from a leader that does not know yet what is committed', () => {
  const group = new Group(3);
  const first = group.elect();
  const [replaced, next] = group.others(first) as [number, number];
  group.written(first, '/a');
  group.advance(200);
  replaceDisk(group, replaced, ofNewcomer);
  group.stand(next);
  group.engine.runUntil(() => group.leader() === next, { withinMs: 1_000 });
  group.losePower(first);
  group.restart(replaced);
  group.advance(30_000);
  expect(group.memory(replaced).raft.voters).toEqual([]);
});

test('one member goes on alone with all that its log has, and the others join it as learners', () => {
  const group = new Group(3, { config: { 'snapshot-count': 10 } });
  const leader = group.elect();
  for (let i = 0; i < 25; i++) group.written(leader, `/${i % 7}`, i);
  group.answered(group.txn(leader, { op: 'delete', key: '/3' }));
  const before = group.stored(leader);
  const { revision } = group.memory(leader).store.mvcc;
  const { disk } = group.engine.selfOf(group.members[leader]!);
  const recovered = readMemberFiles(new Map(disk.files().map((file) => [file, disk.read(file)]))) as RecoveredLog;
  expect(recovered.log.entries.length).toBeGreaterThan(0);
  const [header, ...blocks] = snapshotOfLog(recovered);
  const snapshot = [beginGroup(header as SnapshotHeader, [group.members[leader]!]), ...blocks];
  replaceDisk(group, leader, new Map([['snapshot', snapshot]]));
  for (const other of group.others(leader)) replaceDisk(group, other, ofNewcomer);

  group.restart(leader);
  group.advance(100);
  expect(group.stored(leader)).toBe(before);
  const staleWatch = group.watch(leader, revision + 5);
  expect(group.written(leader, '/alone')).toBe(`committed ${revision + revisionBump + 1}`);
  expect(staleWatch[0]).toBe(`compacted ${revision + revisionBump}`);

  for (const other of group.others(leader)) {
    const member = group.members[other]!;
    group.restart(other);
    group.answered(group.ask<MemberAdd>(leader, 'member.add', { member, isLearner: true }));
    group.advance(3_000);
    expect(group.answered(group.ask<MemberPromote>(leader, 'member.promote', { member }))).toBe('member.changed');
  }
  group.advance(200);
  group.losePower(leader);
  expect(group.stored(group.elect(leader))).toBe(`${before} /alone=/alone`);
});
