/** `troupe check` exits with 0 only if it has judged everything, and nothing is left to fix. */

import { expect, test } from 'vitest';
import { reportOn } from '../../check/changes/testing/small-changes.ts';
import { findingOf, reportOf } from '../../check/output/testing/made-up-reports.ts';
import type { CheckReport, ClusterRehearsal } from '../../check/report/check-report.ts';
import { newImage } from '../../check/update/testing/small-releases.ts';
import { type CheckEnding, exitCodeOfCheck } from './exit-code.ts';

const clean = reportOf([]);
const weak = reportOf([findingOf('pod/ui', 5, 9), findingOf('pod/db', 5, 9)]);
const obstacle = { what: 'it is a template', fix: 'render it' };
const { changes = [] } = reportOn({}, newImage);
const asking = { ...clean, rehearsal: {} as ClusterRehearsal, questions: [findingOf('data/db', 0, 0)] };
const allFixed = { fixed: { count: 2, of: 2 } };

test.each<[string, CheckReport, Partial<CheckEnding>, number]>([
  ['nothing found', clean, {}, 0],
  ['findings', weak, {}, 1],
  ['not judged', { ...clean, verdict: 'not-judged' }, {}, 3],
  ['a report that could not be written', clean, { isWritten: false }, 3],
  ['an interrupted check', clean, { isInterrupted: true, isWritten: false }, 130],
  ['all findings fixed', weak, allFixed, 0],
  ['all fixed, but a strict check has a new image', { ...weak, changes, isStrict: true }, allFixed, 3],
  ['a question about a cluster', asking, {}, 0],
  ['the same in a strict check', { ...asking, isStrict: true }, {}, 3],
  ['one of two fixed', weak, { fixed: { count: 1, of: 2 } }, 1],
  ['findings that no target has fixes for', weak, { fixed: { count: 0, of: 0 } }, 1],
  ['all fixed, but a target does not start', { ...weak, obstacles: [obstacle] }, allFixed, 1],
  ['all fixed, but a workload was not read', { ...weak, unread: [{ ...obstacle, name: 'api' }] }, allFixed, 1],
  ['all fixed, but nothing was simulated', { ...weak, verdict: 'not-judged' }, allFixed, 3],
])('%s', (_, report, ending, exitCode) => {
  expect(exitCodeOfCheck(report, { isInterrupted: false, isWritten: true, ...ending })).toBe(exitCode);
});
