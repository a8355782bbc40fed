/**
 * Goal: no value that a flag or a program takes makes an actor fail, or keeps a cluster busy without end.
 *
 * Method: every number and duration is found in the definitions, and a small cluster runs with its smallest and its
 * largest valid value while the steps of its actors are counted.
 */

import { afterAll, expect, test } from 'vitest';
import { componentFlags } from '../../cluster/components.ts';
import { sample } from '../sample.ts';
import { callCounting, endCounting } from './counting-process.ts';
import { type playFlags, type playProgramField, programPlaces } from './play-extremes.ts';

afterAll(endCounting);

const components = Object.keys(componentFlags) as (keyof typeof componentFlags)[];

test.each(sample(components))('the flags of %s', async (component) => {
  expect(await callCounting<typeof playFlags>('play-extremes.ts', 'playFlags', component)).toEqual([]);
});

const fields = new Set(programPlaces.map(([[field]]) => String(field)));

test.each(sample([...fields]))("a program's %s", async (field) => {
  expect(await callCounting<typeof playProgramField>('play-extremes.ts', 'playProgramField', field)).toEqual([]);
});
