/** The parts of a claim's status need permissions of their own. */

import { expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { TestApiServers } from '../testing/test-api-servers.ts';

it('lets a driver report its own devices on its own node, and allocate none', () => {
  const world = new TestApiServers(new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true }));
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const metadata = { name: 'driver' };
  const apiGroups = ['resource.k8s.io'];
  const name = 'system:serviceaccount:default:driver';
  const driver = 'gpu.example.com';
  const rules = [
    { apiGroups, resources: ['resourceclaims/status'], verbs: ['patch'] },
    { apiGroups, resources: ['resourceclaims/driver'], verbs: ['associated-node:patch'], resourceNames: [driver] },
  ];
  world.create('clusterroles.rbac.authorization.k8s.io', { apiVersion, kind: 'ClusterRole', metadata, rules });
  const binding = { roleRef: { kind: 'ClusterRole', name: 'driver' }, subjects: [{ kind: 'User', name }] };
  world.create('clusterrolebindings.rbac.authorization.k8s.io', {
    apiVersion,
    kind: 'ClusterRoleBinding',
    metadata,
    ...binding,
  });
  const resource = 'resourceclaims.resource.k8s.io';
  const spec = { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: driver } }] } };
  world.create(resource, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { name: 'a', namespace: 'default' },
    spec,
  });
  world.engine.runFor(1_000);
  const device = { driver, pool: 'p', device: 'd' };
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }] }];
  const allocation = { devices: { results: [{ request: 'gpu', ...device }] }, nodeSelector: { nodeSelectorTerms } };
  const patch = (status: object, node?: string) => ({
    resource,
    namespace: 'default',
    name: 'a',
    subresource: 'status',
    patchType: 'merge',
    patch: { status },
    ...(node && { user: { name, extra: { 'authentication.kubernetes.io/node-name': [node] } } }),
  });
  expect(world.expectRefusal('object.patch', patch({ allocation }, 'node-1')).message).toContain(
    '"resourceclaims/binding"',
  );
  world.expectSuccess('object.patch', patch({ allocation }));
  expect(world.expectRefusal('object.patch', patch({ devices: [device] }, 'node-2')).message).toContain(
    'cannot arbitrary-node:patch',
  );
  world.expectSuccess('object.patch', patch({ devices: [device] }, 'node-1'));
});
