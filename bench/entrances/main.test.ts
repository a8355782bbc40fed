/** Which entrances the benchmark measures, and when it fails. */

import { expect, test } from 'vitest';
import { chooseEntrances, yardstick } from './entrances.ts';
import { exceededBounds } from './main.ts';

const costsOf = (small: number, large: number, peakMiB = 200) => ({
  small: { seconds: small, peakMiB: 100 },
  large: { seconds: large, peakMiB },
});

test('an entrance is measured after the yardstick and after those that write its input', () => {
  expect(chooseEntrances(/diff/)).toEqual([yardstick, 'run --record', 'trace whatif', 'trace diff']);
});

test.each([
  { runsMax: 5, costs: costsOf(5, 50, 1024), exceeded: [] },
  { runsMax: 5, costs: costsOf(6, 51, 1025), exceeded: ['over 5 runs', 'over 1024 MiB'] },
  { runsMax: undefined, costs: costsOf(6, 61, 2000), exceeded: ['grows more than 10 ×'] },
])('the bounds that an entrance exceeds: $exceeded', ({ runsMax, costs, exceeded }) => {
  expect(exceededBounds({ line: '', ...(runsMax && { runsMax }) }, costs, costsOf(2, 10))).toEqual(exceeded);
});
