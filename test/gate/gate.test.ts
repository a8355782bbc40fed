/** The gate runs what a change can break. Its sample of the rest can be repeated, and reaches every test over many commits. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesLeftOut, sample } from '../sample.ts';
import { affectedBy, longCases, longFiles } from './long-tests.ts';

const items = Array.from({ length: 24 }, (_, i) => i);
const seeds = Array.from({ length: 100 }, (_, i) => `commit-${i}`);

test('a seed always draws the same few items, in their order', () => {
  const drawn = sample('outages', items, 'a', []);
  expect(drawn.length).toBeGreaterThan(0);
  expect(drawn.length).toBeLessThan(items.length);
  expect(sample('outages', items, 'a', [])).toEqual(drawn.toSorted((a, b) => a - b));
});

test('every item and every long file is drawn by some seed', () => {
  expect(new Set(seeds.flatMap((seed) => sample('outages', items, seed, []))).size).toBe(items.length);
  const leftOut = seeds.map((seed) => filesLeftOut([], seed));
  expect(leftOut[0]?.length).toBeGreaterThan(0);
  expect(leftOut.reduce((never, files) => never.filter((file) => files.includes(file)))).toEqual([]);
});

test.each([
  ['check/update/waves.ts', 'check/update/check-update.story.test.ts'],
  ['check/update/waves.ts', 'check/check-application.story.test.ts'],
  ['check/update/waves.ts', 'test/check/check-command.story.test.ts'],
  ['cluster/extensions/go/kernel/descriptors.ts', 'test/go/files.live.test.ts'],
  ['cli/up.ts', 'test/live.live.test.ts'],
  ['test/site.live.test.ts', 'test/site.live.test.ts'],
])('after a change to %s, no seed leaves out %s', (changed, file) => {
  const isLeftOut = (affected: string[]) => seeds.some((seed) => filesLeftOut(affected, seed).includes(file));
  expect(isLeftOut([])).toBe(true);
  expect(isLeftOut(affectedBy([changed]))).toBe(false);
});

test('a list of cases is played whole after a change to its folder, and the others stay a sample', () => {
  const affected = affectedBy(['replay/why/proof.ts']);
  expect(sample('drawn causes', items, 'a', affected)).toEqual(items);
  expect(sample('outages', items, 'a', affected)).toEqual(sample('outages', items, 'a', []));
});

test.each(['check/README.md', 'check/report/base.test.ts', 'checkout/a.ts', 'test/tidy/rules.ts'])(
  '%s affects no long test',
  (changed) => {
    expect(affectedBy([changed])).toEqual([]);
  },
);

const files = Object.values(longFiles).flatMap((set) => Object.entries<string[]>(set));

test('the long files exist, and so does what they test', () => {
  const paths = [...files, ...Object.values(longCases)].flat(2);
  expect(paths.filter((path) => !existsSync(join(import.meta.dirname, '../..', path)))).toEqual([]);
});

test('each long file in test/ says what it tests', () => {
  expect(files.filter(([file, tested]) => file.startsWith('test/') && tested.length === 0)).toEqual([]);
});
