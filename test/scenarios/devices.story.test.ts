/**
 * Goal: a pod gets the devices that it claims, on a node that has them, and gives them back.
 *
 * Method: a user publishes the devices of the nodes, as a driver does. No driver prepares them, so that the pods do not
 * start.
 */

import { expect, test } from 'vitest';
import type { ResourceClaim } from '../../actors/control-plane/scheduler/devices/requested-devices.ts';
import { deviceClass, slice } from '../../actors/control-plane/scheduler/testing/sample-devices.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const resource = 'resourceclaims.resource.k8s.io';

const template: KubernetesObject & { spec: unknown } = {
  apiVersion: 'resource.k8s.io/v1',
  kind: 'ResourceClaimTemplate',
  metadata: { name: 'one-gpu' },
  spec: { spec: { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }] } } },
};

const podWithGpu = (name: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    containers: [{ name: 'main', image: 'train', resources: { claims: [{ name: 'gpu' }] } }],
    resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }],
  },
});

const claims = (cluster: TestCluster) => cluster.list<ResourceClaim>(resource);
const nodeOf = (cluster: TestCluster, name: string) => cluster.get<Pod>('pods', name).spec.nodeName;

test('a pod gets a claim from a template, a device and its node, and the next one waits until it has ended', () => {
  const cluster = startTestCluster({ nodes: 2 });
  const [, second = ''] = cluster.readyNodes();
  for (const object of [deviceClass(), slice(second, 1), template]) cluster.create(object);
  cluster.create(podWithGpu('first'));
  cluster.until('the pod has a node', () => nodeOf(cluster, 'first') !== undefined);
  expect(nodeOf(cluster, 'first')).toBe(second);
  const [claim] = claims(cluster);
  expect(claim?.metadata.name).toMatch(/^first-gpu-.{5}$/);
  expect(claim?.status?.allocation?.devices?.results).toMatchObject([
    { request: 'gpu', pool: second, device: 'gpu-0' },
  ]);
  expect(claim?.status?.reservedFor).toMatchObject([{ resource: 'pods', name: 'first' }]);

  cluster.create(podWithGpu('next'));
  cluster.advance(10_000);
  expect(cluster.events('next').at(-1)).toBe(
    'FailedScheduling: 0/2 nodes are available: 2 cannot allocate all claims. still not schedulable, ' +
      'preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.',
  );
  cluster.delete('pods', 'first', { gracePeriodSeconds: 0 });
  cluster.until('the next pod has a node', () => nodeOf(cluster, 'next') !== undefined);
  cluster.until('the first claim is gone', () => claims(cluster).length === 1);
});
