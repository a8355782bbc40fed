import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { clearExpiry, emptyLeaseExpiry, nextExpiry, setExpiry, takeExpired } from './lease-expiry.ts';

test('leases expire in order of their times', () => {
  const clock = emptyLeaseExpiry();
  setExpiry(clock, 1, 300);
  expect(setExpiry(clock, 2, 100)).toBe(true);
  expect(setExpiry(clock, 3, 200)).toBe(false);
  expect(nextExpiry(clock)).toBe(100);
  expect(takeExpired(clock, 200, 10)).toEqual([2, 3]);
  expect(nextExpiry(clock)).toBe(300);
});

test('a renewed lease expires only at its new time', () => {
  const clock = emptyLeaseExpiry();
  setExpiry(clock, 1, 100);
  setExpiry(clock, 1, 400);
  expect(takeExpired(clock, 399, 10)).toEqual([]);
  expect(takeExpired(clock, 400, 10)).toEqual([1]);
});

test('a revocation that is not applied is proposed again after three seconds', () => {
  const clock = emptyLeaseExpiry();
  setExpiry(clock, 1, 100);
  expect(takeExpired(clock, 100, 10)).toEqual([1]);
  expect(takeExpired(clock, 3_099, 10)).toEqual([]);
  expect(takeExpired(clock, 3_100, 10)).toEqual([1]);
  clearExpiry(clock, 1);
  expect(nextExpiry(clock)).toBeUndefined();
});

test('the expiry times agree with a simple table, whatever is set and cleared', async () => {
  const step = fc.record({ id: fc.nat(5), at: fc.option(fc.nat(50)) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), fc.nat(50), (steps, now) => {
      const clock = emptyLeaseExpiry();
      const model = new Map<number, number>();
      for (const { id, at } of steps) {
        if (at === null) {
          clearExpiry(clock, id);
          model.delete(id);
        } else {
          setExpiry(clock, id, at);
          model.set(id, at);
        }
      }
      expect(nextExpiry(clock)).toBe(model.size === 0 ? undefined : Math.min(...model.values()));
      const over = [...model].filter(([, at]) => at <= now).map(([id]) => id);
      expect(takeExpired(clock, now, 100).sort()).toEqual(over.sort());
    }),
  );
});
