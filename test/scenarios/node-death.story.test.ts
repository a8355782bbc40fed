/**
 * Goal: the pods of an unreachable node are replaced on other nodes, within the times that Kubernetes promises.
 *
 * Method: machines lose power, or the master is disconnected, while clients use a Service with a pod on each node.
 */

import { describe, expect, test } from 'vitest';
import type { Lease, Node, Pod } from '../../protocol/objects.ts';
import { fromRfc3339 } from '../../protocol/time.ts';
import { conditionOf, startTestCluster } from '../test-cluster.ts';
import { addressesOf, addressOf, nameOf, webPods, webService } from '../web.ts';
import {
  evictedPods,
  failuresSince,
  gracePeriodMs,
  isTainted,
  monitorPeriodMs,
  readyStatusOf,
  startWithPodPerNode,
  taintsOf,
  tolerationMs,
  untilIdle,
} from './lost-nodes.ts';

describe('an unreachable node', () => {
  test('becomes NotReady after the grace period, and its pods are evicted after the toleration and replaced', () => {
    const { cluster, victim, node } = startWithPodPerNode(4);
    // The requests enter at another node, so that only the Service's choice of a pod matters.
    const entry = cluster.cluster.nodes.find(({ name }) => name !== node)?.name ?? '';
    cluster.traffic('clients', { target: 'http://web.default/', ratePerSecond: 5, node: entry });

    cluster.engine.powerOff(node);
    const { renewTime = '' } = cluster.get<Lease>('leases.coordination.k8s.io', `kube-node-lease/${node}`).spec ?? {};

    // Nothing is known for the whole grace period: a quarter of the requests go to the dead pod and fail.
    cluster.until('it is not ready', () => readyStatusOf(cluster, node) !== 'True');
    const notReadyAt = cluster.engine.now();
    const silentMs = notReadyAt - fromRfc3339(renewTime);
    expect(silentMs).toBeGreaterThan(gracePeriodMs);
    expect(silentMs).toBeLessThan(gracePeriodMs + 2 * monitorPeriodMs);
    for (const type of ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure']) {
      const condition = cluster.get<Node>('nodes', node).status?.conditions?.find((one) => one.type === type);
      expect(condition).toMatchObject({
        status: 'Unknown',
        reason: 'NodeStatusUnknown',
        message: 'Kubelet stopped posting node status.',
      });
    }
    expect(cluster.events(node).at(-1)).toBe(`NodeNotReady: Node ${node} status is now: NodeNotReady`);
    expect(failuresSince(cluster, 0)).toBeGreaterThan(0);

    // The pod is marked as not ready together with its node, and the Endpoints drop it.
    cluster.until('its pod is out', () => !addressesOf(cluster).includes(addressOf(victim)), { withinMs: 1000 });
    expect(addressesOf(cluster)).toHaveLength(3);
    expect(conditionOf(cluster.get<Pod>('pods', nameOf(victim)), 'Ready')).toBe('False');
    expect(cluster.events(nameOf(victim)).at(-1)).toBe('NodeNotReady: Node is not ready');
    // The EndpointSlice follows, and each kube-proxy writes its rules at most once a second.
    cluster.advance(4000);
    const healedAt = cluster.engine.now();

    // The taints keep other pods away, and start the toleration time that every pod has by default.
    cluster.until('it is tainted', () => isTainted(cluster, node), { withinMs: monitorPeriodMs + 1000 });
    const taintedAt = cluster.engine.now();
    expect(taintsOf(cluster, node)).toEqual([
      'node.kubernetes.io/unreachable:NoExecute',
      'node.kubernetes.io/unreachable:NoSchedule',
    ]);
    cluster.during(tolerationMs - 1000, 'the pod is left', () => evictedPods(cluster).length === 0, 5000);
    cluster.until('the pod is evicted', () => evictedPods(cluster).length === 1, { withinMs: 2000 });
    expect(Math.abs(cluster.engine.now() - taintedAt - tolerationMs)).toBeLessThanOrEqual(1000);
    expect(evictedPods(cluster).map(nameOf)).toEqual([nameOf(victim)]);
    expect(cluster.events(nameOf(victim)).at(-1)).toBe(
      `TaintManagerEviction: Marking for deletion Pod default/${nameOf(victim)}`,
    );
    expect(conditionOf(cluster.get<Pod>('pods', nameOf(victim)), 'DisruptionTarget')).toBe('True');

    // A replacement is immediately created on another node.
    cluster.until('there are four again', () => cluster.readyPods('app=web').length === 4, { withinMs: 10_000 });
    expect(cluster.readyPods('app=web').map(({ spec }) => spec.nodeName)).not.toContain(node);
    cluster.until('all are served', () => addressesOf(cluster).length === 4);

    // The API server cannot know whether the old pod has ended, so the object stays.
    cluster.advance(60_000);
    expect(evictedPods(cluster).map(nameOf)).toEqual([nameOf(victim)]);
    // Nobody waits for the dead pod any more. The new pod may refuse a request: without a probe it is ready too early.
    const { seconds } = cluster.trafficReport('clients');
    const later = seconds.filter(({ at, failures }) => at >= healedAt && failures.timeout !== undefined);
    expect(later).toEqual([]);
  });

  test('keeps each pod for the time that the pod tolerates', () => {
    const cluster = startTestCluster({ nodes: 2 });
    const taints = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];
    const pod = (name: string, tolerationSeconds?: number | 'forever'): Pod => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name },
      spec: {
        nodeSelector: { 'kubernetes.io/hostname': 'node-1' },
        containers: [{ name: 'server', image: 'httpd:2.4' }],
        ...(tolerationSeconds === undefined
          ? {}
          : {
              tolerations: taints.map((key) => ({
                key,
                operator: 'Exists',
                effect: 'NoExecute',
                ...(tolerationSeconds === 'forever' ? {} : { tolerationSeconds }),
              })),
            }),
      },
    });
    cluster.create(pod('hasty', 0));
    cluster.create(pod('brisk', 60));
    cluster.create(pod('usual'));
    cluster.create(pod('loyal', 'forever'));
    cluster.until('all run', () => cluster.readyPods().length === 4);

    cluster.engine.powerOff('node-1');
    cluster.until('it is tainted', () => isTainted(cluster, 'node-1'), { everyMs: 100 });
    const taintedAt = cluster.engine.now();
    const isLeaving = (name: string) => cluster.get<Pod>('pods', name).metadata.deletionTimestamp !== undefined;
    const leftAfter = (name: string) => {
      cluster.until(`${name} is evicted`, () => isLeaving(name), { withinMs: 400_000, everyMs: 200 });
      return Math.round((cluster.engine.now() - taintedAt) / 1000);
    };

    expect([leftAfter('hasty'), leftAfter('brisk'), leftAfter('usual')]).toEqual([0, 60, 300]);
    cluster.advance(600_000);
    expect(isLeaving('loyal')).toBe(false);
  });

  test('does not lose its pods when all other nodes are unreachable too: then the master is probably cut off', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(3));
    cluster.create(webService());
    const before = untilIdle(cluster, 3);

    cluster.engine.cut('master-0');
    cluster.advance(900_000);
    cluster.engine.heal('master-0');

    cluster.until('all are ready', () => cluster.readyNodes().length === 3, { withinMs: 60_000 });
    cluster.until('all are served', () => addressesOf(cluster).length === 3, { withinMs: 60_000 });
    cluster.during(tolerationMs + 60_000, 'no pod is evicted', () => evictedPods(cluster).length === 0, 10_000);
    expect(cluster.readyPods('app=web').map(nameOf)).toEqual(before.map(nameOf));
    for (const { name } of cluster.cluster.nodes) expect(taintsOf(cluster, name)).toEqual([]);
  });
});
