/**
 * Goal: CPU and memory are absolute amounts: nodes offer them, pods request and use them, and limits are enforced.
 *
 * Method: nodes are filled completely, by the scheduler and without it, and programs use more than their limits.
 */

import { describe, expect, test } from 'vitest';
import { byteCount, cpuMilli } from '../../protocol/kubernetes/quantity.ts';
import type { Container, Node, Pod, PodSpec, ReplicationController, Service } from '../../protocol/objects.ts';
import { conditionOf, startTestCluster, type TestCluster } from '../test-cluster.ts';

type Amounts = Record<string, string>;

function container(requests: Amounts, limits: Amounts = {}, change: object = {}): Container {
  const ports = [{ containerPort: 80 }];
  return { name: 'main', image: 'example.com/app:1', ports, resources: { requests, limits }, ...change };
}

function pod(name: string, containers: Container[], spec: Partial<PodSpec> = {}): Pod {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec: { containers, ...spec } };
}

const get = (cluster: TestCluster, name: string): Pod => cluster.get<Pod>('pods', name);
const isRunning = (cluster: TestCluster, name: string): boolean => cluster.readyPods(`app=${name}`).length === 1;
const restartsOf = (cluster: TestCluster, name: string): number[] =>
  (get(cluster, name).status?.containerStatuses ?? []).map(({ restartCount }) => restartCount);

describe('the scheduler', () => {
  test('never assigns more requests to a node than it has, while pods come and go', () => {
    const cluster = startTestCluster({ nodes: [{ count: 3, capacity: { cpu: '2', memory: '4Gi' } }] });
    const filler = (name: string, requests: Amounts): ReplicationController => ({
      apiVersion: 'v1',
      kind: 'ReplicationController',
      metadata: { name },
      spec: {
        replicas: 12,
        selector: { app: name },
        template: { metadata: { labels: { app: name } }, spec: { containers: [container(requests)] } },
      },
    });
    const fits = () => {
      for (const { metadata, status } of cluster.list<Node>('nodes')) {
        // Pods that have ended use nothing, though they are still there for a moment.
        const fieldSelector = `spec.nodeName=${metadata.name},status.phase!=Failed,status.phase!=Succeeded`;
        const here = cluster.list<Pod>('pods', { fieldSelector });
        const requests = here.map(({ spec }) => spec.containers[0]?.resources?.requests ?? {});
        const cpu = requests.reduce((sum, one) => sum + cpuMilli(one.cpu ?? 0), 0);
        const memory = requests.reduce((sum, one) => sum + byteCount(one.memory ?? '0'), 0);
        if (cpu > cpuMilli(status?.allocatable?.cpu ?? 0)) return false;
        if (memory > byteCount(status?.allocatable?.memory ?? '0')) return false;
      }
      return true;
    };

    cluster.create(filler('thinkers', { cpu: '300m', memory: '100Mi' }));
    cluster.create(filler('keepers', { cpu: '50m', memory: '900Mi' }));
    for (const [thinkers, keepers] of [
      [40, 12],
      [5, 40],
      [40, 3],
    ] as const) {
      cluster.scale('replicationcontrollers', 'thinkers', thinkers);
      cluster.scale('replicationcontrollers', 'keepers', keepers);
      cluster.during(20_000, 'all that is placed fits', fits, 500);
    }

    // No room is wasted either: six pods of 300m fit into 2 CPUs, beside the one of 50m that is on each node.
    cluster.until('what fits runs', () => cluster.readyPods('app=thinkers').length === 18);
    expect(cluster.readyPods('app=keepers')).toHaveLength(3);
    const [waiting] = cluster.list<Pod>('pods', { fieldSelector: 'spec.nodeName=' });
    expect(cluster.events(waiting?.metadata.name ?? '')).toContain(
      'FailedScheduling: 0/3 nodes are available: 3 Insufficient cpu. ' +
        'no new claims to deallocate, preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod.',
    );
  });

  test('counts the highest need of a pod at any time: init containers run one by one, before the others', () => {
    const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { cpu: '2' } }] });
    const step = (name: string) => container({ cpu: '1500m' }, {}, { name, image: 'busybox:1.36', command: ['true'] });
    const initContainers = [step('one'), step('two')];
    cluster.create(pod('demanding', [container({ cpu: '100m' })], { initContainers }));
    cluster.until('it runs', () => isRunning(cluster, 'demanding'));

    // 1.5 CPUs stay reserved, though the pod needs only 0.1 from now on.
    cluster.create(pod('too-much', [container({ cpu: '600m' })]));
    cluster.create(pod('enough', [container({ cpu: '500m' })]));
    cluster.until('what fits runs', () => isRunning(cluster, 'enough'));
    expect(conditionOf(get(cluster, 'too-much'), 'PodScheduled')).toBe('False');
  });
});

describe('a node', () => {
  test('refuses a pod that does not fit when it was assigned without the scheduler', () => {
    const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { cpu: '1', memory: '1Gi', pods: '5' } }] });
    const createOnNode = (name: string, requests: Amounts) =>
      cluster.create(pod(name, [container(requests)], { nodeName: 'node-1' }));
    const until = (phase: string, ...names: string[]) =>
      cluster.until(`${names} ${phase}`, () => names.every((name) => get(cluster, name).status?.phase === phase));
    createOnNode('first', { cpu: '600m' });
    until('Running', 'first');

    createOnNode('cpu', { cpu: '500m' });
    createOnNode('memory', { memory: '2Gi' });
    until('Failed', 'cpu', 'memory');
    for (const name of ['a', 'b', 'c', 'd']) createOnNode(name, { cpu: '100m' });
    until('Running', 'a', 'b', 'c', 'd');
    createOnNode('one-more', {});
    until('Failed', 'one-more');

    const lacking = (amounts: string) => `Node didn't have enough resource: ${amounts}`;
    const cpu = lacking('cpu, requested: 500, used: 600, capacity: 1000');
    expect(get(cluster, 'cpu').status).toMatchObject({ reason: 'OutOfcpu', message: `Pod was rejected: ${cpu}` });
    expect(cluster.events('cpu')).toEqual([`OutOfcpu: ${cpu}`]);
    expect(get(cluster, 'memory').status?.reason).toBe('OutOfmemory');
    expect(get(cluster, 'one-more').status).toMatchObject({
      reason: 'OutOfpods',
      message: `Pod was rejected: ${lacking('pods, requested: 1, used: 5, capacity: 5')}`,
    });

    // A refused pod never runs and reserves nothing; a pod that ends frees its room.
    cluster.delete('pods', 'first');
    cluster.until('it is gone', () => cluster.find('pods', 'first') === undefined);
    createOnNode('late', { cpu: '500m' });
    until('Running', 'late');
    expect(get(cluster, 'cpu').status?.phase).toBe('Failed');
  });

  test('that runs out of memory evicts pods above their requests first, and accepts no more BestEffort pods', () => {
    const images = [
      { image: 'example.com/app', workload: { memoryBytes: 200e6 } },
      {
        image: 'example.com/leak',
        workload: { memoryBytes: 100e6, memoryGrowthBytesPerSecond: 20e6, onSigterm: 'exit' as const },
      },
    ];
    const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { memory: '2Gi' } }], images });
    const amounts = { cpu: '100m', memory: '300M' };
    cluster.create(pod('guaranteed', [container(amounts, amounts)]));
    cluster.create(pod('burstable', [container({ memory: '300M' })]));
    cluster.create(pod('leak', [container({}, {}, { image: 'example.com/leak:1' })]));
    cluster.until('all run', () => cluster.readyPods().length === 3);

    cluster.until('one is evicted', () => get(cluster, 'leak').status?.phase === 'Failed', { withinMs: 200_000 });
    expect(get(cluster, 'leak').status?.reason).toBe('Evicted');
    expect(get(cluster, 'leak').status?.message).toContain('The node was low on resource: memory.');
    const node = () => cluster.get<Node>('nodes', 'node-1');
    cluster.until('the node says so', () => conditionOf(node(), 'MemoryPressure') === 'True');
    cluster.create(pod('best-effort', [container({})]));
    cluster.advance(60_000);

    expect(conditionOf(get(cluster, 'best-effort'), 'PodScheduled')).toBe('False');
    expect(['guaranteed', 'burstable'].map((name) => restartsOf(cluster, name))).toEqual([[0], [0]]);
    // The node accepts them again after 5 minutes with enough memory.
    cluster.until('it takes them again', () => isRunning(cluster, 'best-effort'), { withinMs: 300_000 });
    expect(conditionOf(node(), 'MemoryPressure')).toBe('False');
  });
});

describe('a container', () => {
  test('is throttled above its CPU limit, but not above its request', () => {
    const images = [{ image: 'example.com/app', workload: { latencyMs: 0, cpuMsPerRequest: 100 } }];
    const cluster = startTestCluster({ nodes: 1, images });
    const service = (name: string): Service => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80 }] },
    });
    const names = ['unlimited', 'ample', 'half', 'tenth'];
    cluster.create(pod('unlimited', [container({ cpu: '100m' })]));
    cluster.create(pod('ample', [container({}, { cpu: '2' })]));
    cluster.create(pod('half', [container({}, { cpu: '500m' })]));
    cluster.create(pod('tenth', [container({}, { cpu: '100m' })]));
    for (const name of names) cluster.create(service(name));
    cluster.until('all run', () => cluster.readyPods().length === 4);
    cluster.advance(3000);

    const measureMs = (name: string): number => {
      const before = cluster.engine.now();
      expect(cluster.exec('unlimited', ['wget', '-qO-', '-T', '10', `http://${name}/`]).exitCode).toBe(0);
      return cluster.engine.now() - before;
    };
    // 100 core-milliseconds of work. The name lookup and the way there take some more ms.
    // A limit counts for periods of 100 ms, and the request may come at the beginning or at the end of one.
    for (const [name, least, most] of [
      ['unlimited', 100, 100],
      ['ample', 100, 100],
      ['half', 150, 200],
      ['tenth', 900, 1000],
    ] as const) {
      const passed = measureMs(name);
      expect(passed).toBeGreaterThanOrEqual(least);
      expect(passed).toBeLessThan(most + 20);
    }
  });

  test('is killed alone when it exceeds its memory limit, but not above its request', () => {
    const images = [
      { image: 'example.com/app', workload: { memoryBytes: 50e6 } },
      { image: 'example.com/large', workload: { memoryBytes: 200e6 } },
    ];
    const cluster = startTestCluster({ nodes: 1, images });
    const large = { name: 'large', image: 'example.com/large:1', ports: [] };
    const beside = (requests: Amounts, limits: Amounts) => [container({}), container(requests, limits, large)];
    cluster.create(pod('tight', beside({}, { memory: '100Mi' })));
    cluster.create(pod('ample', beside({}, { memory: '300Mi' })));
    cluster.create(pod('modest', beside({ memory: '100Mi' }, {})));
    cluster.until('it was killed again and again', () => (restartsOf(cluster, 'tight')[1] ?? 0) === 2);

    expect(['tight', 'ample', 'modest'].map((name) => restartsOf(cluster, name))).toEqual([
      [0, 2],
      [0, 0],
      [0, 0],
    ]);
    const [main, killed] = get(cluster, 'tight').status?.containerStatuses ?? [];
    expect(main?.state?.running).toBeDefined();
    expect(killed?.lastState?.terminated).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
  });
});

describe('the quality of service class', () => {
  const whole = { cpu: '100m', memory: '64Mi' };
  const second = { name: 'second' };

  test.each<[string, string, Container[], Partial<PodSpec>]>([
    ['Guaranteed', 'limits equal requests', [container(whole, whole)], {}],
    ['Guaranteed', 'there are only limits', [container({}, whole)], {}],
    ['Guaranteed', 'this holds for all containers', [container(whole, whole), container({}, whole, second)], {}],
    ['Burstable', 'a limit is higher than its request', [container(whole, { cpu: '200m', memory: '64Mi' })], {}],
    ['Burstable', 'there is no memory limit', [container({ cpu: '100m' }, { cpu: '100m' })], {}],
    ['Burstable', 'one container has no requests', [container(whole, whole), container({}, {}, second)], {}],
    [
      'Burstable',
      'only an init container has requests',
      [container({})],
      { initContainers: [container(whole, {}, second)] },
    ],
    ['BestEffort', 'there are no requests or limits', [container({}), container({}, {}, second)], {}],
  ])('is %s when %s', (qosClass, _, containers, spec) => {
    const cluster = startTestCluster({ nodes: 1 });
    expect(cluster.create(pod('app', containers, spec)).status?.qosClass).toBe(qosClass);
    cluster.until('it is on its node', () => get(cluster, 'app').status?.startTime !== undefined);
    expect(get(cluster, 'app').status?.qosClass).toBe(qosClass);
  });
});
