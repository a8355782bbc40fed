/**
 * Goal: labels put pods into Istio's mesh, and their calls then go through the sidecars.
 *
 * Method: `shop` calls `web` for each visitor, and the pods of `web` or the sidecars fail in different ways.
 */

import { expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { injectIstio } from '../../protocol/istio-injection.ts';
import type { Pod } from '../../protocol/objects.ts';
import { deployment, itemsOf, play } from '../../story/assumptions/testing/small-app.ts';
import { createAll, failedShare, istioObject, startApp, startIstioCluster } from '../istio.ts';

const enabled = { 'istio-injection': 'enabled' };
const inject = (value: string) => ({ 'sidecar.istio.io/inject': value });
const plain = { 'sidecar.istio.io/nativeSidecar': 'false' };
const holding = { ...plain, 'proxy.istio.io/config': 'holdApplicationUntilProxyStarts: true' };
const podWith = (metadata: object, container: object = {}) =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a', ...metadata },
    spec: { containers: [{ name: 'app', image: 'registry.example/app', ...container }] },
  }) as Pod;

test.each([
  [{}, {}, '| app'],
  [enabled, {}, 'istio-init istio-proxy | app'],
  [{ 'istio.io/rev': 'stable' }, {}, 'istio-init istio-proxy | app'],
  [{}, { labels: inject('true') }, 'istio-init istio-proxy | app'],
  [{}, { annotations: inject('true') }, '| app'],
  [{ 'istio-injection': 'disabled' }, { labels: inject('true') }, '| app'],
  [enabled, { labels: inject('false') }, '| app'],
  [enabled, { annotations: inject('false') }, '| app'],
  [enabled, { namespace: 'kube-system' }, '| app'],
  [enabled, { annotations: plain }, 'istio-init | app istio-proxy'],
  [enabled, { annotations: holding }, 'istio-init | istio-proxy app'],
  [enabled, { annotations: { 'inject.istio.io/templates': 'gateway' } }, '| istio-proxy app'],
])('in a namespace with %j a pod with %j has: %s', (labels, metadata, names) => {
  const { initContainers = [], containers } = injectIstio(injectIstio(podWith(metadata), labels), labels).spec;
  expect([...initContainers, { name: '|' }, ...containers].map(({ name }) => name).join(' ')).toBe(names);
});

test.each([
  ['a native sidecar', {}, 0],
  ['an ordinary container', plain, 1],
  ['a container that holds the application', holding, 0],
])('beside %s the first call of an application, with %j, exits with %i', (_, annotations, exitCode) => {
  const cluster = startIstioCluster(enabled);
  startApp(cluster, 'web', [{}]);
  const pod = podWith({ annotations }, { image: 'busybox', command: ['wget', '-qO-', 'http://web/'] });
  cluster.create({ ...pod, spec: { ...pod.spec, restartPolicy: 'Never' } });
  cluster.advance(20_000);
  const app = cluster.get<Pod>('pods', 'a').status?.containerStatuses?.find(({ name }) => name === 'app');
  expect(app?.state?.terminated?.exitCode).toBe(exitCode);
});

function startShop(pods: readonly ContainerProgram[], rule?: object, port?: object) {
  const cluster = startIstioCluster(enabled);
  const http = [{ route: [{ destination: { host: 'web' } }], ...rule }];
  if (rule) createAll(cluster, [istioObject('VirtualService', { hosts: ['web'], http })]);
  startApp(cluster, 'web', pods, port);
  startApp(cluster, 'shop', [{ dependencies: [{ target: 'web:80', client: 'grpc' }] }]);
  return { cluster, visit: (seconds?: number) => failedShare(cluster, { target: 'http://shop/' }, seconds) };
}

test('the calls on one connection are balanced one by one, and a 500 is not repeated by default', () => {
  expect(Math.abs(startShop([{}, { errorRate: 1 }]).visit() - 0.5)).toBeLessThan(0.15);
});

test('the retries of a VirtualService hide the errors, except on a TCP port', () => {
  const rule = { retries: { attempts: 3, retryOn: '5xx' } };
  expect(startShop([{ errorRate: 0.2 }], rule).visit()).toBeLessThan(0.02);
  expect(startShop([{ errorRate: 0.2 }], rule, { name: 'tcp-web' }).visit()).toBeGreaterThan(0.1);
});

test('its timeout ends slow calls', () => {
  expect(startShop([{ latencyMs: 100 }], { timeout: '50ms' }).visit()).toBeGreaterThan(0.4);
});

test('the sidecar of a pod whose application does not listen answers 503, which only gRPC repeats', () => {
  const pods = [{}, { ports: [81] }];
  expect(startShop(pods).visit()).toBeGreaterThan(0.3);
  expect(startShop(pods, undefined, { name: 'grpc' }).visit()).toBe(0);
});

test('a pod whose sidecar is down refuses connections, and other sidecars try the next pod', () => {
  const { cluster, visit } = startShop([{}, {}]);
  const quit = (pod: string) => cluster.exec(pod, ['curl', '-X', 'POST', 'http://localhost:15020/quitquitquit']);
  quit('web-0');
  expect(visit(1)).toBe(0);
  quit('shop-0');
  cluster.advance(100);
  expect(cluster.exec('shop-0', ['wget', '-qO-', 'http://web/']).output).toContain('Connection refused');
});

test('the run says what the mesh lacks, and no longer that nothing is injected', () => {
  const annotations = {
    'proxy.istio.io/config': '{ "concurrency": 2, "terminationDrainDuration": "9s" }',
    'traffic.sidecar.istio.io/excludeOutboundPorts': '80',
  };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels: enabled } };
  expect(itemsOf(play([namespace, deployment('web', {}, {}, { annotations })])).sort()).toEqual([
    'annotations:traffic.sidecar.istio.io/excludeOutboundPorts',
    'fields:concurrency',
    'proxies:istio-sidecar',
  ]);
});
