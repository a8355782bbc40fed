/**
 * Goal: the cost of a write grows with the size of the object, and no faster.
 *
 * Method: all values of a ConfigMap are changed through the gateway. The operations are counted for 250 keys, and for
 * four times as many.
 */

import { afterAll, expect, test } from 'vitest';
import { callCounting, endCounting } from './counting-process.ts';
import type { playWrites, WriteKind } from './play-writes.ts';

afterAll(endCounting);

const kinds: readonly WriteKind[] = [
  'a server-side apply',
  'a server-side apply of YAML',
  'an update',
  'a merge patch',
  'a strategic merge patch',
];

test.each(kinds)('%s with four times as many keys costs at most eight times as much', async (kind) => {
  expect(await callCounting<typeof playWrites>('play-writes.ts', 'playWrites', kind, 250, 1_000)).toEqual([]);
});
