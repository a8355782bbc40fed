/**
 * Goal: who gets rid of a program that takes too much of its node: the kernel at once, or the kubelet at its next look.
 *
 * Method: programs with one leak each on nodes of their own, so that memory gets short at all moments between two looks;
 * and a fork bomb beside a pod with a probe that needs a process.
 */

import { expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { programAnnotation } from '../../protocol/container-program.ts';
import type { Container, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const mebibyte = 2 ** 20;

function podOf(name: string, workload: ContainerProgram, nodeName: string, container: Partial<Container> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, annotations: { [programAnnotation]: JSON.stringify(workload) } },
    spec: { nodeName, restartPolicy: 'Never', containers: [{ name: 'main', image: 'example.com/app', ...container }] },
  };
}

test('the kernel kills before the kubelet evicts in 1 - 10/g of all cases, if memory grows by g MiB a second', () => {
  const cluster = startTestCluster({ nodes: [{ count: 30, capacity: { memory: '8Gi' } }] });
  const rates = [10, 20, 100];
  const pods = rates.flatMap((rate, group) =>
    Array.from({ length: 10 }, (_, second) => {
      const free = 100 + rate * (20.3 + second);
      const workload = {
        memoryBytes: (8192 - free) * mebibyte,
        memoryGrowthBytesPerSecond: rate * mebibyte,
      };
      return podOf(`leak-${rate}-${second}`, workload, `node-${group * 10 + second + 1}`);
    }),
  );
  for (const pod of pods) cluster.create(pod);
  cluster.advance(60_000);
  const killedAt = (rate: number) =>
    pods.filter(({ metadata }) => {
      if (!metadata.name.startsWith(`leak-${rate}-`)) return false;
      const { status } = cluster.get<Pod>('pods', metadata.name);
      const isKilled = status?.containerStatuses?.[0]?.state?.terminated?.reason === 'OOMKilled';
      // An evicted program has the time to exit with 0.
      expect(status?.phase).toBe(isKilled ? 'Failed' : 'Succeeded');
      return isKilled;
    }).length;
  expect(rates.map(killedAt)).toEqual([0, 5, 9]);
});

test('four programs of 3 GB do not fit on a node of 8 GiB', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { memory: '8Gi' } }] });
  const names = ['a', 'b', 'c', 'd'];
  for (const name of names) cluster.create(podOf(name, { memoryBytes: 3e9 }, 'node-1'));
  cluster.advance(60_000);
  const phases = names.map((name) => cluster.get<Pod>('pods', name).status?.phase);
  expect(phases.sort()).toEqual(['Failed', 'Failed', 'Running', 'Running']);
});

/** Returns the messages about probes of a pod. */
function probeMessages(cluster: TestCluster, pod: string): string[] {
  return cluster.events(pod).filter((text) => text.includes('probe'));
}

function clusterWithBomb(podMaxPids: number): TestCluster {
  const cluster = startTestCluster({ nodes: 1, settings: { kubelet: { 'pod-max-pids': podMaxPids } } });
  const readinessProbe = { exec: { command: ['true'] }, periodSeconds: 5 };
  cluster.create(podOf('calm', {}, 'node-1', { readinessProbe }));
  cluster.create(podOf('bomb', { processGrowthPerSecond: 10_000 }, 'node-1', { readinessProbe }));
  cluster.advance(40_000);
  return cluster;
}

test('a fork bomb keeps other pods from starting processes, so that their probes say nothing', () => {
  const cluster = clusterWithBomb(-1);
  expect(probeMessages(cluster, 'calm')[0]).toMatch(/Readiness probe errored and resulted in unknown state: .*fork/);
  // A probe that could not run does not make a pod unready.
  expect(cluster.readyPods().map(({ metadata }) => metadata.name)).toEqual(['bomb', 'calm']);
});

test('--pod-max-pids keeps a fork bomb to its own pod', () => {
  const cluster = clusterWithBomb(1000);
  expect(probeMessages(cluster, 'calm')).toEqual([]);
  expect(probeMessages(cluster, 'bomb')).not.toEqual([]);
});
