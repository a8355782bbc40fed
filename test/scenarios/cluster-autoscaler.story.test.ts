/** The cluster autoscaler with the cloud: nodes come for pods that find none, and go when they are not needed. */

import { expect, test } from 'vitest';
import type { CloudNodeGroup } from '../../protocol/messages/cloud.ts';
import type { KubernetesObject, Node } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';

const pool = (name: string, cpu: string, more: Partial<CloudNodeGroup> = {}): CloudNodeGroup => ({
  name,
  minSize: 0,
  maxSize: 5,
  bootMs: 40_000,
  node: { labels: {}, taints: [], capacity: { cpu, memory: '8Gi', pods: '110', 'ephemeral-storage': '20Gi' } },
  ...more,
});

const deployment = (replicas: number, cpu: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'web', image: 'nginx', resources: { requests: { cpu } } }] },
    },
  },
});

const minutes = 60_000;

test('nodes come for pods that find none, and go when they are not needed for ten minutes', () => {
  const cluster = startTestCluster({ nodes: 1, nodeGroups: [pool('small', '2'), pool('large', '8')] });
  cluster.create(deployment(9, '900m'));
  cluster.until('all pods are Ready', () => cluster.readyPods('app=web').length === 9, { withinMs: 3 * minutes });
  // Four fit on the first node. Three small nodes waste less than a large one.
  expect(cluster.readyNodes()).toEqual(['node-1', 'small-1', 'small-2', 'small-3']);
  const [pod] = cluster.readyPods('app=web').filter(({ spec }) => spec.nodeName?.startsWith('small'));
  expect(cluster.events(pod?.metadata.name ?? '')).toContain(
    'TriggeredScaleUp: pod triggered scale-up: [{small 0->3 (max: 5)}]',
  );

  cluster.patch('deployments.apps', 'web', { spec: { replicas: 2 } });
  const taintsOf = (name: string) => cluster.find<Node>('nodes', name)?.spec?.taints?.map(({ key }) => key) ?? [];
  cluster.until('a node may go', () => taintsOf('small-1').includes('DeletionCandidateOfClusterAutoscaler'));
  cluster.until('only the first is left', () => cluster.readyNodes().length === 1, { withinMs: 20 * minutes });
  expect(cluster.readyPods('app=web')).toHaveLength(2);
  const status = cluster.get<KubernetesObject & { data: { status: string } }>(
    'configmaps',
    'kube-system/cluster-autoscaler-status',
  );
  expect(status.data.status).toContain('autoscalerStatus: Running');
});

test('the cloud drains a cheap machine before it takes it back, and another takes its place', () => {
  const interruptions = { perHour: 30, noticeMs: 2 * minutes };
  const cluster = startTestCluster({
    nodes: 1,
    nodeGroups: [pool('cheap', '8', { minSize: 1, price: 6, interruptions })],
  });
  cluster.until('its fewest machines are there', () => cluster.readyNodes().includes('cheap-1'));
  cluster.create(deployment(6, '900m'));
  cluster.until('all pods are Ready', () => cluster.readyPods('app=web').length === 6);
  const podsOn = (name: string) => cluster.pods('app=web').filter(({ spec }) => spec.nodeName === name).length;
  expect(podsOn('cheap-1')).toBeGreaterThan(0);

  const isTold = () => cluster.events('cheap-1').some((event) => event.startsWith('SpotInterruption'));
  cluster.until('it is told', isTold, { withinMs: 20 * minutes });
  cluster.until('its pods have left', () => podsOn('cheap-1') === 0, { withinMs: minutes });
  expect(cluster.get<Node>('nodes', 'cheap-1').spec?.unschedulable).toBe(true);
  cluster.until('another one is there', () => cluster.readyNodes().includes('cheap-2'), { withinMs: 4 * minutes });
  cluster.until('its Node is gone', () => cluster.find('nodes', 'cheap-1') === undefined, { withinMs: 2 * minutes });
  const hours = (cluster.engine.now() - Date.UTC(2026, 0, 1)) / 3_600_000;
  expect(cluster.cluster.read('cloud', 'cost')).toBeGreaterThan(5 * hours);
});

test('pods that exceed the disks of the nodes get one more node at a time', () => {
  const cluster = startTestCluster({ nodes: 1, nodeGroups: [pool('small', '2')] });
  const apiVersion = 'storage.k8s.io/v1';
  const provisioner = 'ebs.csi.aws.com';
  const metadata = { name: provisioner, annotations: { 'troupe/disks': '{"volumesPerNode": 2}' } };
  cluster.create({ apiVersion, kind: 'CSIDriver', metadata, spec: { attachRequired: true } });
  const volumeBindingMode = 'WaitForFirstConsumer';
  cluster.create({ apiVersion, kind: 'StorageClass', metadata: { name: 'disk' }, provisioner, volumeBindingMode });
  cluster.until('the node has its limit', () => cluster.find('csinodes.storage.k8s.io', 'node-1') !== undefined);
  const claim = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'disk',
    resources: { requests: { storage: '1Gi' } },
  };
  const { spec, ...web } = deployment(5, '10m');
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
  cluster.create({
    ...web,
    kind: 'StatefulSet',
    spec: { ...spec, podManagementPolicy: 'Parallel', volumeClaimTemplates },
  });
  cluster.until('all pods are Ready', () => cluster.readyPods('app=web').length === 5, { withinMs: 5 * minutes });
  expect(cluster.readyNodes()).toEqual(['node-1', 'small-1', 'small-2']);
  const events = cluster.readyPods('app=web').flatMap((pod) => cluster.events(pod.metadata.name));
  expect(events).toContain('TriggeredScaleUp: pod triggered scale-up: [{small 1->2 (max: 5)}]');
});
