/** Tests the comparison of a check with that of its base. */

import { describe, expect, test } from 'vitest';
import { readManifestText } from '../../cluster/manifests/manifests.ts';
import type { Application, ServiceCall } from '../../story/application/application.ts';
import { findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { compareWithBase, conclusionOf, formerNamesOf, withCallsOf } from './base.ts';
import type { CheckFinding, CheckReport } from './check-report.ts';

const main = { ref: 'main', commit: 'abcdef0' };
const pod = (kind: number, harsh: number, rest: Partial<CheckFinding> = {}) => findingOf('pod/ui', kind, harsh, rest);
const found = (...given: Parameters<typeof pod>) => reportOf([pod(...given)]);
const asked = (kind: number, harsh: number) => found(kind, harsh, { question: '?' });
const quiet = (kind: number, harsh: number) => reportOf([], { results: [pod(kind, harsh)] });
const broken = reportOf([], { verdict: 'not-judged', obstacles: [{ what: 'no pods', fix: '' }] });
const stopped = reportOf([findingOf('start/ui', 0, 0, { isLasting: true })]);
const leftOut = { ...quiet(0, 0), leftOut: [{ name: 'ui', what: 'no pods', fix: '' }] };
const switchedOff = { ...leftOut, leftOut: [{ name: 'ui', what: 'no pods', fix: '', isScaledToZero: true }] };
const atZero = reportOf([findingOf('start/ui', 0, 0, { isLasting: true, question: '?', asks: 'scaled-to-zero' })]);
const unread = [{ name: 'api', what: 'it is a template', fix: '' }];

test.each<[string, CheckReport | undefined, CheckReport, string]>([
  ['a new finding', quiet(0, 0), found(2, 9), 'failed'],
  ['a new finding that is accepted', quiet(0, 0), found(2, 9, { accepted: 'why not' }), 'passed'],
  ['a loss that has only just become a finding', quiet(0.3, 0.3), found(0.4, 0.4), 'passed'],
  ['a loss that grows by 5 s and by half', found(10, 10), found(15, 15), 'failed'],
  ['a loss that grows by half, but not by 5 s', found(2, 8), found(6, 20), 'passed'],
  ['a loss that grows by 5 s, but not by half', found(300, 300), found(360, 360), 'passed'],
  ['a loss that no longer ends', found(300, 300), found(360, 360, { isLasting: true }), 'failed'],
  ['a new question', quiet(0, 0), asked(0, 1), 'failed'],
  ['a question that grows', asked(0, 1), asked(0, 9), 'failed'],
  ['a question that becomes a finding', asked(0, 9), found(2, 9), 'failed'],
  ['a finding that becomes a question', found(2, 9), asked(0, 9), 'passed'],
  ['an application that no longer works', found(2, 9), broken, 'failed'],
  ['a new mistake', found(2, 9), stopped, 'failed'],
  ['a finding that a mistake had hidden', stopped, found(2, 9), 'passed'],
  ['a part that no longer works', quiet(0, 0), leftOut, 'failed'],
  ['a part that nobody needs, scaled to zero', quiet(0, 0), switchedOff, 'passed'],
  ['a needed part that is scaled to zero', quiet(0, 0), atZero, 'failed'],
  ['a finding of a part that was scaled to zero', atZero, found(2, 9), 'passed'],
  ['a part that never worked', leftOut, leftOut, 'passed'],
  ['an application that never worked', broken, broken, 'not-judged'],
  ['findings beside a base that did not work', broken, found(2, 9), 'not-judged'],
  ['no findings beside a base that did not work', broken, quiet(0, 0), 'passed'],
  ['a finding in new manifests', undefined, found(2, 9), 'failed'],
  ['accepted findings beside a base that did not work', broken, found(2, 9, { accepted: 'why not' }), 'passed'],
  ['a clean application that no longer works', quiet(0, 0), broken, 'failed'],
  ['new manifests that do not work', undefined, broken, 'not-judged'],
  ['a new part that does not work', reportOf([]), leftOut, 'passed'],
  ['a loss that has always been lasting', found(9, 9, { isLasting: true }), found(9, 9, { isLasting: true }), 'passed'],
  ['a known question that grows a little', asked(0, 1), asked(0, 3), 'passed'],
  ['an old finding beside an unread part', found(2, 9), { ...found(2, 9), unread }, 'not-judged'],
  ['a new finding beside an unread part', quiet(0, 0), { ...found(2, 9), unread }, 'failed'],
  ['an unread part, in an application that no longer works', quiet(0, 0), { ...broken, unread }, 'failed'],
  ['a question in new manifests', undefined, asked(0, 9), 'passed'],
])('%s', (_, base, head, conclusion) => {
  expect(conclusionOf(compareWithBase(head, base, main))).toBe(conclusion);
});

test('the finding on a single pod is worse if the death of its node costs clearly more', () => {
  const withNode = (seconds: number) =>
    reportOf([pod(2, 9)], { results: [pod(2, 9), findingOf('node/ui', seconds, seconds)] });
  expect([360, 900].map((now) => conclusionOf(compareWithBase(withNode(now), withNode(350), main)))).toEqual([
    'passed',
    'failed',
  ]);
});

test('a finding is only gone if its loss is', () => {
  const goneIn = (head: CheckReport) => compareWithBase(head, found(2, 9), main).base?.gone.length;
  expect([goneIn(quiet(0, 0)), goneIn(quiet(2, 9)), goneIn(reportOf([])), goneIn(stopped)]).toEqual([1, 0, 1, 0]);
});

test('a renamed workload keeps its findings', () => {
  const named = (name: string): CheckReport => {
    const report = reportOf([findingOf(`pod/${name}`, 2, 9)]);
    const services = [{ name: 'ui', object: pod(0, 0).object, workloads: [name] }];
    return { ...report, application: { ...report.application, services } };
  };
  expect(compareWithBase(named('ui-v2'), named('ui'), main)).toMatchObject({
    findings: [{ sinceBase: 'unchanged' }],
    base: { gone: [] },
  });
});

describe('a side of a comparison', () => {
  const names = ['ui', 'api', 'db'];
  const text = names.map(
    (name) =>
      `{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { ports: [{ port: 80 }, { name: other, port: ${name === 'db' ? 5432 : 443} }] } }`,
  );
  const { manifests } = readManifestText(text.join('\n---\n'), { file: '' });
  const call = (from: string, to: string, rest: Partial<ServiceCall> = {}) =>
    ({ from, to, port: 80, ...rest }) as ServiceCall;
  const withCalls = (...calls: ServiceCall[]): Application => ({
    ...reportOf(names.map((name) => findingOf(`pod/${name}`, 0, 0))).application,
    services: names.map((name) => ({
      name,
      object: { kind: 'Service', namespace: 'default', name },
      workloads: [name],
    })),
    calls,
  });
  const toApi = call('ui', 'api');
  const toDb = call('api', 'db', { port: 5432 });
  const direct = call('ui', 'db');
  const assumed = (one: ServiceCall) => ({ ...one, isAssumed: true });

  test.each<[string, own: ServiceCall[], other: ServiceCall, ServiceCall[]]>([
    [
      "gets the other side's call in place of an assumed one",
      [assumed(toApi), assumed(direct)],
      toDb,
      [assumed(toApi), toDb],
    ],
    ['gets a call that it had only assumed', [assumed(direct)], direct, [direct]],
    ['keeps its other calls from and to the same workloads', [toApi, toDb], direct, [toApi, toDb, direct]],
    ['gets no call twice', [toApi, toDb], toDb, [toApi, toDb]],
    ['gets no assumed call', [], assumed(toDb), []],
    ['gets no call to a port that it lacks', [], call('ui', 'db', { port: 443 }), []],
    ['gets no call to a Service that it lacks', [], call('ui', 'gone'), []],
    ['gets no call of a workload that it lacks', [], call('gone', 'db'), []],
    ['gets no call that closes a ring', [toApi, toDb], call('db', 'ui'), [toApi, toDb]],
  ])('%s', (_, own, other, calls) => {
    expect(withCallsOf(withCalls(...own), manifests, withCalls(other)).calls).toEqual(calls);
  });
});

const mistake = (key: string, isLasting = true) => findingOf(key, 0, 0, { isLasting });

test.each<[string, CheckFinding, CheckFinding, string]>([
  ['a loss of the same workload', { ...mistake('start/db'), chain: [] }, findingOf('pod/db', 2, 9), 'unchanged'],
  ['a loss behind it', mistake('start/ui'), findingOf('pod/db', 2, 9), 'unchanged'],
  ['a drain that hangs behind it', mistake('start/ui'), mistake('drain/db'), 'unchanged'],
  ['no loss on another way', mistake('start/ads'), findingOf('pod/db', 2, 9), 'new'],
  ['no loss of a new workload', mistake('start/ui'), findingOf('pod/cache', 2, 9), 'new'],
  ['no other mistake', mistake('start/ui'), mistake('start/db'), 'new'],
  ['nothing that is seen without a run', mistake('start/ui'), findingOf('data/db', 0, 0), 'new'],
  ['nothing if the workload still started', mistake('start/ui', false), findingOf('pod/db', 2, 9), 'new'],
  ['nothing if it only blocked drains', mistake('drain/ui'), findingOf('pod/db', 2, 9), 'new'],
])('a mistake at the base hides %s', (_, before, now, sinceBase) => {
  const base = reportOf([before, findingOf('zone/db', 2, 9)]);
  const { application } = reportOf([...base.findings, now]);
  expect(compareWithBase(reportOf([now], { application }), base, main).findings).toMatchObject([{ sinceBase }]);
});

test.each([
  [broken, 'no pods'],
  [{ obstacle: 'bad YAML' }, 'bad YAML'],
])('a base that cannot be judged says why', (base, obstacle) => {
  expect(compareWithBase(found(2, 9), base, main).base).toEqual({ ...main, verdict: 'not-judged', obstacle, gone: [] });
});

test.each([broken, leftOut])('nothing is gone if the application does not work', (head) => {
  expect(compareWithBase(head, found(2, 9), main).base?.gone).toEqual([]);
});

test('an update that fails is a failure, even if neither side could be judged', () => {
  const findings = ['update/ui', 'pod/ui'].map((key) => ({ ...mistake(key), sinceBase: 'new' as const }));
  expect(conclusionOf({ ...compareWithBase(broken, broken, main), findings })).toBe('failed');
});

test('a workload without a Service counts as renamed if it has the container of one that is gone', () => {
  const applicationOf = (...names: string[]): Application => {
    const { application } = reportOf(names.map((name) => mistake(`pod/${name}`)));
    const workloads = application.workloads.map((one) => ({ ...one, container: one.name.replace('-v2', '') }));
    return { ...application, workloads };
  };
  const names = formerNamesOf(applicationOf('ui', 'search', 'worker-v2'), applicationOf('ui', 'ads', 'worker'));
  expect([...names]).toEqual([['worker-v2', 'worker']]);
});

test.each<[string, string[], string, string[]]>([
  ['another scenario', ['rollout/ui'], 'node/ui', ['unchanged']],
  ['another workload', ['pod/ui'], 'node/db', ['unchanged']],
  ['a pod whose node has a finding of its own', ['pod/ui', 'node/ui'], 'node/ui', ['unchanged', 'worse']],
])('a dead node that costs more does not worsen the finding on %s', (_, keys, grown, expected) => {
  const sideOf = (seconds: number) => {
    const resultOf = (key: string) => (key === grown ? findingOf(key, seconds, seconds) : findingOf(key, 2, 9));
    return reportOf(keys.map(resultOf), { results: [...keys, grown].map(resultOf) });
  };
  expect(compareWithBase(sideOf(900), sideOf(350), main).findings.map(({ sinceBase }) => sinceBase)).toEqual(expected);
});

test('a finding that has only become smaller is not gone', () => {
  expect(compareWithBase(found(2, 9), found(20, 90), main).base?.gone).toEqual([]);
});
