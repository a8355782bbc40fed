/** The beginnings and ends of connections, and the calls that they interrupt. */

import { expect, test } from 'vitest';
import { ConnectionLog } from './connection-log.ts';
import { describeEntry } from './entry-words.ts';
import { addresses, ConnectionRecords } from './testing/conversations.ts';

const request = (path: string) => ({ kind: 'request', method: 'GET', path, host: '', bytes: 0 }) as const;
const response = (status: number) => ({ kind: 'response', status, bytes: 0 }) as const;
const opening = { kind: 'open', bytes: 0 } as const;
const opened = 'api connected to db';

function linesOf(records: ConnectionRecords, moreMs?: number): string[] {
  const entries = records.log(undefined, moreMs).entries();
  return entries.map((entry) => describeEntry(entry, (address) => address.split('.').at(-1) ?? ''));
}

test('responses that overtake each other belong to their own requests', () => {
  const records = new ConnectionRecords().open();
  records.pass('client', request('/slow')).pass('client', request('/fast'), { exchange: 2 });
  records.pass('server', response(404), { exchange: 2 }).pass('server', response(200), { isLost: true });
  expect(linesOf(records)).toEqual([
    opened,
    'api → db  GET /slow → 200 (sent after 30ms, and did not arrive)',
    'api → db  GET /fast → 404 (11ms)',
  ]);
});

test('a connection is idle for its server while a request is on its way', () => {
  const records = new ConnectionRecords().open();
  records.atMs += 6000;
  records.pass('client', request('/'), { isLost: true });
  records.send('server', 'connections.ended', { process: 'p', isIdleOnly: true, flow: 'flow' });
  expect(linesOf(records)).toEqual([
    opened,
    'api → db  GET / → no answer (the request did not arrive)',
    'db closed the connection of api after 6.02s idle',
  ]);
});

test('a failed attempt names the address that was dialled', () => {
  const refused = new ConnectionRecords().pass('client', opening, { isLost: true });
  refused.pass('server', { kind: 'reset', reason: 'refused' });
  expect(linesOf(refused)).toEqual(['api could not connect to 10.96.0.7:1234: refused']);
  const silent = new ConnectionRecords().pass('client', opening, { isLost: true });
  expect(linesOf(silent)).toEqual(['api could not connect to 10.96.0.7:1234: no answer in 5s']);
});

test('what is under way when the records end has not failed', () => {
  expect(linesOf(new ConnectionRecords().pass('client', opening), 1)).toEqual([]);
  const asking = new ConnectionRecords().open().pass('client', request('/'));
  expect(linesOf(asking, 1)).toEqual([opened, 'api → db  GET / → answer unknown']);
});

test.each([
  ['c.node.a.pod.1.container.api', true],
  ['c.host.laptop.forward', true],
  ['c.client.shoppers', true],
  ['c.actor.tester', true],
  ['c.node.a.kubelet', false],
  ['c.node.client.kubelet', false],
  ['c.apiserver.0', false],
])('the connections of %s are those of a user: %s', (address, isUser) => {
  const records = JSON.stringify(new ConnectionRecords().open().records).replaceAll(addresses.client, address);
  const log = new ConnectionLog();
  for (const [order, record] of JSON.parse(records).entries()) log.handleRecord(record, record.atMs, order);
  expect(log.connections.size).toBe(Number(isUser));
});
