/**
 * Goal: when an agent of a node dies, the node's pods continue to run, and the restarted agent finds them again.
 *
 * Method: the kubelet and the container runtime of a node are killed, and restarted before its pods are evicted.
 */

import { describe, expect, test } from 'vitest';
import type { Node, Pod } from '../../protocol/objects.ts';
import { addressesOf, addressOf, nameOf } from '../web.ts';
import {
  isSchedulable,
  processesOf,
  readyStatusOf,
  startWithPodPerNode,
  taintsOf,
  tolerationMs,
} from './lost-nodes.ts';

describe('a node whose', () => {
  test('kubelet dies becomes NotReady, but its pods continue to run, and the restarted kubelet finds them', () => {
    const { cluster, before, victim, node } = startWithPodPerNode(3);
    const running = processesOf(cluster, victim).filter((address) => !address.includes('.worker.'));

    cluster.engine.crash(`c.node.${node}.kubelet`);
    cluster.until('it is not ready', () => readyStatusOf(cluster, node) === 'Unknown');
    cluster.until('its pod is out', () => addressesOf(cluster).length === 2);
    // The pod is not Ready any more, but it still answers.
    expect(cluster.sendRequest(`http://${addressOf(victim)}/`)).toMatchObject({ ok: true, servedBy: nameOf(victim) });
    cluster.advance(tolerationMs / 2);

    cluster.engine.restart(`c.node.${node}.kubelet`);
    cluster.until('its pod is served again', () => addressesOf(cluster).length === 3, { withinMs: 30_000 });
    cluster.until('it is sound', () => isSchedulable(cluster, node), { withinMs: 30_000 });
    cluster.advance(tolerationMs);
    const after = cluster.readyPods('app=web');
    expect(after.map(nameOf)).toEqual(before.map(nameOf));
    for (const { status } of after) expect(status?.containerStatuses?.[0]?.restartCount).toBe(0);
    expect(processesOf(cluster, victim)).toEqual(expect.arrayContaining(running));
  });

  test('container runtime dies reports this itself, and is Ready again after the restart', () => {
    const { cluster, before, victim, node } = startWithPodPerNode(3);

    cluster.engine.crash(`c.node.${node}.runtime`);
    cluster.until('it is not ready', () => readyStatusOf(cluster, node) !== 'True', { withinMs: 60_000 });
    const ready = cluster.get<Node>('nodes', node).status?.conditions?.find(({ type }) => type === 'Ready');
    expect(ready).toMatchObject({ status: 'False', reason: 'KubeletNotReady' });
    expect(ready?.message).toContain('container runtime is down');
    cluster.until('it is tainted', () => taintsOf(cluster, node).length === 2);
    expect(taintsOf(cluster, node)).toEqual([
      'node.kubernetes.io/not-ready:NoExecute',
      'node.kubernetes.io/not-ready:NoSchedule',
    ]);
    cluster.advance(tolerationMs / 2);

    cluster.engine.restart(`c.node.${node}.runtime`);
    cluster.until('it is sound', () => isSchedulable(cluster, node), { withinMs: 60_000 });
    cluster.until('its pod is served', () => addressesOf(cluster).length === 3, { withinMs: 30_000 });
    expect(cluster.readyPods('app=web').map(nameOf)).toEqual(before.map(nameOf));
    expect(cluster.get<Pod>('pods', nameOf(victim)).status?.containerStatuses?.[0]?.restartCount).toBe(0);
  });
});
