/** Which changed fields count as simulated, and what the report does with the others. */

import { expect, test } from 'vitest';
import { describeUnsimulated, openKeysOf } from '../output/change-sentences.ts';
import { summaryOf } from '../output/github.ts';
import { checkJunitOf } from '../output/junit.ts';
import { sarifOf } from '../output/sarif.ts';
import { describeConclusion } from '../output/sentences.ts';
import { conclusionOf } from '../report/base.ts';
import { resultOf } from '../update/testing/made-up-trials.ts';
import {
  callingApi,
  type Edits,
  newImage,
  objectOf,
  withAutoscaler,
  withConfig,
  workload,
} from '../update/testing/small-releases.ts';
import { cronJob, outcomesOf, reportOn } from './testing/small-changes.ts';

const env = (...names: string[]) => ({ 'container.env': names.map((name) => ({ name, value: '1' })) });
const selecting = (app: string) => ({ podSelector: { matchLabels: { app } } });
const policy = (app: string) =>
  objectOf('NetworkPolicy', 'a', {
    apiVersion: 'networking.k8s.io/v1',
    spec: { ...selecting(app), ingress: [{ from: [selecting('web')] }] },
  });
const budget = (app: string) =>
  objectOf('PodDisruptionBudget', 'a', {
    apiVersion: 'policy/v1',
    spec: { maxUnavailable: 1, selector: { matchLabels: { app } } },
  });
const spreading = (app: string, maxSkew: number) => ({
  'pod.spec.topologySpreadConstraints': [
    { maxSkew, topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app } } },
  ],
});
const guarded = { ...callingApi, a: policy('api') };
const withRuns = { report: { results: [resultOf('rollout/web'), resultOf('drain/web')] } };

test.each<[string, boolean, Edits, Edits?]>([
  ['replicas', true, { 'web.spec.replicas': 3 }],
  ['replicas', false, { 'web.spec.replicas': 3 }, withAutoscaler()],
  ['replicas', false, { 'web.spec.replicas': null }, withAutoscaler()],
  ['replicas', true, { 'web.spec.replicas': 0 }],
  ['minReplicas', true, { 'autoscaler/web.spec.minReplicas': 3 }, withAutoscaler()],
  ['maxReplicas', false, withAutoscaler('web', 3), withAutoscaler()],
  ['strategy.rollingUpdate.maxSurge', true, { 'web.spec.strategy.rollingUpdate.maxSurge': 2 }],
  ['minReadySeconds', false, { 'deployment/api.spec.minReadySeconds': 2 }, callingApi],
  ['lifecycle.preStop.sleep.seconds', true, { 'container.lifecycle.preStop.sleep.seconds': 20 }],
  ['readinessProbe.periodSeconds', true, { 'container.readinessProbe.periodSeconds': 3 }],
  ['readinessProbe.httpGet.path', false, { 'container.readinessProbe.httpGet.path': '/a' }],
  ['topologySpreadConstraints.maxSkew', true, spreading('web', 2), spreading('web', 1)],
  ['topologySpreadConstraints.maxSkew', false, spreading('store', 2), spreading('store', 1)],
  ['image', false, newImage],
  ['args', false, { 'container.args': ['b'] }, { 'container.args': ['a'] }],
  ['env A', false, env('A', 'B'), env('B')],
  ['env', false, env('A', 'B'), env('B', 'A')],
  ['nodeSelector pool', false, { 'pod.spec.nodeSelector.pool': 'a' }],
  ['affinity.nodeAffinity', false, { 'pod.spec.affinity.nodeAffinity': {} }],
  ['resources.requests.cpu', false, { 'container.resources.requests.cpu': 500 }],
  ['labels team', false, { 'pod.metadata.labels.team': 'a' }],
  ['data A', false, { 'config.data.A': '2' }, withConfig('a')],
  ['schedule', false, { 'a.spec.schedule': '@hourly' }, { a: cronJob({}) }],
  ['ports.port', false, { 'service/web.spec.ports.1': { port: 9090 } }],
  ['maxUnavailable', true, { 'a.spec.maxUnavailable': 2 }, { a: budget('web') }],
  ['maxUnavailable', false, { 'a.spec.maxUnavailable': 2 }, { a: budget('store') }],
  ['ingress.ports.port', true, { 'a.spec.ingress.0.ports': [{ port: 8080 }] }, guarded],
  ['ingress.from.podSelector.matchLabels.app', false, { 'a.spec.ingress.0.from.1': selecting('backup') }, guarded],
])('%s is simulated: %s', (field, isSimulated, change, before = {}) => {
  expect(reportOn(before, change, withRuns).changes).toMatchObject([
    isSimulated
      ? { outcome: 'simulated', simulated: [field], notSimulated: [] }
      : { outcome: 'not-judged', simulated: [], notSimulated: [{ field }] },
  ]);
});

test.each([
  ['a pod that is called', 'api', 'simulated', 'simulated'],
  ['the pods that admit all clients in a run', 'web', 'named', 'named'],
  ['pods that are in no file', 'store', 'blocks', 'named'],
])('adding and deleting a policy for %s', (_, app, added, deleted) => {
  expect(outcomesOf(callingApi, { a: policy(app) })).toBe(added);
  expect(outcomesOf({ ...callingApi, a: policy(app) }, { a: null })).toBe(deleted);
});

test('a new workload has fields to review, too', () => {
  expect(describeUnsimulated(reportOn({}, workload('api')))).toContain('Deployment api strategy');
});

const mixed = { ...env('PGDATA'), 'container.args': ['a'], 'web.spec.replicas': 2 };
const sentence = 'Not simulated, please review: Deployment web env PGDATA, args.';

test('what was not simulated follows the verdict, and passes', () => {
  const report = reportOn({}, mixed);
  expect(describeConclusion(report)).toMatch(new RegExp(`^Nothing that was simulated is new.* ${sentence}$`));
  expect([conclusionOf(report), openKeysOf(report)]).toEqual(['passed', []]);
});

test.each([
  [[], 'not-judged', ['field/env', 'field/args']],
  [['field/env'], 'not-judged', ['field/args']],
  [['field/env', 'field/args'], 'passed', []],
  [['change/default/deployment/web'], 'passed', []],
])('a strict check that accepts %j is %s', (keys, conclusion, open) => {
  const accepted = Object.fromEntries(keys.map((key) => [key, 'tested in staging']));
  const report = { ...reportOn({}, mixed, { accepted }), isStrict: true } as const;
  expect([conclusionOf(report), openKeysOf(report)]).toEqual([conclusion, open]);
});

test('the reports for CI say why a strict check does not pass', () => {
  const report = { ...reportOn({}, mixed), isStrict: true } as const;
  expect(summaryOf(report)).toContain(sentence);
  expect(checkJunitOf(report, '.')).toMatch(/<error[^>]*env PGDATA/);
  expect(sarifOf(report, { version: '1', path: '.', pathInRepository: String })).toMatchObject({
    runs: [{ invocations: [{ executionSuccessful: false }], results: [{ ruleId: 'not-judged' }] }],
  });
});
