/** How thoroughly a fix is verified before it is offered. */

import { expect, test } from 'vitest';
import { TrialPlayer } from '../../lab/trial/trial-player.ts';
import { checkHere, shopOf } from '../testing/small-shop.ts';

test('a fix is verified with two further seeds', async () => {
  const player = new TrialPlayer();
  const seeds = new Set<number>();
  await checkHere({
    ...shopOf([{ name: 'ui', set: { 'spec.replicas': 1 } }]),
    cluster: { nodes: 3, zones: 1 },
    seed: 7,
    play: async (job, seed) => {
      seeds.add(seed);
      return player.play(job, seed);
    },
  });
  expect([...seeds].sort()).toEqual([7, 8, 9]);
});
