import { expect, test } from 'vitest';
import { type ComparedLab, type Comparison, compareLabs, effectOf } from './comparison.ts';
import { trialThatLost, trialWith } from './testing/made-up-trials.ts';
import { chooseMeasure, findWinner } from './winner.ts';

/** How hard each seed is. The difference between labs is small beside it. */
const hardness = (seed: number) => 100 + ((seed * 37) % 200);

function lab(name: string, lostOf: (seed: number) => number, seeds = 40): ComparedLab {
  return { name, trials: Array.from({ length: seeds }, (_, i) => trialThatLost(i + 1, lostOf(i + 1))) };
}

function measureOf({ measures }: Comparison, name: string) {
  const found = measures.find((one) => one.name === name);
  if (found === undefined) throw new Error(`no measure ${name}`);
  return found;
}

test('pairs of seeds show a small difference that the spread of the seeds would hide', () => {
  const comparison = compareLabs([
    lab('a', hardness),
    lab('b', (seed) => hardness(seed) - 5 + (seed % 3)),
    lab('c', (seed) => hardness(seed) + (seed % 2 === 0 ? 1 : -1)),
  ]);
  const lost = measureOf(comparison, 'visitors: lost');
  const [, better, same] = lost.results;
  expect(better?.difference?.mean).toBeCloseTo(-4, 1);
  expect(better?.difference?.low).toBeGreaterThan(-5);
  expect(better?.difference?.high).toBeLessThan(-3);
  expect(effectOf(lost, better?.difference)).toBe('better');
  expect(effectOf(lost, same?.difference)).toBeUndefined();
});

test('the order in which trials ended changes nothing, and seeds that one lab lacks do not count', () => {
  const a = lab('a', hardness, 30);
  const b = lab('b', (seed) => hardness(seed) + (seed % 7), 50);
  const comparison = compareLabs([a, b]);
  expect(comparison.seeds).toHaveLength(30);
  expect(compareLabs([a, { ...b, trials: b.trials.toReversed() }])).toEqual(comparison);
});

test('the 95 % interval contains the true mean in about 95 of 100 studies', () => {
  let state = 1;
  const draw = () => {
    state = (state * 48271) % 2147483647;
    return state / 2147483647;
  };
  const studies = 200;
  let hits = 0;
  for (let study = 0; study < studies; study++) {
    const trials = Array.from({ length: 40 }, (_, seed) => -Math.log(1 - draw()) * 10 + seed);
    const own = (value: number) => [{ name: 'x', value, unit: 'number', worst: 'most' } as const];
    const [a, b] = [0, 1].map((which) => ({
      name: '',
      trials: trials.map((value, seed) => trialWith(seed, { own: own(which === 0 ? seed : value) })),
    }));
    if (a === undefined || b === undefined) continue;
    const difference = measureOf(compareLabs([a, b]), 'x').results[1]?.difference;
    if (difference !== undefined && difference.low <= 10 && difference.high >= 10) hits += 1;
  }
  expect(hits / studies).toBeGreaterThan(0.86);
  expect(hits / studies).toBeLessThanOrEqual(0.99);
});

test('the winner is named with what it costs, and with those that may be as good', () => {
  const own = (value: number) => [{ name: 'pods created', value, unit: 'number', worst: 'most' } as const];
  const withPods = (base: ComparedLab, pods: number): ComparedLab => ({
    ...base,
    trials: base.trials.map((trial) => ({ ...trial, measures: { ...trial.measures, own: own(pods) } })),
  });
  const labs = [
    withPods(lab('a', hardness), 6),
    withPods(
      lab('b', (seed) => hardness(seed) - 50),
      9,
    ),
    withPods(
      lab('c', (seed) => hardness(seed) - 50 + (seed % 2 === 0 ? 1 : -1)),
      9,
    ),
  ];
  const winner = findWinner(compareLabs(labs), chooseMeasure(labs, undefined));
  expect(winner).toMatchObject({ measure: { name: 'visitors: lost' }, lab: 1, equals: [2] });
  expect(winner?.costs.map(({ name }) => name)).toEqual(['pods created']);
  expect(winner?.gains.map(({ name }) => name)).toEqual(['recovery', 'visitors: answered']);
});

test('by default, labs are not compared by a measure that only some have', () => {
  const own = (...names: string[]) => names.map((name) => ({ name, value: 1, unit: 'number', worst: 'most' }) as const);
  const labs = [
    { name: 'a', trials: [trialWith(1, { own: own('mine: beats', 'pods') })] },
    { name: 'b', trials: [trialWith(1, { own: own('pods') })] },
  ];
  expect(chooseMeasure(labs, undefined)).toBe('pods');
});

test('a lab that never recovers with some seeds is not the best by its other seeds', () => {
  const never = (seed: number, recoveryMs: number | null) => trialWith(seed, { recoveryMs });
  const seeds = Array.from({ length: 20 }, (_, i) => i);
  const comparison = compareLabs([
    { name: 'a', trials: seeds.map((seed) => never(seed, 9000)) },
    { name: 'b', trials: seeds.map((seed) => never(seed, seed < 3 ? null : 1000)) },
  ]);
  expect(measureOf(comparison, 'recovery').results[1]?.difference).toMatchObject({ mean: -8000, pairs: 17 });
  expect(measureOf(comparison, 'recovered').results[1]?.centre).toBe(0.85);
  expect(findWinner(comparison, 'recovery')?.lab).toBe(0);
});
