/** The patterns of a story's values decide in a time that grows with the length of the text. */

import { expect, test } from 'vitest';
import { valuePatterns } from './value-formats.ts';

test.each(Object.entries(valuePatterns))('%s', (_, pattern) => {
  // Regression: each part of two digits was tried in two ways, so this text took many seconds.
  expect(new RegExp(pattern).test(`${'11s'.repeat(26)}!`)).toBe(false);
});
