/** A small new loss counts only if the base does not have it with other seeds either. */

import { expect, test } from 'vitest';
import { findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { conclusionOf } from './base.ts';
import type { CheckReport } from './check-report.ts';
import { comparisonWithoutLuck } from './luck.ts';

const main = { ref: 'main', commit: 'abcdef0' };
const losing = (seconds: number, rest = {}) => reportOf([findingOf('pod/ui', seconds, seconds, rest)]);
const quiet = reportOf([], { results: [findingOf('pod/ui', 0, 0)] });
const withNewFinding = reportOf([findingOf('pod/ui', 3, 3), findingOf('pod/db', 3, 3)]);

test.each<[string, head: CheckReport, bases: CheckReport[], conclusion: string]>([
  ['no loss needs no further seed', quiet, [quiet], 'passed'],
  ['a loss of 3 s that the second seed has too', losing(3), [quiet, losing(3)], 'passed'],
  ['one that the third seed has', losing(3), [quiet, quiet, losing(3)], 'passed'],
  ['one that no seed has', losing(3), [quiet, quiet, quiet], 'failed'],
  ['a question that another seed has', losing(3, { question: '?' }), [quiet, losing(3)], 'passed'],
  ['a larger loss is no luck', losing(3.1), [quiet], 'failed'],
  ['three times the loss of the base may be', losing(30), [losing(10), losing(25)], 'passed'],
  ['more than that is not', losing(31), [losing(10)], 'failed'],
  ['nor is a lasting loss', losing(1, { isLasting: true }), [quiet], 'failed'],
  ['nor a finding without a measured loss', losing(0), [quiet], 'failed'],
  ['nor a scenario that the base lacks', losing(1), [reportOf([])], 'failed'],
  ['luck in one scenario excuses no other', withNewFinding, [quiet, losing(3)], 'failed'],
])('%s', async (_, head, bases, conclusion) => {
  const seeds: number[] = [];
  const checkBase = async (seed: number) => {
    seeds.push(seed);
    return bases[seed - 1] ?? expect.unreachable(`seed ${seed} was played`);
  };
  const compare = await comparisonWithoutLuck(head, await checkBase(1), main, checkBase);
  expect(conclusionOf(compare(head))).toBe(conclusion);
  expect(seeds).toHaveLength(bases.length);
});
