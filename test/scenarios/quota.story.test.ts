/**
 * Goal: a namespace can use all of its quota, but no more. Pods find their service account's token and the cluster's
 * certificate.
 *
 * Method: a controller needs more pods than the quota allows, and then some are deleted.
 */

import { describe, expect, test } from 'vitest';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import type { ConfigMap, KubernetesObject, Pod, ReplicationController } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

function web(replicas: number): ReplicationController {
  const template = {
    metadata: { labels: { app: 'web' } },
    spec: { containers: [{ name: 'server', image: 'httpd:2.4' }] },
  };
  return {
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name: 'web' },
    spec: { replicas, selector: { app: 'web' }, template },
  };
}

test('a controller creates as many pods as the quota allows, and reports why there are no more', () => {
  const cluster = startTestCluster();
  const hard = { pods: '2', replicationcontrollers: '1' };
  cluster.create({
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'small' },
    spec: { hard },
  } as KubernetesObject);
  const quota = () => cluster.get<KubernetesObject & { status?: { used?: object } }>('resourcequotas', 'small');
  cluster.until('the quota is counted', () => quota().status?.used !== undefined);

  cluster.create(web(3));
  cluster.until('two pods are ready', () => cluster.readyPods('app=web').length === 2);
  expect(cluster.events('web')).toContainEqual(
    expect.stringMatching(
      /^FailedCreate: Error creating: pods "web-[a-z0-9]{5}" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2$/,
    ),
  );
  expect(quota().status?.used).toEqual({ pods: '2', replicationcontrollers: '1' });

  const [deleted] = cluster.readyPods('app=web');
  cluster.delete('pods', deleted?.metadata.name ?? '');
  cluster.until('another has its place', () => {
    const names = cluster.readyPods('app=web').map(({ metadata }) => metadata.name);
    return names.length === 2 && !names.includes(deleted?.metadata.name ?? '');
  });
  expect(quota().status?.used).toMatchObject({ pods: '2' });
});

describe('a quota that counts objects', () => {
  const object = (apiVersion: string, kind: string, name: string, more = {}) =>
    ({ apiVersion, kind, metadata: { name }, ...more }) as KubernetesObject;
  const schema = { openAPIV3Schema: { type: 'object' } };
  const definition = object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'rafts.example.com', {
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Raft', plural: 'rafts' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const quotaOf = (resource: string) =>
    object('v1', 'ResourceQuota', 'one', { spec: { hard: { [`count/${resource}`]: '1' } } });
  const used = (cluster: TestCluster) =>
    Object.values(cluster.get<ResourceQuota>('resourcequotas', 'one').status?.used ?? {})[0];
  const refusalOf = (cluster: TestCluster, resource: string, one: KubernetesObject) =>
    cluster.refusal('object.create', { resource, namespace: 'default', object: one }).message;

  function expectRoomForOne(cluster: TestCluster, resource: string, make: (name: string) => KubernetesObject): void {
    const create = (name: string) =>
      cluster.call('object.create', { resource, namespace: 'default', object: make(name) }).type;
    expect(create('first')).toBe('request.succeeded');
    expect(refusalOf(cluster, resource, make('second'))).toContain('exceeded quota');
    cluster.advance(1000);
    cluster.delete(resource, 'first');
    cluster.until('the quota is free', () => used(cluster) === '0', { withinMs: 5000 });
    expect(create('second')).toBe('request.succeeded');
  }

  test.each([
    ['rafts.example.com', 'example.com/v1', 'Raft'],
    ['roles.rbac.authorization.k8s.io', 'rbac.authorization.k8s.io/v1', 'Role'],
    ['leases.coordination.k8s.io', 'coordination.k8s.io/v1', 'Lease'],
    ['secrets', 'v1', 'Secret'],
  ])('is freed when one of the %s is deleted', (resource, apiVersion, kind) => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(definition);
    cluster.advance(2000);
    cluster.create(quotaOf(resource));
    cluster.until('the quota is counted', () => used(cluster) === '0');
    expectRoomForOne(cluster, resource, (name) => object(apiVersion, kind, name));
  });

  test('of a kind that is defined later refuses them until its next resync, as in Kubernetes', () => {
    const cluster = startTestCluster({ nodes: 1 });
    const resource = 'rafts.example.com';
    const raft = (name: string) => object('example.com/v1', 'Raft', name);
    cluster.create(quotaOf(resource));
    cluster.advance(2000);
    cluster.create(definition);
    cluster.advance(60_000);
    expect(refusalOf(cluster, resource, raft('first'))).toContain('status unknown for quota');
    cluster.until('the quota is counted', () => used(cluster) === '0', { withinMs: 300_000, everyMs: 10_000 });
    expectRoomForOne(cluster, resource, raft);
  });
});

test('every pod has its token mounted, and the certificate of its namespace exists', () => {
  const cluster = startTestCluster();
  cluster.create(web(1));
  cluster.until('the pod is ready', () => cluster.readyPods('app=web').length === 1);
  const [pod] = cluster.pods('app=web') as [Pod];
  expect(pod.spec.serviceAccountName).toBe('default');
  expect(pod.spec.containers[0]?.volumeMounts?.[0]?.mountPath).toBe('/var/run/secrets/kubernetes.io/serviceaccount');
  expect(Object.keys(cluster.get<ConfigMap>('configmaps', 'kube-root-ca.crt').data ?? {})).toEqual(['ca.crt']);
});
