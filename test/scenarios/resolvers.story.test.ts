/**
 * Goal: a container resolves names by the rules of its image's C library, also through the DNS cache of its node.
 *
 * Method: a pod asks for a Service by names with and without dots.
 */

import { expect, test } from 'vitest';
import type { Pod, Service } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const shop: Service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'shop' },
  spec: { ports: [{ port: 80 }] },
};

function runClient(cluster: TestCluster, image: string, spec: Partial<Pod['spec']>): void {
  const containers = [{ name: 'main', image, command: ['sleep', '9999'] }];
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec: { containers, ...spec } });
  cluster.until('it runs', () => cluster.readyPods().some(({ metadata }) => metadata.name === 'client'));
}

const finds = (cluster: TestCluster, name: string) => cluster.exec('client', ['getent', 'hosts', name]).exitCode === 0;

test.each([
  ['alpine:3.20', false],
  ['debian:12', true],
  ['example.com/on-musl', false],
  ['example.com/in-go:alpine', true],
])('with ndots 1, %s searches for a name with a dot: %s', (image, searches) => {
  const images = [
    { image: 'example.com/on-musl', workload: { resolver: 'musl' } },
    { image: 'example.com/in-go:alpine', workload: { resolver: 'glibc' } },
  ] as const;
  const cluster = startTestCluster({ nodes: 1, images });
  cluster.create(shop);
  runClient(cluster, image, { dnsConfig: { options: [{ name: 'ndots', value: '1' }] } });
  const names = ['shop', 'shop.default', 'shop.default.svc.cluster.local'];
  expect(names.map((name) => finds(cluster, name))).toEqual([true, searches, true]);
});

test('musl gives up on a silent server after 5 s', () => {
  const cluster = startTestCluster({ nodes: 1 });
  runClient(cluster, 'alpine:3.20', { dnsPolicy: 'None', dnsConfig: { nameservers: ['10.244.0.200'] } });
  const before = cluster.engine.now();
  expect(finds(cluster, 'shop')).toBe(false);
  expect(Math.round((cluster.engine.now() - before) / 1000)).toBe(5);
});

function startWithCache(localip: string): TestCluster {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.create(shop);
  const livenessProbe = { httpGet: { host: '169.254.20.10', path: '/health', port: 8080 }, periodSeconds: 2 };
  const image = 'registry.k8s.io/dns/k8s-dns-node-cache:1.26.4';
  const containers = [{ name: 'main', image, args: ['-localip', localip], livenessProbe }];
  const spec = { containers, hostNetwork: true, dnsPolicy: 'Default' } as const;
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'cache' }, spec });
  cluster.until('the cache runs', () => cluster.readyPods().length === 1);
  cluster.advance(20_000);
  return cluster;
}

function deleteCache(cluster: TestCluster): void {
  cluster.delete('pods', 'cache');
  cluster.until('the cache is gone', () => cluster.find('pods', 'cache') === undefined);
}

test('NodeLocal DNSCache is probed at its address, and answers the pods that use it', () => {
  const cluster = startWithCache('169.254.20.10');
  expect(cluster.get<Pod>('pods', 'cache').status?.containerStatuses?.[0]?.restartCount).toBe(0);
  const dnsConfig = { nameservers: ['169.254.20.10'], searches: ['default.svc.cluster.local'] };
  runClient(cluster, 'debian:12', { dnsPolicy: 'None', dnsConfig });
  expect(['shop', 'api.example.com', 'none'].map((name) => finds(cluster, name))).toEqual([true, true, false]);
  deleteCache(cluster);
  expect(finds(cluster, 'api.example.com')).toBe(false);
});

test("with the address of the cluster's DNS it caches for all pods, until it is deleted", () => {
  const cluster = startWithCache('169.254.20.10,10.96.0.10');
  runClient(cluster, 'debian:12', {});
  expect(finds(cluster, 'shop')).toBe(true);
  cluster.delete('services', 'shop');
  cluster.advance(2000);
  expect(finds(cluster, 'shop')).toBe(true);
  cluster.advance(30_000);
  expect(finds(cluster, 'shop')).toBe(false);
  cluster.create(shop);
  deleteCache(cluster);
  expect(finds(cluster, 'shop')).toBe(true);
});
