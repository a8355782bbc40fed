/** Checks of small running clusters: what the rehearsal names, and which fixes it keeps. */

import { expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';
import { dumpOf, nodeOf, objectOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { describeConclusion } from '../output/sentences.ts';
import { conclusionOf } from '../report/base.ts';
import { type ClusterCheckInput, checkCluster } from './check-cluster.ts';
import { poolOf } from './testing/made-up-runs.ts';

async function check(objects: (KubernetesObject | KubernetesObject[])[], more: Partial<ClusterCheckInput> = {}) {
  const player = new TrialPlayer();
  const play: ClusterCheckInput['play'] = async (job, seed) => player.play(job, seed);
  const report = await checkCluster({ dump: dumpOf(objects.flat()), triesFixes: false, play, ...more });
  const rows = Object.fromEntries(
    report.findings.map(({ key, problem }) => [key, `${problem?.code}: ${problem?.cause}`]),
  );
  return { ...report, rows };
}

const twoNodes = (labels = {}) => ['n1', 'n2'].map((name) => nodeOf(name, { labels }));

test('one drain names all that blocks it, stays Pending, goes down or is lost', async () => {
  const rules = [{ apiGroups: [''], operations: ['CREATE'], resources: ['pods'] }];
  const webhooks = [{ name: 'a.example.com', rules, clientConfig: { service: { namespace: 'shop', name: 'policy' } } }];
  const report = await check(
    [
      [nodeOf('n1'), nodeOf('n2', { zone: 'b' })],
      runningWorkload('ledger', ['n1', 'n2'], { namespace: 'kube-system', budget: { minAvailable: 2 } }),
      runningWorkload('sick', ['n1', 'n2'], { unready: [1], budget: { maxUnavailable: 1 } }),
      runningWorkload('debug', ['n1'], { kind: 'Pod' }),
      runningWorkload('index', ['n1'], { kind: 'StatefulSet', disks: [[zoneLabel, 'a']] }),
      runningWorkload('db', ['n1'], {
        image: 'postgres:17',
        startSeconds: 40,
        pod: { volumes: [{ name: 'data', emptyDir: {} }] },
      }),
      runningWorkload('raft', ['n1', 'n1', 'n2'], { kind: 'StatefulSet' }),
      runningWorkload('broker', ['n1', 'n1'], { kind: 'Kafka', budget: { minAvailable: 1 } }),
      runningWorkload('report', ['n2'], { kind: 'Job', pod: { restartPolicy: 'Never' } }),
      runningWorkload('agent', ['n1', 'n2'], { kind: 'DaemonSet' }),
      runningWorkload('policy', ['n1']),
      objectOf('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', { name: 'policy' }, { webhooks }),
    ],
    { drained: [`${zoneLabel}=a`] },
  );
  expect(report.rehearsal).toMatchObject({
    version: '1.33',
    match: { readyPods: 15, samePods: 15, differences: [] },
    pending: { 'shop/index': 1 },
  });
  expect(report.rows).toEqual({
    'drain/ledger': 'blocked: its budget needs 2 of 2 pods',
    'drain/sick': 'blocked: its budget needs 1 of 2 pods, with 1 ready',
    'drain/debug-0': 'blocked: a bare pod: it needs --force, and is then lost',
    'drain/index': 'no-room: its disk is in zone a, where no other node fits; down from then on',
    'data/db': 'data: its data is in an emptyDir',
    'drain/policy': 'webhook: its webhook fails closed, and refuses its own new pods',
    'drain/db': 'down: its only pod, for about 40 s',
    'drain/raft': 'majority: fewer than 2 of 3 pods ready, for about 20 s',
  });
  expect(describeConclusion(report)).toBe('Draining n1 loses the data of 1 workload, and does not finish.');
  expect(report.assumptions).toContainEqual(expect.stringContaining('shop/broker come back'));
});

test('finds replicas that share a node, with a story that fails and a fix that works', async () => {
  const { findings, rehearsal } = await check([twoNodes(), runningWorkload('web', ['n1', 'n1'])], { triesFixes: true });
  expect(findings.map(({ key, problem }) => [key, problem?.remedy])).toEqual(
    ['drain/web', 'node/web'].map((key) => [key, 'a disruption budget and a spread over nodes']),
  );
  expect(rehearsal?.withFixes).toMatchObject({ count: 1, left: [] });
  const { reasons } = runTrial(parseStory(findings[0]?.story ?? '', { file: 'a.yaml', folder: '' }));
  expect(reasons.map(({ what }) => what)).toEqual([expect.stringContaining('shop/web has 1 ready pod')]);
});

test('advises no replica that does not fit', async () => {
  const objects = [twoNodes(), runningWorkload('web', ['n1'], { cpu: '3', isScalable: true })];
  const [finding] = (await check(objects, { triesFixes: true, drained: ['n1'] })).findings;
  expect(finding?.fix).toBeUndefined();
  expect(finding?.advice).toContain('no further pod fits');
});

const fullPair = runningWorkload('web', ['n1', 'n2'], { cpu: '3', budget: { maxUnavailable: 1 } });

test.each([
  ['cloud.google.com/gke-nodepool', ['drain/local']],
  ['eks.amazonaws.com/nodegroup', ['drain/local']],
  ['kubernetes.azure.com/agentpool', []],
  ['karpenter.sh/nodepool', ['drain/local']],
])('the surge of a full pool with %s makes room, but a local volume is lost', async (label, keys) => {
  const disks = [
    [hostnameLabel, 'n1'],
    [zoneLabel, 'a'],
  ] as const;
  const { rows, obstacles } = await check([
    twoNodes({ [label]: 'general' }),
    fullPair,
    runningWorkload('local', ['n1', 'n2'], { kind: 'Store', disks, startSeconds: 1 }),
  ]);
  expect([Object.keys(rows), obstacles]).toEqual([['data/local', ...keys], []]);
});

test.each([
  ['8', { 'shop/web': 1 }],
  ['12', {}],
])('a pool of Karpenter with a limit of %s CPUs grows only within it', async (cpu, pending) => {
  const pool = objectOf('karpenter.sh/v1', 'NodePool', { name: 'general' }, { spec: { limits: { cpu } } });
  const { rehearsal } = await check([twoNodes({ 'karpenter.sh/nodepool': 'general' }), pool, fullPair], {
    drained: ['n1'],
  });
  expect(rehearsal?.pending).toEqual(pending);
});

test('takes each zone away', async () => {
  const { rows } = await check([twoNodes(), nodeOf('n3', { zone: 'b' }), fullPair]);
  expect(rows).toEqual({ 'zone/web': 'down: both its pods, for about 6 minutes' });
});

test('does not pass where its cluster differs from the dump', async () => {
  const report = await check([twoNodes(), runningWorkload('web', ['n2', 'n2', ''])], { drained: ['n1'] });
  expect(report.rehearsal?.match.differences).toEqual(['shop/web has 3 scheduled pods here, and 2 there']);
  expect(conclusionOf(report)).toBe('not-judged');
});

test('a rollout that is stuck stays so, and its old pods are replaced by healthy ones', async () => {
  const revision = runningWorkload('web', ['n2'], { unready: [0] }).filter(({ kind }) =>
    /^(Pod|ReplicaSet)$/.test(kind),
  );
  const broken = JSON.parse(JSON.stringify(revision).replaceAll('5d8f6c9b7d', '77c9d5'));
  const old = runningWorkload('web', ['n1', 'n1'], { budget: { maxUnavailable: 1 } });
  const { rehearsal, rows } = await check([twoNodes(), old, broken], { drained: ['n1'] });
  expect([rehearsal?.match.differences, rows]).toEqual([[], {}]);
});

test('budgets that overlap block a drain, and each counts its pods', async () => {
  const own = {
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'web' } } },
    status: { disruptionsAllowed: 1 },
  };
  const budgets = ['a', 'b'].map((name) =>
    objectOf('policy/v1', 'PodDisruptionBudget', { name, namespace: 'shop' }, own),
  );
  const { rehearsal, rows } = await check([twoNodes(), budgets, runningWorkload('web', ['n1', 'n2'])], {
    drained: ['n1'],
  });
  expect([rehearsal?.match.differences, rows]).toEqual([[], { 'drain/web': 'blocked: its budgets a and b overlap' }]);
});

test('workloads fail alike wherever their nodes are in the pool, and a budget resolves them', async () => {
  const objects = ['n2', 'n3', 'n4'].map((node) => runningWorkload(`web-${node}`, ['n1', node], { startSeconds: 80 }));
  const { findings } = await check([poolOf('eks', 4), ...objects], { triesFixes: true });
  expect(findings.map(({ problem }) => problem?.remedy)).toEqual(Array(3).fill('a disruption budget'));
});

test.each(['eks', 'aks', 'kops'] as const)('a surge of 2 on %s takes both pods at once', async (provider) => {
  const choices = { surge: new Map([[undefined, 2]]) };
  const { rows } = await check([poolOf(provider), runningWorkload('web', ['n1', 'n3'])], { choices });
  expect(rows).toEqual({ 'drain/web': expect.stringContaining('down: both its pods') });
});

test("Karpenter's deadline deletes what would block it", async () => {
  const spec = { template: { spec: { terminationGracePeriod: '10m' } } };
  const { rows, rehearsal } = await check([
    poolOf('karpenter', 2),
    objectOf('karpenter.sh/v1', 'NodePool', { name: 'general' }, { spec }),
    runningWorkload('web', ['n1', 'n2'], { budget: { minAvailable: 2 } }),
  ]);
  expect(rows).toEqual({ 'drain/web': 'lost: deleted within 10m, although its budget forbids that' });
  expect(rehearsal?.blockedNodes).toEqual([]);
});

test('Fargate gives an evicted pod a new node', async () => {
  const key = 'eks.amazonaws.com/compute-type';
  const spec = { taints: [{ key, value: 'fargate', effect: 'NoSchedule' }] };
  const nodes = ['n1', 'n2'].map((name) => nodeOf(name, { labels: { [key]: 'fargate' }, spec }));
  const pods = runningWorkload('web', ['n1', 'n2'], { pod: { schedulerName: 'fargate-scheduler' } });
  expect((await check([nodes, pods], { drained: ['n1'] })).verdict).toBe('nothing-found');
});
