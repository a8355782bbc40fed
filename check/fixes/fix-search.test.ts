/** Tests the search for fixes with made-up losses. */

import { expect, test } from 'vitest';
import { keyOf, playedScenarios } from '../scenarios/scenario-player.ts';
import { bedOf, lossesOf, type MadeUpLosses } from '../testing/made-up-losses.ts';
import { claimOf, type ShopPart, shopOf, withDisk } from '../testing/small-shop.ts';
import { FixSearch, type LossSource } from './fix-search.ts';

/** The losses with the changes whose titles have some words, and with a seed. */
type World = (has: (words: string) => boolean, seed: number) => MadeUpLosses;

async function search(part: Partial<ShopPart>, world: World, more: object[] = []) {
  const player: LossSource = {
    beginStage() {},
    async measure(bed, seed, isWanted = () => true) {
      const wanted = playedScenarios.flatMap((scenario) =>
        bed.workloads.filter((one) => isWanted(scenario, one, [])).map((one) => keyOf(scenario, one)),
      );
      const given = world((words) => bed.changes.some(({ title }) => title.includes(words)), seed);
      return lossesOf(bed, Object.fromEntries(wanted.map((key) => [key, given[key] ?? 0])));
    },
  };
  const bed = bedOf(shopOf([{ name: 'ui', ...part }], more));
  const losses = lossesOf(
    bed,
    world(() => false, 7),
  );
  const fix = (await new FixSearch(bed, player, 7, { kind: losses, harsh: losses }).search()).get('ui');
  return fix && { ...fix, titles: fix.changes.map(({ title }) => title) };
}

const bare = { set: { 'spec.replicas': 1, 'container.readinessProbe': null, 'container.lifecycle': null } };

test('it keeps the remedies without which the loss comes back, and always the hook', async () => {
  expect(await search(bare, (has) => ({ 'rollout/ui': has('probe') ? 0 : 9 }))).toMatchObject({
    titles: ['a readiness probe', 'a preStop hook'],
    isReplicaUseless: true,
  });
});

test('a choice that fails with a further seed is tried again with all remedies', async () => {
  const fix = await search(bare, (has, seed) => ({ 'rollout/ui': has(seed === 9 ? 'replica' : 'probe') ? 0 : 9 }));
  expect(fix?.titles).toEqual(['a second replica', 'a readiness probe', 'a preStop hook']);
});

test('nothing is offered that fails with a further seed', async () => {
  expect(await search(bare, (has, seed) => ({ 'rollout/ui': has('probe') && seed !== 8 ? 0 : 9 }))).toBeUndefined();
});

test('nothing is offered that makes another scenario worse', async () => {
  const world: World = (has) => (has('probe') ? { 'drain/ui': { isUnfinished: true } } : { 'rollout/ui': 9 });
  expect(await search(bare, world)).toBeUndefined();
});

test('a second replica does not excuse a maxUnavailable that allows a gap', async () => {
  const set = { 'spec.replicas': 1, 'spec.strategy': { rollingUpdate: { maxUnavailable: 1 } } };
  const fix = await search({ set }, (has) => ({
    'rollout/ui': has('replica') || has('new pod first') ? 0 : 9,
    'pod/ui': has('replica') ? 0 : 9,
  }));
  expect(fix?.titles).toEqual(['a second replica', 'a rollout that starts a new pod first']);
  expect(fix?.forRollout).toMatchObject([{ path: ['spec', 'strategy', 'rollingUpdate', 'maxUnavailable'], value: 0 }]);
});

test('a rollout that hangs on a disk gets Recreate, even if a hook seems to help', async () => {
  const world: World = (has) => ({ 'rollout/ui': has('Recreate') ? 8 : has('preStop') ? 0 : { isUnfinished: true } });
  expect(await search({ set: { ...bare.set, ...withDisk } }, world, [claimOf()])).toMatchObject({
    titles: ['the strategy Recreate'],
    remainingLoss: 8,
  });
});
