/** Tests of which requests count as gone wrong. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { LostRequests } from './lost-requests.ts';

function packet(what: string, kind: string, flow: string): object {
  const [from, to] = kind === 'request' ? ['client', 'server'] : ['server', 'client'];
  return {
    what,
    receiver: to,
    message: { type: 'packet.forward', from, to, body: { flow, exchange: 1, payload: { kind } } },
  };
}

test('a program that throws an exception has the requests that it had not answered', () => {
  const lost = new LostRequests();
  const records = [
    packet('message.delivered', 'request', 'answered'),
    packet('message.delivered', 'request', 'open'),
    packet('message.sent', 'response', 'answered'),
    { what: 'evidence.reported', address: 'server', evidence: { type: 'program.panicked' } },
  ];
  for (const record of records) lost.handleRecord(record as TraceRecord, 7);
  expect(lost.all).toEqual([{ key: 'open/1', server: 'server', atMs: 7, isInCrash: true }]);
});
