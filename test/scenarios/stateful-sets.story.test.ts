/**
 * Goal: the pods of a StatefulSet have identities: they keep their names, storage and order, and no two pods ever have
 * the same name.
 *
 * Method: the set is scaled and updated while its pods are checked ten times a second. Nodes die and return.
 */

import { describe, expect, test } from 'vitest';
import type { PersistentVolumeClaim, Pod, StatefulSet } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const labels = { app: 'db' };

function database(replicas: number, spec: Partial<StatefulSet['spec']> = {}): StatefulSet {
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: { replicas, serviceName: 'db', selector: { matchLabels: labels }, template: templateOf('db:1'), ...spec },
  };
}

function templateOf(image: string): StatefulSet['spec']['template'] {
  return { metadata: { labels }, spec: { containers: [{ name: 'db', image, ports: [{ containerPort: 80 }] }] } };
}

const headless = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'db' },
  spec: { clusterIP: 'None', selector: labels, ports: [{ port: 80 }] },
};

const get = (cluster: TestCluster) => cluster.get<StatefulSet>('statefulsets.apps', 'db');
const namesOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.name).sort();
const imagesOf = (cluster: TestCluster) =>
  Object.fromEntries(cluster.pods().map(({ metadata, spec }) => [metadata.name, spec.containers[0]?.image]));
const change = (cluster: TestCluster, spec: object) => cluster.patch('statefulsets.apps', 'db', { spec });

/** Waits until exactly this number of pods exists and is available, and returns the names of the new ones in order. */
function untilReady(cluster: TestCluster, count: number): string[] {
  const createdNames = [] as string[];
  const knownUids = new Set(cluster.pods().map(({ metadata }) => metadata.uid));
  cluster.until(
    `${count} are ready`,
    () => {
      for (const { metadata } of cluster.pods()) if (!knownUids.has(metadata.uid)) createdNames.push(metadata.name);
      for (const { metadata } of cluster.pods()) knownUids.add(metadata.uid);
      const { status, metadata } = get(cluster);
      const isSeen = status?.observedGeneration === metadata.generation && status?.updatedReplicas === count;
      return isSeen && status?.replicas === count && status.availableReplicas === count;
    },
    { everyMs: 100, withinMs: 600_000 },
  );
  return createdNames;
}

describe('a StatefulSet', () => {
  test('scales up from the lowest number and down from the highest, one pod after the other', () => {
    const cluster = startTestCluster();
    cluster.create(database(3));
    expect(untilReady(cluster, 3)).toEqual(['db-0', 'db-1', 'db-2']);
    change(cluster, { replicas: 1 });
    cluster.until('two are gone', () => cluster.pods().length === 1);
    expect(namesOf(cluster.pods())).toEqual(['db-0']);
    expect(cluster.events('db')).toEqual([
      'SuccessfulCreate: Create Pod db-0 in StatefulSet db successful',
      'SuccessfulCreate: Create Pod db-1 in StatefulSet db successful',
      'SuccessfulCreate: Create Pod db-2 in StatefulSet db successful',
      'SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful',
      'SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful',
    ]);
  });

  test('has pods that find each other by their DNS names', () => {
    const cluster = startTestCluster();
    cluster.create(headless);
    cluster.create(database(2));
    untilReady(cluster, 2);
    cluster.until('each has its address', () =>
      ['db-0', 'db-1'].every((name) => cluster.sendRequest(`http://${name}.db.default/`).servedBy === name),
    );
  });

  test('creates all pods at once with the policy Parallel', () => {
    const cluster = startTestCluster();
    cluster.create(database(4, { podManagementPolicy: 'Parallel' }));
    cluster.until('all are made', () => cluster.pods().length === 4, { everyMs: 20 });
    expect(cluster.readyPods()).toEqual([]);
    untilReady(cluster, 4);
  });

  test('waits with the next pod until the one before is ready again', () => {
    const cluster = startTestCluster();
    cluster.create(database(2));
    untilReady(cluster, 2);
    cluster.delete('pods', 'db-0');
    change(cluster, { replicas: 3 });
    expect(untilReady(cluster, 3)).toEqual(['db-0', 'db-2']);
  });

  test('never has two pods of one name: the pod on a dead node must certainly be gone before it is replaced', () => {
    const cluster = startTestCluster();
    cluster.create(database(2));
    untilReady(cluster, 2);
    const { spec, metadata } = cluster.get<Pod>('pods', 'db-1');
    cluster.engine.powerOff(spec.nodeName ?? '');
    cluster.until(
      'it is to be deleted',
      () => cluster.get<Pod>('pods', 'db-1').metadata.deletionTimestamp !== undefined,
      {
        withinMs: 600_000,
      },
    );
    cluster.during(
      600_000,
      'nobody takes its place',
      () => cluster.get<Pod>('pods', 'db-1').metadata.uid === metadata.uid,
      10_000,
    );
    cluster.engine.powerOn(spec.nodeName ?? '');
    cluster.until('another one runs', () => cluster.readyPods().length === 2);
    expect(cluster.get<Pod>('pods', 'db-1').metadata.uid).not.toBe(metadata.uid);
  });
});

describe('a new template of a StatefulSet', () => {
  test('is rolled out from the highest number down, each pod after the one before is ready', () => {
    const cluster = startTestCluster();
    cluster.create(database(3));
    untilReady(cluster, 3);
    const before = get(cluster).status?.currentRevision;
    change(cluster, { template: templateOf('db:2') });
    expect(untilReady(cluster, 3)).toEqual(['db-2', 'db-1', 'db-0']);
    const { status } = get(cluster);
    expect(status?.currentRevision).toBe(status?.updateRevision);
    expect(status?.currentRevision).not.toBe(before);
  });

  test('stops at the partition; pods below it are replaced with the old template', () => {
    const cluster = startTestCluster();
    cluster.create(database(3, { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 2 } } }));
    untilReady(cluster, 3);
    change(cluster, { template: templateOf('db:2') });
    cluster.until('the last is new', () => imagesOf(cluster)['db-2'] === 'db:2' && cluster.readyPods().length === 3);
    cluster.delete('pods', 'db-1');
    cluster.until('it is gone', () => cluster.readyPods().length === 2);
    cluster.until('it is there again', () => cluster.readyPods().length === 3);
    expect(imagesOf(cluster)).toEqual({ 'db-0': 'db:1', 'db-1': 'db:1', 'db-2': 'db:2' });
    expect(get(cluster).status).toMatchObject({ currentReplicas: 2, updatedReplicas: 1 });
  });

  test('that never becomes ready stops at the first pod', () => {
    const images = [{ image: 'db:2', failure: 'not-found' as const }];
    const cluster = startTestCluster({ images });
    cluster.create(database(3));
    untilReady(cluster, 3);
    change(cluster, { template: templateOf('db:2') });
    cluster.advance(300_000);
    expect(imagesOf(cluster)).toEqual({ 'db-0': 'db:1', 'db-1': 'db:1', 'db-2': 'db:2' });
  });
});

describe('the volume claims of a StatefulSet', () => {
  const volumeClaimTemplates = [
    {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    },
  ];
  const claimsOf = (cluster: TestCluster) =>
    cluster
      .list<PersistentVolumeClaim>('persistentvolumeclaims')
      .map(({ metadata }) => metadata.name)
      .sort();

  test('are kept when their pods are deleted, and used again', () => {
    const cluster = startTestCluster();
    cluster.create(database(2, { volumeClaimTemplates }));
    untilReady(cluster, 2);
    expect(cluster.get<Pod>('pods', 'db-1').spec.volumes?.[0]).toEqual({
      name: 'data',
      persistentVolumeClaim: { claimName: 'data-db-1' },
    });
    change(cluster, { replicas: 1 });
    cluster.until('one is gone', () => cluster.pods().length === 1);
    cluster.delete('statefulsets.apps', 'db');
    cluster.until('all are gone', () => cluster.pods().length === 0);
    expect(claimsOf(cluster)).toEqual(['data-db-0', 'data-db-1']);
  });

  test('are deleted as the retention policy says', () => {
    const cluster = startTestCluster();
    const persistentVolumeClaimRetentionPolicy = { whenScaled: 'Delete', whenDeleted: 'Delete' };
    cluster.create(database(2, { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy }));
    untilReady(cluster, 2);
    change(cluster, { replicas: 1 });
    cluster.until('its claim goes with the pod', () => claimsOf(cluster).join() === 'data-db-0');
    change(cluster, { replicas: 2 });
    untilReady(cluster, 2);
    expect(claimsOf(cluster)).toEqual(['data-db-0', 'data-db-1']);
    cluster.delete('statefulsets.apps', 'db');
    cluster.until('all go with the set', () => claimsOf(cluster).length === 0);
  });
});

describe('a StatefulSet with a billion replicas', () => {
  test('gets its pods one by one, and can be scaled down', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(database(1e9, { ordinals: { start: 2 ** 31 - 1 } }));
    cluster.until('it has three pods', () => cluster.pods().length >= 3);
    expect(namesOf(cluster.pods()).slice(0, 3)).toEqual(['db-2147483647', 'db-2147483648', 'db-2147483649']);
    change(cluster, { replicas: 1 });
    untilReady(cluster, 1);
  });

  test('goes on creating in parallel after the pods of one sync, and updates none while higher ones are missing', () => {
    const settings = { 'kube-controller-manager': { 'kube-api-qps': 200 } };
    const cluster = startTestCluster({ nodes: 0, settings });
    cluster.create(database(1e9, { podManagementPolicy: 'Parallel' }));
    cluster.until('it has begun', () => cluster.pods().length > 0);
    const first = cluster.get<Pod>('pods', 'db-0');
    change(cluster, { template: templateOf('db:2') });
    cluster.until('a third sync creates', () => cluster.find('pods', 'db-1001') !== undefined);
    const images = imagesOf(cluster);
    expect([images['db-499'], images['db-1000']]).toEqual(['db:1', 'db:2']);
    expect(cluster.get<Pod>('pods', 'db-0').metadata.uid).toBe(first.metadata.uid);
    expect(cluster.events('db').filter((event) => event.includes('Delete'))).toEqual([]);
  });
});
