/**
 * Goal: no value that a flag or a program takes makes an actor fail, or keeps a cluster busy without end.
 *
 * Method: every number and duration is found in the definitions, and a small cluster runs with its smallest and its
 * largest valid value while the steps of its actors are counted.
 */

import { afterAll, expect, test } from 'vitest';
import { componentFlags } from '../../cluster/components.ts';
import { callCounting, endCounting } from './counting-process.ts';
import type { playFlags, playPrograms } from './play-extremes.ts';

afterAll(endCounting);

test.each(Object.keys(componentFlags) as (keyof typeof componentFlags)[])('the flags of %s', async (component) => {
  expect(await callCounting<typeof playFlags>('play-extremes.ts', 'playFlags', component)).toEqual([]);
});

test('the fields of a program', async () => {
  expect(await callCounting<typeof playPrograms>('play-extremes.ts', 'playPrograms')).toEqual([]);
});
