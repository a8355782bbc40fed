/**
 * Goal: a node that returns after being unreachable does no harm and loses no more than it must: it ends the pods that
 * were evicted meanwhile, and keeps the others.
 *
 * Method: a machine loses power, or its network, and gets it back before its pods are evicted, afterwards, or after one
 * of them was deleted by force. Without power its pods have ended too; behind a cut they continue to run.
 */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import type { TestCluster } from '../test-cluster.ts';
import { addressesOf, nameOf } from '../web.ts';
import {
  evictedPods,
  isSchedulable,
  isTainted,
  monitorPeriodMs,
  processesOf,
  readyStatusOf,
  startWithPodPerNode,
  taintsOf,
  tolerationMs,
} from './lost-nodes.ts';

/** How a node is lost and returns, whether its pods run meanwhile, and the ms until it and they are ready again. */
const losses = [
  {
    how: 'had no power',
    lose: ({ engine }: TestCluster, node: string) => void engine.powerOff(node),
    regain: ({ engine }: TestCluster, node: string) => void engine.powerOn(node),
    runsOn: false,
    readyMs: 20_000,
    servedMs: 60_000,
  },
  {
    how: 'was cut off',
    lose: ({ engine }: TestCluster, node: string) => void engine.cut(node),
    regain: ({ engine }: TestCluster, node: string) => void engine.heal(node),
    runsOn: true,
    readyMs: 30_000,
    servedMs: 30_000,
  },
];

const restartsOf = ({ status }: Pod) => status?.containerStatuses?.[0]?.restartCount;

describe.each(losses)('a node that $how', ({ lose, regain, runsOn, readyMs, servedMs }) => {
  test('and returns after the eviction ends its old pods, and accepts pods again', () => {
    const { cluster, victim, node } = startWithPodPerNode(3);
    const running = processesOf(cluster, victim);
    expect(running.length).toBeGreaterThanOrEqual(2);

    lose(cluster, node);
    cluster.until('its pod is evicted', () => evictedPods(cluster).length === 1, { withinMs: 400_000, everyMs: 1000 });
    cluster.until('it is replaced', () => cluster.readyPods('app=web').length === 3);
    cluster.advance(60_000);
    // Behind the cut the old pod runs beside its replacement, but only one is served. Nobody can know better.
    expect(processesOf(cluster, victim)).toEqual(runsOn ? running : []);

    regain(cluster, node);
    cluster.until('it is ready', () => readyStatusOf(cluster, node) === 'True', { withinMs: readyMs });
    cluster.until('it is free of taints', () => taintsOf(cluster, node).length === 0, {
      withinMs: monitorPeriodMs + 1000,
    });
    cluster.until('the evicted pod is gone', () => cluster.find('pods', nameOf(victim)) === undefined, {
      withinMs: 60_000,
    });
    expect(processesOf(cluster, victim)).toEqual([]);
    expect(cluster.pods('app=web')).toHaveLength(3);
    expect(cluster.readyPods('app=web')).toHaveLength(3);
    cluster.scale('replicationcontrollers', 'web', 6);
    cluster.until('it has pods again', () => cluster.readyPods('app=web').some(({ spec }) => spec.nodeName === node));
  });

  test('and returns before the eviction keeps its pods', () => {
    const { cluster, before, victim, node } = startWithPodPerNode(3);

    lose(cluster, node);
    cluster.until('it is tainted', () => isTainted(cluster, node));
    expect(addressesOf(cluster)).toHaveLength(2);
    cluster.advance(tolerationMs - 60_000);
    regain(cluster, node);

    cluster.until('all are served again', () => addressesOf(cluster).length === 3, { withinMs: servedMs });
    cluster.during(tolerationMs + 30_000, 'no pod is evicted', () => evictedPods(cluster).length === 0, 10_000);
    const after = cluster.readyPods('app=web');
    expect(after.map(nameOf)).toEqual(before.map(nameOf));
    // Only the pod that ended with its machine was restarted.
    for (const pod of after) expect(restartsOf(pod)).toBe(nameOf(pod) === nameOf(victim) && !runsOn ? 1 : 0);
    expect(cluster.events(nameOf(victim))).toContain(
      `TaintManagerEviction: Cancelling deletion of Pod default/${nameOf(victim)}`,
    );
    expect(taintsOf(cluster, node)).toEqual([]);
  });

  test('and returns after its pod was deleted by force ends that pod', () => {
    const { cluster, victim, node } = startWithPodPerNode(3);
    lose(cluster, node);
    cluster.until('it is not ready', () => readyStatusOf(cluster, node) === 'Unknown');

    // A normal deletion would wait for the kubelet to end the pod, and it is unreachable.
    cluster.delete('pods', nameOf(victim));
    cluster.advance(60_000);
    expect(cluster.find('pods', nameOf(victim))).toBeDefined();

    cluster.delete('pods', nameOf(victim), { gracePeriodSeconds: 0 });
    expect(cluster.find('pods', nameOf(victim))).toBeUndefined();
    cluster.until('it is replaced', () => cluster.readyPods('app=web').length === 3, { withinMs: 10_000 });
    expect(cluster.readyPods('app=web').map(({ spec }) => spec.nodeName)).not.toContain(node);
    expect(processesOf(cluster, victim).length > 0).toBe(runsOn);

    regain(cluster, node);
    cluster.until('it is sound', () => isSchedulable(cluster, node), { withinMs: 30_000 });
    cluster.until('the forgotten pod has ended', () => processesOf(cluster, victim).length === 0, { withinMs: 60_000 });
    expect(cluster.pods('app=web')).toHaveLength(3);
  });
});
