/** When three NATS servers give up their store. */

import { expect, test } from 'vitest';
import {
  generationFor,
  isRefilled,
  lagAfter,
  leftOutAfterMs,
  type StoreCheck,
  type StoreLag,
  type StoreReport,
} from './store-recovery.ts';

const checks = {
  well: { hasMajority: true, works: true, isCurrent: true },
  behind: { hasMajority: true, works: true, isCurrent: false },
  failing: { hasMajority: true, works: false, isCurrent: false },
  alone: { hasMajority: false, works: false, isCurrent: false },
} satisfies Record<string, Omit<StoreCheck, 'atMs'>>;

/** Returns the lag after phases, each with a check every second. */
function lagAfterAll(...phases: [keyof typeof checks, ms: number][]): StoreLag {
  const all = phases.flatMap(([name, ms]) => Array.from({ length: ms / 1000 + 1 }, () => checks[name]));
  return all.reduce<StoreLag>((before, check, i) => lagAfter(before, { ...check, atMs: i * 1000 }), {});
}

test('a server is left out when the others work without it for long, and until it has caught up', () => {
  expect(lagAfterAll(['behind', leftOutAfterMs - 1000]).isLeftOut).toBe(false);
  expect(lagAfterAll(['behind', 1000], ['alone', leftOutAfterMs], ['behind', 1000]).isLeftOut).toBe(false);
  // Its restart must not look like a repair.
  expect(lagAfterAll(['behind', leftOutAfterMs], ['alone', 2000], ['behind', 0]).isLeftOut).toBe(true);
  expect(lagAfterAll(['behind', leftOutAfterMs], ['well', 0]).isLeftOut).toBeUndefined();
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
