/**
 * Goal: a cloud disk follows its pod to the next node as slowly as in a real cluster.
 *
 * Method: a StatefulSet has a claim of a CSI driver's class. Its node loses power, and the test acts as the people do who
 * bring it back. The times are those of a real kube-controller-manager.
 */

import { beforeEach, describe, expect, test } from 'vitest';
import { csiResources, type VolumeAttachment } from '../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { KubernetesObject, Node, PersistentVolumeClaim, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const driver = 'ebs.csi.aws.com';
const minute = 60_000;

const csiDriver = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'CSIDriver',
  metadata: { name: driver },
  spec: { attachRequired: true },
} as KubernetesObject;

const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'disks' },
  provisioner: driver,
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
} as KubernetesObject;

const claimSpec = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: 'disks',
  resources: { requests: { storage: '1Gi' } },
};

function podSpec(volumes?: Pod['spec']['volumes']): Pod['spec'] {
  const containers = [{ name: 'main', image: 'db', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  return { containers, ...(volumes !== undefined && { volumes }) };
}

const database = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db' },
  spec: {
    replicas: 1,
    serviceName: 'db',
    selector: { matchLabels: { app: 'db' } },
    template: { metadata: { labels: { app: 'db' } }, spec: podSpec() },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
  },
} as KubernetesObject;

const isReady = (cluster: TestCluster, name: string) =>
  cluster.readyPods().some(({ metadata }) => metadata.name === name);
const nodeOf = (cluster: TestCluster, name: string) => cluster.get<Pod>('pods', name).spec.nodeName ?? '';
const attachments = (cluster: TestCluster) => cluster.list<VolumeAttachment>(csiResources.attachments);

/** Lets time pass until something holds, and returns how many seconds that took, to the second. */
function secondsUntil(cluster: TestCluster, what: string, holds: () => boolean, withinMinutes = 10): number {
  return Math.round(cluster.until(what, holds, { withinMs: withinMinutes * minute, everyMs: 1000 }) / 1000);
}

describe('a database whose node loses power', () => {
  let cluster: TestCluster;
  let node: string;

  beforeEach(() => {
    cluster = startTestCluster();
    for (const one of [csiDriver, storageClass, database]) cluster.create(one);
    cluster.until('it runs', () => isReady(cluster, 'db-0'));
    node = nodeOf(cluster, 'db-0');
    cluster.engine.powerOff(node);
    const silent = secondsUntil(cluster, 'the node is not Ready', () => !cluster.readyNodes().includes(node));
    expect(silent).toBeGreaterThan(38);
    expect(silent).toBeLessThan(61);
    const isTerminating = () => cluster.get<Pod>('pods', 'db-0').metadata.deletionTimestamp !== undefined;
    expect(Math.abs(secondsUntil(cluster, 'its pod is deleted', isTerminating) - 300)).toBeLessThan(3);
    cluster.during(3 * minute, 'nobody replaces it', () => nodeOf(cluster, 'db-0') === node, 10_000);
  });

  test('is back 6 minutes after somebody deletes the pod by force, and the volume says why', () => {
    cluster.delete('pods', 'db-0', { gracePeriodSeconds: 0 });
    const seconds = secondsUntil(cluster, 'it runs again', () => isReady(cluster, 'db-0'));
    expect(seconds).toBeGreaterThanOrEqual(362);
    expect(seconds).toBeLessThan(375);
    const { volumeName } = cluster.get<PersistentVolumeClaim>('persistentvolumeclaims', 'data-db-0').spec ?? {};
    expect(cluster.events('db-0').join('\n')).toContain(
      `FailedAttachVolume: Multi-Attach error for volume "${volumeName}" Volume is already exclusively attached to one node and can't be attached to another`,
    );
    expect(attachments(cluster).map(({ spec }) => spec.nodeName)).toEqual([nodeOf(cluster, 'db-0')]);
  });

  test('is back at once when the node is declared out of service', () => {
    const taint = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };
    const { taints = [] } = cluster.get<Node>('nodes', node).spec ?? {};
    cluster.patch('nodes', node, { spec: { taints: [...taints, taint] } });
    expect(secondsUntil(cluster, 'it runs again', () => isReady(cluster, 'db-0'))).toBeLessThan(20 + 15);
  });
});

describe('a disk', () => {
  let cluster: TestCluster;

  beforeEach(() => {
    cluster = startTestCluster();
    for (const one of [csiDriver, storageClass]) cluster.create(one);
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claimSpec };
    cluster.create(claim as KubernetesObject);
  });

  function startPod(name: string, node?: string): void {
    const spec = podSpec([{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]);
    const at = node === undefined ? {} : { nodeSelector: { 'kubernetes.io/hostname': node } };
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { ...spec, ...at } } as Pod);
  }

  test('is attached to one node at a time, and follows when the last pod there has ended', () => {
    startPod('first', 'node-1');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    const { status } = cluster.get<Node>('nodes', 'node-1');
    expect(status?.volumesAttached?.map(({ name }) => name)).toEqual(status?.volumesInUse);
    startPod('second', 'node-2');
    cluster.advance(5000);
    expect(cluster.events('second').join()).toContain('Volume is already used by pod(s) first');
    cluster.exec('first', ['sh', '-c', 'echo hello > /data/file']);
    cluster.delete('pods', 'first');
    const seconds = secondsUntil(cluster, 'the second one runs', () => isReady(cluster, 'second'));
    expect(cluster.exec('second', ['cat', '/data/file']).output).toBe('hello\n');
    // The first pod ends, its kubelet reports the volume unused within 10 s, and the disk moves.
    expect(seconds).toBeLessThan(30);
    expect(cluster.get<Node>('nodes', 'node-1').status?.volumesInUse ?? []).toEqual([]);
    cluster.delete('pods', 'second');
    cluster.until('it is detached', () => attachments(cluster).length === 0);
    cluster.delete('persistentvolumeclaims', 'data');
    cluster.until('it is deleted with its claim', () => cluster.list('persistentvolumes').length === 0);
  });

  test('waits for its turn where the cloud takes less than one call a second', () => {
    const annotations = { 'troupe/disks': '{"burst":1,"callsPerSecond":0.01}' };
    cluster.patch(csiResources.drivers, driver, { metadata: { annotations } });
    startPod('first', 'node-1');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    cluster.delete('pods', 'first');
    startPod('second', 'node-2');
    expect(secondsUntil(cluster, 'it runs', () => isReady(cluster, 'second'))).toBeGreaterThan(80);
  });

  test('waits for a cloud that refuses', () => {
    const refuse = (text: string | null) =>
      cluster.patch(csiResources.drivers, driver, { metadata: { annotations: { 'troupe/disks': text } } });
    startPod('first', 'node-1');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    cluster.delete('pods', 'first');
    cluster.until('it is detached', () => attachments(cluster).length === 0);
    refuse('{"refusal":"Request limit exceeded"}');
    startPod('second', 'node-2');
    cluster.advance(minute);
    expect(isReady(cluster, 'second')).toBe(false);
    expect(cluster.events('second').join('\n')).toMatch(
      /FailedAttachVolume: AttachVolume.Attach failed for volume "pvc-.*" : rpc error: code = Internal desc = Request limit exceeded/,
    );
    refuse(null);
    cluster.until('it runs', () => isReady(cluster, 'second'), { withinMs: 5 * minute });
  });

  test('is not attached while the Deployment of its driver is down, but what is mounted goes on', () => {
    startPod('first', 'node-1');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    const labels = { app: 'ebs-csi-controller' };
    const containers = [{ name: 'ebs-plugin', image: 'public.ecr.aws/ebs-csi-driver/aws-ebs-csi-driver:v1.40.0' }];
    cluster.create({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'ebs-csi-controller', namespace: 'kube-system' },
      spec: {
        replicas: 0,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    } as KubernetesObject);
    cluster.advance(minute);
    expect(isReady(cluster, 'first')).toBe(true);
    cluster.delete('pods', 'first');
    startPod('second', 'node-2');
    cluster.advance(3 * minute);
    expect(isReady(cluster, 'second')).toBe(false);
    cluster.scale('deployments.apps', 'kube-system/ebs-csi-controller', 1);
    cluster.until('it runs', () => isReady(cluster, 'second'), { withinMs: 5 * minute });
  });

  test('grows while it is in use, and its file system with the next look of the kubelet', () => {
    startPod('first');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    cluster.patch('persistentvolumeclaims', 'data', { spec: { resources: { requests: { storage: '3Gi' } } } });
    const claim = () => cluster.get<PersistentVolumeClaim>('persistentvolumeclaims', 'data');
    const isPending = () => claim().status?.conditions?.at(0)?.type === 'FileSystemResizePending';
    cluster.until('the disk has grown', isPending);
    expect(claim().status?.capacity?.storage).toBe('1Gi');
    cluster.until('the claim has grown', () => claim().status?.capacity?.storage === '3Gi');
    expect(claim().status).toEqual({
      phase: 'Bound',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '3Gi' },
      allocatedResources: { storage: '3Gi' },
    });
  });

  test('fits on a node only while its driver has room there', () => {
    const setting = { metadata: { annotations: { 'troupe/disks': '{"volumesPerNode":1}' } } };
    cluster.patch(csiResources.drivers, driver, setting);
    startPod('first', 'node-1');
    cluster.until('it runs', () => isReady(cluster, 'first'));
    const another = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'more' }, spec: claimSpec };
    cluster.create(another as KubernetesObject);
    const spec = podSpec([{ name: 'data', persistentVolumeClaim: { claimName: 'more' } }]);
    const at = { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } };
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'second' }, spec: { ...spec, ...at } } as Pod);
    cluster.advance(5000);
    expect(cluster.events('second').join()).toContain('1 node(s) exceed max volume count');
    cluster.delete('pods', 'first');
    cluster.until('the first disk is detached', () => isReady(cluster, 'second'));
  });
});

test('a shared file system has the same files on all nodes at once', () => {
  const cluster = startTestCluster();
  const spec = podSpec([{ name: 'data', nfs: { server: 'files', path: '/' } }]);
  for (const [name, node] of [
    ['first', 'node-1'],
    ['second', 'node-2'],
  ] as const) {
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { ...spec, nodeName: node } } as Pod);
  }
  cluster.until('both run', () => cluster.readyPods().length === 2);
  cluster.exec('first', ['sh', '-c', 'echo hello > /data/file']);
  expect(cluster.exec('second', ['cat', '/data/file']).output).toBe('hello\n');
});
