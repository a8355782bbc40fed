/**
 * Goal: what a program writes to a volume outlives its container, and fills the volume.
 *
 * Method: a described program writes at a constant rate, and the test looks at its restarts.
 */

import { expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

type Volume = Omit<NonNullable<Pod['spec']['volumes']>[number], 'name'>;

function startCluster(workload: ContainerProgram): TestCluster {
  return startTestCluster({ nodes: 2, images: [{ image: 'writer', workload }] });
}

function createWriter(cluster: TestCluster, volume: Volume): void {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const containers = [{ name: 'main', image: 'writer', volumeMounts, resources: { limits: { memory: '256Mi' } } }];
  const spec = { containers, volumes: [{ name: 'data', ...volume }] };
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'writer' }, spec });
}

function runWriter(cluster: TestCluster, volume: Volume): void {
  createWriter(cluster, volume);
  cluster.until('it runs', () => cluster.readyPods().length === 1);
}

const statusOf = (cluster: TestCluster) => cluster.get<Pod>('pods', 'writer').status?.containerStatuses?.[0];

/** Waits for the next end of a container, and returns its reason and how many seconds it ran. */
function nextEnd(cluster: TestCluster): { reason: string | undefined; seconds: number } {
  const endOf = () => statusOf(cluster)?.state?.terminated ?? statusOf(cluster)?.lastState?.terminated;
  const before = endOf()?.containerID;
  cluster.until('it ends', () => endOf()?.containerID !== before, { withinMs: 300_000 });
  const { reason, startedAt = '', finishedAt = '' } = endOf() ?? {};
  return { reason, seconds: (Date.parse(finishedAt) - Date.parse(startedAt)) / 1000 };
}

test('files in memory outlive a container that was killed for them, until the node reboots', () => {
  const cluster = startCluster({ writes: [{ to: '/data', bytesPerSecond: 5_000_000 }] });
  runWriter(cluster, { emptyDir: { medium: 'Memory' } });
  expect(nextEnd(cluster)).toEqual({ reason: 'OOMKilled', seconds: expect.closeTo(49, -0.5) });
  expect(nextEnd(cluster)).toEqual({ reason: 'OOMKilled', seconds: expect.closeTo(1, -0.5) });
  expect(nextEnd(cluster)).toEqual({ reason: 'OOMKilled', seconds: expect.closeTo(1, -0.5) });
  const { nodeName = '' } = cluster.get<Pod>('pods', 'writer').spec;
  cluster.engine.powerOff(nodeName);
  cluster.engine.powerOn(nodeName);
  cluster.until('it runs again', () => statusOf(cluster)?.state?.running !== undefined, {
    withinMs: 300_000,
    everyMs: 1000,
  });
  expect(nextEnd(cluster).seconds).toBeGreaterThan(45);
});

test('a full volume in memory is still full for the next container', () => {
  const cluster = startCluster({ writes: [{ to: '/data', bytesPerSecond: 5_000_000 }], onFullDisk: 'exit' });
  runWriter(cluster, { emptyDir: { medium: 'Memory', sizeLimit: '100M' } });
  expect(nextEnd(cluster)).toEqual({ reason: 'Error', seconds: expect.closeTo(20, -0.5) });
  expect(nextEnd(cluster)).toEqual({ reason: 'Error', seconds: expect.closeTo(1, -0.5) });
});

const claimed = { persistentVolumeClaim: { claimName: 'data' } };

function claimDisk(cluster: TestCluster): void {
  const apiVersion = 'storage.k8s.io/v1';
  const provisioner = 'ebs.csi.aws.com';
  const spec = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', resources: { requests: { storage: '1Gi' } } };
  for (const object of [
    { apiVersion, kind: 'CSIDriver', metadata: { name: provisioner }, spec: { attachRequired: true } },
    { apiVersion, kind: 'StorageClass', metadata: { name: 'gp3' }, provisioner, allowVolumeExpansion: true },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec },
  ])
    cluster.create(object as KubernetesObject);
}

test('a claimed disk fills up, and is still full for a pod on another node', () => {
  const cluster = startCluster({ writes: [{ to: '/data', bytesPerSecond: 50_000_000 }], onFullDisk: 'exit' });
  claimDisk(cluster);
  runWriter(cluster, claimed);
  expect(nextEnd(cluster)).toEqual({ reason: 'Error', seconds: expect.closeTo(22, -0.5) });
  const { nodeName = '' } = cluster.get<Pod>('pods', 'writer').spec;
  cluster.patch('nodes', nodeName, { spec: { unschedulable: true } });
  cluster.delete('pods', 'writer');
  cluster.until('it is gone', () => cluster.find('pods', 'writer') === undefined);
  createWriter(cluster, claimed);
  expect(nextEnd(cluster)).toEqual({ reason: 'Error', seconds: expect.closeTo(1, -0.5) });
});

test('a program serves again when its full claim is expanded', () => {
  const cluster = startCluster({ ports: [80], writes: [{ to: '/data', bytesPerSecond: 50_000_000 }] });
  claimDisk(cluster);
  runWriter(cluster, claimed);
  const serves = () => cluster.exec('writer', ['wget', '-q', '-O-', 'http://localhost/']).exitCode === 0;
  cluster.advance(5000);
  expect(serves()).toBe(true);
  cluster.advance(60_000);
  expect(serves()).toBe(false);
  cluster.patch('persistentvolumeclaims', 'data', { spec: { resources: { requests: { storage: '100Gi' } } } });
  cluster.until('it serves', serves, { withinMs: 300_000, everyMs: 5000 });
  expect(statusOf(cluster)?.restartCount).toBe(0);
});
