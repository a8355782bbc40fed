/** A cluster with Istio's definitions, and the applications and rules of the tests of its proxies. */

import { expect } from 'vitest';
import type { ContainerProgram } from '../protocol/container-program.ts';
import type { TrafficInput } from '../protocol/messages/traffic.ts';
import type { KubernetesObject, Pod } from '../protocol/objects.ts';
import { definition, service } from '../story/assumptions/testing/small-app.ts';
import { startTestCluster, type TestCluster } from './test-cluster.ts';

export const istioDefinitions = ['Gateway', 'VirtualService', 'DestinationRule'].map((kind) =>
  definition('networking.istio.io', kind),
);

/** Returns an object of Istio. */
export function istioObject(kind: string, spec: object, name = 'web'): KubernetesObject {
  return { apiVersion: 'networking.istio.io/v1', kind, metadata: { name }, spec } as KubernetesObject;
}

/** Creates objects, also those of Istio. */
export function createAll(cluster: TestCluster, objects: readonly object[]): void {
  for (const object of objects as KubernetesObject[]) {
    const resource = `${object.kind?.toLowerCase()}s.networking.istio.io`;
    if (object.apiVersion !== 'networking.istio.io/v1') cluster.create(object);
    else
      expect(cluster.call('object.create', { resource, namespace: 'default', object }).type).toBe('request.succeeded');
  }
}

/** Starts a cluster of one node that knows Istio's kinds. The labels are those of the namespace `default`. */
export function startIstioCluster(labels: object = {}): TestCluster {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.patch('namespaces', 'default', { metadata: { labels } });
  for (const one of istioDefinitions) cluster.create(one as KubernetesObject);
  cluster.advance(1000);
  return cluster;
}

/** Starts a Service with a pod for each program. `web-0` has the label `version: v0`, and so on. */
export function startApp(
  cluster: TestCluster,
  app: string,
  programs: readonly ContainerProgram[],
  port: object = {},
): void {
  const containers = [{ name: 'app', image: 'registry.example/app', ports: [{ containerPort: 80 }] }];
  for (const [i, program] of programs.entries()) {
    const annotations = { 'troupe/workload': JSON.stringify(program) };
    const metadata = { name: `${app}-${i}`, labels: { app, version: `v${i}` }, annotations };
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } } as Pod);
  }
  cluster.create(service(app, { ports: [{ port: 80, ...port }] }) as KubernetesObject);
  cluster.until('its pods are ready', () => cluster.readyPods(`app=${app}`).length === programs.length);
  cluster.advance(2000);
}

let visits = 0;

/** Sends 20 requests a second for some seconds, and returns the share that fails. */
export function failedShare(
  cluster: TestCluster,
  input: Partial<TrafficInput> & { target: string },
  seconds = 5,
): number {
  const name = `visitors-${visits++}`;
  const endAt = cluster.engine.now() + seconds * 1000;
  cluster.traffic(name, { ratePerSecond: 20, steady: true, timeoutMs: 3000, endAt, ...input });
  cluster.advance(seconds * 1000 + 3100);
  const counts = cluster.trafficReport(name).seconds;
  const sum = (field: 'ok' | 'failed') => counts.reduce((all, one) => all + one[field], 0);
  return sum('failed') / (sum('ok') + sum('failed'));
}
