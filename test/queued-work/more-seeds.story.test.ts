/** Plays more seeds of the work that queues on full nodes. */

import { expect, test } from 'vitest';
import { sample } from '../sample.ts';
import { checkQueuedWork } from './properties.ts';

const seeds = Array.from({ length: 60 }, (_, i) => 5 + i);

test.each(sample(seeds))('work that fits in turn completes, with seed %i', (seed) => {
  expect(() => checkQueuedWork(seed)).not.toThrow();
});
