/** Which closes of a server count as its answer to a quiet client. */

import { expect, test } from 'vitest';
import type { Message } from '../../../protocol/message.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { IdleCloses } from './idle-closes.ts';

const packetOf = (payload: object, flow = 'a') => ({ flow, origin: 'client', payload }) as Packet;
const sent = (from: string, payload: object) => ({ type: 'packet.forward', from, body: packetOf(payload) }) as Message;
const ended = (flow: string) => ({ type: 'connections.ended', from: 'server', body: { flow } }) as Message;
const data = { kind: 'data', text: 'x' };
const end = { kind: 'data', text: '', isLast: true };

test.each<[string, object[], Message, number, boolean]>([
  ["the end of the server's data", [data], sent('server', end), 5000, true],
  ['a connection that is ended after a request', [{ kind: 'request' }], ended('a'), 900, true],
  ['a close that comes too soon', [data], ended('a'), 899, false],
  ["the end of the client's data", [data], sent('client', end), 5000, false],
  ['an end with an answer', [data], sent('server', { ...end, text: 'late' }), 5000, false],
  ['an answer', [data], sent('server', data), 5000, false],
  ['a close after that of the client', [data, end], sent('server', end), 5000, false],
  ['the close of another connection', [data], ended('b'), 5000, false],
])('%s', (_, arrivals, message, afterMs, counts) => {
  const closes = new IdleCloses();
  for (const payload of arrivals) closes.addArrival(packetOf(payload), 100);
  closes.addSent(message, 'api', 100 + afterMs);
  expect(closes.all).toEqual(counts ? [{ workload: 'api', afterMs }] : []);
});

test('the first close of each whole second is kept', () => {
  const closes = new IdleCloses();
  for (const atMs of [5001, 5200, 8000]) {
    closes.addArrival(packetOf(data), 0);
    closes.addSent(ended('a'), 'api', atMs);
  }
  expect(closes.all.map(({ afterMs }) => afterMs)).toEqual([5001, 8000]);
});
