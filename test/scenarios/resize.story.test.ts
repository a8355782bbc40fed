/**
 * Goal: a running pod gets more or less CPU and memory without a restart, as far as its node has room.
 *
 * Method: a user patches `pods/resize`, and looks at the pod's status and at what its container can use.
 */

import { expect, test } from 'vitest';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../test-cluster.ts';

const images = [{ image: 'app', workload: { memoryBytes: 60_000_000 } }];

function startWith(resources: object, settings: TestClusterOptions['settings'] = {}): TestCluster {
  const cluster = startTestCluster({ nodes: 1, images, settings });
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'app' },
    spec: { containers: [{ name: 'main', image: 'app', resources }] },
  };
  cluster.create(pod);
  cluster.until('it runs', () => cluster.readyPods().length === 1);
  return cluster;
}

const resize = (cluster: TestCluster, resources: object) =>
  cluster.patch('pods', 'app', { spec: { containers: [{ name: 'main', image: 'app', resources }] } }, 'resize');
const statusOf = (cluster: TestCluster) => cluster.get<Pod>('pods', 'app').status;
const conditionOf = (cluster: TestCluster, type: string) =>
  statusOf(cluster)?.conditions?.find((condition) => condition.type === type);

test('a resize takes effect in the running container', () => {
  const cluster = startWith({ requests: { cpu: '500m', memory: '100Mi' }, limits: { memory: '100Mi' } });
  const wanted = { requests: { cpu: '1', memory: '200Mi' }, limits: { memory: '200Mi' } };
  resize(cluster, wanted);
  cluster.until('it has more', () => statusOf(cluster)?.containerStatuses?.[0]?.resources?.requests?.cpu === '1');
  cluster.until('it is over', () => conditionOf(cluster, 'PodResizeInProgress') === undefined);
  expect(statusOf(cluster)).toMatchObject({ observedGeneration: 2 });
  expect(statusOf(cluster)?.containerStatuses?.[0]).toMatchObject({ resources: wanted, restartCount: 0 });
  const events = cluster.events('app').join('\n');
  expect(events).toContain('ResizeStarted: ');
  expect(events).toContain('ResizeCompleted: ');
});

test('a memory limit below what the program uses is not set', () => {
  const cluster = startWith({ requests: { memory: '50Mi' }, limits: { memory: '100Mi' } });
  resize(cluster, { requests: { memory: '50Mi' }, limits: { memory: '55Mi' } });
  cluster.until('it is refused', () => conditionOf(cluster, 'PodResizeInProgress')?.reason === 'Error');
  expect(conditionOf(cluster, 'PodResizeInProgress')?.message).toMatch(/below current usage \(60000000\)$/);
  cluster.advance(60_000);
  expect(statusOf(cluster)?.containerStatuses?.[0]).toMatchObject({
    restartCount: 0,
    resources: { limits: { memory: '100Mi' } },
  });
});

test('a resize beyond the node is refused', () => {
  const cluster = startWith({ requests: { cpu: '1' } });
  expect(() => resize(cluster, { requests: { cpu: '100', memory: '1Ti' } })).toThrow(
    /node didn't have enough allocatable resources: cpu, requested: 100000, allocatable: \d+; memory, requested: 1099511627776/,
  );
  expect(cluster.get<Pod>('pods', 'app').metadata.generation).toBe(1);
});

test('a resize beyond a LimitRange is refused', () => {
  const cluster = startWith({ requests: { cpu: '500m' }, limits: { cpu: '1' } });
  const spec = { limits: [{ type: 'Container', max: { cpu: '1' } }] };
  cluster.create({ apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'small' }, spec });
  cluster.advance(1000);
  expect(() => resize(cluster, { requests: { cpu: '500m' }, limits: { cpu: '2' } })).toThrow(/maximum cpu usage/);
});

test('a resize is charged to the quota, and gives back what it frees', () => {
  const cluster = startWith({ requests: { cpu: '500m' } });
  cluster.create({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'q' }, spec: { hard: { cpu: '1' } } });
  const used = () => cluster.get<ResourceQuota>('resourcequotas', 'q').status?.used?.cpu;
  cluster.until('it is counted', () => used() === '500m');
  expect(() => resize(cluster, { requests: { cpu: '2' } })).toThrow('exceeded quota: q, requested: cpu=1500m');
  resize(cluster, { requests: { cpu: '800m' } });
  expect(used()).toBe('800m');
  resize(cluster, { requests: { cpu: '100m' } });
  cluster.until('it is given back', () => used() === '100m', { withinMs: 5000 });
});

test('the status never shows the generation of a resize as observed, unless it is in progress or done', () => {
  const cluster = startWith({ requests: { cpu: '500m' } });
  resize(cluster, { requests: { cpu: '1' } });
  cluster.until('it is observed', () => statusOf(cluster)?.observedGeneration === 2, { everyMs: 0.5 });
  const isDone = statusOf(cluster)?.containerStatuses?.[0]?.resources?.requests?.cpu === '1';
  expect(isDone || conditionOf(cluster, 'PodResizeInProgress') !== undefined).toBe(true);
});

test('a pod that is deleted by force makes room at once, although it still runs', () => {
  const cluster = startWith({ requests: { cpu: '1' } });
  const hog = { name: 'main', image: 'busybox', command: ['sleep', '1000'], resources: { requests: { cpu: '3' } } };
  const create = (name: string) =>
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers: [hog] } });
  create('old');
  cluster.until('it runs', () => cluster.readyPods().length === 2);
  cluster.delete('pods', 'old', { gracePeriodSeconds: 0 });
  create('new');
  cluster.advance(10_000);
  expect(cluster.get<Pod>('pods', 'new').status?.phase).toBe('Running');
});

test('without the admission plugin, the kubelet finds a resize beyond the node infeasible', () => {
  const settings = { 'kube-apiserver': { 'disable-admission-plugins': 'PodResizeValidator' } };
  const cluster = startWith({ requests: { cpu: '1' } }, settings);
  resize(cluster, { requests: { cpu: '100' } });
  cluster.until('it is infeasible', () => conditionOf(cluster, 'PodResizePending')?.reason === 'Infeasible');
  expect(statusOf(cluster)?.containerStatuses?.[0]?.allocatedResources).toEqual({ cpu: '1' });
});
