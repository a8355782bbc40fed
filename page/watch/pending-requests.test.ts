/** Tests of open requests, above all of several on one connection. */

import { expect, test } from 'vitest';
import { PendingRequests, type RequestId } from './pending-requests.ts';

const [first, second, third] = [1, 2, 3].map((exchange) => ({ flow: 'a', exchange })) as [
  RequestId,
  RequestId,
  RequestId,
];

function openAll(): PendingRequests<RequestId> {
  const open = new PendingRequests<RequestId>();
  for (const request of [first, second, third]) open.add(request);
  return open;
}

test.each([[[first, second, third]], [[third, first, second]], [[second, third, first]]])(
  'the requests of one connection are answered once each, in any order: %j',
  (answered) => {
    const open = openAll();
    for (const [i, request] of answered.entries()) {
      expect(open.take({ ...request })).toBe(request);
      expect(open.take(request)).toBeUndefined();
      expect(new Set(open.all())).toEqual(new Set(answered.slice(i + 1)));
    }
  },
);

test('the opening of a connection is not one of its requests', () => {
  expect(openAll().find({ flow: 'a' })).toBeUndefined();
});

test('a request counts as given up even if it is not open', () => {
  const open = openAll();
  open.take(first);
  expect([open.giveUp(first), open.giveUp(second)]).toEqual([undefined, second]);
  expect([first, second, third].map((request) => open.isGivenUp(request))).toEqual([true, true, false]);
  expect(open.lastOn('a')).toBe(third);
});
