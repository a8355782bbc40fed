/**
 * Goal: a node that is slow, or unreachable for less than the grace period, keeps its pods.
 *
 * Method: its messages are delayed, one in five is lost, or all are lost for 25 seconds.
 */

import { describe, expect, test } from 'vitest';
import { startTestCluster } from '../test-cluster.ts';
import { addressesOf, nameOf, webPods, webService } from '../web.ts';
import { isSchedulable, untilIdle } from './lost-nodes.ts';

describe('a node that is only slow', () => {
  test('keeps its pods when all its messages are three seconds late', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(3));
    cluster.create(webService());
    const before = untilIdle(cluster, 3);

    cluster.engine.addMessageFault({ from: 'c.node.node-2.>' }, { delayMs: 3000 });
    cluster.engine.addMessageFault({ to: 'c.node.node-2.>' }, { delayMs: 1000 });
    cluster.during(600_000, 'it is ready and free of taints', () => isSchedulable(cluster, 'node-2'), 2000);

    expect(cluster.readyPods('app=web').map(nameOf)).toEqual(before.map(nameOf));
    expect(addressesOf(cluster)).toHaveLength(3);
  });

  test('keeps its pods when one in five of its messages is lost', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(3));
    cluster.create(webService());
    const before = untilIdle(cluster, 3);

    cluster.engine.addMessageFault({ from: 'c.node.node-2.>', to: 'c.master.>', probability: 0.2 }, 'drop');
    cluster.engine.addMessageFault({ from: 'c.master.>', to: 'c.node.node-2.>', probability: 0.2 }, 'drop');
    cluster.during(600_000, 'it is ready and free of taints', () => isSchedulable(cluster, 'node-2'), 2000);

    expect(cluster.readyPods('app=web').map(nameOf)).toEqual(before.map(nameOf));
  });

  test('keeps its pods when it is unreachable for less than the grace period', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(3));
    cluster.create(webService());
    const before = untilIdle(cluster, 3);

    for (let i = 0; i < 10; i++) {
      cluster.engine.cut('node-2');
      cluster.advance(25_000);
      cluster.engine.heal('node-2');
      cluster.advance(20_000);
      expect(cluster.readyNodes()).toContain('node-2');
    }

    expect(cluster.events('node-2').filter((event) => event.startsWith('NodeNotReady'))).toEqual([]);
    expect(cluster.readyPods('app=web').map(nameOf)).toEqual(before.map(nameOf));
  });
});
