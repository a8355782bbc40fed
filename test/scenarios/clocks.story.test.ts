/**
 * Goal: nothing that a cluster waits for depends on the wall clock, which may be set at any time. As in Go programs,
 * the machine's monotonic clock measures durations.
 *
 * Method: the clocks of all machines of a busy cluster, or of one node alone, are set an hour forward or back, while a
 * container crashes again and again. Everything must take as long as before.
 */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods } from '../web.ts';

const hourMs = 3_600_000;

const images = [{ image: 'crasher', workload: { exitAfterMs: 2000, exitCode: 1 } }];

const crasher: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'crasher' },
  spec: { containers: [{ name: 'main', image: 'crasher' }] },
};

const restartsOf = (cluster: TestCluster): number =>
  cluster.get<Pod>('pods', 'crasher').status?.containerStatuses?.[0]?.restartCount ?? 0;

const hasReady = (cluster: TestCluster, count: number) => () => cluster.readyPods('app=web').length === count;

/** Starts a cluster with two pods that serve, and one that crashes 2 s after each start. */
function startBusyCluster(): TestCluster {
  const cluster = startTestCluster({ nodes: 2, images });
  cluster.create(webPods(2));
  cluster.create(crasher);
  cluster.until('both serve', hasReady(cluster, 2));
  cluster.until('the crasher has crashed twice', () => restartsOf(cluster) === 2);
  return cluster;
}

function setAllClocks(cluster: TestCluster, offsetMs: number): void {
  for (const machine of ['master-0', 'outside', ...cluster.cluster.nodes.map(({ name }) => name)]) {
    cluster.engine.setClock(machine, { offsetMs });
  }
}

describe.each([
  ['an hour forward', hourMs],
  ['an hour back', -hourMs],
])('when all clocks are set %s', (_way, offsetMs) => {
  function startAndSetClocks(): TestCluster {
    const cluster = startBusyCluster();
    setAllClocks(cluster, offsetMs);
    return cluster;
  }

  test('a crash-looping container still restarts after its back-off of 20 s, then 40 s', () => {
    const cluster = startAndSetClocks();
    const third = cluster.until('its third restart', () => restartsOf(cluster) === 3, { withinMs: 30_000 });
    const fourth = cluster.until('its fourth restart', () => restartsOf(cluster) === 4, { withinMs: 60_000 });
    expect(third).toBeLessThan(25_000);
    expect(fourth).toBeGreaterThan(40_000);
    expect(fourth).toBeLessThan(45_000);
  });

  test('pods are created, scheduled, started and ended as quickly as before', () => {
    const cluster = startAndSetClocks();
    cluster.scale('replicationcontrollers', 'web', 4);
    cluster.until('four serve', hasReady(cluster, 4), { withinMs: 10_000 });
    cluster.scale('replicationcontrollers', 'web', 1);
    cluster.until('one is left', () => cluster.pods('app=web').length === 1, { withinMs: 40_000 });
  });

  test('no pod is evicted', () => {
    const cluster = startAndSetClocks();
    const before = cluster.pods('app=web').map(({ metadata }) => metadata.uid);
    cluster.engine.runFor(400_000);
    expect(cluster.readyNodes()).toHaveLength(2);
    expect(cluster.pods('app=web').map(({ metadata }) => metadata.uid)).toEqual(before);
  });
});

test('the nodes stay Ready when all clocks are set an hour forward', () => {
  const cluster = startBusyCluster();
  setAllClocks(cluster, hourMs);
  cluster.during(400_000, 'both nodes are Ready', () => cluster.readyNodes().length === 2, 5000);
});

// As below, no lease seems renewed. But a kubelet that finds its node marked reports its status, and this renews the
// lease.
test('the nodes seem silent once for ten seconds when all clocks are set an hour back', () => {
  const cluster = startBusyCluster();
  cluster.engine.runFor(60_000);
  setAllClocks(cluster, -hourMs);
  const allReady = () => cluster.readyNodes().length === 2;
  const silentMs = cluster.until('they are not Ready', () => !allReady(), { withinMs: 60_000 });
  expect(silentMs).toBeGreaterThan(30_000);
  cluster.until('they are Ready again', allReady, { withinMs: 12_000 });
  cluster.during(400_000, 'both nodes are Ready', allReady, 5000);
});

test('a node whose clock alone is set an hour forward stays in the cluster and serves', () => {
  const cluster = startBusyCluster();
  cluster.engine.setClock('node-1', { offsetMs: hourMs });
  cluster.during(120_000, 'both nodes are Ready', () => cluster.readyNodes().length === 2, 5000);
  cluster.scale('replicationcontrollers', 'web', 6);
  cluster.until('six serve', hasReady(cluster, 6), { withinMs: 10_000 });
});

// The node lifecycle controller regards a lease as renewed only when its renewTime is later than the one before. So it
// ignores a node whose clock is behind the renewTime that the node itself wrote.
test('a node whose clock alone is set an hour back counts as dead until its clock is right again', () => {
  const cluster = startBusyCluster();
  // The nodes post the images that they have pulled. After a new status the controller trusts any renewal again.
  cluster.advance(30_000);
  const begun = cluster.engine.now();
  cluster.engine.setClock('node-1', { offsetMs: -hourMs });
  cluster.until('it is not Ready', () => !cluster.readyNodes().includes('node-1'), { withinMs: 60_000 });
  expect(cluster.engine.now() - begun).toBeGreaterThan(30_000);
  cluster.engine.setClock('node-1', { offsetMs: 0 });
  cluster.until('it is Ready', () => cluster.readyNodes().includes('node-1'), { withinMs: 20_000 });
  cluster.during(120_000, 'both nodes are Ready', () => cluster.readyNodes().length === 2, 5000);
});
