/** Nodes with GPUs: pods get them as an extended resource from the device plugin, and lose broken ones. */

import { expect, test } from 'vitest';
import type { Node, Pod } from '../../protocol/objects.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const plugin = { settings: { 'gpu-driver': { type: 'device-plugin' } } };

const gpuPod = (name: string, count: number, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    containers: [{ name: 'main', image: 'nginx', resources: { limits: { 'nvidia.com/gpu': String(count) } } }],
    ...more,
  },
});

const gpuCount = (cluster: TestCluster, which: 'capacity' | 'allocatable', node = 'node-1') =>
  cluster.get<Node>('nodes', node).status?.[which]?.['nvidia.com/gpu'];
const isRunning = (cluster: TestCluster, name: string) => cluster.find<Pod>('pods', name)?.status?.phase === 'Running';

test('the device plugin offers the GPUs of a node, each to one container', () => {
  const cluster = startTestCluster({ ...plugin, nodes: [{ count: 1, gpus: '4 × h100' }, { count: 1 }] });
  cluster.until('the node has its GPUs', () => gpuCount(cluster, 'allocatable') === '4');
  expect(cluster.get<Node>('nodes', 'node-1').metadata.labels).toMatchObject({
    'nvidia.com/gpu.product': 'NVIDIA-H100-80GB-HBM3',
    'nvidia.com/gpu.count': '4',
    'nvidia.com/gpu.memory': '81559',
  });
  expect(gpuCount(cluster, 'capacity', 'node-2')).toBeUndefined();

  for (const name of ['one', 'two']) cluster.create(gpuPod(name, 2));
  cluster.until('both run', () => isRunning(cluster, 'one') && isRunning(cluster, 'two'));
  const idsOf = (pod: string) =>
    cluster.exec(pod, ['sh', '-c', 'echo $NVIDIA_VISIBLE_DEVICES']).output.trim().split(',');
  const all = [...idsOf('one'), ...idsOf('two')];
  expect(new Set(all).size).toBe(4);
  expect(cluster.exec('one', ['nvidia-smi', '-L']).output).toBe(
    all
      .slice(0, 2)
      .map((id, i) => `GPU ${i}: NVIDIA H100 80GB HBM3 (UUID: ${id})\n`)
      .join(''),
  );
  const status = cluster.get<Pod>('pods', 'one').status?.containerStatuses?.[0]?.allocatedResourcesStatus;
  expect(status).toEqual([
    { name: 'nvidia.com/gpu', resources: all.slice(0, 2).map((id) => ({ resourceID: id, health: 'Healthy' })) },
  ]);

  cluster.create(gpuPod('three', 1));
  const isRefused = () => cluster.events('three').some((event) => event.includes('Insufficient nvidia.com/gpu'));
  cluster.until('no GPU is left', isRefused);
  cluster.delete('pods', 'one');
  cluster.until('a GPU is free again', () => isRunning(cluster, 'three'));
  expect(all.slice(0, 2)).toContain(idsOf('three')[0]);
});

test('a pod that somebody binds to a node without free GPUs is refused by the kubelet', () => {
  const cluster = startTestCluster({ ...plugin, nodes: [{ count: 1, gpus: 'l4' }] });
  cluster.until('the node has its GPU', () => gpuCount(cluster, 'allocatable') === '1');
  cluster.create(gpuPod('greedy', 2, { nodeName: 'node-1' }));
  cluster.until('it has failed', () => cluster.get<Pod>('pods', 'greedy').status?.phase === 'Failed');
  expect(cluster.get<Pod>('pods', 'greedy').status).toMatchObject({
    reason: 'UnexpectedAdmissionError',
    message:
      'Pod was rejected: Allocate failed due to requested number of devices unavailable for nvidia.com/gpu. Requested: 2, Available: 1, which is unexpected',
  });
});

test('a broken GPU is no longer allocatable, and the pod that has it hears of it', () => {
  const cluster = startTestCluster({ ...plugin, nodes: [{ count: 1, gpus: '2 × a100' }] });
  cluster.until('the node has its GPUs', () => gpuCount(cluster, 'allocatable') === '2');
  cluster.create(gpuPod('train', 1));
  cluster.until('it runs', () => isRunning(cluster, 'train'));
  const driver = nodeAddress('c', 'node-1', 'gpu-driver');
  const healthOf = () =>
    cluster.get<Pod>('pods', 'train').status?.containerStatuses?.[0]?.allocatedResourcesStatus?.[0]?.resources?.[0]
      ?.health;
  expect(healthOf()).toBe('Healthy');
  cluster.engine.inject(driver, 'device.break', { device: 'gpu-0', effect: 'NoSchedule' });
  cluster.until('one is left', () => gpuCount(cluster, 'allocatable') === '1');
  expect(gpuCount(cluster, 'capacity')).toBe('2');
  cluster.until('the pod shows it', () => healthOf() === 'Unhealthy');
  expect(isRunning(cluster, 'train')).toBe(true);
  cluster.engine.inject(driver, 'device.repair', { device: 'gpu-0' });
  cluster.until('both are healthy', () => gpuCount(cluster, 'allocatable') === '2');
});

test('a kubelet that restarts knows which container has which GPU', () => {
  const cluster = startTestCluster({ ...plugin, nodes: [{ count: 1, gpus: '2 × t4' }] });
  cluster.until('the node has its GPUs', () => gpuCount(cluster, 'allocatable') === '2');
  cluster.create(gpuPod('first', 1));
  cluster.until('it runs', () => isRunning(cluster, 'first'));
  const idOf = (pod: string) => cluster.exec(pod, ['printenv', 'NVIDIA_VISIBLE_DEVICES']).output;
  const before = idOf('first');
  const kubelet = nodeAddress('c', 'node-1', 'kubelet');
  cluster.engine.crash(kubelet);
  cluster.engine.restart(kubelet);
  cluster.advance(30_000);
  cluster.create(gpuPod('second', 1));
  cluster.until('both run', () => isRunning(cluster, 'second'));
  expect(isRunning(cluster, 'first')).toBe(true);
  expect(idOf('first')).toBe(before);
  expect(idOf('second')).not.toBe(before);
});
