/** Goal: a busy machine gives a controller more time, not less. */

import { expect, test } from 'vitest';
import { PacedClock } from './paced-clock.ts';

test.each([
  ['a cluster that keeps its pace', 200, 20, 20],
  ['a cluster that is behind', 50, 20, 5],
  ['a cluster that catches up', 2_000, 20, 20],
  ['a process that got no processor time', 10_000, 1_000, 60],
])('%s', (_, clusterMs, realMs, countedMs) => {
  let cluster = 0;
  let real = 0;
  const clock = new PacedClock({ now: () => cluster }, 10, { now: () => real });
  for (const looks of [1, 2, 3]) {
    cluster += clusterMs;
    real += realMs;
    expect(clock.now()).toBe(looks * countedMs);
  }
});
