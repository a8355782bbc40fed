/** The median of the yardstick is exact, although searches are cut off. */

import { expect, test } from 'vitest';
import { medianOf } from './main.ts';

async function measure(times: readonly number[]) {
  let spent = 0;
  const median = await medianOf(times.length, 60, async (seed, limit) => {
    const time = times[seed - 1] ?? 0;
    spent += Math.min(time, limit);
    return time <= limit ? time : Number.POSITIVE_INFINITY;
  });
  return { median, spent };
}

test('a search is cut off when it cannot change the median', async () => {
  expect(await measure([10, 30, 20, 40, 59, 5])).toEqual({ median: 25, spent: 145 });
  expect(await measure([99, 99, 99, 1, 1, 1])).toEqual({ median: Number.POSITIVE_INFINITY, spent: 180 });
});
