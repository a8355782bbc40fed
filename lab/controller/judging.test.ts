/** Goal: what differs by itself is no error, and an error counts only if it comes each time. */

import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { describeErrors } from './describe-error.ts';
import { maskOf } from './differences.ts';
import { type ControllerError, commonErrors, errorSignature, judgeRun, missingWrite, restlessWrites } from './judge.ts';
import { learnReference, unfinishedFields } from './learn.ts';
import { connectionError } from './logged-error.ts';
import { ObjectChanges } from './object-changes.ts';
import { findPlan, listPlans, makePlans, planName, type TestPlan } from './plan.ts';
import { type PlanResult, playPlans } from './play.ts';
import type { RecordedRun } from './recorded-run.ts';
import { describeAlike, wordForTest } from './report.ts';
import { type JsonValue, type StableObjects, stableObject } from './stable-objects.ts';
import type { Workload } from './workload.ts';

const plainRun: RecordedRun = {
  writes: ['create pods/web-0', 'patch pods/web-0', 'patch pods/web-0'],
  objects: {},
  creations: { 'services default/web': 1 },
  versions: [],
  cachedKinds: [],
  isSettled: true,
  isPlayed: true,
  isBroken: false,
  lastLines: [],
  electsLeader: true,
  longestPauseMs: 0,
  brokenClaims: [],
  passed: [],
};
const runWith = (objects: StableObjects, more: Partial<RecordedRun> = {}): RecordedRun => ({
  ...plainRun,
  objects,
  ...more,
});
const web = (port: number, size: string) => ({ 'services default/web': { port, size } });

const emptyWorkload: Workload = { file: '', cluster: {} as never, first: [], steps: [], expect: [], always: [] };

const reference = learnReference([runWith(web(30_001, '1Gi')), runWith(web(30_002, '1Gi'))]);

test('a field that differs between two undisturbed runs may differ', () => {
  expect(judgeRun(reference, runWith(web(30_003, '1Gi')))).toEqual([]);
  const fields = [{ path: 'size', expected: '1Gi', actual: '2Gi' }];
  expect(judgeRun(reference, runWith(web(30_003, '2Gi')))).toEqual([
    { is: 'different', key: 'services default/web', fields },
  ]);
});

test('a lost object, one that is left behind, and one that was made again are told apart', () => {
  const made = runWith({ 'pods default/old': {} }, { creations: { 'services default/web': 2, 'pods default/old': 1 } });
  expect(judgeRun(reference, made).map(({ is, key }) => `${key} ${is}`)).toEqual([
    'pods default/old left behind',
    'services default/web missing',
    'services default/web replaced',
  ]);
});

test('the order of a list, and a field that may differ, are no differences', () => {
  const withPorts = (...names: string[]) => ({ 'services default/web': { ports: names.map((name) => ({ name })) } });
  const known = learnReference([runWith(withPorts('a', 'b'))]);
  expect(judgeRun(known, runWith(withPorts('b', 'a')))).toEqual([]);
  expect(judgeRun(known, runWith(withPorts('b', 'c')))).toHaveLength(1);
  const ignoring = learnReference([runWith(withPorts('a', 'b'))], [maskOf('*', 'ports')]);
  expect(judgeRun(ignoring, runWith(withPorts('b', 'c')))).toEqual([]);
});

test.each([
  ['{"level":"error","msg":"Reconciler error","error":"no such host"}', 'Reconciler error: no such host'],
  ['1:00\tERROR\tfailed\t{"error": "dial tcp: timeout"}', '1:00 ERROR failed {"error": "dial tcp: timeout"}'],
  ['E0102 03:04:05.678901 1 queue.go:7] no such host', 'E0102 03:04:05.678901 1 queue.go:7] no such host'],
  ['time="now" level=error msg="connection refused"', 'time="now" level=error msg="connection refused"'],
  [
    '{"level":"error","msg":"exec rs.initiate: command terminated with exit code 127 /\\nsh: mongo: not found"}',
    'exec rs.initiate: command terminated with exit code 127 / sh: mongo: not found',
  ],
  ['{"level":"error","msg":"Cluster Scale down not supported"}', undefined],
  ['{"level":"info","msg":"connection refused, trying again"}', undefined],
])('the log line %s', (line, error) => {
  expect(connectionError(line)).toBe(error);
});

test('the status of what users write says nothing where the controller cannot finish without a fault', () => {
  const kind = { group: 'example.com', resource: 'webs' };
  const step = { afterMs: 0, withinMs: 0, writes: [{ verb: 'delete', kind, namespace: 'default', name: 'a' }] };
  const steps = [step] as unknown as Workload['steps'];
  const objects = (status: string) => ({ 'webs.example.com default/a': { spec: 1, status } });
  const unfinished = runWith(objects('ready'), { connectionError: 'no such host' });
  const judge = (run: RecordedRun) =>
    judgeRun(learnReference([run], unfinishedFields([run], { ...emptyWorkload, steps })), runWith(objects('')));
  expect(judge(unfinished)).toEqual([]);
  expect(judge(runWith(objects('ready')))).toHaveLength(1);
});

test('a generated name is the same in every run', () => {
  const pod = (name: string) => ({ metadata: { name, generateName: 'web-' } }) as unknown as KubernetesObject;
  expect(stableObject('pods', pod('web-x4b2c'))).toEqual(stableObject('pods', pod('web-9qrst')));
});

test('objects are told with their owner', () => {
  const objectOf = (kind: string, name: string, owner?: string): JsonValue => ({
    kind,
    metadata: {
      name,
      namespace: 'default',
      ...(owner !== undefined && { ownerReferences: [{ kind: 'Web', name: owner }] }),
    },
  });
  const all = { 'webs default/a': objectOf('Web', 'a'), 'services default/a': objectOf('Service', 'a', 'a') };
  const errors = judgeRun(learnReference([runWith(all)]), runWith({}));
  expect(describeErrors(errors)).toEqual([
    '    webs default/a   is missing at the end',
    '    and one object that these own',
  ]);
});

test('a plan is found by its name and by its number', () => {
  const { plans } = makePlans(reference, emptyWorkload);
  expect(plans.map(planName).filter((name) => name.startsWith('crash'))).toEqual([
    'crash:create pods/web-0',
    'crash:patch pods/web-0',
    'crash:patch pods/web-0 #2',
  ]);
  expect(findPlan(plans, 'crash:3')).toBe(findPlan(plans, 'crash:patch pods/web-0 #2'));
  expect(findPlan(plans, 'crash:4')).toBeUndefined();
});

test('plans have the same numbers where writes of the controller race', () => {
  const writes = ['update shelves/a status', 'update configmaps/a', ...Array(10).fill('patch pods/web')];
  const namesOf = (all: string[]) => {
    const { plans } = makePlans(learnReference([runWith({}, { writes: all })]), emptyWorkload);
    return listPlans(plans, plans).map(({ number, plan }) => {
      expect(findPlan(plans, number)).toBe(findPlan(plans, plan));
      return `${number} ${plan}`;
    });
  };
  const names = namesOf(writes);
  expect(names).toContain('crash:10 crash:patch pods/web #10');
  expect(names).toContain('crash:11 crash:update configmaps/a');
  expect(namesOf(writes.toReversed())).toEqual(names);
});

test('a cache lags behind only where the controller could read something old from it', () => {
  const cached = runWith({}, { cachedKinds: ['pods', 'webs.example.com', 'secrets'] });
  const written = (step: number, resource: string, verb = 'apply') => {
    const [name = '', group = ''] = resource.split(/\.(.*)/);
    return { step, write: { verb, kind: { resource: name, group }, namespace: 'default', name: 'a' } };
  };
  // The first step writes two kinds that it reads, the second one alone, and the third one deletes it with its pods.
  const writes = [written(0, 'secrets'), written(0, 'webs.example.com'), written(1, 'webs.example.com')];
  const all = [...writes, written(2, 'webs.example.com', 'delete')];
  const steps = [0, 1, 2].map((i) => ({
    afterMs: 0,
    withinMs: 0,
    writes: all.flatMap(({ step, write }) => (step === i ? [write] : [])),
  }));
  const gone = (resource: string) => ({ resource, key: `${resource} default/a`, nth: 2, wanted: '' });
  const versions = [gone('webs.example.com'), gone('pods')];
  const lagsOf = (run: RecordedRun) => {
    const workload = { ...emptyWorkload, steps } as unknown as Workload;
    const { plans, omitted } = makePlans(learnReference([run]), workload);
    const lags = plans.filter(({ pattern }) => pattern === 'lag');
    return { names: lags.map(planName), omitted: omitted.lag };
  };
  expect(lagsOf({ ...cached, versions })).toEqual({
    names: [
      'lag:create pods/web-0',
      'lag:patch pods/web-0',
      'lag:patch pods/web-0 #2',
      'lag:secrets default/a #1',
      'lag:webs.example.com default/a #1',
      'lag:webs.example.com default/a #3',
    ],
    omitted: 0,
  });
  expect(lagsOf({ ...cached, cachedKinds: ['webs.example.com'] })).toEqual({ names: [], omitted: 3 });
});

test('plans are listed with the number that they have among all of their pattern', () => {
  const { plans } = makePlans(reference, emptyWorkload);
  const chosen = plans.filter((plan) => planName(plan) === 'crash:patch pods/web-0');
  expect(listPlans(chosen, plans)).toEqual([
    {
      plan: 'crash:patch pods/web-0',
      number: 'crash:2',
      pattern: 'crash',
      description: 'crash after patch pods/web-0',
    },
  ]);
});

test('a write that changes ignored fields alone does not count, and the last other change is known', () => {
  const changes = new ObjectChanges(['metadata.annotations.hash']);
  const objectOf = (hash: string, size: string) =>
    ({ metadata: { name: 'a', annotations: { hash } }, data: { size } }) as unknown as KubernetesObject;
  let revision = 0;
  const placeOfWrite = { resource: 'configmaps', key: 'default/a', revision: 1 };
  const noteChange = (before: KubernetesObject | undefined, now: KubernetesObject) =>
    changes.note({ ...placeOfWrite, revision: ++revision, before, now });
  expect(noteChange(undefined, objectOf('1', '1'))).toBe(true);
  expect(changes.last()).toBeUndefined();
  expect(noteChange(objectOf('1', '1'), objectOf('2', '2'))).toBe(true);
  expect(changes.counts(2)).toBe(true);
  expect(noteChange(objectOf('2', '2'), objectOf('3', '2'))).toBe(false);
  expect([changes.counts(3), changes.last()]).toEqual([false, 'data.size']);
  // Regression: a write was judged by the last change of its object.
  expect(changes.counts(2)).toBe(true);
  const withoutNotes = { metadata: { name: 'a' }, data: { size: '2' } } as unknown as KubernetesObject;
  expect(noteChange(withoutNotes, objectOf('4', '2'))).toBe(false);
  const seenAt = (time: string) => objectOf(`2026-01-01T00:00:${time}Z`, '2');
  expect(new ObjectChanges([]).note({ ...placeOfWrite, before: seenAt('01'), now: seenAt('02') })).toBe(false);
});

/** Plays plans whose runs are given: for each plan those of its attempts. */
async function play(
  plans: readonly TestPlan[],
  runs: (plan: TestPlan, attempt: number) => RecordedRun,
  more = () => {},
) {
  const results: PlanResult[] = [];
  let count = 0;
  let known = [runWith(web(30_001, '1Gi')), runWith(web(30_002, '1Gi'))];
  await playPlans(plans, {
    reference: () => learnReference(known),
    learnMore: async () => {
      more();
      known = [...known, runWith(web(30_001, '3Gi'))];
    },
    jobs: 1,
    sharesRuns: true,
    signal: new AbortController().signal,
    playRun: async ([plan], attempt) => {
      count++;
      return runs(plan as TestPlan, attempt);
    },
    onResult: (result) => void results.push(result),
  });
  return { results, count };
}

const crashOf = (write: string): TestPlan => ({ pattern: 'crash', write, nth: 1 });
const wrong = { ...web(1, '1Gi'), 'services default/old': {} };

test.each([
  ['failed', [wrong, wrong, wrong]],
  ['unsure', [wrong, web(1, '1Gi')]],
  ['passed', [web(1, '1Gi')]],
  // Its moment may come in another run.
  ['not played', [undefined, undefined]],
  ['passed', [undefined, web(1, '1Gi')]],
])('%s', async (verdict, objects) => {
  const { results, count } = await play([crashOf('patch pods/web-0')], (_, attempt) => {
    const found = objects[attempt];
    return found === undefined ? runWith({}, { isPlayed: false }) : runWith(found);
  });
  expect(results.map((result) => result.verdict)).toEqual([verdict]);
  expect(count).toBe(objects.length);
});

test('a difference that one more undisturbed run has, too, is no finding', async () => {
  const { results } = await play([crashOf('patch pods/web-0')], () => runWith(web(1, '2Gi')));
  expect(results.map(({ verdict }) => verdict)).toEqual(['unsure']);
});

test('errors that an earlier plan has found need no second run', async () => {
  const { results, count } = await play([crashOf('a'), crashOf('b')], () => runWith(wrong));
  expect(results.map(({ sameAs }) => sameAs)).toEqual([undefined, 'crash:a']);
  expect(count).toBe(4);
  expect(describeAlike(results)).toEqual(['1 more plan fails in the same way as crash:a', '    crash:b']);
});

const staleOf = (nth: number) =>
  ({
    pattern: 'stale',
    resource: 'boxes',
    key: 'boxes a',
    nth,
    kinds: ['boxes'],
    past: '',
  }) as const satisfies TestPlan;

test('stale restarts share a run until one of them fails', async () => {
  const { results, count } = await play([staleOf(1), staleOf(2), staleOf(3)], (plan) =>
    planName(plan) === 'stale:boxes a #1' ? runWith(wrong, { passed: [planName(staleOf(1))] }) : runWith(wrong),
  );
  expect(results.map(({ verdict }) => verdict)).toEqual(['passed', 'failed', 'failed']);
  // The second plan has failed in the first run, and is played twice more; the third has a run of its own.
  expect(count).toBe(4);
});

test('a plan that a shared run has passed has its result before the run ends', async () => {
  const results: PlanResult[] = [];
  await playPlans([staleOf(1), staleOf(2)], {
    reference: () => reference,
    learnMore: async () => {},
    jobs: 1,
    sharesRuns: true,
    signal: new AbortController().signal,
    playRun: async (plans, _, onPassed) => {
      const passed = plans.map(planName);
      onPassed(planName(staleOf(1)), plainRun);
      expect(results.map(({ plan }) => plan)).toEqual([staleOf(1)]);
      return { ...plainRun, passed };
    },
    onResult: (result) => void results.push(result),
  });
  expect(results.map(({ verdict }) => verdict)).toEqual(['passed', 'passed']);
});

test.each([
  ['FAILED', ['passed', 'failed'], 2],
  ['PASSED', ['passed', 'not played'], 2],
  ['ENDED', ['passed'], 2],
  ['ENDED', ['not played', 'not played'], 2],
] as const)('a test says %s after %j of %i plans', (word, verdicts, planned) => {
  expect(
    wordForTest(
      verdicts.map((verdict) => ({ verdict })),
      planned,
    ),
  ).toBe(word);
});

const stuck = { step: 'wait for web', seen: 'no pod' };
const claim = { claim: 'one leader', seen: 'two' };

test.each<[string, Partial<RecordedRun>, object[]]>([
  ['keeps writing', { isSettled: false }, [{ is: 'restless', key: 'patch pods/web-0' }]],
  ['keeps crashing', { isSettled: false, isBroken: true }, [{ is: 'broken', key: 'patch pods/web-0' }]],
  ['leaves a step waiting', { isSettled: false, stuck }, [{ is: 'stuck', key: stuck.step, seen: stuck.seen }]],
  ['breaks a claim', { brokenClaims: [claim] }, [{ is: 'not so', key: claim.claim, seen: claim.seen }]],
])('the errors of a controller that %s', (_, fields, errors) => {
  expect(judgeRun(reference, runWith(web(1, '1Gi'), fields))).toEqual(errors);
});

test('a claim that is broken without any fault is no error of a run with one', () => {
  const run = runWith({}, { brokenClaims: [claim] });
  expect(judgeRun(learnReference([run, run]), run)).toEqual([]);
});

test('a controller is restless after five times its usual writes, and a hundred more', () => {
  expect(restlessWrites(reference)).toBe(115);
});

test('the missing write is the first after the disturbed one that a run lacks', () => {
  const created = reference.writes[0] ?? expect.unreachable();
  expect(missingWrite(reference, runWith({}, { writes: [] }), created)).toMatch(/^patch pods\/web-0/);
  expect(missingWrite(reference, plainRun, created)).toBeUndefined();
});

test('pods may be created more often than without the fault', () => {
  const runOf = (times: number) => runWith({ 'pods default/web': {} }, { creations: { 'pods default/web': times } });
  expect(judgeRun(learnReference([runOf(1), runOf(1)]), runOf(2))).toEqual([]);
});

test('an error repeats only if the same happens to the same object', () => {
  const error: ControllerError = { is: 'missing', key: 'a' };
  const others: ControllerError[] = [
    { is: 'missing', key: 'b' },
    { is: 'left behind', key: 'a' },
  ];
  expect(commonErrors([[error], others])).toEqual([]);
  expect(commonErrors([[error], [...others, error]])).toEqual([error]);
});

test('differences in other fields are other errors, whatever their values', () => {
  const signatureOf = (path: string, actual: number) =>
    errorSignature([{ is: 'different', key: 'a', fields: [{ path, expected: 1, actual }] }]);
  expect(signatureOf('size', 2)).toBe(signatureOf('size', 3));
  expect(signatureOf('size', 2)).not.toBe(signatureOf('port', 2));
});
