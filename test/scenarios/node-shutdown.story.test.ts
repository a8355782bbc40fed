/**
 * Goal: a node that shuts down terminates its pods first, the critical ones last, and then loses power.
 *
 * Method: the fault `shutdown` meets a node whose kubelet has 30 s, of which 10 s are for critical pods.
 */

import { expect, test } from 'vitest';
import { EngineFaults } from '../../faults/fault-context.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import { shutDown } from '../../faults/node-shutdowns.ts';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import type { Node, Pod } from '../../protocol/objects.ts';
import { playSmall, workload } from '../../story/testing/small-stories.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const settings = { kubelet: { 'shutdown-grace-period': '30s', 'shutdown-grace-period-critical-pods': '10s' } };
/** As the first process of a container, `sleep` ignores SIGTERM. */
const stubborn = { containers: [{ name: 'main', image: 'busybox', command: ['sleep', '9999'] }] };

function createPod(cluster: TestCluster, name: string, more: Partial<Pod['spec']> = {}): void {
  const spec = { nodeName: 'node-1', containers: [{ name: 'main', image: 'web' }], ...more };
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
}

function startShutdown(pods: Record<string, Partial<Pod['spec']>>) {
  const cluster = startTestCluster({ nodes: 1, settings });
  for (const [name, spec] of Object.entries(pods)) createPod(cluster, name, spec);
  cluster.until('all run', () => cluster.readyPods().length === Object.keys(pods).length);
  const { engine } = cluster;
  const inventory = localInventory(cluster.cluster.spec, cluster.cluster.nodes);
  const inForce = new EngineFaults(engine);
  const fault = shutDown({ engine, host: localHost, inventory, inForce, random: () => 0 }, { node: 'node-1' }, 'a');
  return { cluster, fault, inForce };
}

const statusOf = (cluster: TestCluster, name: string) => cluster.get<Pod>('pods', name).status;

test('regular pods get 20 s, then critical ones 10 s, and new ones are rejected', () => {
  const critical = { ...stubborn, priorityClassName: 'system-node-critical' };
  const { cluster, fault } = startShutdown({ quick: {}, slow: stubborn, critical });
  createPod(cluster, 'late');
  cluster.advance(5000);
  const ready = conditionOf(cluster.get<Node>('nodes', 'node-1').status?.conditions, 'Ready');
  expect(ready).toMatchObject({ status: 'False', message: 'node is shutting down' });
  expect(statusOf(cluster, 'late')).toMatchObject({ phase: 'Failed', reason: 'NodeShutdown' });
  const phases = () => ['quick', 'slow', 'critical'].map((name) => statusOf(cluster, name)?.phase);
  expect(phases()).toEqual(['Succeeded', 'Running', 'Running']);
  cluster.advance(20_000);
  expect(phases()).toEqual(['Succeeded', 'Failed', 'Running']);
  expect(statusOf(cluster, 'slow')?.reason).toBe('Terminated');
  expect(conditionOf(statusOf(cluster, 'slow')?.conditions, 'DisruptionTarget')?.reason).toBe('TerminationByKubelet');
  expect(cluster.engine.isUp('node-1')).toBe(true);
  cluster.advance(10_000);
  expect(phases()).toEqual(['Succeeded', 'Failed', 'Failed']);
  expect(cluster.engine.isUp('node-1')).toBe(false);
  fault.end();
  cluster.until('it is back', () => cluster.readyNodes().length === 1);
  expect(phases()).toEqual(['Succeeded', 'Failed', 'Failed']);
});

test('the machine powers off as soon as its pods have stopped', () => {
  const { cluster } = startShutdown({ quick: {} });
  expect(cluster.until('it is off', () => !cluster.engine.isUp('node-1'))).toBeLessThan(5000);
});

test('a machine that is restarted during its shutdown stays on', () => {
  const { cluster, fault, inForce } = startShutdown({ slow: stubborn });
  cluster.advance(5000);
  expect(fault.isEndedByRestart?.()).toBe(false);
  inForce.machines.restart('node-1');
  expect(fault.isEndedByRestart?.()).toBe(true);
  cluster.during(40_000, 'it is on', () => cluster.engine.isUp('node-1'));
});

test.each([
  [settings, false],
  [{}, true],
])('in a story with the settings %j, it is only a power cut: %s', (given, isCut) => {
  const outcome = playSmall({
    cluster: { nodes: 2, settings: given },
    manifests: workload('web'),
    story: [{ at: '20s', shutdown: { node: { most: 'app=web' } } }],
    end: '40s',
    expect: [{ pods: { matching: 'app=web', status: 'Completed', count: isCut ? 0 : 1 } }],
  });
  expect(outcome.passed).toBe(true);
  expect(JSON.stringify(outcome.assumptions).includes('simulated as a power cut')).toBe(isCut);
});
