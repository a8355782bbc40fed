/** When three NATS servers give up their store. */

import { expect, test } from 'vitest';
import { seedOf, splitRandom } from '../../engine/hash/random.ts';
import {
  conditionAfter,
  generationFor,
  isRefilled,
  leftOutAfterMs,
  type StoreCheck,
  type StoreCondition,
  type StoreReport,
  stuckAfterMs,
  uncheckedStore,
} from './store-recovery.ts';

const checks = {
  well: { hasMajority: true, works: true, isCurrent: true },
  behind: { hasMajority: true, works: true, isCurrent: false },
  failing: { hasMajority: true, works: false, isCurrent: false },
  alone: { hasMajority: false, works: false, isCurrent: false },
} satisfies Record<string, Omit<StoreCheck, 'atMs'>>;

/** Returns the condition after phases, each with a check every second. */
function conditionAfterAll(...phases: [keyof typeof checks, ms: number][]): StoreCondition {
  const all = phases.flatMap(([name, ms]) => Array.from({ length: ms / 1000 + 1 }, () => checks[name]));
  return all.reduce((before, check, i) => conditionAfter(before, { ...check, atMs: i * 1000 }), uncheckedStore);
}

test('a store is stuck only when a majority has run for long without it', () => {
  const almost = stuckAfterMs - 1000;
  expect(conditionAfterAll(['failing', stuckAfterMs]).state).toBe('stuck');
  expect(conditionAfterAll(['alone', 10 * stuckAfterMs], ['failing', almost]).state).toBe('waits');
  for (const between of ['well', 'alone'] as const)
    expect(conditionAfterAll(['failing', almost], [between, 0], ['failing', almost]).state).toBe('waits');
});

test('a server is left out when the others work without it for long, and until it has caught up', () => {
  expect(conditionAfterAll(['behind', leftOutAfterMs - 1000]).isLeftOut).toBe(false);
  expect(conditionAfterAll(['behind', 1000], ['alone', leftOutAfterMs], ['behind', 1000]).isLeftOut).toBe(false);
  // Its restart must not look like a repair.
  expect(conditionAfterAll(['behind', leftOutAfterMs], ['alone', 2000], ['behind', 0]).isLeftOut).toBe(true);
  expect(conditionAfterAll(['behind', leftOutAfterMs], ['well', 0]).isLeftOut).toBeUndefined();
});

const report = (state: StoreReport['state'], generation = 0): StoreReport => ({ state, generation });
const emptied: StoreReport = { ...report('works'), isEmptied: true };

test.each([
  ['two that are stuck begin a generation', report('stuck'), [report('stuck')], 1],
  ['also while the third waits', report('stuck', 4), [report('stuck', 4), report('waits', 4)], 5],
  ['one alone does not', report('stuck'), [], 0],
  ['nor beside one that still waits', report('stuck'), [report('waits')], 0],
  ['nor while the store works for the third', report('stuck'), [report('stuck'), report('works')], 0],
  ['one of an earlier generation is no witness', report('stuck', 2), [report('stuck', 1)], 2],
  ['two that have lost their stores begin one at once', emptied, [emptied, report('works')], 1],
  ['one that has lost its store is filled', emptied, [report('waits')], 0],
  ['a later generation is followed', report('works', 1), [report('waits', 3), report('stuck', 1)], 3],
])('%s', (_, own, peers, generation) => {
  expect(generationFor(own, peers)).toBe(generation);
});

test('an emptied store counts as filled only beside one of its generation that was not', () => {
  const isFilled = (name: keyof typeof checks, ...peers: StoreReport[]) =>
    isRefilled(emptied, { ...checks[name], atMs: 0 }, peers);
  expect(isFilled('well', report('works'))).toBe(true);
  expect([
    isFilled('behind', report('works')),
    isFilled('well'),
    isFilled('well', emptied, report('works', 1)),
  ]).toEqual([false, false, false]);
});

test('servers that lose their power in any order end in one generation, and give up no store that works', () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = splitRandom(seedOf(String(seed)), 1, 0, 0);
    const servers = [0, 1, 2].map(() => ({ isUp: true, generation: 0, condition: uncheckedStore }));
    const damaged = new Set<number>();
    const reportOf = ({ generation, condition }: (typeof servers)[number]) => ({ generation, state: condition.state });
    for (let second = 0; second < 600; second++) {
      const server = servers[random.below(3)] as (typeof servers)[number];
      if (second < 400 && random.below(20) === 0) {
        Object.assign(server, { isUp: !server.isUp, condition: uncheckedStore });
        if (random.below(3) === 0) damaged.add(server.generation);
      }
      if (second >= 400) server.isUp = true;
      if (!server.isUp) continue;
      const peers = servers.filter((one) => one !== server && one.isUp);
      const hasMajority = peers.some((one) => one.generation === server.generation);
      const works = hasMajority && !damaged.has(server.generation);
      server.condition = conditionAfter(server.condition, {
        atMs: second * 1000,
        hasMajority,
        works,
        isCurrent: works,
      });
      const generation = generationFor(reportOf(server), peers.map(reportOf));
      if (generation === server.generation) continue;
      expect(damaged, `seed ${seed}`).toContain(generation - 1);
      Object.assign(server, { generation, condition: uncheckedStore });
    }
    const generation = servers[0]?.generation;
    expect(servers.map(reportOf), `seed ${seed}`).toEqual(Array(3).fill({ generation, state: 'works' }));
  }
});
