/** Pending requests stay in order whatever is removed, and removing one costs the same however many there are. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type PendingRequest, PendingRequests } from './pending-requests.ts';

const request = (number: number) => ({ number }) as PendingRequest;

it('returns what is left, the oldest first', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(fc.constant('add'), fc.constant('skip'), fc.nat(60)), { maxLength: 200 }),
      (steps) => {
        let requests: PendingRequests | undefined;
        const expected = new Map<number, PendingRequest>();
        let last = 7;
        for (const step of steps) {
          if (typeof step === 'string') {
            last += step === 'skip' ? 3 : 1;
            const added = request(last);
            if (requests === undefined) requests = new PendingRequests(added);
            else requests.add(added);
            expected.set(last, added);
          } else {
            expect(requests?.get(last - step)).toBe(expected.get(last - step));
            expect(requests?.remove(last - step)).toBe(expected.get(last - step));
            expected.delete(last - step);
          }
          expect(requests?.values() ?? []).toEqual([...expected.values()]);
          expect(requests?.isEmpty ?? true).toBe(expected.size === 0);
          if (expected.size === 0) requests = undefined;
        }
      },
    ),
  );
});

// If each removal looked through the list, this would take many minutes.
it('removes half a million requests, the newest first and then the oldest first', () => {
  const requests = new PendingRequests(request(1));
  const count = 500_000;
  for (let i = 2; i <= count; i++) requests.add(request(i));
  for (let i = count; i > count / 2; i--) requests.remove(i);
  expect(requests.values()).toHaveLength(count / 2);
  for (let i = 1; i <= count / 2; i++) requests.remove(i);
  expect(requests.values()).toEqual([]);
});
