/**
 * Goal: on full nodes without faults, work that fits in turn completes, no kubelet refuses a pod that the scheduler has
 * placed, and no controller makes more pods than it needs.
 *
 * Method: a seed draws Jobs, a CronJob and a rollout, with priorities, host ports and sidecars.
 */

import { expect, test } from 'vitest';
import { checkQueuedWork } from './properties.ts';

test.each([1, 2, 3, 4])('work waits for room and then completes, with seed %i', (seed) => {
  expect(checkQueuedWork(seed)).toBeGreaterThan(0);
});
