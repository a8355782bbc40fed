/** A quota releases an object that leaves its scope. */

import { expect, test } from 'vitest';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import { startTestCluster } from '../test-cluster.ts';

const metadata = { name: 'one', namespace: 'default' };

function start(spec: object) {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.create({ apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec });
  cluster.engine.runFor(5000);
  function usedSoon() {
    cluster.engine.runFor(5000);
    return cluster.get<ResourceQuota>('resourcequotas', 'default/one').status?.used;
  }
  return { cluster, usedSoon };
}

test('a claim counts only while it has the VolumeAttributesClass', () => {
  const matchExpressions = [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['gold'] }];
  const { cluster, usedSoon } = start({ hard: { persistentvolumeclaims: '1' }, scopeSelector: { matchExpressions } });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  cluster.create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
  const moveTo = (name: string) =>
    cluster.patch(
      'persistentvolumeclaims',
      'default/one',
      { status: { currentVolumeAttributesClassName: name } },
      'status',
    );
  moveTo('gold');
  expect(usedSoon()).toEqual({ persistentvolumeclaims: '1' });
  moveTo('silver');
  expect(usedSoon()).toEqual({ persistentvolumeclaims: '0' });
});

test('a pod that gets a deadline leaves the scope NotTerminating', () => {
  const { cluster, usedSoon } = start({ hard: { pods: '1' }, scopes: ['NotTerminating'] });
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'web', image: 'nginx' }] } });
  expect(usedSoon()).toEqual({ pods: '1' });
  cluster.patch('pods', 'default/one', { spec: { activeDeadlineSeconds: 3600 } });
  expect(usedSoon()).toEqual({ pods: '0' });
});

test('a bound claim that asks for another VolumeAttributesClass still counts for that of its volume', () => {
  const matchExpressions = [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['gold'] }];
  const { cluster, usedSoon } = start({ hard: { persistentvolumeclaims: '1' }, scopeSelector: { matchExpressions } });
  const shared = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  for (const [name, storage] of Object.entries({ silver: '1Gi', gold: '2Gi' })) {
    const csi = { driver: 'example.com', volumeHandle: name };
    const spec = { ...shared, csi, capacity: { storage }, volumeAttributesClassName: name };
    cluster.create({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec });
  }
  cluster.engine.runFor(5000);
  const spec = { ...shared, resources: { requests: { storage: '1Gi' } }, volumeAttributesClassName: 'gold' };
  cluster.create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
  cluster.engine.runFor(5000);
  cluster.patch('persistentvolumeclaims', 'default/one', { spec: { volumeAttributesClassName: 'silver' } });
  expect(usedSoon()).toEqual({ persistentvolumeclaims: '1' });
  expect(cluster.get('persistentvolumeclaims', 'default/one')).toMatchObject({ spec: { volumeName: 'gold' } });
});
