/** A comparison of two versions repeats only what looks too costly, and counts every round. */

import { expect, test } from 'vitest';
import { isWithinBound, meansOf } from './rounds.ts';

test.each([
  [[105], { ours: 105 }, true],
  [[110], { ours: 110 }, true],
  [[120, 90], { ours: 105, firstRatio: 1.2 }, true],
  [[111, 111, 111], { ours: 111, firstRatio: 1.11 }, false],
  [[150, 120, 120], { ours: 130, firstRatio: 1.5 }, false],
])('rounds that cost %j against 100 give %j', async (costs, expected, isPassed) => {
  const left = [...costs];
  const means = await meansOf(async () => ({ ours: { cpu: Number(left.shift()) }, theirs: { cpu: 100 } }));
  expect(means).toEqual([{ name: 'cpu', theirs: 100, ...expected }]);
  expect(means.every(isWithinBound)).toBe(isPassed);
});

test.each([
  [
    { cpu: 1, memory: 2 },
    { cpu: 1, memory: 1 },
  ],
  [{ cpu: 1, memory: 1 }, { cpu: 1 }],
  [{ cpu: 1 }, { cpu: 1, memory: 1 }],
])('%j against %j is repeated, and fails for its memory', async (ours, theirs) => {
  const means = await meansOf(async () => ({ ours, theirs }));
  expect(means.map(isWithinBound)).toEqual([true, false]);
  expect(means[0]?.firstRatio).toBe(1);
});
