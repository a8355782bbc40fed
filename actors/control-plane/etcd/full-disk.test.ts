/** A group in which the disks of some members are full. */

import { expect, test } from 'vitest';
import { Group, machine } from './testing/group.ts';

function fill(group: Group, member: number): void {
  group.engine.setDisk(machine(member), { failure: 'ENOSPC: no space left on device, write' });
}

test.each(['leader', 'follower'])('a %s sends its clients away, and serves again when it has room', (role) => {
  const group = new Group(3);
  const leader = group.elect();
  const full = role === 'leader' ? leader : (group.others(leader)[0] as number);
  const [other] = group.others(full) as [number];
  const watch = group.watch(full);
  group.advance(100);
  fill(group, full);
  expect(group.written(other, '/a')).toBe('committed 2');
  group.advance(1_500);
  expect(group.leader()).not.toBe(full);
  expect(watch.at(-1)).toMatch(/^broken/);
  expect([group.written(full, '/b'), group.answered(group.read(full, '/a'))]).toEqual([
    'refused Stopped',
    'refused Stopped',
  ]);
  expect(group.written(other, '/c')).toBe('committed 3');

  group.engine.setDisk(machine(full), { failure: undefined });
  group.advance(1_500);
  group.losePower(group.others(full, group.leader())[0] as number);
  expect(group.written(full, '/d')).toBe('committed 4');
  expect(group.stored(full)).toBe('/a=/a /c=/c /d=/d');
});

test('if all disks are full, reads go on', () => {
  const group = new Group(3);
  const leader = group.elect();
  group.written(leader, '/a');
  group.advance(100);
  for (const member of group.others()) fill(group, member);
  group.put(leader, '/b');
  group.advance(3_000);
  expect([group.written(leader, '/c'), group.answered(group.read(leader, '/a'))]).toEqual([
    'refused NoSpace',
    'read /a=/a',
  ]);
});
