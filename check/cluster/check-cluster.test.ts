/** Which runs the check of a cluster asks for, and what it makes of their ends. */

import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import { type MadeUpWorkload, nodeOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { trialOf } from '../update/testing/made-up-trials.ts';
import { type ClusterCheckInput, checkCluster, planLosses } from './check-cluster.ts';
import { needsOf } from './needs.ts';
import {
  copyWith,
  edited,
  emptyDir,
  type Happenings,
  localDisk,
  type Objects,
  poolOf,
  runOf,
  web,
  zonalDisk,
} from './testing/made-up-runs.ts';

type Answer = (job: TrialJob) => Partial<Trial> | Promise<Partial<Trial>>;

const historyOf = (objects: Objects, happenings: Happenings = {}) => runOf(copyWith(objects), happenings).history;

/** Checks the drain of n1. The runs get the answers in turn, and nothing happens in any further ones. */
async function check(objects: Objects, answers: readonly Answer[] = [], input: Partial<ClusterCheckInput> = {}) {
  const log: string[] = [];
  const left = [...answers];
  const report = await checkCluster({
    dump: copyWith(objects).dump,
    drained: ['n1'],
    triesFixes: true,
    play: async (job) => trialOf({ history: historyOf(objects), virtualMs: 661_000, ...(await left.shift()?.(job)) }),
    onProgress: ({ stage, done, total }) => log.push(`${stage} ${done}/${total}`),
    onFindings: ({ findings }) => log.push(`found ${findings.map(({ key }) => key)}`),
    ...input,
  });
  return { report, log };
}

const quiet = () => ({});
const outage = () => ({ history: historyOf(web(), { evictions: [{ to: 'n2' }] }) });
const unfinished = { pods: new Map(), rotations: [] };
const broken = () => ({ passed: false, history: unfinished, reasons: [{ what: 'etcd is full', group: '' }] });
const database = web(['n1'], { image: 'postgres:17', pod: emptyDir });

test('findings are announced before their fixes are tried on the same nodes', async () => {
  const withFixes: Answer = (job) => {
    // The drain waits 20 seconds longer, until the new replica is ready.
    expect(job).toMatchObject({ script: { story: { story: [{}, { at: '1m21s', rotate: [{ nodes: ['n1'] }] }] } } });
    return {};
  };
  const { report, log } = await check(web(), [outage, withFixes]);
  expect(log).toEqual(['draining nodes 0/1', 'found drain/web', 'draining nodes with fixes 0/1']);
  expect(report).toMatchObject({
    seed: 1,
    findings: [{ problem: { remedy: 'a second replica and a disruption budget' } }],
  });
});

test('an upgrade with fixes includes the node that they add', async () => {
  const objects = [nodeOf('n1'), web()];
  const { log } = await check(objects, [() => ({ history: historyOf(objects, { evictions: [{}] }) })], { drained: [] });
  expect(log).toEqual(['draining nodes 0/1', 'found drain/web', 'draining nodes with fixes 0/2']);
});

test.each<[string, Objects, Answer, Partial<ClusterCheckInput>]>([
  ['nothing is found', web(), quiet, {}],
  ['none are wanted', web(), outage, { triesFixes: false }],
  ['the finding is accepted', web(), outage, { accepted: { 'drain/web': 'planned' } }],
  ['only data is lost', database, quiet, {}],
])('no fixes are tried if %s', async (_, objects, answer, input) => {
  expect((await check(objects, [answer], input)).log).toEqual(['draining nodes 0/1']);
});

test('progress never exceeds its total, and shows the losses only after the rotation', async () => {
  const rotation: Answer = async ({ onRotated }) => {
    await setImmediate();
    onRotated?.(historyOf(web(), { drained: ['n1', 'n2'] }));
    onRotated?.(historyOf(web(), { drained: ['n1', 'n2', 'n3', 'buffer'] }));
    return {};
  };
  const slowLoss = async () => {
    await setImmediate();
    await setImmediate();
    return {};
  };
  const { report, log } = await check(web(), [rotation, slowLoss], { drained: [], triesFixes: false });
  expect(log).toEqual([
    'draining nodes 0/3',
    'draining nodes 2/3',
    'draining nodes 3/3',
    'taking zones and nodes away 3/3',
  ]);
  expect(report.findings.map(({ key }) => key)).toEqual(['node/web', 'zone/web']);
});

test.each<[string, string, Partial<Trial>]>([
  ['has no history', 'not-judged', { history: undefined }],
  ['fails after its rotation', 'nothing-found', { passed: false }],
  ['passes without a rotation', 'nothing-found', { history: { ...unfinished, pods: historyOf(web()).pods } }],
])('the verdict on a run that %s is %s', async (_, verdict, trial) => {
  expect((await check(web(), [() => trial])).report.verdict).toBe(verdict);
});

test('a run that breaks off is not judged, and leaves its story', async () => {
  expect((await check(web(), [broken], { seed: 7 })).report).toMatchObject({
    verdict: 'not-judged',
    seed: 7,
    obstacles: [{ what: 'the drain could not be simulated: etcd is full', story: expect.stringContaining('seed: 7') }],
  });
});

test('findings stand if the run with their fixes breaks off', async () => {
  expect((await check(web(), [outage, broken])).report).toMatchObject({
    verdict: 'found',
    notTried: ['Fixes: with them, the drain could not be simulated: etcd is full.'],
  });
});

test('other errors are passed on', async () => {
  const crash = () => Promise.reject(new Error('the worker is gone'));
  await expect(check(web(), [crash])).rejects.toThrow('the worker is gone');
  await expect(check(web(), [outage, crash])).rejects.toThrow('the worker is gone');
});

const databaseWith = (volume: object): MadeUpWorkload => ({
  pod: {
    volumes: [...emptyDir.volumes, { name: 'disk', ...volume }],
    containers: [
      { name: 'main', image: 'postgres:17', volumeMounts: [{ name: 'disk', mountPath: '/var/lib/postgresql/data' }] },
    ],
  },
});

test.each<[string, boolean, MadeUpWorkload]>([
  ['a database', true, { image: 'postgres:17' }],
  ['a queue', true, { image: 'rabbitmq:4' }],
  ['a search index', true, { image: 'elasticsearch:8' }],
  ['a cache', false, { image: 'memcached:1' }],
  ['an unknown program', false, {}],
  [
    'a database on a claim',
    false,
    { disks: [zonalDisk], ...databaseWith({ persistentVolumeClaim: { claimName: 'data-web-0' } }) },
  ],
  ['a database on NFS', false, databaseWith({ nfs: { server: 'files', path: '/data' } })],
  ['a database on a host path', false, databaseWith({ hostPath: { path: '/data' } })],
])('%s loses data with its emptyDir: %s', async (_, losesData, options) => {
  const { report } = await check(web(['n1'], { pod: emptyDir, ...options }));
  expect(report.findings.map(({ key }) => key)).toEqual(losesData ? ['data/web'] : []);
});

const oneZone = ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => nodeOf(name));
const singlesOn = (...nodes: string[]) => nodes.map((node, i) => runningWorkload(`app-${i}`, [node]));

test.each<[string, Objects, string[]]>([
  ['each zone is taken away', web(['n1', 'n3']), ['zone a: n1,n2', 'zone b: n3']],
  ['the only zone is not', [oneZone, web()], ['node n1: n1']],
  ['the only node is not', [nodeOf('n1'), web()], []],
  [
    'nodes without a zone do not die together',
    edited([nodeOf('n1'), nodeOf('n2')], 'n2', { 'metadata.labels': {} }),
    ['zone a: n1'],
  ],
  [
    'a node with all replicas comes before those with the most single pods',
    [oneZone, ...singlesOn('n1', 'n2', 'n2'), web(['n3', 'n3'])],
    ['node n3: n3', 'node n2: n2', 'node n1: n1'],
  ],
])('%s', (_, objects, losses) => {
  const copy = copyWith(objects);
  expect(
    planLosses(copy, needsOf(copy)).losses.map(({ scenario, name, nodes }) => `${scenario} ${name}: ${nodes}`),
  ).toEqual(losses);
});

test.each([
  [3000, []],
  [3001, ['n5']],
  [15_000, ['n4', 'n5']],
])('with %i pods, the nodes %j are not tried', (count, untried) => {
  const copy = copyWith([oneZone, ...singlesOn('n1', 'n2', 'n3', 'n4', 'n5')]);
  const plan = planLosses({ ...copy, pods: new Array(count).fill(copy.pods[0]) }, needsOf(copy));
  expect(plan.untried).toEqual(untried);
  expect(plan.losses).toHaveLength(5 - untried.length);
});

test.each<[string, number, Objects, Happenings]>([
  ['an outage that is over', 1, web(), { evictions: [{ to: 'n2' }] }],
  ['a blocked drain', 1, web(), { blocks: { web: ['n1'] } }],
  ['a local volume', 1, [poolOf('gke'), web(['n1'], { disks: [localDisk] })], {}],
  ['a pod that may yet get a node', 0, web(['n1', 'n2']), { evictions: [{}] }],
  ['a question', 0, web(['n1'], { disks: [localDisk] }), {}],
])('%s is announced %i times before its run ends', async (_, count, objects, happenings) => {
  const onFinding = vi.fn();
  const rotation: Answer = ({ onRotated }) => {
    onRotated?.(historyOf(objects, happenings));
    onRotated?.(historyOf(objects, happenings));
    expect(onFinding).toHaveBeenCalledTimes(count);
    return {};
  };
  await check(objects, [rotation], { drained: [], triesFixes: false, onFinding });
});

test.each([
  [{}, undefined],
  [{ 'data/web': 'restored from a backup' }, 'maxUnavailable: 1 in its budget'],
])('a budget that saves data is relaxed only if its loss is accepted: %j', async (accepted, remedy) => {
  const objects = web(['n1'], { image: 'postgres:17', pod: emptyDir, budget: { minAvailable: 1 } });
  const blocked = () => ({ history: historyOf(objects, { blocks: { web: ['n1'] } }) });
  const { report } = await check(objects, [blocked], { accepted });
  expect(report.findings.map(({ problem }) => problem?.remedy)).toEqual([undefined, remedy]);
});

test('a fix that only adds a node is also tried in the worst order', async () => {
  const objects = [poolOf('eks'), web(['n1', 'n3'], { startSeconds: 90 })];
  const noRoom = () => ({ history: historyOf(objects, { evictions: [{}] }) });
  const both = () => ({
    history: historyOf(objects, { evictions: [0, 1].map((pod) => ({ pod, at: 100, to: 'n2' })) }),
  });
  const { report } = await check(objects, [noRoom, quiet, both], { drained: [] });
  expect(report.rehearsal?.withFixes?.left).toEqual(['shop/web']);
});
