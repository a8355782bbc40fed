/**
 * Goal: `troupe trace why` names the trigger and the mechanism of failures that no chain of causes knows.
 *
 * Method: each story has one harmless fault beside its cause. The answers come from the command, with its defaults.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { labelledParts } from '../../protocol/reasons/answer-lines.ts';
import type { CauseChain } from '../../protocol/reasons/cause.ts';
import { all, inApp, inPod, object, patch, policy } from '../../replay/why/testing/steps.ts';
import { images, workload } from '../../story/testing/small-stories.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-difference-'));
const trace = join(folder, 'run.troupe');
const output = captureOutput();
afterAll(() => rmSync(folder, { recursive: true }));

const harmless = { at: '14s', slow: { node: 'node-1', by: '1ms' }, for: '10s' };
const users = { name: 'users', to: 'http://web/', rate: '5/s', client: 'python-requests', timeout: '3s' };

async function record(steps: readonly object[], fields: object): Promise<void> {
  const file = join(folder, 'story.yaml');
  const story = { name: 'a test', cluster: { nodes: 1 }, story: [harmless, ...steps], ...fields };
  writeFileSync(file, JSON.stringify(story));
  await runTroupe(['run', file, '--quiet', '--record', trace]);
  expect(output.out).toMatch(/PASSED|FAILED/);
}

/** Returns the parts of the first answer by their labels. */
async function why(path: string, ...args: string[]): Promise<Record<string, string>> {
  output.out = '';
  expect(await runTroupe(['trace', 'why', path, '--json', ...args]), output.err).toBe(0);
  const { incidents = [], answers } = JSON.parse(output.out);
  const answer: CauseChain = [...incidents, ...answers][0];
  const parts = labelledParts(answer).map(([label, links]) => [label, links.map(({ text }) => text).join('\n')]);
  expect(JSON.stringify([answer.trigger, answer.enabledBy])).not.toContain('slow by');
  expect([...(answer.difference ?? []), ...(answer.seen ?? [])].length).toBeLessThanOrEqual(5);
  return { headline: answer.headline, ...Object.fromEntries(parts) };
}

const jobSpec = (labels: object, ...seconds: number[]) => ({
  template: {
    metadata: { labels },
    spec: {
      restartPolicy: 'Never',
      containers: seconds.map((one, i) => ({ name: `task-${i}`, image: 'busybox', command: ['sleep', String(one)] })),
    },
  },
});

test('a refused write needs a webhook and a policy, and the later one is the trigger', async () => {
  const webhook = {
    name: 'guard.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'default', name: 'guard', port: 80 } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'], operations: ['CREATE'] }],
  };
  const configuration = object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'guard', {
    webhooks: [webhook],
  });
  const steps = [
    { at: '15s', apply: configuration },
    { at: '17s', ...policy('guard', 'Ingress') },
    { at: '20s', apply: object('v1', 'Secret', 'settings', {}) },
  ];
  await record(steps, { manifests: workload('guard') });
  const answer = await why(trace);
  expect(answer.headline).toMatch(/^A client could not create secrets\/settings from 0:20.0 /);
  expect(answer.Trigger).toBe('networkpolicy/closed was created at 0:17.0.');
  expect(answer['Enabled by']).toBe('validatingwebhookconfiguration/guard was created at 0:15.0.');
  expect(answer.Mechanism).toContain('allows no ingress from kube-apiserver');
});

test('an autoscaler that does nothing shows in its warning, and in the write that is missing', async () => {
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 3 };
  await record([{ at: '15s', ...inPod('web', { containers: [{ name: 'proxy', image: 'example.com/proxy' }] }) }], {
    cluster: { nodes: 1, images: images({ web: { cpuMsPerRequest: 100 } }) },
    manifests: [
      ...workload('web', { container: { resources: { requests: { cpu: '100m' } } } }),
      object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', { spec }),
    ],
    traffic: [{ ...users, rate: '3/s', from: '40s' }],
    end: '100s',
    expect: [{ cel: 'deployments[0].spec.replicas > 1' }],
  });
  const answer = await why(trace);
  expect(answer.Trigger).toContain('containers[proxy] added');
  expect(answer.Difference).toMatch(/missing request for cpu in container proxy.*spec\.replicas 1 \(healthy run: 3\)/s);
  expect((await why(trace, 'hpa/web', '--prove')).Reruns).toMatch(/^Proven with two seeds: without "patch deployments/);
});

test('the pod of a Job behind a Service is found, also by reruns of inputs', async () => {
  const job = object('batch/v1', 'Job', 'migrate', { spec: jobSpec({ app: 'web' }, 10) });
  await record([{ at: '15s', apply: job }], { manifests: workload('web'), traffic: [users], end: '30s' });
  const selector = 'The selector app=web of service/web matches pods of deployment/web and job/migrate';
  expect((await why(trace, 'service/web', '--at', '22s')).Difference).toContain(selector);
  const changed = join(folder, 'changed.troupe');
  await runTroupe([
    'trace',
    'whatif',
    trace,
    '--at',
    '12s',
    '--fault',
    'skew: { node: node-1, ahead: 1s }',
    '--record',
    changed,
  ]);
  const answer = await why(changed);
  expect(answer.Difference).toContain(selector);
  expect(answer.Reruns).toMatch(
    /^Proven: without "create jobs\/migrate" at 0:15.0, 0 requests fail .*\nIt still fails/,
  );
});

test('a burst starts an overload, and retries keep it going', async () => {
  const calling = (target: string, timeoutMs: number, client: object) => ({
    dependencies: [{ target, timeoutMs, client }],
  });
  const programs = {
    web: calling('api:80', 1000, { retries: 3, backoff: '10ms' }),
    api: calling('db:80', 30_000, { maxConnections: 1 }),
    db: { latencyMs: 200 },
  };
  const flow = { ...users, steady: true, timeout: '5s' };
  await record([], {
    cluster: { nodes: 1, images: images(programs) },
    manifests: Object.keys(programs).flatMap((name) => workload(name)),
    traffic: [
      { ...flow, rate: '2/s' },
      { ...flow, name: 'burst', rate: '8/s', from: '16s', until: '19s' },
    ],
    end: '45s',
  });
  const answer = await why(trace);
  expect(answer.Trigger).toContain('traffic burst');
  expect(answer.Mechanism).toContain('(maxConnections: 1)');
  expect(answer.Lasted).toMatch(/retries keep it going: .* 0 requests fail/);
});

test('a step that times out is fixed by a rerun, whose variables differ, and no value of a Secret is told', async () => {
  const container = {
    envFrom: [{ secretRef: { name: 'db' } }],
    command: ['sh', '-c', '[ "$PASSWORD" = swordfish ] || exit 1; exec server'],
  };
  const steps = [
    { at: '15s', ...patch('secret/db', { stringData: { PASSWORD: 'marlin' } }) },
    { at: '17s', delete: all('web') },
    { at: '20s', when: { ready: 'deployment/web' }, within: '15s' },
  ];
  const secret = object('v1', 'Secret', 'db', { stringData: { PASSWORD: 'swordfish' } });
  await record(steps, { manifests: [secret, ...workload('web', { container })] });
  const answer = await why(trace);
  expect(answer.Reruns).toContain('without "patch secrets/db" at 0:15.0, the step succeeds');
  expect(answer.Difference).toContain('other values than in the healthy run: PASSWORD');
  expect(output.out).not.toMatch(new RegExp(`marlin|swordfish|${btoa('marlin')}`));
});

test('an expectation on a log is checked anew in each rerun', async () => {
  const printing = (word: string) => ({ command: ['sh', '-c', `sleep 15; echo ${word}; sleep 100`] });
  const manifests = workload('web', {
    container: { ...printing('done'), readinessProbe: null },
    pod: { terminationGracePeriodSeconds: 1 },
  });
  const fields = { manifests, end: '35s', expect: [{ log: { line: 'done' }, within: '1s' }] };
  await record([{ at: '14500ms', ...inApp('web', printing('lost')) }], fields);
  expect((await why(trace)).Reruns).toMatch(/^Proven with two seeds: without "patch deployments\/web"/);
});

test('what no rerun fixes is only seen', async () => {
  const spec = { schedule: '* * * * *', concurrencyPolicy: 'Forbid', jobTemplate: { spec: jobSpec({}, 1, 1000) } };
  await record([], {
    manifests: [object('batch/v1', 'CronJob', 'backup', { spec })],
    end: '130s',
    expect: [{ cel: 'jobs.size() > 1' }],
  });
  expect(output.out).toContain('JobAlreadyActive');
  const answer = await why(trace, 'cronjob/backup');
  expect(answer.Mechanism).toMatch(/the container task-1 of \S+ still runs, although task-0 has ended/);
  expect(answer.Observed).toContain('concurrency policy is Forbid');
  expect(answer.Reruns).toMatch(/^It still fails without "slow by/);
  expect(answer.Trigger).toBeUndefined();
});

test('the deletion of a namespace asks for it to go, and so is not what keeps it', async () => {
  const held = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'held', namespace: 'team', finalizers: ['example.com/keep'] },
  };
  const steps = [
    { at: '15s', apply: held },
    { at: '17s', delete: 'namespace/team' },
  ];
  await record(steps, { manifests: [...workload('web'), object('v1', 'Namespace', 'team', {})], end: '40s' });
  const answer = await why(trace, 'ns/team', '--prove');
  expect(answer.Trigger).toBe('configmap/held was created at 0:15.0.');
  expect(answer.Difference).toContain('configmap/held is terminating, and waits for the finalizer example.com/keep');
  expect(answer.Reruns).not.toContain('delete');
});
