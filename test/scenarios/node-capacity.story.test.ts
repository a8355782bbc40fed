/**
 * Goal: the kubelet derives a node's allocatable resources from its capacity, whoever has written that.
 *
 * Method: a user patches the node's status, as Kubernetes's documentation on extended resources does.
 */

import { expect, test } from 'vitest';
import type { Node, Pod } from '../../protocol/objects.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const oar = 'example.com/oar';

function rower(name: string, spec: Partial<Pod['spec']> = {}): Pod {
  const containers = [{ name: 'main', image: 'nginx', resources: { limits: { [oar]: '1' } } }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, ...spec } };
}

const statusOf = (cluster: TestCluster) => cluster.get<Node>('nodes', 'node-1').status ?? {};

/** Patches the node's status, and waits for the kubelet's next update. */
function patchStatus(cluster: TestCluster, status: object): void {
  cluster.patch('nodes', 'node-1', { status }, 'status');
  cluster.advance(15_000);
}

test.each([false, true])('an extended resource is added, changed and removed (fastForward: %s)', (fastForward) => {
  const cluster = startTestCluster({ nodes: 1, fastForward });
  for (const name of ['a', 'b']) cluster.create(rower(name));
  cluster.advance(120_000);
  patchStatus(cluster, { capacity: { [oar]: '1' } });
  expect([statusOf(cluster).allocatable?.[oar], cluster.readyPods().length]).toEqual(['1', 1]);
  patchStatus(cluster, { capacity: { [oar]: '2' } });
  expect([statusOf(cluster).allocatable?.[oar], cluster.readyPods().length]).toEqual(['2', 2]);
  patchStatus(cluster, { capacity: { [oar]: null } });
  expect([statusOf(cluster).allocatable?.[oar], cluster.readyPods().length]).toEqual([undefined, 2]);
});

test('the kubelet admits no more pods than the resource allows, and keeps it over a restart', () => {
  const cluster = startTestCluster({ nodes: 1 });
  patchStatus(cluster, { capacity: { [oar]: '1' } });
  cluster.create(rower('a'));
  cluster.advance(5000);
  const kubelet = nodeAddress('c', 'node-1', 'kubelet');
  cluster.engine.crash(kubelet);
  cluster.engine.restart(kubelet);
  cluster.advance(30_000);
  cluster.create(rower('b', { nodeName: 'node-1' }));
  cluster.advance(5000);
  expect(cluster.pods().map(({ status }) => status?.reason ?? status?.phase)).toEqual(['Running', `OutOf${oar}`]);
  expect(statusOf(cluster).allocatable?.[oar]).toBe('1');
});

test('the kubelet restores what it measures itself, and then posts nothing more', () => {
  const cluster = startTestCluster({ nodes: 1 });
  const { capacity, allocatable } = statusOf(cluster);
  patchStatus(cluster, { capacity: { cpu: '99', 'hugepages-2Mi': '1Gi' }, allocatable: { pods: '1', [oar]: '1' } });
  const none = { 'hugepages-2Mi': '0' };
  expect(statusOf(cluster).capacity).toEqual({ ...capacity, ...none });
  expect(statusOf(cluster).allocatable).toEqual({ ...allocatable, ...none });
  const { conditions } = statusOf(cluster);
  cluster.advance(60_000);
  expect(statusOf(cluster).conditions).toEqual(conditions);
});
