/**
 * Goal: proxies take their routes from the API, and keep or lose them as the real programs do.
 *
 * Method: a proxy stands before the Service `web`. Then the API server is gone, or a Service has no pods.
 */

import { describe, expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { addressOf, probedPods, toolsPod, untilServed, webService } from '../web.ts';

const apiserver = controlPlaneAddress('c', 'apiserver', 0);
const rbac = 'rbac.authorization.k8s.io';

/** Starts a cluster with two pods behind `web` and its Ingress. Pods may do everything. */
function startSite(annotations: Record<string, string> = {}): TestCluster {
  const cluster = startTestCluster({ nodes: 2 });
  const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'cluster-admin' };
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
  const apiVersion = 'networking.k8s.io/v1';
  const objects: object[] = [
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRoleBinding', metadata: { name: 'proxy' }, roleRef, subjects },
    { apiVersion, kind: 'Ingress', metadata: { name: 'web', annotations }, spec: { defaultBackend } },
    probedPods(2),
    webService(),
  ];
  for (const object of objects) cluster.create(object as KubernetesObject);
  untilServed(cluster, 2);
  return cluster;
}

/** Starts a pod with a program, and returns its address. */
function startPod(cluster: TestCluster, name: string, workload: ContainerProgram, nodeName = 'node-1'): string {
  const metadata = { name, annotations: { 'troupe/workload': JSON.stringify(workload) } };
  const containers = [{ name, image: 'registry.example/proxy', ports: [{ containerPort: 80 }] }];
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName, containers } } as Pod);
  cluster.until('it runs', () => cluster.get<Pod>('pods', name).status?.phase === 'Running');
  cluster.advance(5000);
  return addressOf(cluster.get<Pod>('pods', name));
}

/** Returns the status of a request for a host. The API is needed for it. */
function statusOf(cluster: TestCluster, ip: string, host = 'web'): number {
  if (cluster.find('pods', 'visitor') === undefined) {
    cluster.create(toolsPod({ name: 'visitor' }));
    cluster.until('the visitor runs', () => cluster.get<Pod>('pods', 'visitor').status?.phase === 'Running');
  }
  const command = ['curl', '-s', '-o', '/dev/null', '-w', '%{http_code}', '-H', `Host: ${host}`, `http://${ip}/`];
  return Number(cluster.exec('visitor', command).output);
}

const isServed = (cluster: TestCluster, ip: string) => cluster.sendRequest(`http://${ip}/`).ok;
const nginxClass = { 'kubernetes.io/ingress.class': 'nginx' };

describe('without an API server', () => {
  test.each([
    ['ingress-nginx keeps its routes', { ingressController: 'nginx' }, true],
    ['Skipper keeps its routes', { ingressController: 'skipper' }, true],
    ['an old Skipper drops them', { ingressController: 'skipper', routing: { onFailedPoll: ['drop-routes'] } }, false],
  ] as const)('%s', (_, workload, isKept) => {
    const cluster = startSite(workload.ingressController === 'nginx' ? nginxClass : {});
    const proxy = startPod(cluster, 'proxy', workload);
    expect(isServed(cluster, proxy)).toBe(true);
    cluster.engine.stop(apiserver);
    cluster.advance(20_000);
    expect(isServed(cluster, proxy)).toBe(isKept);
    cluster.engine.restart(apiserver);
    cluster.advance(20_000);
    expect(isServed(cluster, proxy)).toBe(true);
  });

  test('a proxy that fails its probes is not ready, and still routes', () => {
    const cluster = startSite();
    const workload = { ingressController: 'skipper', routing: { onFailedPoll: ['fail-probes'] } };
    const metadata = { name: 'proxy', annotations: { 'troupe/workload': JSON.stringify(workload) } };
    const readinessProbe = { httpGet: { path: '/healthz', port: 80 }, periodSeconds: 1 };
    const containers = [{ name: 'proxy', image: 'proxy', ports: [{ containerPort: 80 }], readinessProbe }];
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } } as Pod);
    const isReady = () => cluster.readyPods().some((pod) => pod.metadata.name === 'proxy');
    cluster.until('it is ready', isReady);
    cluster.delete(`clusterrolebindings.${rbac}`, 'proxy');
    cluster.until('it is not ready', () => !isReady(), { withinMs: 20_000 });
    expect(isServed(cluster, addressOf(cluster.get<Pod>('pods', 'proxy')))).toBe(true);
  });
});

test('Skipper follows changes with its next poll', () => {
  const cluster = startSite();
  const proxy = startPod(cluster, 'proxy', { ingressController: 'skipper' });
  cluster.scale('replicationcontrollers', 'web', 0);
  cluster.advance(10_000);
  expect(statusOf(cluster, proxy)).toBe(502);
  cluster.delete('ingresses.networking.k8s.io', 'web');
  cluster.advance(4000);
  expect(statusOf(cluster, proxy)).toBe(404);
});

describe('linkerd', () => {
  test('leads to the Service that the Host header names, also for the calls of programs', () => {
    const cluster = startSite();
    cluster.create(webService({ selector: { app: 'nobody' } }, { name: 'empty' }));
    const proxy = startPod(cluster, 'proxy', { meshProxy: 'linkerd' });
    expect(['web', 'empty', 'unknown'].map((host) => statusOf(cluster, proxy, host))).toEqual([200, 502, 502]);
    const caller = startPod(cluster, 'caller', { dependencies: [{ target: proxy, host: 'web' }] });
    expect(isServed(cluster, caller)).toBe(true);
  });

  test('that needs endpoints loads nothing after its start while a Service has none', () => {
    const cluster = startSite();
    const workload = { meshProxy: 'linkerd', routing: { needsEndpoints: true } } as const;
    const earlier = startPod(cluster, 'earlier', workload);
    cluster.create(webService({ selector: { app: 'nobody' } }, { name: 'empty' }));
    const later = startPod(cluster, 'later', workload);
    expect([statusOf(cluster, earlier), statusOf(cluster, later)]).toEqual([200, 502]);
    cluster.delete('services', 'empty');
    cluster.advance(1000);
    expect(statusOf(cluster, later)).toBe(200);
  });
});

describe('ingress-nginx', () => {
  test('tries the next pod when one does not answer within the timeout of the Ingress', () => {
    const cluster = startSite({ ...nginxClass, 'nginx.ingress.kubernetes.io/proxy-read-timeout': '1' });
    const proxy = startPod(cluster, 'proxy', { ingressController: 'nginx' });
    const hang = ({ metadata, spec }: Pod) =>
      cluster.engine.inject(
        `c.node.${spec.nodeName}.pod.${metadata.uid}.container.${spec.containers[0]?.name}`,
        'container.hang',
        undefined,
      );
    const [one, other] = cluster.pods('app=web') as [Pod, Pod];
    expect(statusOf(cluster, proxy)).toBe(200);
    // The proxy does not learn that the pods are no longer ready.
    cluster.engine.addMessageFault({ type: 'object.changed', to: 'c.node.node-1.pod.>' }, 'hold');
    hang(one);
    expect([statusOf(cluster, proxy), statusOf(cluster, proxy)]).toEqual([200, 200]);
    hang(other);
    const startMs = cluster.engine.now();
    expect(statusOf(cluster, proxy)).toBe(504);
    // It makes three tries, although there are only two pods.
    expect(Math.floor((cluster.engine.now() - startMs) / 1000)).toBe(3);
  });

  // Each replica answered the other's write with the address of its own node, thousands of times in a second.
  test('on two nodes leaves the status of an Ingress at rest', () => {
    const cluster = startSite(nginxClass);
    startPod(cluster, 'one', { ingressController: 'nginx' });
    startPod(cluster, 'other', { ingressController: 'nginx' }, 'node-2');
    const version = () => cluster.get('ingresses.networking.k8s.io', 'web').metadata.resourceVersion;
    const before = version();
    cluster.advance(1000);
    expect(version()).toBe(before);
  });
});
