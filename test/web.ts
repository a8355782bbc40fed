/** The web application of the tests: its pods, the Service in front of them, and what tests ask about both. */

import type { Container, Endpoints, Namespace, Pod, ReplicationController, Service } from '../protocol/objects.ts';
import type { TestCluster } from './test-cluster.ts';

/** Returns a Service for the pods labelled `app: web`, on port 80. */
export function webService(spec: Partial<Service['spec']> = {}, metadata: Partial<Service['metadata']> = {}): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', ...metadata },
    spec: { selector: { app: 'web' }, ports: [{ port: 80 }], ...spec },
  };
}

/**
 * Returns a controller of pods labelled `app: web` that serve on port 80, one on each node while there are enough
 * nodes.
 */
export function webPods(replicas: number, container: Partial<Container> = {}): ReplicationController {
  const server: Container = { name: 'server', image: 'httpd:2.4-alpine', ports: [{ containerPort: 80 }], ...container };
  return {
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name: 'web' },
    spec: {
      replicas,
      selector: { app: 'web' },
      template: { metadata: { labels: { app: 'web' } }, spec: { containers: [server] } },
    },
  };
}

/** Returns the same, with pods that are ready while `/healthz` succeeds. */
export function probedPods(replicas: number, container: Partial<Container> = {}): ReplicationController {
  const readinessProbe = { httpGet: { path: '/healthz', port: 80 }, periodSeconds: 1, failureThreshold: 2 };
  // The stock server has no such page.
  const args = ['httpd', '-f', 'conf/health.conf'];
  return webPods(replicas, { args, readinessProbe, ...container });
}

/** Returns a pod that serves nothing, for running commands inside the cluster. */
export function idlePod(metadata: Pod['metadata'], spec: Partial<Pod['spec']> = {}): Pod {
  const containers = [{ name: 'shell', image: 'busybox:1.36', command: ['sleep', 'infinity'] }];
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, terminationGracePeriodSeconds: 0, ...spec } };
}

/** Returns the same with an image that has the tools which BusyBox lacks, such as `curl` and `dig`. */
export function toolsPod(metadata: Pod['metadata'], spec: Partial<Pod['spec']> = {}): Pod {
  const containers = [{ name: 'shell', image: 'example.com/tools', command: ['sleep', 'infinity'] }];
  return idlePod(metadata, { containers, ...spec });
}

/** Returns a namespace. */
export function namespace(name: string): Namespace {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
}

/** Waits until the given number of pods is ready and in every node's forwarding table, and returns them. */
export function untilServed(cluster: TestCluster, pods: number): Pod[] {
  cluster.until(`${pods} pods are ready`, () => cluster.readyPods('app=web').length === pods);
  cluster.until('the Endpoints name them', () => addressesOf(cluster).length === pods);
  // kube-proxy collects changes for iptables-min-sync-period.
  cluster.advance(1500);
  return cluster.readyPods('app=web');
}

/** Returns the ready addresses behind a Service. */
export function addressesOf(cluster: TestCluster, service = 'web'): string[] {
  const { subsets = [] } = cluster.get<Endpoints>('endpoints', service);
  return subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip));
}

/** Sends requests one after the other and returns the name of the pod that answered each, or the failure. */
export function sendRequests(cluster: TestCluster, target: string, count: number, node?: string): string[] {
  return Array.from({ length: count }, () => {
    const { failure, servedBy } = cluster.sendRequest(target, node);
    return failure ?? servedBy;
  });
}

/** Returns a pod's name. */
export const nameOf = ({ metadata }: Pod) => metadata.name;
/** Returns a pod's address. */
export const addressOf = ({ status }: Pod) => status?.podIP ?? '';
