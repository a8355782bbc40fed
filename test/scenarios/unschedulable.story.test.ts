/**
 * Goal: a pod that fits nowhere stays Pending, with the reasons for each node in Kubernetes's own words.
 *
 * Method: pods require labels, resources, ports and neighbours that no node has, or has left.
 */

import { describe, expect, test } from 'vitest';
import type { KubernetesEvent, Pod } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { nodeOf, pod, schedulingFailuresOf, untilScheduled } from './placed-pods.ts';

describe('a pod that fits nowhere stays Pending, and its event says', () => {
  test('that no node has its labels', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(pod('picky', { nodeSelector: { disk: 'ssd' } }));
    cluster.advance(30_000);

    const { spec, status } = cluster.get<Pod>('pods', 'picky');
    const message =
      "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector. " +
      'no new claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.';
    expect(spec.nodeName).toBeUndefined();
    expect(status?.phase).toBe('Pending');
    expect(status?.conditions).toMatchObject([
      { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message },
    ]);
    expect(schedulingFailuresOf(cluster, 'picky')).toEqual([`FailedScheduling: ${message}`]);
  });

  test('that no node has enough resources left', () => {
    // Each node has 4 CPUs and 8Gi.
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(pod('half', {}, { cpu: '3', memory: '1Gi' }));
    cluster.create(pod('other-half', {}, { cpu: '3', memory: '7Gi' }));
    cluster.until('they run', () => cluster.readyPods().length === 2);

    cluster.create(pod('late', {}, { cpu: '1500m' }));
    cluster.create(pod('greedy', {}, { cpu: '500m', memory: '7Gi' }));
    cluster.create(pod('huge', {}, { cpu: '64', memory: '1Ti' }));
    cluster.advance(5000);

    const notHelpful =
      'no new claims to deallocate, preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.';
    const noVictims =
      'no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.';
    expect(schedulingFailuresOf(cluster, 'late')).toEqual([
      `FailedScheduling: 0/2 nodes are available: 2 Insufficient cpu. ${noVictims}`,
    ]);
    expect(schedulingFailuresOf(cluster, 'greedy')).toEqual([
      `FailedScheduling: 0/2 nodes are available: 2 Insufficient memory. ${noVictims}`,
    ]);
    expect(schedulingFailuresOf(cluster, 'huge')).toEqual([
      `FailedScheduling: 0/2 nodes are available: 2 Insufficient cpu, 2 Insufficient memory. ${notHelpful}`,
    ]);
  });

  test('the reason of each node: one is tainted, one cordoned, one full, one has the wrong name', () => {
    const cluster = startTestCluster({
      nodes: [
        {
          count: 1,
          prefix: 'tainted-',
          labels: { disk: 'ssd' },
          taints: [{ key: 'team', value: 'a', effect: 'NoSchedule' }],
        },
        { count: 1, prefix: 'cordoned-', labels: { disk: 'ssd' } },
        { count: 1, prefix: 'full-', labels: { disk: 'ssd' }, capacity: { cpu: '1' } },
        { count: 1, prefix: 'other-' },
      ],
    });
    cluster.patch('nodes', 'cordoned-1', { spec: { unschedulable: true } });
    cluster.advance(1000);

    cluster.create(pod('picky', { nodeSelector: { disk: 'ssd' } }, { cpu: '2' }));
    cluster.advance(5000);

    expect(schedulingFailuresOf(cluster, 'picky')).toEqual([
      "FailedScheduling: 0/4 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match Pod's node affinity/selector, " +
        '1 node(s) had untolerated taint(s), 1 node(s) were unschedulable. ' +
        'no new claims to deallocate, preemption: 0/4 nodes are available: 4 Preemption is not helpful for scheduling.',
    ]);
    // A pod that tolerates the taint is scheduled.
    const tolerations = [{ key: 'team', operator: 'Equal', value: 'a', effect: 'NoSchedule' }];
    cluster.create(pod('tolerant', { nodeSelector: { disk: 'ssd' }, tolerations }, { cpu: '2' }));
    expect(untilScheduled(cluster, 'tolerant')).toBe('tainted-1');
  });

  test('that there are no nodes', () => {
    const cluster = startTestCluster({ nodes: 0 });
    cluster.until('pods may be made', () => cluster.find('serviceaccounts', 'default/default') !== undefined);
    cluster.create(pod('early'));
    cluster.until('it is told', () => schedulingFailuresOf(cluster, 'early').length > 0);

    expect(schedulingFailuresOf(cluster, 'early')).toEqual(['FailedScheduling: no nodes available to schedule pods']);
    cluster.join('first');
    cluster.until('it runs', () => cluster.readyPods().length === 1);
  });

  test('that its host port is in use on every node', () => {
    const cluster = startTestCluster({ nodes: 2 });
    const containers = [{ name: 'server', image: 'httpd:2.4', ports: [{ containerPort: 80, hostPort: 8080 }] }];
    for (const name of ['first', 'second']) cluster.create(pod(name, { containers }));
    cluster.until('they run', () => cluster.readyPods().length === 2);
    expect(new Set(['first', 'second'].map((name) => nodeOf(cluster, name))).size).toBe(2);

    cluster.create(pod('third', { containers }));
    cluster.advance(5000);

    expect(schedulingFailuresOf(cluster, 'third')).toEqual([
      "FailedScheduling: 0/2 nodes are available: 2 node(s) didn't have free ports for the requested pod ports. " +
        'no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.',
    ]);
  });

  test('that its anti-affinity allows only one such pod on a node', () => {
    const cluster = startTestCluster({ nodes: 2 });
    const affinity = {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { labelSelector: { matchLabels: { app: 'db' } }, topologyKey: 'kubernetes.io/hostname' },
        ],
      },
    };
    for (const name of ['db-0', 'db-1', 'db-2']) {
      const { metadata, ...rest } = pod(name, { affinity });
      cluster.create({ ...rest, metadata: { ...metadata, labels: { app: 'db' } } });
    }
    cluster.until('two run', () => cluster.readyPods().length === 2);
    cluster.advance(5000);

    expect(new Set(cluster.readyPods().map(({ spec }) => spec.nodeName)).size).toBe(2);
    const [waiting] = cluster.pods().filter(({ spec }) => spec.nodeName === undefined);
    expect(schedulingFailuresOf(cluster, waiting?.metadata.name ?? '')).toEqual([
      "FailedScheduling: 0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules. " +
        'no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.',
    ]);
  });

  test('the same again, with a higher count, after another failed attempt', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(pod('picky', { nodeSelector: { disk: 'ssd' } }));
    cluster.advance(10_000);
    // A change that cannot help the pod causes no attempt.
    cluster.patch('nodes', 'node-1', { metadata: { labels: { disk: 'hdd' } } });
    cluster.advance(10_000);
    const failedSchedulingEvents = () =>
      cluster.list<KubernetesEvent>('events', { fieldSelector: 'involvedObject.name=picky,reason=FailedScheduling' });
    expect(failedSchedulingEvents().map(({ count }) => count)).toEqual([1]);

    // A pod whose event does not come is tried again after five minutes.
    cluster.advance(330_000);
    expect(failedSchedulingEvents().map(({ count }) => count)).toEqual([2]);
    expect(nodeOf(cluster, 'picky')).toBeUndefined();
  });
});
