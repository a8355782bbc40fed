/**
 * Goal: a ReplicationController has as many pods as it specifies, its own or adopted ones, and never more for long.
 *
 * Method: pods are created, killed, relabelled and made unready, and the test checks what the controller creates and
 * deletes.
 */

import { describe, expect, test } from 'vitest';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { Pod, PodSpec, ReplicationController } from '../../protocol/objects.ts';
import { conditionOf, startTestCluster, type TestCluster } from '../test-cluster.ts';

const server = { name: 'server', image: 'httpd:2.4' };

function web(replicas: number, spec: Partial<PodSpec> = {}): ReplicationController {
  return {
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name: 'web' },
    spec: {
      replicas,
      selector: { app: 'web' },
      template: {
        metadata: { labels: { app: 'web', made: 'by-template' }, annotations: { note: 'kept' } },
        spec: { containers: [server], ...spec },
      },
    },
  };
}

/** Returns a pod without a controller that the selector matches. */
function orphanPod(): Pod {
  const metadata = { name: 'foundling', labels: { app: 'web' } };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [server] } };
}

const namesOf = (pods: readonly Pod[]): string[] => pods.map(({ metadata }) => metadata.name).sort();
const untilReady = (cluster: TestCluster, count: number): string[] => {
  cluster.until(`${count} pods are ready`, () => cluster.readyPods('app=web').length === count);
  return namesOf(cluster.readyPods('app=web'));
};
const statusOf = (cluster: TestCluster) => cluster.get<ReplicationController>('replicationcontrollers', 'web').status;

describe('a ReplicationController', () => {
  test('creates its pods from the template, owns them, and reports this', () => {
    const cluster = startTestCluster();
    const rc = cluster.create(web(3));
    const names = untilReady(cluster, 3);

    for (const pod of cluster.pods('app=web')) {
      expect(pod.metadata.name).toMatch(/^web-[a-z0-9]{5}$/);
      expect(pod.metadata).toMatchObject({
        generateName: 'web-',
        labels: { app: 'web', made: 'by-template' },
        annotations: { note: 'kept' },
      });
      expect(controllerOf(pod)).toMatchObject({ kind: 'ReplicationController', name: 'web', uid: rc.metadata.uid });
    }
    expect(cluster.events('web').sort()).toEqual(names.map((name) => `SuccessfulCreate: Created pod: ${name}`));
    cluster.until('the status tells it', () => statusOf(cluster)?.availableReplicas === 3);
    expect(statusOf(cluster)).toMatchObject({
      replicas: 3,
      readyReplicas: 3,
      fullyLabeledReplicas: 3,
      observedGeneration: 1,
    });
  });

  test('replaces a deleted pod once', () => {
    const cluster = startTestCluster();
    cluster.create(web(3));
    const [lost = '', ...kept] = untilReady(cluster, 3);

    cluster.delete('pods', lost);
    cluster.until('it is gone', () => cluster.find('pods', lost) === undefined);
    const names = untilReady(cluster, 3);
    cluster.advance(60_000);

    expect(names).toEqual(expect.arrayContaining(kept));
    expect(namesOf(cluster.pods('app=web'))).toEqual(names);
    expect(cluster.events('web').filter((event) => event.startsWith('SuccessfulCreate'))).toHaveLength(4);
  });

  test('replaces a pod that has failed for good, and keeps the failed one for inspection', () => {
    // A program that leaks slowly and without a limit: the kubelet evicts the pod, and an evicted pod never runs again.
    const workload = { memoryBytes: 1_800e6, memoryGrowthBytesPerSecond: 5e6, onSigterm: 'exit' as const };
    const cluster = startTestCluster({
      nodes: [{ count: 2, capacity: { memory: '2Gi' } }],
      images: [{ image: 'httpd', workload }],
    });
    cluster.create(web(1));
    const [first = ''] = untilReady(cluster, 1);

    cluster.until('it has failed', () => cluster.get<Pod>('pods', first).status?.phase === 'Failed');
    const [second] = untilReady(cluster, 1);

    expect(second).not.toBe(first);
    expect(cluster.get<Pod>('pods', first).status?.reason).toBe('Evicted');
    expect(cluster.get<Pod>('pods', first).metadata.deletionTimestamp).toBeUndefined();
    cluster.until('only the new one counts', () => statusOf(cluster)?.readyReplicas === 1);
    expect(statusOf(cluster)?.replicas).toBe(1);
  });

  test('adopts a pod with matching labels, and then needs one fewer of its own', () => {
    const cluster = startTestCluster();
    cluster.create(orphanPod());
    const rc = cluster.create(web(3));
    const names = untilReady(cluster, 3);

    expect(names).toContain('foundling');
    expect(controllerOf(cluster.get<Pod>('pods', 'foundling'))?.uid).toBe(rc.metadata.uid);
    cluster.until('the status tells it', () => statusOf(cluster)?.replicas === 3);
    // The adopted pod lacks a label of the template.
    expect(statusOf(cluster)?.fullyLabeledReplicas).toBe(2);
  });

  test('adopts a surplus pod and then deletes one', () => {
    const cluster = startTestCluster();
    cluster.create(web(2));
    const names = untilReady(cluster, 2);

    cluster.create(orphanPod());
    cluster.until('it is gone again', () => cluster.find('pods', 'foundling') === undefined);

    expect(namesOf(cluster.pods('app=web'))).toEqual(names);
    expect(cluster.events('web')).toContain('SuccessfulDelete: Deleted pod: foundling');
  });

  test('ignores a pod with matching labels that another controller owns', () => {
    const cluster = startTestCluster();
    cluster.create(web(2));
    const names = untilReady(cluster, 2);

    const twin = cluster.create<ReplicationController>({ ...web(2), metadata: { name: 'twin' } });
    untilReady(cluster, 4);
    cluster.advance(60_000);

    const ofTwin = cluster.pods('app=web').filter((pod) => controllerOf(pod)?.uid === twin.metadata.uid);
    expect(ofTwin).toHaveLength(2);
    expect(namesOf(cluster.pods('app=web'))).toEqual([...names, ...namesOf(ofTwin)].sort());
  });

  test('releases a pod whose labels no longer match, replaces it, and adopts it when they match again', () => {
    const cluster = startTestCluster();
    const { uid } = cluster.create(web(2)).metadata;
    const [strayed = '', kept = ''] = untilReady(cluster, 2);
    // Ages are compared by order of magnitude, so the replacement must be much younger.
    cluster.advance(60_000);

    cluster.patch('pods', strayed, { metadata: { labels: { app: 'debug' } } });
    const names = untilReady(cluster, 2);

    expect(names).toContain(kept);
    expect(names).not.toContain(strayed);
    // The released pod continues to run without a controller.
    expect(controllerOf(cluster.get<Pod>('pods', strayed))).toBeUndefined();
    expect(namesOf(cluster.readyPods('app=debug'))).toEqual([strayed]);

    cluster.patch('pods', strayed, { metadata: { labels: { app: 'web' } } });
    cluster.until('one too many is gone again', () => cluster.pods('app=web').length === 2);
    // One of three pods that differ only in age is deleted: the replacement is the youngest.
    expect(namesOf(cluster.readyPods('app=web'))).toEqual([strayed, kept].sort());
    expect(controllerOf(cluster.get<Pod>('pods', strayed))?.uid).toBe(uid);
  });

  test('scales up and down, to zero and back', () => {
    const cluster = startTestCluster();
    cluster.create(web(1));
    untilReady(cluster, 1);
    for (const replicas of [7, 2, 0, 3]) {
      cluster.scale('replicationcontrollers', 'web', replicas);
      cluster.until(`${replicas} pods are there`, () => cluster.pods('app=web').length === replicas);
      untilReady(cluster, replicas);
    }
    cluster.until('the status tells it', () => statusOf(cluster)?.readyReplicas === 3);
    expect(statusOf(cluster)).toMatchObject({ replicas: 3, availableReplicas: 3, observedGeneration: 5 });
  });
});

describe('when there are too many pods, a ReplicationController deletes', () => {
  /** Scales down by one and returns the name of the deleted pod. */
  function podDeletedByScaleDown(cluster: TestCluster): string | undefined {
    const before = namesOf(cluster.pods('app=web'));
    cluster.scale('replicationcontrollers', 'web', before.length - 1);
    cluster.until('one is gone', () => cluster.pods('app=web').length === before.length - 1);
    const after = namesOf(cluster.pods('app=web'));
    return before.find((name) => !after.includes(name));
  }

  test('a pod without a node first, then a pending one, then an unready one, then the youngest', () => {
    const images = [{ image: 'example.com/missing', failure: 'not-found' as const }, { image: '*' }];
    const cluster = startTestCluster({ nodes: 1, images });
    const podNames: string[] = [];
    /** Adds a pod with this template, waits until it is settled and some time has passed, and returns its name. */
    const grow = (spec: object, isSettled: (pod: Pod) => boolean, thenMs: number): string => {
      const template = { spec: { containers: [server], nodeSelector: null, ...spec } };
      cluster.patch('replicationcontrollers', 'web', { spec: { template } });
      cluster.scale('replicationcontrollers', 'web', podNames.length + 1);
      const newest = () => cluster.pods('app=web').find(({ metadata }) => !podNames.includes(metadata.name));
      cluster.until('another is there', () => {
        const pod = newest();
        return pod !== undefined && isSettled(pod);
      });
      podNames.push(newest()?.metadata.name ?? '');
      cluster.advance(thenMs);
      return podNames.at(-1) ?? '';
    };
    const isReady = (pod: Pod) => conditionOf(pod, 'Ready') === 'True';
    const isPulling = ({ status }: Pod) => status?.containerStatuses?.[0]?.state?.waiting?.reason === 'ErrImagePull';
    const isRunning = ({ status }: Pod) => status?.phase === 'Running';
    const readinessProbe = { tcpSocket: { port: 81 } };

    // The pods to delete first are the oldest, since age alone would choose the opposite order. Ages are compared by
    // powers of two.
    cluster.create(web(0));
    const isUnplaced = (pod: Pod) => conditionOf(pod, 'PodScheduled') === 'False';
    const unassigned = grow({ nodeSelector: { disk: 'ssd' } }, isUnplaced, 320_000);
    const pending = grow({ containers: [{ ...server, image: 'example.com/missing:1' }] }, isPulling, 160_000);
    const unready = grow({ containers: [{ ...server, readinessProbe }] }, isRunning, 80_000);
    const older = grow({}, isReady, 40_000);
    const younger = grow({}, isReady, 0);

    expect([1, 2, 3, 4].map(() => podDeletedByScaleDown(cluster))).toEqual([unassigned, pending, unready, younger]);
    expect(namesOf(cluster.readyPods('app=web'))).toEqual([older]);
  });

  test('pods with a low deletion cost before those with a high one', () => {
    const cluster = startTestCluster();
    cluster.create(web(3));
    const [plain = '', cheap = '', dear = ''] = untilReady(cluster, 3);
    const cost = (name: string, amount: string) =>
      cluster.patch('pods', name, {
        metadata: { annotations: { 'controller.kubernetes.io/pod-deletion-cost': amount } },
      });
    cost(cheap, '-10');
    cost(dear, '100');
    cluster.advance(1000);

    expect([podDeletedByScaleDown(cluster), podDeletedByScaleDown(cluster)]).toEqual([cheap, plain]);
    expect(namesOf(cluster.readyPods('app=web'))).toEqual([dear]);
    expect(cluster.events('web')).toContain(`SuccessfulDelete: Deleted pod: ${cheap}`);
  });
});

describe('a ReplicationController that is deleted', () => {
  test('deletes its pods in the background', () => {
    const cluster = startTestCluster();
    cluster.create(web(2));
    untilReady(cluster, 2);

    cluster.delete('replicationcontrollers', 'web', { propagationPolicy: 'Background' });

    expect(cluster.find('replicationcontrollers', 'web')).toBeUndefined();
    cluster.until('nothing is left', () => cluster.pods('app=web').length === 0);
  });

  test('waits for its pods with the foreground policy', () => {
    const cluster = startTestCluster();
    cluster.create(web(2));
    untilReady(cluster, 2);

    cluster.delete('replicationcontrollers', 'web', { propagationPolicy: 'Foreground' });

    const rc = cluster.get<ReplicationController>('replicationcontrollers', 'web');
    expect(rc.metadata.finalizers).toEqual(['foregroundDeletion']);
    cluster.until('it is gone', () => cluster.find('replicationcontrollers', 'web') === undefined);
    expect(cluster.pods('app=web')).toEqual([]);
  });

  // v1 keeps its default from before garbage collection; kubectl itself chooses the background policy.
  test.each([
    ['with the policy Orphan', { propagationPolicy: 'Orphan' as const }],
    ['by default', {}],
  ])('leaves its pods as orphans %s', (_, options) => {
    const cluster = startTestCluster();
    cluster.create(web(2));
    const names = untilReady(cluster, 2);

    cluster.delete('replicationcontrollers', 'web', options);
    cluster.until('it is gone', () => cluster.find('replicationcontrollers', 'web') === undefined);
    cluster.advance(60_000);

    expect(namesOf(cluster.readyPods('app=web'))).toEqual(names);
    expect(cluster.pods('app=web').map(controllerOf)).toEqual([undefined, undefined]);
  });
});
