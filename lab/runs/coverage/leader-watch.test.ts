/** Who is taken for the leader, by the messages of three members. */

import { expect, test } from 'vitest';
import { LeaderWatch } from './leader-watch.ts';

/** Each word is a message from one member to another, and a comma is a silence. */
function leaderAfter(messages: string, inRow?: number): string | undefined {
  const watch = new LeaderWatch();
  for (const [i, burst] of messages.split(', ').entries())
    for (const [from = '', to = ''] of burst.split(' ')) watch.add(from, to, 300 * i);
  return watch.leaderOf([...'abc'], inRow);
}

test.each([
  ['sends the heartbeats', 'ba bc ab cb', 'b'],
  ['is polled by its followers', 'ac ca, bc cb', 'c'],
  ['gets a forwarded write', 'ab ba bc ab cb ba', 'b'],
  ['has only one follower left', 'ca ac', 'c'],
  ['has followed another', 'ab ac ba ca, cb bc, cb bc, cb bc', 'c'],
  ['is not the one that clients call', 'xa ax xa ax xa ax, bc cb', 'b'],
  ['is nobody who gets no reply', 'ab ac, ab ac', undefined],
])('the leader %s', (_, messages, leader) => {
  expect(leaderAfter(messages)).toBe(leader);
});

test('a candidate counts only once it follows up its votes', () => {
  expect([leaderAfter('ab ba, ab ba', 2), leaderAfter('ab ba ab ba', 2)]).toEqual([undefined, 'a']);
});
