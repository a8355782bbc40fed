/** A rerun proves a cause only if the failures are gone beyond chance. */

import { expect, test } from 'vitest';
import { type ComparedFailures, isSufficient, judgeIncident, judgeRerun } from './rerun-verdict.ts';

const timeout = { failure: 'timeout', status: 0 } as const;
const timeouts = (count: number) => Array(count).fill(timeout);
const refusals = (count: number) => Array(count).fill({ failure: 'refused', status: 0 });

test.each<[string, number, Partial<ComparedFailures>, string]>([
  ['nine tenths are gone', 100, { after: timeouts(10) }, 'needed'],
  ['one fewer is gone', 100, { after: timeouts(11) }, 'partial'],
  ['twice the square root is gone', 100, { after: timeouts(80) }, 'partial'],
  ['less, which may be chance', 100, { after: timeouts(81) }, 'none'],
  ['five of six are gone', 6, { after: timeouts(1) }, 'partial'],
  ['three of four are gone', 4, { after: timeouts(1) }, 'none'],
  ['a tenth of a large group is gone', 1000, { after: timeouts(900) }, 'partial'],
  ['less than a tenth of it', 1000, { after: timeouts(901) }, 'none'],
  ['they fail in another way instead', 100, { after: refusals(100) }, 'none'],
  [
    'only failures of another kind are gone',
    100,
    { before: [...timeouts(100), ...refusals(100)], after: timeouts(100) },
    'none',
  ],
  [
    'only failures with another status are gone',
    100,
    { before: [...timeouts(100), ...Array(100).fill({ ...timeout, status: 504 })], after: timeouts(100) },
    'none',
  ],
  [
    'only the failures of another group are gone',
    100,
    { before: [...timeouts(200), ...refusals(100)], after: timeouts(100), foreign: timeouts(100) },
    'none',
  ],
  [
    'another group is gone, and these fail in another way',
    100,
    { before: timeouts(200), after: refusals(100), foreign: timeouts(100) },
    'none',
  ],
  [
    'half of all failures with this cause are gone',
    100,
    { before: timeouts(200), after: timeouts(100), related: timeouts(200) },
    'partial',
  ],
])('%s', (_, count, failures, role) => {
  expect(
    judgeRerun(timeout, count, { before: timeouts(count), after: [], foreign: [], related: [], ...failures }),
  ).toBe(role);
});

test.each([
  [100, true],
  [91, true],
  [89, false],
])('a cause that alone leaves %i of 100 failures is sufficient: %s', (failedWithout, expected) => {
  expect(isSufficient({ failedWith: 100, failedWithout }, 100)).toBe(expected);
});

test.each([
  [100, 100, 20, 'cured'],
  [100, 100, 50, 'partial'],
  [100, 100, 90, 'failing'],
  [4, 4, 1, 'failing'],
  [10, 110, 10, 'unknown'],
  [10, 110, 0, 'cured'],
])('an incident with %i of %i failures, of which a rerun has %i, is %s', (count, failedWith, failedWithout, result) => {
  expect(judgeIncident(count, failedWith, failedWithout)).toBe(result);
});
