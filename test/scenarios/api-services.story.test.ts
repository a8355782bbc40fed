/** What stops while the server behind an APIService is gone. */

import { expect, test } from 'vitest';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { deployment, service } from '../../story/assumptions/testing/small-app.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const apiServices = 'apiservices.apiregistration.k8s.io';
const name = 'v1beta1.metrics.k8s.io';

function start(type = 'ClusterIP'): TestCluster {
  const cluster = startTestCluster({ nodes: 1, controlPlane: { apiserver: 2 } });
  cluster.create(deployment('metrics') as KubernetesObject);
  cluster.create(service('metrics', { type }) as KubernetesObject);
  const spec = {
    group: 'metrics.k8s.io',
    version: 'v1beta1',
    groupPriorityMinimum: 100,
    versionPriority: 100,
    service: { namespace: 'default', name: 'metrics', port: 80 },
  };
  cluster.create({ apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name }, spec });
  return cluster;
}

/** Waits until a condition has a reason, and returns it. */
function untilReason(cluster: TestCluster, resource: string, key: string, type: string, reason: string) {
  const read = () => conditionOf(cluster.get<APIService>(resource, key).status?.conditions, type);
  cluster.until(`${type} has the reason ${reason}`, () => read()?.reason === reason);
  return read();
}

const untilAvailability = (cluster: TestCluster, reason: string) =>
  untilReason(cluster, apiServices, name, 'Available', reason);
const scaleServer = (cluster: TestCluster, replicas: number) =>
  cluster.scale('deployments.apps', 'default/metrics', replicas);

test.each([
  ['ClusterIP', 'MissingEndpoints', 'ServicePortError'],
  ['NodePort', 'FailedDiscoveryCheck', 'FailedDiscoveryCheck'],
])('the condition Available follows a Service of type %s', (type, withoutPod, withoutPort) => {
  const cluster = start(type);
  expect(untilAvailability(cluster, 'Passed')?.status).toBe('True');
  scaleServer(cluster, 0);
  expect(untilAvailability(cluster, withoutPod)?.status).toBe('False');
  scaleServer(cluster, 1);
  untilAvailability(cluster, 'Passed');
  cluster.patch(apiServices, name, { spec: { service: { port: 81 } } });
  untilAvailability(cluster, withoutPort);
  cluster.delete('services', 'default/metrics');
  untilAvailability(cluster, 'ServiceNotFound');
});

test.each([
  ['the pod is back', (cluster: TestCluster) => scaleServer(cluster, 1)],
  ['the APIService is deleted', (cluster: TestCluster) => cluster.delete(apiServices, name)],
])('namespaces and autoscalers wait until %s', (_, repair) => {
  const cluster = start();
  cluster.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'preview' } });
  cluster.create(deployment('web', { resources: { requests: { cpu: '100m' } } }) as KubernetesObject);
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 2 };
  cluster.create({ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'web' }, spec });
  const untilScaling = (reason: string) =>
    untilReason(cluster, 'horizontalpodautoscalers.autoscaling', 'default/web', 'ScalingActive', reason);
  untilScaling('ValidMetricFound');

  scaleServer(cluster, 0);
  cluster.delete('namespaces', 'preview');
  expect(untilScaling('FailedGetResourceMetric')?.message).toContain('unable to handle the request');
  cluster.engine.runFor(20_000);
  expect(
    untilReason(cluster, 'namespaces', 'preview', 'NamespaceDeletionDiscoveryFailure', 'DiscoveryFailed')?.message,
  ).toBe(
    'Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1',
  );
  expect(cluster.list('configmaps', { namespace: 'preview' })).toEqual([]);

  repair(cluster);
  untilScaling('ValidMetricFound');
  cluster.until('the namespace is gone', () => cluster.find('namespaces', 'preview') === undefined);
});
