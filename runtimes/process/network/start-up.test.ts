/** Which errors of a process are only those of a server that it awaits at its start. */

import { expect, test } from 'vitest';
import {
  initialStartUp,
  isErrorOfAwaitedServer,
  noteReceived,
  noteSent,
  type StartUp,
  type StreamEvent,
  takeWaitChanges,
} from './start-up.ts';

/** Each event has a time, a kind and a stream. One with a head is sent by the process, and any other arrives. */
function play(events: string, startUp = initialStartUp()): StartUp {
  for (const event of events.split(', ')) {
    const [ms, kind, id = '', ...head] = event.split(' ') as [string, StreamEvent['kind'], ...string[]];
    if (head.length > 0) noteSent(startUp, { kind, id, head: head.join(' ') }, Number(ms));
    else noteReceived(startUp, [{ kind, id }], Number(ms));
  }
  return startUp;
}

const dial = 'connect 1 10.0.0.1 5432';
const refused = 'connect ECONNREFUSED 10.0.0.1:5432';

test.each<[string, string, number, boolean]>([
  [`0 ${dial}, 1 end 1`, refused, 60_000, true],
  [`0 ${dial}, 1 end 1`, 'connect ECONNREFUSED 10.0.0.1:6379', 2, false],
  [`0 ${dial}, 1 end 1`, 'the order is invalid', 2, false],
  [`9999 ${dial}`, refused, 10_001, true],
  [`10000 ${dial}`, refused, 10_001, false],
  [`0 accept 2, 1 end 2, 2 ${dial}`, refused, 3, false],
  [`0 ${dial}, 1 end 1, 2 accept 2, 3 ${dial}`, refused, 4, false],
  [`0 ${dial}, 500 open 1`, 'the database system is starting up', 1499, true],
  [`0 ${dial}, 500 open 1, 900 data 1`, 'the database system is starting up', 1500, false],
  [`0 ${dial}, 100 end 1`, 'giving up', 10_100, true],
  [`0 ${dial}, 100 end 1`, 'giving up', 10_101, false],
  [`0 ${dial}`, 'timed out', 60_000, true],
  [`0 ${dial}, 1 accept 2`, 'timed out', 2, false],
  ['0 lookup 1 DB.', 'getaddrinfo ENOTFOUND db', 1, true],
  ['0 lookup 1 db', 'getaddrinfo ENOTFOUND db.example.com', 1, false],
  ['0 request 1 GET /api 10.96.0.1 443', 'dial tcp 10.96.0.1:443: i/o timeout', 1, true],
  [`0 lookup 3 db, 30000 open 3, 30999 ${dial}`, refused, 31_001, true],
  [`0 lookup 3 db, 30000 open 3, 31000 ${dial}`, refused, 31_001, false],
])('after %s, "%s" at %i ms: %s', (events, words, nowMs, isExcused) => {
  expect(isErrorOfAwaitedServer(play(events), words, nowMs)).toBe(isExcused);
});

test('a probe is no client', () => {
  const startUp = initialStartUp();
  startUp.probes.add('2');
  expect(isErrorOfAwaitedServer(play(`0 accept 2, 1 ${dial}`, startUp), refused, 2)).toBe(true);
});

test('the run hears once that a wait begins, and once that it ends', () => {
  const startUp = initialStartUp();
  const changes = [`0 ${dial}`, '1 end 1', `2 ${dial}, 3 open 1`, '4 data 1'].map((events) =>
    takeWaitChanges(play(events, startUp)),
  );
  expect(changes).toEqual([[{ server: 5432, isOver: false }], [], [{ server: 5432, isOver: true }], []]);
});
