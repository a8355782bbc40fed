/** The IDs of a rule's actions are written as ranges, and read back. */

import { expect, test } from 'vitest';
import { formatRanges, isAmong } from './client-rules.ts';

test.each<[number[], string]>([
  [[], '0'],
  [[1], '1'],
  [[1, 2], '1-2'],
  [[1, 3], '1,3'],
  [[3, 7, 8, 9, 11], '3,7-9,11'],
])('%j is %s', (ids, text) => {
  expect(formatRanges(ids)).toBe(text);
  expect(Array.from({ length: 12 }, (_, i) => i + 1).filter((id) => isAmong(id, text))).toEqual(ids);
});
