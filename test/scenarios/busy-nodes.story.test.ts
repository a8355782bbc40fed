/**
 * Goal: the programs of a node share its cores by their requests, and a node without free cores answers late, fails
 * probes and restarts pods.
 *
 * Method: small nodes get more work than they can do, or a neighbour that takes all it can get.
 */

import { expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { Container, Deployment, Service } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

/** Starts a node with two cores, and a Deployment with a Service for each program. */
function startNode(programs: Record<string, { replicas?: number; workload: ContainerProgram } & Partial<Container>>) {
  const images = Object.entries(programs).map(([name, { workload }]) => ({ image: `example.com/${name}`, workload }));
  const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { cpu: '2' } }], images });
  for (const [name, { replicas = 1, workload, ...settings }] of Object.entries(programs)) {
    const container = { name: 'main', image: `example.com/${name}`, ports: [{ containerPort: 80 }], ...settings };
    const deployment: Deployment = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        replicas,
        selector: { matchLabels: { app: name } },
        template: { metadata: { labels: { app: name } }, spec: { containers: [container] } },
      },
    };
    cluster.create(deployment);
    const service: Service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80 }] },
    };
    cluster.create(service);
  }
  const count = Object.values(programs).reduce((sum, { replicas = 1 }) => sum + replicas, 0);
  cluster.until('all pods are ready', () => cluster.readyPods().length === count);
  return cluster;
}

/** Sends requests for 30 s. Returns how many were answered, and how many were not. */
function load(cluster: TestCluster, name: string, ratePerSecond: number): { ok: number; failed: number } {
  cluster.traffic(name, { target: `http://${name}.default/`, ratePerSecond, steady: true });
  cluster.advance(30_000);
  const { seconds } = cluster.trafficReport(name);
  const sum = (field: 'ok' | 'failed') => seconds.reduce((total, second) => total + second[field], 0);
  return { ok: sum('ok'), failed: sum('failed') };
}

test('twenty cores of work do not fit into two: probes fail, and pods restart', () => {
  const livenessProbe = { httpGet: { path: '/', port: 80 }, periodSeconds: 5 };
  const cluster = startNode({
    busy: { replicas: 10, workload: { cpuMsPerRequest: 100, latencyMs: 1 }, livenessProbe },
  });
  const { ok, failed } = load(cluster, 'busy', 200);
  expect(ok).toBeLessThan(failed);
  // Before a program ends, it tries to answer what it has begun.
  cluster.until('a pod restarts', () => cluster.pods().some((pod) => summarizePod(pod).restarts > 0));
  const events = cluster.pods().flatMap((pod) => cluster.events(pod.metadata.name));
  expect(events.some((event) => /^Unhealthy: Liveness probe failed: .*deadline exceeded/.test(event))).toBe(true);
});

test('a neighbour that takes every core slows down a program without a request, and a limit tames it', () => {
  const web = { workload: { cpuMsPerRequest: 400, latencyMs: 0 } };
  const greedy = { workload: { idleCpuMilli: 8000 }, resources: { requests: { cpu: '1' } } };
  const limited = { ...greedy, resources: { ...greedy.resources, limits: { cpu: '1' } } };
  const untamed = load(startNode({ web, greedy }), 'web', 1);
  const tamed = load(startNode({ web, greedy: limited }), 'web', 1);
  expect(untamed.ok).toBeLessThan(5);
  expect(tamed.failed).toBeLessThan(5);
  // The same request protects the program as well.
  const asked = load(startNode({ web: { ...web, resources: { requests: { cpu: '900m' } } }, greedy }), 'web', 1);
  expect(asked.failed).toBeLessThan(5);
});
