/** Tests how the results of several conditions are combined. */

import { expect, test } from 'vitest';
import { combineResults } from './condition-result.ts';

test.each([
  [[false], false, '0'],
  [[true, true], true, '0; 1'],
  [[true, false, false], false, '1; 2'],
])('of the results %j, all must hold, and those that do not are described', (results, holds, seen) => {
  expect(combineResults(results.map((one, i) => ({ holds: one, seen: String(i) })))).toEqual({ holds, seen });
});
