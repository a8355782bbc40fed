/** Tests of the creation of pods by controllers. */

import { expect, test } from 'vitest';
import { nextBatch } from './pod-control.ts';

test('pods are created in growing batches: 1, 2, 4, 8, and the rest', () => {
  const batches: number[] = [];
  for (let remaining = 20, last = 0; remaining > 0; remaining -= last) {
    last = nextBatch(last, remaining);
    batches.push(last);
  }
  expect(batches).toEqual([1, 2, 4, 8, 5]);
});
