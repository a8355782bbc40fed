/** Tests of the comparison of clocks: the uncertainty holds, however long the messages take. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeOffset, offsetOf } from './clock-offset.ts';
import { relativeClocks } from './query-hosts.ts';

test('the true offset is within the uncertainty, however long either way took', async () => {
  const ms = fc.double({ min: 0, max: 5_000, noNaN: true });
  await fc.assert(
    fc.property(fc.double({ min: -1e7, max: 1e7, noNaN: true }), ms, ms, ms, (trueOffset, there, inside, back) => {
      const askedAt = 1e12;
      const receivedAt = askedAt + there + trueOffset;
      const exchange = { askedAt, receivedAt, sentAt: receivedAt + inside, tookMs: there + inside + back };
      const { offsetMs, uncertaintyMs, roundTripMs } = offsetOf(exchange);
      expect(Math.abs(offsetMs - trueOffset)).toBeLessThanOrEqual(uncertaintyMs);
      expect(roundTripMs).toBeCloseTo(there + back, 1);
    }),
  );
});

test.each([
  [{ offsetMs: 0.34, uncertaintyMs: 1.2 }, '+0.3±1.2ms'],
  [{ offsetMs: -612.4, uncertaintyMs: 1.2 }, '-612±1.2ms'],
])('%j is formatted as %s', (offset, text) => {
  expect(describeOffset(offset)).toBe(text);
});

test("clock offsets are relative to the common median, whatever the caller's clock says", () => {
  const called = [100, 101, 900].map((offsetMs, i) => ({
    name: `h${i}`,
    clock: { offsetMs, uncertaintyMs: 1, roundTripMs: 1 },
  }));
  expect([...relativeClocks(called as never)].map(([name, { offsetMs }]) => [name, offsetMs])).toEqual([
    ['h0', -1],
    ['h1', 0],
    ['h2', 799],
  ]);
});
