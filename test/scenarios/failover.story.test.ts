/**
 * Goal: every component of the control plane can be killed at any moment. It recovers from its durable state alone, no
 * acknowledged write is lost, and the cluster converges. A second scheduler or controller-manager takes over.
 *
 * Method: a ReplicationController is scaled up and down while components crash, at a moment that depends on the seed.
 */

import { describe, expect, test } from 'vitest';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods } from '../web.ts';

const masters = {
  etcd: 'c.master.etcd.0',
  'kube-apiserver': 'c.master.apiserver.0',
  'kube-scheduler': 'c.master.scheduler.0',
  'kube-controller-manager': 'c.master.controller-manager.0',
} as const;

/** Waits for exactly this number of pods, all ready, each on a node and started once. */
function expectConverged(cluster: TestCluster, replicas: number): void {
  cluster.until(
    `${replicas} pods are ready, and no more are there`,
    () => {
      const list = cluster.call('object.list', { resource: 'pods' });
      return (
        list.type === 'request.succeeded' &&
        cluster.readyPods('app=web').length === replicas &&
        cluster.pods('app=web').length === replicas
      );
    },
    { withinMs: 300_000, everyMs: 1000 },
  );
  const programs = cluster.engine.actors('c.node.*.pod.*.container.server');
  const uids = programs.map((address) => address.split('.')[4]).sort();
  expect(uids).toEqual(
    cluster
      .pods('app=web')
      .map(({ metadata }) => metadata.uid)
      .sort(),
  );
  const { metadata } = cluster.get('replicationcontrollers', 'web');
  for (const pod of cluster.pods('app=web')) expect(controllerOf(pod)?.uid).toBe(metadata.uid);
}

describe.each(Object.entries(masters))('a killed %s', (_, address) => {
  test.each([1, 2, 3])('recovers, and the cluster converges (seed %i)', (seed) => {
    const cluster = startTestCluster({ nodes: 3, seed });
    cluster.create(webPods(4));
    // The pods are being created at this moment, which differs with each seed.
    cluster.advance(137 * seed);
    cluster.engine.crash(address, { loseUnsynced: seed % 2 === 0 });
    cluster.advance(500 * seed);
    cluster.engine.restart(address);
    expectConverged(cluster, 4);

    cluster.scale('replicationcontrollers', 'web', 7);
    expectConverged(cluster, 7);
  });
});

/**
 * Records which replicas of a component write, in order. Leases and events do not count: others than the leader may
 * write them.
 */
function recordWriters({ engine }: TestCluster, component: string): readonly string[] {
  const writers: string[] = [];
  engine.record({
    delivered: ({ from, type, body }, receiver) => {
      if (!receiver.startsWith('c.master.apiserver.') || !/^object\.(create|replace|patch|delete)$/.test(type)) return;
      if (/^(leases|events)/.test((body as { resource: string }).resource)) return;
      const [writer] = new RegExp(`^c\\.master\\.${component}\\.\\d`).exec(from) ?? [];
      if (writer !== undefined && writer !== writers.at(-1)) writers.push(writer);
    },
  });
  return writers;
}

/** Cuts off a process, with all the actors attached to it. */
function cutOff({ engine }: TestCluster, process: string): void {
  for (const part of [process, `${process}.>`]) {
    engine.addMessageFault({ from: part }, 'drop');
    engine.addMessageFault({ to: part }, 'drop');
  }
}

describe('two replicas of a control plane component', () => {
  const two = { scheduler: 2, 'controller-manager': 2 };
  const isLeading = (cluster: TestCluster, address: string): boolean => {
    const stateValue = cluster.engine.inspectActor(address)?.stateValue;
    return stateValue === 'leading' || (typeof stateValue === 'object' && 'leading' in stateValue);
  };
  const leadersOf = (cluster: TestCluster, component: string): string[] =>
    [0, 1].map((i) => `c.master.${component}.${i}`).filter((address) => isLeading(cluster, address));

  test.each(['scheduler', 'controller-manager'])(
    'of the %s have one leader, and the other takes over when it dies',
    (component) => {
      const cluster = startTestCluster({ nodes: 2, controlPlane: two });
      cluster.create(webPods(2));
      expectConverged(cluster, 2);
      const [leader = '', ...others] = leadersOf(cluster, component);
      expect(others).toEqual([]);

      cluster.engine.crash(leader);
      cluster.scale('replicationcontrollers', 'web', 5);
      const takeover = cluster.until('the other leads', () => leadersOf(cluster, component).length === 1, {
        withinMs: 60_000,
      });
      // --leader-elect-lease-duration, and two attempts of --leader-elect-retry-period with its jitter (up to 2.2
      // times).
      expect(takeover).toBeGreaterThan(4_000);
      expect(takeover).toBeLessThan(15_000 + 2 * 4400);
      expectConverged(cluster, 5);

      cluster.engine.restart(leader);
      cluster.during(60_000, 'one leads', () => leadersOf(cluster, component).length === 1);
      expect(leadersOf(cluster, component)).not.toContain(leader);
    },
  );

  test('never lead at the same time, even when the leader is cut off from the API server', () => {
    const cluster = startTestCluster({ nodes: 2, controlPlane: two });
    cluster.create(webPods(2));
    expectConverged(cluster, 2);
    const [leader = ''] = leadersOf(cluster, 'scheduler');
    cutOff(cluster, leader);
    cluster.during(60_000, 'at most one leads', () => leadersOf(cluster, 'scheduler').length <= 1, 100);
    expect(leadersOf(cluster, 'scheduler')).toHaveLength(1);
    expect(leadersOf(cluster, 'scheduler')).not.toContain(leader);
    cluster.scale('replicationcontrollers', 'web', 4);
    expectConverged(cluster, 4);
  });

  const deaths = [
    ['crashes', (cluster: TestCluster, leader: string) => void cluster.engine.crash(leader)],
    ['is cut off', cutOff],
  ] as const;
  const cases = ['scheduler', 'controller-manager'].flatMap((component) =>
    deaths.flatMap(([description, die]) => [1, 2].map((seed) => [component, description, seed, die] as const)),
  );
  test.each(cases)(
    'of the %s never write at the same time when the leader %s (seed %i)',
    (component, description, seed, die) => {
      const cluster = startTestCluster({ nodes: 2, seed, controlPlane: two });
      const writers = recordWriters(cluster, component);
      cluster.create(webPods(2));
      expectConverged(cluster, 2);

      for (const replicas of [3, 5, 7]) {
        const [leader = ''] = leadersOf(cluster, component);
        // The leader is busy at this moment.
        cluster.scale('replicationcontrollers', 'web', replicas);
        cluster.advance(2 * seed);
        die(cluster, leader);
        cluster.until('the other leads', () => leadersOf(cluster, component).some((other) => other !== leader));
        cluster.scale('replicationcontrollers', 'web', replicas + 1);
        expectConverged(cluster, replicas + 1);
        if (description === 'crashes') cluster.engine.restart(leader);
        cluster.engine.healAll();
      }

      // The first leader and the three that took over, one after the other.
      expect(writers).toHaveLength(4);
    },
  );
});
