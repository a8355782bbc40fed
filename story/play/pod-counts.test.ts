/** The comparison of two counts of running pods. */

import { expect, test } from 'vitest';
import { bySecond, matchingShare, type PodCountSample } from './pod-counts.ts';

const counts = (...pairs: [second: number, pods: number][]): PodCountSample[] =>
  pairs.map(([second, pods]) => ({ atMs: second * 1000, pods }));
const span = { fromMs: 0, toMs: 100_000 };

test('each second has a lowest and a highest count', () => {
  expect(bySecond(counts([0, 1], [1.5, 4], [1.7, 2], [3, 0]), 0, 4000)).toEqual([
    { low: 1, high: 1 },
    { low: 1, high: 4 },
    { low: 2, high: 2 },
    { low: 0, high: 0 },
  ]);
});

test('two counts match if one is slightly later, but not if it is much later', () => {
  const recorded = counts([10, 5], [50, 0]);
  expect(matchingShare(counts([12, 5], [53, 0]), recorded, { ...span, lagMs: 5000 })).toBe(1);
  expect(matchingShare(counts([12, 5], [53, 0]), recorded, { ...span, lagMs: 0 })).toBe(0.95);
  expect(matchingShare([], recorded, { ...span, lagMs: 5000 })).toBe(0.7);
  // Regression: it was 0.96, since a run that was late at the very beginning matched nothing.
  expect(matchingShare(counts([4, 5]), counts([0, 5]), { ...span, lagMs: 5000 })).toBe(1);
});
