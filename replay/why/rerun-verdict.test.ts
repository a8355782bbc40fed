/** A rerun proves a cause only if the failures are gone beyond chance. */

import { expect, test } from 'vitest';
import { judgeIncident } from './rerun-verdict.ts';

test.each([
  [100, 100, 20, 'fixed'],
  [100, 100, 50, 'partial'],
  [100, 100, 90, 'failing'],
  [4, 4, 1, 'failing'],
  [10, 110, 10, 'unknown'],
  [10, 110, 0, 'fixed'],
])('an incident with %i of %i failures, of which a rerun has %i, is %s', (count, failedWith, failedWithout, result) => {
  expect(judgeIncident(count, failedWith, failedWithout)).toBe(result);
});
