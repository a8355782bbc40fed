/**
 * Goal: Ingresses and their like cost no more than their number.
 *
 * Method: objects are created and deleted one by one beside an ingress controller that gets requests. V8 counts how often
 * each block of code runs for some of them, and for five times as many.
 */

import { afterAll, expect, test } from 'vitest';
import { sample } from '../sample.ts';
import { callCounting, endCounting } from './counting-process.ts';
import type { ManyObjects, playMany } from './play-many.ts';

afterAll(endCounting);

const kinds: readonly ManyObjects[] = [
  'Ingresses',
  'HTTPRoutes',
  'Gateways',
  'Services',
  'NetworkPolicies',
  'EndpointSlices',
];

test.each(sample(kinds))('five times as many %s cost at most ten times as much', async (kind) => {
  expect(await callCounting<typeof playMany>('play-many.ts', 'playMany', kind, 50, 250)).toEqual([]);
});
