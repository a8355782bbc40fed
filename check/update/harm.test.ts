/** How the harms of a deployment become findings, and change the verdict of a report. */

import { expect, test } from 'vitest';
import type { ComparedReport } from '../report/base.ts';
import type { RankedFinding } from '../report/certainty.ts';
import { emptyReport } from '../report/joined-reports.ts';
import { type DeploymentReport, findingsOfHarms, type Harm, notSimulated, withDeployment } from './harm.ts';
import { readRelease } from './release.ts';
import { findingOf } from './testing/made-up-trials.ts';
import { inputOf, manifestIn, withConfig } from './testing/small-releases.ts';

const input = inputOf(withConfig('a'));
const subject = manifestIn(readRelease(input));
const harm: Harm = { subject, headline: 'It hangs.', explanation: 'It waits.' };
const loss = { kind: 1, harsh: 5 };

test('a harm of an update is a new finding', () => {
  expect(findingsOfHarms('update', [{ ...harm, stopsAll: true }], input)).toStrictEqual([
    {
      key: 'update/web',
      scenario: 'update',
      workload: 'web',
      loss: { kind: 0, harsh: 0 },
      isLasting: false,
      chain: [],
      isAssumed: false,
      headline: 'It hangs.',
      explanation: 'It waits.',
      object: { kind: 'Deployment', namespace: 'default', name: 'web' },
      position: subject.position,
      weight: 1e9,
      sinceBase: 'new',
    },
  ]);
});

test.each<[string, Partial<Harm>[], Partial<RankedFinding>[]]>([
  ['a lasting harm weighs most', [{ isLasting: true }], [{ isLasting: true, weight: 2e9 }]],
  ['a loss adds weight', [{ loss }], [{ weight: 1e9 + 5 }]],
  ['an old harm weighs little', [{ isOld: true }], [{ sinceBase: 'unchanged', weight: 900 }]],
  ['a harm points at its field', [{ field: 'spec.selector' }], [{ position: subject.locate('spec.selector') }]],
  [
    'each object has its own finding',
    [{}, { subject: manifestIn(readRelease(input), 'configmap/a') }],
    [{ key: 'update/web' }, { key: 'update/a' }],
  ],
  [
    'a second harm adds its headline, loss and story',
    [{}, { headline: 'Requests fail.', loss, story: 'a story' }],
    [{ headline: 'It hangs.', explanation: 'It waits. Also: Requests fail.', loss, story: 'a story' }],
  ],
  ['an old harm does not hide a later new one', [{ isOld: true }, {}], [{ sinceBase: 'new' }]],
  ['nor an earlier one', [{}, { isOld: true }], [{ sinceBase: 'new' }]],
])('%s', (_, harms, findings) => {
  expect(
    findingsOfHarms(
      'update',
      harms.map((one) => ({ ...harm, ...one })),
      input,
    ),
  ).toMatchObject(findings);
});

test('a harm of an installation weighs little, is not compared yet, and is accepted by its own key', () => {
  const [finding] = findingsOfHarms('install', [harm], {
    ...input,
    accepted: { 'install/web': 'rare', 'update/web': 'planned' },
  });
  expect(finding).toMatchObject({ key: 'install/web', weight: 900, accepted: 'rare' });
  expect(finding).not.toHaveProperty('sinceBase');
});

const update = findingOf('update/web', { sinceBase: 'new' });
const question = { ...update, question: 'Does it?' };
const unread = [{ name: 'update', what: 'it broke off', fix: 'try it' }];

test.each<[string, ComparedReport['verdict'], string, DeploymentReport]>([
  ['a harmless update', 'nothing-found', 'nothing-found', {}],
  ['a finding', 'nothing-found', 'found', { found: [update] }],
  ['a finding', 'not-judged', 'not-judged', { found: [update] }],
  ['a question', 'nothing-found', 'nothing-found', { found: [question] }],
  ['a broken run', 'nothing-found', 'not-judged', { unread }],
  ['an accepted broken run', 'nothing-found', 'nothing-found', { unread, accepted: { 'unread/update': 'tried' } }],
])('after %s, the verdict %s is %s', (_, verdict, expected, deployment) => {
  expect(withDeployment({ ...emptyReport(1), verdict }, deployment).verdict).toBe(expected);
});

test('an empty deployment changes nothing', () => {
  expect(withDeployment(emptyReport(1), {})).toStrictEqual(emptyReport(1));
});

test('what a deployment says comes first', () => {
  const updates = [{ deployer: 'Helm', end: 'completes' }] as const;
  const report = { ...emptyReport(1), notTried: ['b'], assumptions: ['d'] };
  expect(
    withDeployment(report, {
      found: [update, question],
      updates,
      warnings: ['w'],
      notTried: ['a'],
      assumptions: ['c'],
    }),
  ).toMatchObject({
    findings: [update],
    questions: [question],
    updates,
    warnings: ['w'],
    notTried: ['a', 'b'],
    assumptions: ['c', 'd'],
  });
});

test.each<[string, Partial<RankedFinding>, string[]]>([
  ['a new finding of an update replaces that of the installation', {}, ['pod/web']],
  ['an old one does not', { sinceBase: 'unchanged' }, ['install/web', 'pod/web']],
  ['an accepted one does not', { accepted: 'planned' }, ['install/web', 'pod/web']],
  ['that of another workload does not', { workload: 'api' }, ['install/web', 'pod/web']],
])('%s', (_, fields, kept) => {
  const report = { ...emptyReport(1), findings: [findingOf('install/web'), findingOf('pod/web')] };
  const { findings } = withDeployment(report, { found: [{ ...update, ...fields }, findingOf('update/stock')] });
  expect(findings.slice(2).map(({ key }) => key)).toEqual(kept);
});

test('an error that is no broken run is passed on', () => {
  expect(() => notSimulated('update', new Error('a bug'), input)).toThrow('a bug');
});
