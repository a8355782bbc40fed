/** A report claims no more than the files say. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: they are the placeholders under test.

import { expect, test } from 'vitest';
import { describeApplication, describeConclusion } from '../output/sentences.ts';
import { changeOf, findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { type OpenValue, PipelineGaps } from '../sources/pipeline-gaps.ts';
import { conclusionOf } from './base.ts';
import type { RankedFinding } from './certainty.ts';
import type { CheckReport } from './check-report.ts';
import { joinReports } from './joined-reports.ts';
import { withGaps } from './reading-gaps.ts';

const quiet = reportOf([], { results: [findingOf('pod/ui', 0, 0)] });

test('a workload that was not read rules out "nothing found", until the team accepts that', () => {
  const gaps = new PipelineGaps();
  gaps.onUnread({ name: 'main', what: 'it is a template', fix: 'render it' });
  const report = withGaps(quiet, { gaps, accepted: {} });
  expect([report.verdict, conclusionOf(report)]).toEqual(['not-judged', 'not-judged']);
  expect(describeApplication(report)).toContain('Could not read main');
  expect(conclusionOf(withGaps(quiet, { gaps, accepted: { 'unread/main': 'It is a tool.' } }))).toBe('passed');
  const base = { ref: 'main', commit: 'abcdefgh', verdict: 'nothing-found', gone: [] } as const;
  expect(describeConclusion(withGaps({ ...quiet, base }, { gaps, accepted: {} }))).toMatch(
    /^Could not judge the whole/,
  );
});

test('what depends on an open value is a question', () => {
  const gaps = new PipelineGaps();
  gaps.openValues.push({ workload: { name: 'ui' }, field: 'spec.replicas', placeholder: '${PODS}', played: 1 });
  const all = ['node/ui', 'rollout/ui', 'node/db'].map((key) => findingOf(key, 5, 9));
  const { findings, questions } = withGaps(reportOf(all), { gaps, accepted: {} });
  expect(findings.map(({ key }) => key)).toEqual(['rollout/ui', 'node/db']);
  expect(questions).toMatchObject([
    { key: 'node/ui', question: expect.stringContaining('${PODS}? This was simulated with 1 for') },
  ]);
});

test('a fix has the placeholders of the files, not their stand-ins', () => {
  const gaps = new PipelineGaps();
  const app = gaps.standIn('${APP}');
  const changes = [changeOf('ui', 'a label', 'spec.selector', { app: `${app}-web`, ports: [80, app] })];
  const report = withGaps(reportOf([findingOf('pod/ui', 5, 9, { fix: { changes, result: '' } })]), {
    gaps,
    accepted: {},
  });
  expect(report.findings[0]?.fix?.changes[0]?.value).toEqual({ app: '${APP}-web', ports: [80, '${APP}'] });
});

test('the reports of several targets end as the worst of them', () => {
  const joined = joinReports(
    new Map([
      ['eu', quiet],
      ['us', reportOf([findingOf('pod/ui', 5, 9)])],
    ]),
  );
  expect(joined).toMatchObject({ verdict: 'found', results: [{ key: 'pod/ui in us' }, { key: 'pod/ui in eu' }] });
});

const replicas = { field: 'spec.replicas' };
const port = { field: 'containerPort' };
const delay = { field: 'initialDelaySeconds' };
const budget = { field: 'spec.minAvailable', workload: undefined };
const fixOf = (...paths: string[]) => ({
  fix: { changes: paths.map((path) => changeOf('ui', '', path, 2)), result: '' },
});

test.each<[Pick<OpenValue, 'field'>, string, Partial<RankedFinding>, 'question' | 'finding']>([
  [replicas, 'install/ui', {}, 'finding'],
  [replicas, 'update/ui', {}, 'finding'],
  [replicas, 'scaling/ui', {}, 'question'],
  [replicas, 'rollout/ui', fixOf('spec.strategy'), 'finding'],
  [replicas, 'rollout/ui', fixOf('spec.strategy', 'spec.replicas'), 'question'],
  [delay, 'scaling/ui', {}, 'finding'],
  [delay, 'rollout/ui', {}, 'question'],
  [delay, 'data/ui', {}, 'finding'],
  [delay, 'start/ui', { restsOn: { ports: true } }, 'finding'],
  [port, 'start/ui', { restsOn: { ports: true } }, 'question'],
  [port, 'start/ui', { restsOn: { absence: true } }, 'finding'],
  [port, 'start/ui', {}, 'question'],
  [port, 'rollout/ui', {}, 'finding'],
  [budget, 'drain/db', {}, 'question'],
  [budget, 'node/db', {}, 'finding'],
])('with the open value %j, %s with %j is a %s', (open, key, fields, expected) => {
  const gaps = new PipelineGaps();
  gaps.openValues.push({ workload: { name: 'ui' }, placeholder: '${X}', played: undefined, ...open });
  const report = withGaps(reportOf([findingOf(key, 5, 9, fields)]), { gaps, accepted: {} });
  const question = `What does your pipeline set for \${X}? This was simulated without ${open.field}.`;
  expect(report).toMatchObject(
    expected === 'finding'
      ? { verdict: 'found', findings: [{ key }], questions: [] }
      : { verdict: 'nothing-found', findings: [], questions: [{ key, question }] },
  );
});

const template = { name: 'main', what: 'it is a template', fix: 'render it' };

test.each<[Partial<RankedFinding>, string | undefined, string]>([
  [{}, undefined, 'found'],
  [{ accepted: 'known' }, undefined, 'not-judged'],
  [{ restsOn: { absence: true } }, 'Does main, which could not be read, have what is missing?', 'not-judged'],
  [{ restsOn: { names: ['some-app'] } }, 'What does your pipeline set for ${APP}?', 'not-judged'],
])('beside an unread part, a finding with %j asks %s', (fields, question, verdict) => {
  const gaps = new PipelineGaps();
  gaps.onUnread(template);
  gaps.standIn('${APP}');
  const report = withGaps(reportOf([findingOf('start/ui', 0, 0, fields)]), { gaps, accepted: {} });
  expect(report.questions[0]?.question).toBe(question);
  expect(report.verdict).toBe(verdict);
});

test.each([
  [true, true, 'passed'],
  [true, undefined, 'not-judged'],
  [false, true, 'not-judged'],
])('an unread part (a target: %s) in a check (of all targets: %s) ends as %s', (isTarget, coversAll, conclusion) => {
  const gaps = new PipelineGaps();
  gaps.onUnread({ ...template, ...(isTarget && { isTarget }) });
  expect(conclusionOf(withGaps(quiet, { gaps, accepted: {} }, coversAll))).toBe(conclusion);
});

test.each<[string, Partial<CheckReport>, string, object[] | undefined]>([
  ['no drain was played', {}, 'not-judged', [expect.objectContaining({ name: 'drains', wasRead: true })]],
  ['a drain was played', { results: [...quiet.results, findingOf('drain/ui', 0, 0)] }, 'nothing-found', undefined],
  ['nothing was played', { verdict: 'not-judged' }, 'not-judged', undefined],
])('an application with a bare pod, where %s', (_, fields, verdict, unread) => {
  const workloads = quiet.application.workloads.map((one) => ({ ...one, object: { ...one.object, kind: 'Pod' } }));
  const application = { ...quiet.application, workloads };
  const report = withGaps({ ...quiet, application, ...fields }, { gaps: new PipelineGaps(), accepted: {} });
  expect(report.verdict).toBe(verdict);
  expect(report.unread).toEqual(unread);
});

test("a team's choice is no certain loss if an open value may change it", () => {
  const gaps = new PipelineGaps();
  gaps.openValues.push({ workload: { name: 'ui' }, field: 'spec.replicas', placeholder: '${PODS}', played: 1 });
  const choices = ['node/ui', 'node/db'].map((key) => ({ ...findingOf(key, 5, 9), question: '?', isChoice: true }));
  expect(withGaps(reportOf(choices), { gaps, accepted: {} }).questions).toMatchObject([
    { isChoice: false },
    { isChoice: true },
  ]);
});

test('the warnings of the files are added once, and a report without gaps stays as it is', () => {
  const gaps = new PipelineGaps();
  expect(withGaps(quiet, { gaps, accepted: {} })).toEqual(quiet);
  gaps.warnings.push('a', 'b');
  expect(withGaps({ ...quiet, warnings: ['a'] }, { gaps, accepted: {} }).warnings).toEqual(['a', 'b']);
});
