/** The line of an entry says who did what, and what became of it. */

import { expect, test } from 'vitest';
import type { Call, ConnectionChange, LogEntry } from './entries.ts';
import { describeEntry } from './entry-words.ts';

const ends = { atMs: 0, id: undefined, flow: 'f', client: 'api', server: 'db', ip: '10.0.0.1', port: 5 };
const call: Call = {
  ...ends,
  kind: 'call',
  protocol: 'redis',
  request: 'GET',
  arrivedMs: 1,
  answer: undefined,
  expectsAnswer: true,
};
const answered = (arrivedMs: number | undefined): Call => ({
  ...call,
  answer: { sentMs: 2, arrivedMs, text: 'OK', isError: false },
});
const change = (change: ConnectionChange['change'], more: Partial<ConnectionChange> = {}): LogEntry => ({
  ...ends,
  kind: 'connection',
  change,
  ...more,
});

test.each<[LogEntry, string]>([
  [{ kind: 'line', atMs: 0, id: undefined, container: 'api', stream: 'stdout', text: 'hi' }, 'API  | hi'],
  [call, 'API → DB  GET → no answer'],
  [{ ...call, arrivedMs: undefined }, 'API → DB  GET → no answer (the request did not arrive)'],
  [{ ...call, expectsAnswer: false }, 'API → DB  GET'],
  [{ ...call, expectsAnswer: false, isAnswerUnknown: true }, 'API → DB  GET → answer unknown'],
  [{ ...answered(3), request: '' }, 'API ← DB  OK'],
  [answered(undefined), 'API → DB  GET → OK (sent after 2ms, and did not arrive)'],
  [answered(0.044), 'API → DB  GET → OK (0.04ms)'],
  [answered(9.44), 'API → DB  GET → OK (9.4ms)'],
  [answered(999.4), 'API → DB  GET → OK (999ms)'],
  [answered(1254), 'API → DB  GET → OK (1.25s)'],
  [change('opened', { waitedMs: 999 }), 'API connected to DB'],
  [change('opened', { waitedMs: 1000 }), 'API connected to DB after 1s'],
  [change('refused', { server: undefined }), 'API could not connect to service:5: refused'],
  [change('unreachable', { server: 'c.node.a.network' }), 'API could not connect to service:5: unreachable'],
  [change('unanswered', { waitedMs: 20 }), 'API could not connect to DB: no answer in 20ms'],
  [change('closed', { by: 'client', idleMs: 999 }), 'API closed its connection to DB'],
  [change('closed', { by: 'server', idleMs: 1000 }), 'DB closed the connection of API after 1s idle'],
  [
    change('reset', { waitedMs: 2000, reason: 'EOF' }),
    'the connection of API to DB was reset after 2s without an answer: EOF',
  ],
])('entry %#', (entry, text) => {
  expect(
    describeEntry(
      entry,
      (address) => address.toUpperCase(),
      () => 'service',
    ),
  ).toBe(text);
});
