/** A part of `check:all` passes only with exit code 0 and figures, and a crash never leaves an earlier pass standing. */

import { expect, test } from 'vitest';
import { judgeAll, judgeRun, type PartRun, parseFigures, resultToKeep } from './verdict.ts';

const origin = { commit: 'new', date: '2030-01-02', machine: 'a laptop' };
const run: PartRun = { ...origin, commitAtEnd: 'new', exitCode: 0, handedOver: '{"same":3}\n' };

test.each([
  ['{"failed":0}', { failed: 0 }],
  ['{"a":1,"b":2}\n{"b":3,"c":0.5}\n', { a: 1, b: 3, c: 0.5 }],
])('%j has the figures %j', (text, figures) => {
  expect(parseFigures(text)).toEqual(figures);
});

test.each(['', '{}', 'null', '3', '"3"', '[3]', '3 passed', '{"a":"3"}', '{"a":1,"b":null}', '{"a":1}\n{"b":'])(
  '%j has no figures',
  (text) => {
    expect(parseFigures(text)).toBeUndefined();
  },
);

test.each([
  [0, true],
  [1, false],
  [2, false],
  [null, false],
])('with figures and the exit code %s, a part has passed: %s', (exitCode, isPassed) => {
  expect(judgeRun({ ...run, exitCode })).toEqual({ ...origin, isPassed, figures: { same: 3 } });
});

test.each([0, 1, null])('without figures and with the exit code %s, a part has crashed', (exitCode) => {
  expect(judgeRun({ ...run, exitCode, handedOver: '' })).toEqual({
    ...origin,
    isPassed: false,
    figures: {},
    crashedAt: 'new',
  });
});

test.each([
  ['a', 'a', 'a'],
  ['a', 'a+', 'a+'],
  ['a', 'b', 'a+'],
  ['a+', 'a', 'a+'],
  ['a+', 'a+', 'a+'],
])('a run that begins at %s and ends at %s is recorded at %s', (commit, commitAtEnd, recorded) => {
  expect(judgeRun({ ...run, commit, commitAtEnd }).commit).toBe(recorded);
});

const earlier = { isPassed: true, commit: 'old', figures: { same: 62 } };
const passed = judgeRun(run);
const failed = judgeRun({ ...run, exitCode: 1 });
const crashed = judgeRun({ ...run, handedOver: '' });

test.each([
  ['a first pass is kept', passed, undefined, passed],
  ['a pass replaces a crash', passed, crashed, passed],
  ['a failure replaces a pass', failed, earlier, failed],
  ['a crash keeps only the earlier figures', crashed, earlier, { ...earlier, isPassed: false, crashedAt: 'new' }],
  ['a first crash leaves nothing to quote', crashed, undefined, undefined],
])('%s', (_, result, before, kept) => {
  expect(resultToKeep(result, before)).toEqual(kept);
});

test.each([
  [{ passed: 2, failed: 0, exitCode: 0 }, [passed, passed]],
  [{ passed: 2, failed: 1, exitCode: 1 }, [passed, failed, passed]],
  [{ passed: 0, failed: 2, exitCode: 1 }, [crashed, failed]],
])('the command ends with %j', (expected, results) => {
  expect(judgeAll(results)).toEqual(expected);
});
