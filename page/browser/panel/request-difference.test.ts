/** Tests what is said of a run with a change, beside the run as it was. */

import { expect, test } from 'vitest';
import { describeDifference, joinParts, requestsFrom } from './request-difference.ts';

const parts = [
  [5, 0],
  [3, 2],
  [4, 1],
] as const;

test('requests count from the moment of the change on', () => {
  expect(requestsFrom(1500, { parts: [...parts], partMs: 1000 })).toEqual({ all: 10, failed: 3 });
});

test('a curve with fewer steps has the same requests', () => {
  expect(joinParts({ parts: [...parts], partMs: 1000 }, 2)).toEqual({
    parts: [
      [8, 2],
      [4, 1],
    ],
    partMs: 2000,
  });
});

test.each([
  [
    412,
    12,
    3,
    '--set kube-controller-manager.node-monitor-grace-period=20s',
    'With node-monitor-grace-period=20s 12 of 4,310 requests fail; in the original run 412 did.',
  ],
  [0, 1, 3, '--fault crash: { node: node-2 }', '1 of 4,310 requests fails; in the original run none did.'],
  [7, 7, 0, '--without-fault', '7 of 4,310 requests fail, the same as in the original run.'],
])('%i failed before and %i do now', (before, after, moved, option, text) => {
  const sumOf = (failed: number) => ({ all: 4310, failed });
  expect(describeDifference({ before: sumOf(before), after: sumOf(after), moved, option })).toBe(text);
});

test('without requests it says how much else is different', () => {
  const none = { all: 0, failed: 0 };
  const option = '--without-fault';
  expect(describeDifference({ before: none, after: none, moved: 0, option })).toBe('Nothing is different.');
  expect(describeDifference({ before: none, after: none, moved: 1, option })).toContain('One thing happens');
});
