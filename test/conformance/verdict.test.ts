/** Tests of the comparison between the results of specs and the list of those that fail. */

import { expect, test } from 'vitest';
import { readKnownFailures, reasonOf, surprises } from './verdict.ts';

const known = readKnownFailures('# Specs\n\n## Some\n\n### No SSH\n\n- `SSH should`\n- `Mount propagation`\n');

test('a listed spec has its reason', () => {
  expect(reasonOf(known, '[sig-node] SSH should run commands')).toBe('No SSH');
  expect(reasonOf(known, '[sig-node] Pods should start')).toBeUndefined();
});

test.each([
  ['Pods', 'passed', undefined],
  ['Pods', 'skipped', undefined],
  ['SSH should', 'failed', undefined],
  ['Pods', 'failed', 'failed, and is not in failing.md'],
  ['Pods [Conformance]', 'skipped', 'skipped, and is not in failing.md'],
  ['SSH should', 'passed', 'passes now, so remove it from failing.md'],
  ['Pods', undefined, 'did not run'],
] as const)('%s that has %s is reported as: %s', (name, result, surprise) => {
  const results = result === undefined ? [] : [{ name, result }];
  expect(surprises([name], results, known)).toEqual(surprise === undefined ? [] : [`${surprise}: ${name}`]);
});

test('each reason in failing.md has specs', () => {
  const reasons = readKnownFailures();
  expect(reasons.length).toBeGreaterThan(0);
  expect(reasons.filter(({ specs }) => specs.length === 0)).toEqual([]);
});
