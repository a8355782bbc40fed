/**
 * Goal: custom objects behave like built-in ones: they have owners, are garbage-collected, and are deleted with their
 * namespace.
 *
 * Method: a running cluster gets the kinds of an operator. Their objects own built-in objects and are owned by them.
 */

import { describe, expect, test } from 'vitest';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import {
  type CustomResourceDefinition,
  crdResource,
  isEstablished,
} from '../../protocol/kubernetes/custom-resources/definition.ts';
import { cronTab, cronTabs } from '../../protocol/kubernetes/custom-resources/testing/definitions.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, OwnerReference, PodDisruptionBudget } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const resource = 'crontabs.stable.example.com';

/** Starts a cluster that serves the custom resource CronTab. */
function withCronTabs(): TestCluster {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.create(cronTabs());
  cluster.until('cron tabs are served', () =>
    isEstablished(cluster.get<CustomResourceDefinition>(crdResource, resource)),
  );
  cluster.advance(1000);
  return cluster;
}

function createTab(cluster: TestCluster, name: string, more: object = {}): KubernetesObject {
  const object = cronTab(name, {}, more) as unknown as KubernetesObject;
  const { namespace = 'default' } = object.metadata;
  const reply = cluster.call('object.create', { resource, namespace, object });
  if (reply.type === 'request.refused') throw new Error(reply.body.status.message);
  return reply.body.object;
}

function ownedBy({ apiVersion, kind, metadata }: KubernetesObject): { ownerReferences: OwnerReference[] } {
  return { ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '' }] };
}

const configMap = (name: string, more: object = {}): KubernetesObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default', ...more },
});

const names = (cluster: TestCluster, of: string) =>
  cluster.list(of, { namespace: 'default' }).map(({ metadata }) => metadata.name);

describe('the garbage collector', () => {
  test('deletes the dependents of a custom object, and a custom object whose owner is gone', () => {
    const cluster = withCronTabs();
    const tab = createTab(cluster, 'tab');
    cluster.create(configMap('of-tab', ownedBy(tab)));
    const owner = cluster.create(configMap('owner'));
    createTab(cluster, 'of-map', ownedBy(owner));
    cluster.advance(2000);
    expect(names(cluster, resource)).toEqual(['of-map', 'tab']);

    cluster.delete(resource, 'default/tab', { propagationPolicy: 'Background' });
    cluster.delete('configmaps', 'default/owner');
    cluster.until(
      'both dependents are gone',
      () => names(cluster, resource).length === 0 && !names(cluster, 'configmaps').includes('of-tab'),
    );
  });

  test('keeps a custom object whose owner is deleted with the policy Orphan', () => {
    const cluster = withCronTabs();
    const owner = cluster.create(configMap('owner'));
    createTab(cluster, 'of-map', ownedBy(owner));
    cluster.advance(2000);
    // The collector does not see this change, so it patches an object that is newer than its copy.
    cluster.patch(resource, 'default/of-map', { metadata: { labels: { a: 'b' } } });
    cluster.delete('configmaps', 'default/owner', { propagationPolicy: 'Orphan' });
    cluster.until('the owner is gone', () => !names(cluster, 'configmaps').includes('owner'));
    cluster.advance(5000);
    const [tab] = cluster.list(resource, { namespace: 'default' });
    expect(tab?.metadata.ownerReferences).toBeUndefined();
  });

  test('deletes the custom object last with the foreground policy', () => {
    const cluster = withCronTabs();
    const tab = createTab(cluster, 'tab');
    const references = ownedBy(tab).ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: true }));
    cluster.create(configMap('held', { ownerReferences: references, finalizers: ['example.com/slow'] }));
    cluster.advance(2000);
    cluster.delete(resource, 'default/tab', { propagationPolicy: 'Foreground' });
    cluster.advance(5000);
    expect(cluster.get(resource, 'default/tab').metadata.finalizers).toEqual(['foregroundDeletion']);
    cluster.patch('configmaps', 'default/held', { metadata: { finalizers: null } });
    cluster.until('the owner is gone', () => names(cluster, resource).length === 0);
  });

  test('deletes the dependents of custom objects when their definition is deleted', () => {
    const cluster = withCronTabs();
    cluster.create(configMap('of-tab', ownedBy(createTab(cluster, 'tab'))));
    cluster.advance(2000);
    cluster.delete(crdResource, resource);
    cluster.until(
      'all is gone',
      () => cluster.find(crdResource, resource) === undefined && !names(cluster, 'configmaps').includes('of-tab'),
    );
  });
});

describe('a namespace that is deleted', () => {
  test('deletes its custom objects, and reports which of them delay it', () => {
    const cluster = withCronTabs();
    cluster.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
    createTab(cluster, 'free', { namespace: 'shop' });
    createTab(cluster, 'held', { namespace: 'shop', finalizers: ['example.com/slow'] });
    cluster.delete('namespaces', 'shop');
    cluster.advance(20_000);
    const shop = cluster.get('namespaces', 'shop') as unknown as CustomResourceDefinition;
    expect(conditionOf(shop.status?.conditions, 'NamespaceContentRemaining')?.message).toBe(
      `Some resources are remaining: ${resource} has 1 resource instances`,
    );
    cluster.patch(resource, 'shop/held', { metadata: { finalizers: null } });
    cluster.until('it is gone', () => cluster.find('namespaces', 'shop') === undefined);
  });

  test('does not wait for objects of a deleted definition', () => {
    const cluster = withCronTabs();
    cluster.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
    createTab(cluster, 'one', { namespace: 'shop' });
    cluster.delete('namespaces', 'shop');
    cluster.delete(crdResource, resource);
    cluster.until(
      'both are gone',
      () => cluster.find('namespaces', 'shop') === undefined && cluster.find(crdResource, resource) === undefined,
    );
  });
});

test('a definition that is created again has none of its old objects', () => {
  const cluster = withCronTabs();
  createTab(cluster, 'one');
  cluster.delete(crdResource, resource);
  cluster.until('it is gone', () => cluster.find(crdResource, resource) === undefined);
  cluster.create(withMeta(cronTabs(), {}));
  cluster.until('it is back', () => cluster.call('object.list', { resource }).type === 'request.succeeded');
  expect(cluster.list(resource)).toEqual([]);
});

describe('a custom resource with pods and a scale subresource', () => {
  const labels = { app: 'tab' };

  test('can be scaled by an autoscaler', () => {
    const cluster = withCronTabs();
    const tab = createTab(cluster, 'tab');
    const { apiVersion, kind } = tab;
    const scaleTargetRef = { apiVersion, kind, name: 'tab' };
    cluster.create({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'tab' },
      spec: { scaleTargetRef, minReplicas: 3, maxReplicas: 5 },
    } as never);
    const replicas = () => (cluster.get(resource, 'default/tab') as { spec?: { replicas?: number } }).spec?.replicas;
    cluster.until('there are as many as it wants at least', () => replicas() === 3);
  });

  test('can be protected by a disruption budget, which reads the replicas from the scale subresource', () => {
    const cluster = withCronTabs();
    const [owner] = ownedBy(createTab(cluster, 'tab')).ownerReferences;
    cluster.patch(resource, 'default/tab', { spec: { replicas: 4 } });
    const ownerReferences = [{ ...owner, controller: true }];
    for (const name of ['a', 'b', 'c']) {
      const metadata = { name, namespace: 'default', labels, ownerReferences };
      cluster.create({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata,
        spec: { containers: [{ name, image: 'web' }] },
      } as never);
    }
    cluster.until('they run', () => cluster.readyPods().length === 3);
    cluster.create({
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'tab' },
      spec: { maxUnavailable: '50%', selector: { matchLabels: labels } },
    } as never);
    const statusOf = () => cluster.get<PodDisruptionBudget>('poddisruptionbudgets.policy', 'tab').status;
    cluster.until('one may go', () => statusOf()?.disruptionsAllowed === 1);
    expect(statusOf()).toMatchObject({ expectedPods: 4, desiredHealthy: 2, currentHealthy: 3 });
  });
});
