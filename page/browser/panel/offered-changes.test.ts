/** Tests of the change that the form of a what-if begins with. */

import { expect, test } from 'vitest';
import { firstOffer, type OfferedChange } from './offered-changes.ts';

const offered: OfferedChange[] = [
  { group: '', name: 'crash', change: { fault: 'crash: node-1' } },
  { group: '', name: 'without another fault', change: { without: true, atMs: 5000 } },
  { group: '', name: 'without the trigger', change: { without: true, atMs: 12_639 } },
];

test('a failed run is first offered without its trigger', () => {
  expect([firstOffer(offered, [12_638.7]).name, firstOffer(offered, []).name]).toEqual([
    'without the trigger',
    'crash',
  ]);
});
