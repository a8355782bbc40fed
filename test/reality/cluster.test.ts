/** Holds Troupe against what the same stories have lost on a whole real cluster. */

import { expect, test } from 'vitest';
import { type ClusterFigures, clusterStories, type MeasuredRange, simulateCluster } from './cluster/stories.ts';
import { readMeasured } from './measured.ts';

const measured = readMeasured<ClusterFigures>();

/** Each flow of the stories sends this many requests in a second. */
const requestsPerSecond = 25;

/** The flows in which Troupe is known to be wrong. `docs/concepts/fidelity.md` says why. */
const knownDifferences: Record<string, readonly string[]> = {
  'cluster: rollout, two-replicas': ['kept'],
};

/** Returns whether two ranges agree on whether requests are lost, and are at most 25 % or one second apart. */
function agree([realLeast, realMost]: MeasuredRange, [least, most]: MeasuredRange): boolean {
  if ((realLeast > 0 && most === 0) || (least > 0 && realMost === 0)) return false;
  const margin = (count: number) => Math.max(count / 4, requestsPerSecond);
  return least <= realMost + margin(realMost) && most >= realLeast - margin(realLeast);
}

test.each(clusterStories())('Troupe loses as many requests as the real one, except where known: $name', (story) => {
  const real = measured[story.name]?.failed;
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- cluster --keep');
  const ours = simulateCluster(story);
  expect(Object.keys(ours)).toEqual(Object.keys(real));
  const differing = Object.entries(real).flatMap(([flow, range]) => (agree(range, ours[flow] ?? [0, 0]) ? [] : flow));
  expect(differing, JSON.stringify({ real, ours })).toEqual(knownDifferences[story.name] ?? []);
});
