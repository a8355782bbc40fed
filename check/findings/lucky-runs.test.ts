/** Tests which workloads are named for having passed by luck. */

import { expect, test } from 'vitest';
import { bedOf, lossesOf, type MadeUpLosses } from '../testing/made-up-losses.ts';
import { type ShopPart, shopOf } from '../testing/small-shop.ts';
import { describeLuckyRuns } from './lucky-runs.ts';

const clean = { 'rollout/cart': 0.2, 'pod/cart': 0 };
const unhooked = { set: { 'container.lifecycle': null } };

test.each<[Partial<ShopPart>, MadeUpLosses, string | undefined]>([
  [{}, clean, undefined],
  [unhooked, clean, 'no preStop hook'],
  [unhooked, { 'rollout/cart': 2, 'pod/cart': 0 }, 'no preStop hook'],
  [unhooked, { 'rollout/cart': 2, 'pod/cart': 2 }, undefined],
  [{ set: { 'container.readinessProbe': null } }, clean, 'no readiness probe'],
  [{ ...unhooked, facts: { onSigterm: 'exit' } }, clean, 'no preStop hook and no graceful shutdown'],
])('%j with the losses %j has %s', (part, losses, flaws) => {
  const bed = bedOf(shopOf([{ name: 'ui' }, { name: 'cart', ...part }]));
  expect(describeLuckyRuns(bed, lossesOf(bed, losses))).toEqual(
    flaws
      ? [`With ${flaws}, cart can lose a few requests when a pod is replaced, although a run lost at most one.`]
      : [],
  );
});
