/** A component keeps one connection to one API server: what it notices of that server's troubles, and when it leaves. */

import { expect, test } from 'vitest';
import type { Settings } from '../../cluster/components.ts';
import type { Lease } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods } from '../web.ts';
import { fault } from './fault-words.ts';

const leases = 'leases.coordination.k8s.io';

function start(nodes: number, settings: Settings = {}): TestCluster {
  const cluster = startTestCluster({ nodes, settings, controlPlane: { apiserver: 3, 'controller-manager': 3 } });
  cluster.advance(15_000);
  return cluster;
}

/** Returns the indices of the API servers that the actors of a process watch. */
function serversOf({ engine }: TestCluster, process: string): number[] {
  const streams = (address: string): string[] => {
    const { clientStreams = [], children = [] } = engine.inspectActor(address) ?? {};
    const own = clientStreams.filter(({ to }) => to === 'c.master.apiserver').map(({ server }) => server);
    return [...own, ...children.flatMap(streams)];
  };
  return [...new Set(streams(process))].filter((server) => server !== '').map((server) => Number(server.at(-1)));
}

const kubeletServers = (cluster: TestCluster) =>
  cluster.cluster.nodes.map(({ name }) => serversOf(cluster, `c.node.${name}.kubelet`).join());

/** Returns the index of the controller manager that leads. */
function leaderOf(cluster: TestCluster): number {
  const { spec } = cluster.get<Lease>(leases, 'kube-system/kube-controller-manager');
  return Number(/manager\D(\d)/.exec(spec?.holderIdentity ?? '')?.[1]);
}

/** Cuts an API server off from etcd, and lets the test's own client find that out. */
function cutFromEtcd(cluster: TestCluster, index: number): void {
  fault(cluster, 'cut', `master.apiserver.${index}`, 'master.etcd.0');
  Object.defineProperty(cluster.cluster, 'apiserver', { value: `c.master.apiserver.${(index + 1) % 3}` });
}

test('a leader whose API server has lost etcd is replaced, and the next one scales', () => {
  const cluster = start(1);
  const leader = leaderOf(cluster);
  expect(serversOf(cluster, `c.master.controller-manager.${leader}`)).toEqual([leader]);
  cutFromEtcd(cluster, leader);
  cluster.create(webPods(2));
  expect(cluster.until('there are pods', () => cluster.pods().length === 2, { withinMs: 25_000 })).toBeGreaterThan(
    12_000,
  );
  expect(leaderOf(cluster)).not.toBe(leader);
});

test('a leader notices nothing when another API server loses etcd', () => {
  const cluster = start(1);
  const leader = leaderOf(cluster);
  cutFromEtcd(cluster, (leader + 1) % 3);
  cluster.during(30_000, 'it leads', () => leaderOf(cluster) === leader);
  cluster.create(webPods(2));
  cluster.until('there are pods', () => cluster.pods().length === 2, { withinMs: 1000 });
});

test('kubelets stay with an API server that has lost etcd, and only their nodes become NotReady', () => {
  const cluster = start(9);
  const before = kubeletServers(cluster);
  expect(new Set(before)).toEqual(new Set(['0', '1', '2']));
  const broken = (leaderOf(cluster) + 1) % 3;
  cutFromEtcd(cluster, broken);
  cluster.advance(120_000);
  expect(kubeletServers(cluster)).toEqual(before);
  const others = cluster.cluster.nodes.filter((_, i) => before[i] !== String(broken));
  expect(cluster.readyNodes()).toEqual(others.map(({ name }) => name));
});

test.each([
  ['40s', true],
  ['60s', false],
])('a dropped connection costs a kubelet 45 s; with a grace period of %s its node is NotReady: %s', (grace, isHit) => {
  const settings = { 'kube-controller-manager': { 'node-monitor-grace-period': grace } };
  const cluster = startTestCluster({ nodes: 1, settings });
  const renewal = () => Date.parse(cluster.get<Lease>(leases, 'kube-node-lease/node-1').spec?.renewTime ?? '');
  cluster.advance(15_000);
  const lastMs = renewal();
  fault(cluster, 'forget', 'node.node-1.kubelet', 'master.apiserver.0');
  cluster.until('the Lease is renewed', () => renewal() > lastMs);
  expect((renewal() - lastMs) / 1000).toBeCloseTo(45, 0);
  cluster.until('the node is Ready', () => cluster.readyNodes().length === 1, { withinMs: 15_000 });
  expect(cluster.events('node-1').some((event) => event.startsWith('NodeNotReady'))).toBe(isHit);
});

test.each([
  ['crashes', 3, ({ engine }: TestCluster) => engine.crash('c.master.apiserver.1')],
  ['shuts down', 3, ({ engine }: TestCluster) => engine.inject('c.master.apiserver.1', 'server.drain', undefined)],
  ['is paused', 50, (cluster: TestCluster) => fault(cluster, 'pause', 'master.apiserver.1')],
  ['loses power', 50, ({ engine }: TestCluster) => engine.powerOff('master-1')],
])('when an API server %s, its kubelets move within %i s, and no others do', (_, seconds, begin) => {
  const cluster = start(9);
  const before = kubeletServers(cluster);
  expect(before).toContain('1');
  begin(cluster);
  if (seconds > 30) {
    cluster.advance(30_000);
    expect(kubeletServers(cluster)).toEqual(before);
  }
  cluster.advance((seconds % 30) * 1000);
  expect(kubeletServers(cluster)).toEqual(before.map((one) => (one === '1' ? expect.stringMatching(/^[02]$/) : one)));
});

test('after a reset the load balancer chooses again', () => {
  const cluster = start(9);
  const before = kubeletServers(cluster);
  cluster.engine.resetStreams();
  cluster.advance(3000);
  expect(kubeletServers(cluster).join(' ')).toMatch(/^\d( \d){8}$/);
  expect(kubeletServers(cluster)).not.toEqual(before);
});

test.each([
  ['local', false],
  ['balancer', true],
])('with the API server "%s", a leader keeps its Lease when its server crashes: %s', (server, keeps) => {
  const cluster = start(1, { 'kube-controller-manager': { 'api-server': server } });
  const leader = leaderOf(cluster);
  cluster.engine.crash(`c.master.apiserver.${serversOf(cluster, `c.master.controller-manager.${leader}`)[0]}`);
  cluster.advance(30_000);
  expect(leaderOf(cluster) === leader).toBe(keeps);
});
