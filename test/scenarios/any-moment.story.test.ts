/**
 * Goal: whenever a component dies, a ReplicationController gets exactly its number of pods, and each runs only once.
 *
 * Method: a rollout is repeated from the start, and each time the component is killed a few events later.
 */

import { describe, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods } from '../web.ts';

/** Counts from now on how often the program of each pod starts, by the pod's uid. */
function countStarts({ engine }: TestCluster): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  engine.record({
    delivered: ({ type }, receiver) => {
      const [, uid] = /\.pod\.([^.]+)\.container\.server$/.exec(receiver) ?? [];
      if (uid !== undefined && type === 'process.start') starts.set(uid, (starts.get(uid) ?? 0) + 1);
    },
  });
  return starts;
}

function hasConverged(cluster: TestCluster, replicas: number): boolean {
  const list = cluster.call('object.list', { resource: 'pods' });
  return (
    list.type === 'request.succeeded' &&
    cluster.pods('app=web').length === replicas &&
    cluster.readyPods('app=web').length === replicas
  );
}

/** Runs the rollout for the given number of events and returns whether it was still in progress then. */
function rollOut(cluster: TestCluster, events: number): boolean {
  const from = cluster.engine.now();
  cluster.create(webPods(2));
  for (let i = 0; i < events; i++) cluster.engine.step();
  return cluster.engine.now() - from < 3000;
}

describe.each([
  ['only member of etcd', 'c.master.etcd.0', 1],
  ['first of three members of etcd', 'c.master.etcd.0', 3],
  ['kube-apiserver', 'c.master.apiserver.0', 1],
  ['kube-scheduler', 'c.master.scheduler.0', 1],
  ['kube-controller-manager', 'c.master.controller-manager.0', 1],
  ['kubelet', 'c.node.node-1.kubelet', 1],
  ['container runtime', 'c.node.node-1.runtime', 1],
])('the %s', (_, victim, etcd) => {
  test('can die at any moment of a rollout, and each pod still runs once', () => {
    let moments = 0;
    // The step is small enough to meet every phase, and a prime, so that it does not follow the rhythm of the pods.
    // Several members of etcd cause more events.
    for (let events = 0; ; events += etcd === 1 ? 37 : 67) {
      const cluster = startTestCluster({ nodes: 1, seed: 3, controlPlane: { etcd } });
      const starts = countStarts(cluster);
      if (!rollOut(cluster, events)) break;
      moments += 1;
      cluster.engine.crash(victim, { loseUnsynced: true });
      cluster.advance(300);
      cluster.engine.restart(victim);

      cluster.until(`it converges (${events})`, () => hasConverged(cluster, 2), { withinMs: 60_000, everyMs: 500 });
      const uids = cluster.pods('app=web').map(({ metadata }) => metadata.uid);
      // A create that is repeated after a lost reply makes a surplus pod, which may start before it is stopped.
      const surplus = [...starts.keys()].filter((uid) => !uids.includes(uid));
      const deletions = cluster.events('web').filter((text) => text.startsWith('SuccessfulDelete'));
      expect(surplus.length, `after ${events} events`).toBeLessThanOrEqual(deletions.length);
      for (const uid of [...uids, ...surplus]) expect(starts.get(uid ?? ''), `after ${events} events`).toBe(1);
    }
    expect(moments).toBeGreaterThan(10);
  });
});
