/** `npm run check:linux` fails if something differs, or was left out. */

import { expect, test } from 'vitest';
import { apiDifferences, judgeComparisons, type ScenarioComparison } from './differences.ts';

const same = { name: 'same', differences: [] };
const known = { name: 'cluster: generated: 2025', differences: ['size in visitors'] };
const repeated = { name: 'repeated', differences: [], firstDifferences: ['events'] };

test.each<[string, boolean, ScenarioComparison[]]>([
  ['only known differences', true, [same, known, repeated]],
  ['that difference in another scenario', false, [{ ...known, name: 'other' }]],
  ['another difference beside a known one', false, [{ ...known, differences: [...known.differences, 'events'] }]],
  ['a scenario that was not measured', false, [same, { name: 'left out' }]],
  ['no scenario', false, []],
])('a measurement with %s passes: %s', (_, isPassed, all) => {
  expect(judgeComparisons(all).isPassed).toBe(isPassed);
});

test('the figures have the first result too, and each difference is named', () => {
  const { summary, counts } = judgeComparisons([
    same,
    known,
    repeated,
    { name: 'new', differences: ['p99'] },
    { name: 'out' },
  ]);
  expect(counts).toEqual({
    measured: 4,
    notMeasured: 1,
    differAtFirst: 3,
    differ: 2,
    unknown: 1,
  });
  expect(summary.split('\n  ').slice(1)).toEqual([
    'cluster: generated: 2025: size in visitors (known)',
    'repeated: events, only in the first run',
    'new: p99 (NOT KNOWN)',
    'out: NOT MEASURED',
  ]);
});

test('a figure differs beyond 25 %, and if one side lacks it', () => {
  const real = { connections: 100, far: 100, real: 1 };
  const ours = { connections: 124, far: 126, ours: 1 };
  expect(apiDifferences(real, ours)).toEqual(['far', 'real', 'ours']);
});
