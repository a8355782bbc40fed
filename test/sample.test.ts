/** The gate's sample can be repeated, and reaches every test over many commits. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesLeftOut, longFiles, sample } from './sample.ts';

const items = Array.from({ length: 24 }, (_, i) => i);
const seeds = Array.from({ length: 100 }, (_, i) => `commit-${i}`);

test('a seed always draws the same few items, in their order', () => {
  const drawn = sample('outages', items, 'a');
  expect(drawn.length).toBeGreaterThan(0);
  expect(drawn.length).toBeLessThan(items.length);
  expect(sample('outages', items, 'a')).toEqual(drawn.toSorted((a, b) => a - b));
});

test('every item and every long file is drawn by some seed', () => {
  expect(new Set(seeds.flatMap((seed) => sample('outages', items, seed))).size).toBe(items.length);
  const leftOut = seeds.map((seed) => filesLeftOut(seed));
  expect(leftOut[0]?.length).toBeGreaterThan(0);
  expect(leftOut.reduce((never, files) => never.filter((file) => files.includes(file)))).toEqual([]);
});

test('the long files exist', () => {
  const files = Object.values(longFiles).flat();
  expect(files.filter((file) => !existsSync(join(import.meta.dirname, '..', file)))).toEqual([]);
});
