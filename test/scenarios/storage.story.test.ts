/**
 * Goal: a claim gets a volume that satisfies it and keeps it, and a pod runs on a node that can reach its volume.
 *
 * Method: claims use the default class, whose volumes are folders of the nodes, and volumes that a user has created.
 */

import { describe, expect, test } from 'vitest';
import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

function claim(name: string, spec: PersistentVolumeClaim['spec'] = {}): PersistentVolumeClaim {
  const resources = { requests: { storage: '1Gi' } };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { accessModes: ['ReadWriteOnce'], resources, ...spec },
  };
}

function volume(name: string, storage: string, spec: PersistentVolume['spec'] = {}): PersistentVolume {
  const nfs = { path: '/', server: 'files' };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { accessModes: ['ReadWriteOnce'], capacity: { storage }, nfs, storageClassName: 'files', ...spec },
  };
}

function podWithClaim(name: string, claimName: string, spec: Partial<Pod['spec']> = {}): Pod {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
  const containers = [{ name: 'main', image: 'db', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, volumes, ...spec } };
}

const files = { storageClassName: 'files' };
const claimOf = (cluster: TestCluster, name: string) =>
  cluster.get<PersistentVolumeClaim>('persistentvolumeclaims', name);
const volumeOf = (cluster: TestCluster, name: string) => cluster.find<PersistentVolume>('persistentvolumes', name);
const untilBound = (cluster: TestCluster, name: string) =>
  cluster.until(`${name} is bound`, () => claimOf(cluster, name).status?.phase === 'Bound');
const untilReady = (cluster: TestCluster, name: string) =>
  cluster.until(`${name} is ready`, () => cluster.readyPods().some(({ metadata }) => metadata.name === name));

test('a claim without a class gets the default class that comes later, and one with an empty name does not', () => {
  const cluster = startTestCluster();
  const setDefault = (isDefault: boolean) => {
    const annotations = { 'storageclass.kubernetes.io/is-default-class': `${isDefault}` };
    cluster.patch('storageclasses.storage.k8s.io', 'standard', { metadata: { annotations } });
    cluster.advance(1000);
  };
  setDefault(false);
  cluster.create(volume('classless', '1Gi', { storageClassName: '', accessModes: ['ReadWriteMany'] }));
  cluster.create(claim('served', { accessModes: ['ReadWriteMany'] }));
  cluster.create(claim('early'));
  cluster.create(claim('none', { storageClassName: '' }));
  cluster.create(podWithClaim('db', 'early'));
  cluster.advance(20_000);
  expect(cluster.readyPods()).toEqual([]);
  setDefault(true);
  untilReady(cluster, 'db');
  const classes = ['early', 'none', 'served'].map((name) => claimOf(cluster, name).spec?.storageClassName);
  expect(classes).toEqual(['standard', '', undefined]);
});

describe('a claim of the default class', () => {
  test('waits for the first pod that uses it, and gets its volume on that pod’s node', () => {
    const cluster = startTestCluster();
    cluster.create(claim('data'));
    cluster.advance(20_000);
    expect(claimOf(cluster, 'data').status).toEqual({ phase: 'Pending' });
    expect(cluster.events('data')).toEqual([
      'WaitForFirstConsumer: waiting for first consumer to be created before binding',
    ]);
    cluster.create(podWithClaim('db', 'data'));
    untilReady(cluster, 'db');
    const { metadata, spec, status } = claimOf(cluster, 'data');
    expect(spec?.volumeName).toBe(`pvc-${metadata.uid}`);
    expect(status).toEqual({ phase: 'Bound', accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } });
    const createdVolume = volumeOf(cluster, spec?.volumeName ?? '');
    const [term] = createdVolume?.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
    expect(term?.matchExpressions?.[0]?.values).toEqual([cluster.get<Pod>('pods', 'db').spec.nodeName]);
    expect(createdVolume?.status?.phase).toBe('Bound');
  });

  test('with the access mode ReadWriteOncePod is for one pod: the second waits until the first is gone', () => {
    const cluster = startTestCluster();
    cluster.create(claim('data', { accessModes: ['ReadWriteOncePod'] }));
    cluster.create(podWithClaim('first', 'data'));
    untilReady(cluster, 'first');
    cluster.create(podWithClaim('second', 'data'));
    cluster.advance(10_000);
    expect(cluster.get<Pod>('pods', 'second').spec.nodeName).toBeUndefined();
    expect(cluster.events('second').join()).toContain(
      'node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode',
    );
    cluster.delete('pods', 'first');
    untilReady(cluster, 'second');
  });

  test('keeps its pod on the node of its volume; the pod waits while the node is unavailable', () => {
    const cluster = startTestCluster();
    cluster.create(claim('data'));
    cluster.create(podWithClaim('first', 'data'));
    untilReady(cluster, 'first');
    const node = cluster.get<Pod>('pods', 'first').spec.nodeName ?? '';
    cluster.delete('pods', 'first');
    cluster.until('it is gone', () => cluster.pods().length === 0);
    cluster.patch('nodes', node, { spec: { unschedulable: true } });
    cluster.create(podWithClaim('second', 'data'));
    cluster.advance(5000);
    expect(cluster.events('second')).toEqual([
      'FailedScheduling: 0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict. ' +
        'no new claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.',
    ]);
    cluster.patch('nodes', node, { spec: { unschedulable: null } });
    untilReady(cluster, 'second');
    expect(cluster.get<Pod>('pods', 'second').spec.nodeName).toBe(node);
  });

  test('keeps the data of a pod for the next one', () => {
    const cluster = startTestCluster();
    cluster.create(claim('data'));
    cluster.create(podWithClaim('first', 'data'));
    untilReady(cluster, 'first');
    expect(cluster.exec('first', ['sh', '-c', 'echo hello > /data/file']).exitCode).toBe(0);
    cluster.delete('pods', 'first');
    cluster.until('it is gone', () => cluster.pods().length === 0);
    cluster.create(podWithClaim('second', 'data'));
    untilReady(cluster, 'second');
    expect(cluster.exec('second', ['cat', '/data/file']).output).toBe('hello\n');
  });

  test('is deleted with its volume, but not before the last pod that uses it', () => {
    const cluster = startTestCluster();
    cluster.create(claim('data'));
    cluster.create(podWithClaim('db', 'data'));
    untilReady(cluster, 'db');
    const name = claimOf(cluster, 'data').spec?.volumeName ?? '';
    cluster.delete('persistentvolumeclaims', 'data');
    cluster.during(30_000, 'it is held', () => claimOf(cluster, 'data').metadata.deletionTimestamp !== undefined);
    cluster.delete('pods', 'db');
    cluster.until('the claim is gone', () => cluster.find('persistentvolumeclaims', 'data') === undefined);
    cluster.until('its volume too', () => volumeOf(cluster, name) === undefined);
  });
});

test('an ephemeral volume is deleted with its pod', () => {
  const cluster = startTestCluster();
  const resources = { requests: { storage: '1Gi' } };
  const volumeClaimTemplate = { spec: { accessModes: ['ReadWriteOnce'], resources } };
  cluster.create(podWithClaim('once', '', { volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate } }] }));
  untilReady(cluster, 'once');
  const name = claimOf(cluster, 'once-data').spec?.volumeName ?? '';
  cluster.delete('pods', 'once');
  cluster.until('all is gone', () => volumeOf(cluster, name) === undefined);
  expect(cluster.find('persistentvolumeclaims', 'once-data')).toBeUndefined();
});

describe('a volume that a user has created', () => {
  const readyClass: StorageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'files' },
    provisioner: 'kubernetes.io/no-provisioner',
  };

  test('is bound to a claim that it satisfies, the smallest volume first', () => {
    const cluster = startTestCluster();
    for (const [name, size] of [
      ['large', '10Gi'],
      ['small', '500Mi'],
      ['right', '2Gi'],
    ] as const) {
      cluster.create(volume(name, size));
    }
    cluster.until('they are available', () => volumeOf(cluster, 'right')?.status?.phase === 'Available');
    cluster.create(claim('data', files));
    untilBound(cluster, 'data');
    expect(claimOf(cluster, 'data').spec?.volumeName).toBe('right');
    expect(volumeOf(cluster, 'right')?.spec?.claimRef).toMatchObject({ name: 'data', namespace: 'default' });
    cluster.create(podWithClaim('db', 'data'));
    untilReady(cluster, 'db');
  });

  test('is kept when its claim is deleted, and not bound to another claim', () => {
    const cluster = startTestCluster();
    cluster.create(volume('only', '2Gi'));
    cluster.create(claim('first', files));
    untilBound(cluster, 'first');
    cluster.delete('persistentvolumeclaims', 'first');
    cluster.until('it is released', () => volumeOf(cluster, 'only')?.status?.phase === 'Released');
    cluster.create(claim('second', files));
    cluster.during(60_000, 'the next one waits', () => claimOf(cluster, 'second').status?.phase === 'Pending', 5000);
  });

  test('is awaited by a pod whose claim has no volume', () => {
    const cluster = startTestCluster();
    cluster.create(readyClass);
    cluster.create(podWithClaim('db', 'data'));
    cluster.advance(2000);
    cluster.create(claim('data', files));
    cluster.advance(10_000);
    expect(cluster.events('db')).toEqual([
      `FailedScheduling: 0/3 nodes are available: persistentvolumeclaim "data" not found. not found`,
      `FailedScheduling: 0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found`,
    ]);
    cluster.create(volume('late', '1Gi'));
    untilReady(cluster, 'db');
  });

  test('on one node, with a class that binds late, determines the node of the pod', () => {
    const cluster = startTestCluster();
    cluster.create({ ...readyClass, volumeBindingMode: 'WaitForFirstConsumer' } as StorageClass);
    const node = cluster.readyNodes()[1] ?? '';
    const here = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] };
    cluster.create(volume('disk', '1Gi', { nodeAffinity: { required: { nodeSelectorTerms: [here] } } }));
    cluster.create(claim('data', files));
    cluster.create(podWithClaim('db', 'data'));
    untilReady(cluster, 'db');
    expect(cluster.get<Pod>('pods', 'db').spec.nodeName).toBe(node);
    expect(claimOf(cluster, 'data').spec?.volumeName).toBe('disk');
  });

  test('leaves its claim in the phase Lost when it is deleted', () => {
    const cluster = startTestCluster();
    cluster.create(volume('only', '2Gi'));
    cluster.create(claim('data', files));
    untilBound(cluster, 'data');
    cluster.delete('persistentvolumes', 'only');
    cluster.during(10_000, 'it is held as long as it is claimed', () => volumeOf(cluster, 'only') !== undefined);
    cluster.patch('persistentvolumes', 'only', { metadata: { finalizers: null } });
    cluster.until('the claim has lost it', () => claimOf(cluster, 'data').status?.phase === 'Lost');
  });
});

describe('pods that are scheduled before their claims are bound', () => {
  const nodesOf = (cluster: TestCluster) => new Set(cluster.readyPods().map(({ spec }) => spec.nodeName));

  test('go to one node if they share a new local claim', () => {
    const cluster = startTestCluster();
    for (const name of ['a', 'b', 'c']) cluster.create(podWithClaim(name, 'shared'));
    cluster.advance(15_000);
    cluster.create(claim('shared'));
    cluster.advance(30_000);
    expect(cluster.readyPods()).toHaveLength(3);
    expect(nodesOf(cluster).size).toBe(1);
  });

  test('take a volume for each claim, or none', () => {
    const cluster = startTestCluster();
    cluster.create({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'files' },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
    } as StorageClass);
    cluster.create(volume('first', '1Gi'));
    const volumes = ['data', 'log'].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
    for (const { name } of volumes) cluster.create(claim(name, files));
    cluster.create(podWithClaim('db', 'data', { volumes }));
    cluster.advance(20_000);
    expect(volumeOf(cluster, 'first')?.status?.phase).toBe('Available');
    cluster.create(volume('second', '1Gi'));
    untilReady(cluster, 'db');
  });
});
