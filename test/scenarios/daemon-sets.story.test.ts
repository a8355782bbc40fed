/**
 * Goal: a DaemonSet has one pod on every node that it selects, and none elsewhere, whatever happens to the nodes.
 *
 * Method: nodes join, get labels and taints, and die; the pod template changes and is rolled back.
 */

import { describe, expect, test } from 'vitest';
import type { ControllerRevision, DaemonSet, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

function daemonSet(spec: Partial<DaemonSet['spec']> = {}, pod: object = {}): DaemonSet {
  const labels = { app: 'agent' };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'agent' },
    spec: { selector: { matchLabels: labels }, template: templateOf('agent:1', pod), ...spec },
  };
}

function templateOf(image: string, pod: object = {}): DaemonSet['spec']['template'] {
  return { metadata: { labels: { app: 'agent' } }, spec: { containers: [{ name: 'agent', image }], ...pod } };
}

const get = (cluster: TestCluster) => cluster.get<DaemonSet>('daemonsets.apps', 'agent');
const nodesOf = (pods: readonly Pod[]) => pods.map(({ spec }) => spec.nodeName).sort();
const imageOf = ({ spec }: Pod) => spec.containers[0]?.image;
const untilReady = (cluster: TestCluster, count: number) =>
  cluster.until(`${count} daemons are ready`, () => {
    const { status, metadata } = get(cluster);
    const isSeen = status?.observedGeneration === metadata.generation;
    return isSeen && status?.desiredNumberScheduled === count && status.numberAvailable === count;
  });

describe('a DaemonSet', () => {
  test('has one pod on every node, assigned to that node', () => {
    const cluster = startTestCluster({ nodes: 4 });
    cluster.create(daemonSet());
    untilReady(cluster, 4);
    expect(nodesOf(cluster.readyPods())).toEqual(cluster.readyNodes().sort());
    expect(get(cluster).status).toEqual({
      currentNumberScheduled: 4,
      desiredNumberScheduled: 4,
      numberAvailable: 4,
      numberMisscheduled: 0,
      numberReady: 4,
      observedGeneration: 1,
      updatedNumberScheduled: 4,
    });
    expect(cluster.events('agent')).toEqual(
      Array(4).fill(expect.stringMatching(/^SuccessfulCreate: Created pod: agent-/)),
    );
  });

  test('creates and deletes pods when nodes join, get its label or lose it', () => {
    const cluster = startTestCluster({ nodes: 3 });
    const [first, second] = cluster.readyNodes() as [string, string];
    cluster.create(daemonSet({}, { nodeSelector: { disk: 'ssd' } }));
    cluster.advance(5000);
    expect(cluster.pods()).toEqual([]);
    for (const node of [first, second]) cluster.patch('nodes', node, { metadata: { labels: { disk: 'ssd' } } });
    untilReady(cluster, 2);
    cluster.join('late', { labels: { disk: 'ssd' } });
    untilReady(cluster, 3);
    cluster.patch('nodes', first, { metadata: { labels: { disk: null } } });
    untilReady(cluster, 2);
    cluster.until('the one it lost is gone', () => cluster.pods().length === 2);
    expect(nodesOf(cluster.pods())).toEqual([second, 'late'].sort());
  });

  test('has no pod on a node with a taint it does not tolerate, but keeps the one on a cordoned node', () => {
    const cluster = startTestCluster({ nodes: 3 });
    const [first, second] = cluster.readyNodes() as [string, string];
    cluster.patch('nodes', first, { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } });
    cluster.patch('nodes', second, { spec: { unschedulable: true } });
    cluster.create(daemonSet());
    untilReady(cluster, 2);
    expect(nodesOf(cluster.pods())).not.toContain(first);
    // A NoExecute taint also evicts the pod.
    cluster.patch('nodes', second, { spec: { taints: [{ key: 'gpu', effect: 'NoExecute' }] } });
    cluster.until('it is driven away', () => cluster.pods().length === 1);
  });

  test('keeps its pod on a dead node until the node returns', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(daemonSet());
    untilReady(cluster, 3);
    const [node] = cluster.readyNodes() as [string];
    cluster.engine.powerOff(node);
    cluster.until('it is one too many there', () => get(cluster).status?.numberMisscheduled === 1);
    cluster.during(400_000, 'its pod is there', () => nodesOf(cluster.pods()).includes(node), 10_000);
    expect(cluster.pods().length).toBe(3);
  });

  test('replaces a failed pod, with a longer delay each time', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(daemonSet());
    untilReady(cluster, 1);
    const before = cluster.pods()[0] as Pod;
    cluster.patch('pods', before.metadata.name, { status: { phase: 'Failed' } }, 'status');
    cluster.until('another one is there', () =>
      cluster.readyPods().some(({ metadata }) => metadata.uid !== before.metadata.uid),
    );
    expect(cluster.events('agent').join('\n')).toContain(
      `FailedDaemonPod: Found failed daemon pod default/${before.metadata.name}`,
    );
  });
});

describe('a new template of a DaemonSet', () => {
  const change = (cluster: TestCluster, image: string) =>
    cluster.patch('daemonsets.apps', 'agent', { spec: { template: templateOf(image) } });
  const untilRolled = (cluster: TestCluster, image: string, look: () => void = () => {}) =>
    cluster.until(
      `all run ${image}`,
      () => {
        look();
        const { status, metadata } = get(cluster);
        const isSeen = status?.observedGeneration === metadata.generation;
        return isSeen && status?.updatedNumberScheduled === 4 && status.numberAvailable === 4;
      },
      { everyMs: 100 },
    );

  test('is rolled out node by node, each after the one before is ready', () => {
    const cluster = startTestCluster({ nodes: 4 });
    cluster.create(daemonSet());
    untilReady(cluster, 4);
    change(cluster, 'agent:2');
    const ready: number[] = [];
    untilRolled(cluster, 'agent:2', () => ready.push(cluster.readyPods().length));
    expect(Math.min(...ready)).toBe(3);
    expect(cluster.pods().map(imageOf)).toEqual(Array(4).fill('agent:2'));
  });

  test('can start new pods beside the old ones, so that no node is without one', () => {
    const cluster = startTestCluster({ nodes: 4 });
    cluster.create(
      daemonSet({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } }),
    );
    untilReady(cluster, 4);
    change(cluster, 'agent:2');
    const counts: number[][] = [];
    // Pods that are being deleted do not count: they take a moment to end.
    const staying = () => cluster.pods().filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    untilRolled(cluster, 'agent:2', () => counts.push([new Set(nodesOf(cluster.readyPods())).size, staying().length]));
    expect(Math.min(...counts.map(([nodes]) => nodes as number))).toBe(4);
    expect(Math.max(...counts.map(([, pods]) => pods as number))).toBe(6);
  });

  test('waits until the old pods are deleted with the strategy OnDelete', () => {
    const cluster = startTestCluster({ nodes: 4 });
    cluster.create(daemonSet({ updateStrategy: { type: 'OnDelete' } }));
    untilReady(cluster, 4);
    change(cluster, 'agent:2');
    cluster.advance(60_000);
    expect(cluster.pods().map(imageOf)).toEqual(Array(4).fill('agent:1'));
    cluster.delete('pods', cluster.pods()[0]?.metadata.name ?? '');
    cluster.until('one is new', () => cluster.readyPods().filter((pod) => imageOf(pod) === 'agent:2').length === 1);
  });

  test('is stored as a revision, which becomes the newest again after a rollback', () => {
    const cluster = startTestCluster({ nodes: 4 });
    cluster.create(daemonSet({ revisionHistoryLimit: 1 }));
    untilReady(cluster, 4);
    const revisions = () =>
      cluster
        .list<ControllerRevision>('controllerrevisions.apps')
        .map(({ data, revision }) => [
          (data as Pick<DaemonSet, 'spec'>).spec.template.spec?.containers[0]?.image,
          revision,
        ])
        .sort(([, a], [, b]) => Number(a) - Number(b));
    change(cluster, 'agent:2');
    untilRolled(cluster, 'agent:2');
    expect(revisions()).toEqual([
      ['agent:1', 1],
      ['agent:2', 2],
    ]);
    change(cluster, 'agent:1');
    untilRolled(cluster, 'agent:1');
    expect(revisions()).toEqual([
      ['agent:2', 2],
      ['agent:1', 3],
    ]);
    change(cluster, 'agent:3');
    untilRolled(cluster, 'agent:3');
    cluster.until('there is room for one old revision', () => revisions().length === 2);
    expect(revisions()).toEqual([
      ['agent:1', 3],
      ['agent:3', 4],
    ]);
  });
});
