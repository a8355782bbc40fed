/** Node groups with GPUs: the cluster autoscaler adds their machines for pods that ask for GPUs, and removes them. */

import { expect, test } from 'vitest';
import type { CloudNodeGroup, GroupsListed } from '../../protocol/messages/cloud.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { gpuPod, gpuSpec, gpuTemplate } from './sample-gpus.ts';

const minutes = 60_000;
const capacity = { cpu: '32', memory: '128Gi', pods: '110', 'ephemeral-storage': '20Gi' };

const group = (name: string, gpus?: CloudNodeGroup['node']['gpus']): CloudNodeGroup => ({
  name,
  minSize: 0,
  maxSize: 8,
  bootMs: 40_000,
  node: { labels: {}, taints: [], capacity, ...(gpus !== undefined && { gpus }) },
});

function start(type: 'dra' | 'device-plugin'): TestCluster {
  const nodeGroups = [group('plain'), group('l4', { count: 1, type: 'l4' }), group('h100', { count: 4, type: 'h100' })];
  const autoscaler = { 'scale-down-unneeded-time': '1m', 'scale-down-delay-after-add': '1m' };
  return startTestCluster({
    nodes: 1,
    nodeGroups,
    settings: { 'gpu-driver': { type }, 'cluster-autoscaler': autoscaler },
  });
}

function deploy(cluster: TestCluster, replicas: number, wanted: string | number): void {
  const labels = { app: 'train' };
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: gpuSpec(wanted) },
  };
  cluster.create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'train' }, spec } as KubernetesObject);
}

const sizesOf = (cluster: TestCluster) =>
  cluster.askCloud<GroupsListed>('groups.list', undefined).body.groups.map(({ size }) => size);
const growthsOf = (cluster: TestCluster) =>
  cluster
    .list<KubernetesObject & { message: string }>('events', { namespace: 'kube-system' })
    .flatMap(({ message }) => /setting group (.*) instead/.exec(message)?.[1] ?? []);
const selecting = (expression: string) => ({ selectors: [{ cel: { expression } }] });

test.for([
  ['device-plugin', 2],
  ['dra', 'pair'],
] as const)('with the driver %s, a group without machines grows at once by what pods need', ([type, wanted]) => {
  const cluster = start(type);
  cluster.create(gpuTemplate('pair', { count: 2 }));
  deploy(cluster, 6, wanted);
  cluster.until('all run', () => cluster.readyPods().length === 6, { withinMs: 3 * minutes });
  expect(growthsOf(cluster)).toEqual(['h100 size to 3']);
  // The pods request no CPU: the nodes stay for their GPUs.
  cluster.advance(4 * minutes);
  expect(sizesOf(cluster)).toEqual([0, 0, 3]);
  cluster.scale('deployments.apps', 'train', 2);
  cluster.until('one node is left', () => sizesOf(cluster).join() === '0,0,1', { withinMs: 10 * minutes });
  cluster.until('the pods run there', () => cluster.readyPods().length === 2);
});

test('the selector of a claim chooses the group, and one that fails makes none grow', () => {
  const cluster = start('dra');
  cluster.create(gpuTemplate('wrong', selecting('device.attributes["gpu.nvidia.com"].nothing == 1')));
  cluster.create(gpuTemplate('ada', selecting('device.attributes["gpu.nvidia.com"].architecture == "Ada Lovelace"')));
  cluster.create(gpuPod('wrong', 'wrong'));
  deploy(cluster, 2, 'ada');
  cluster.until('both run', () => cluster.readyPods().length === 2, { withinMs: 3 * minutes });
  expect(sizesOf(cluster)).toEqual([0, 2, 0]);
  expect(cluster.events('wrong').join()).toMatch(/NotTriggerScaleUp.*no such key: nothing/);
});

test('for extended resources of a DRA driver, machines come one after the other, as with the real autoscaler', () => {
  const cluster = start('dra');
  deploy(cluster, 6, 2);
  cluster.until('all run', () => cluster.readyPods().length === 6, { withinMs: 10 * minutes });
  expect(growthsOf(cluster)).toEqual(['h100 size to 1', 'h100 size to 2', 'h100 size to 3']);
  cluster.advance(4 * minutes);
  expect(sizesOf(cluster)).toEqual([0, 0, 3]);
});
