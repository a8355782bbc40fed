/** Tests of a cluster in parts: each address belongs to one host, and the parts together are a cluster. */

import { expect, test } from 'vitest';
import { Engine } from '../engine/engine.ts';
import type {
  KubernetesList,
  ObjectCreate,
  ObjectDelete,
  ObjectList,
  RequestSucceeded,
} from '../protocol/messages/api.ts';
import type { Node, Pod } from '../protocol/objects.ts';
import { Cluster } from './cluster.ts';
import { AddressPlacement, type ClusterPart, externalMachine } from './cluster-part.ts';
import { type ClusterSpec, nodesOf, singleControlPlane } from './cluster-spec.ts';
import { actorDefinitions } from './components.ts';
import { type JoinedHost, JoinedHosts } from './testing/joined-hosts.ts';

const nodes = nodesOf([{ count: 6 }]);
const spec: ClusterSpec = {
  name: 'c',
  nodes: [],
  controlPlane: { etcd: 3, apiserver: 3, scheduler: 3, 'controller-manager': 3, dns: 2 },
  settings: {},
  images: [],
};

/** Returns a host with the n-th replica of everything. */
function control(n: number): ClusterPart {
  const masters = { etcd: [n], apiserver: [n], scheduler: [n], 'controller-manager': [n], ...(n < 2 && { dns: [n] }) };
  return { host: `control-${n}`, masters, nodes: [] };
}

const workers = (host: string, from: number): ClusterPart => ({
  host,
  masters: {},
  nodes: nodes.slice(from, from + 3),
});

/** Starts three control-plane hosts, and two hosts with three nodes each. */
function fiveHosts(): JoinedHosts {
  const joined = new JoinedHosts(spec);
  for (let n = 0; n < 3; n++) joined.start(control(n));
  joined.start(workers('workers-a', 0));
  joined.start(workers('workers-b', 3));
  return joined;
}

/** Sends a request to an API server from a host, and returns the answer. */
function call<M extends ObjectList | ObjectCreate | ObjectDelete>(
  joined: JoinedHosts,
  host: JoinedHost,
  type: M['type'],
  body: M['body'],
): unknown {
  const user = host.engine.addExternalActor(host.cluster.hostActorAddress('gateway'), undefined, {
    machine: externalMachine,
  });
  const request = user.request<M>(host.cluster.apiserver, type, body);
  joined.runUntil(() => user.received.some((message) => message.request === request), 40_000);
  const answer = user.takeReceived().find((message) => message.request === request);
  return (answer?.body as RequestSucceeded['body'] | undefined)?.object;
}

function list(joined: JoinedHosts, host: JoinedHost, resource: string): readonly unknown[] {
  return ((call<ObjectList>(joined, host, 'object.list', { resource }) as KubernetesList | undefined) ?? { items: [] })
    .items;
}

const isReady = (node: Node) => node.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';

function readyNodes(joined: JoinedHosts, host: JoinedHost): number {
  return (list(joined, host, 'nodes') as Node[]).filter(isReady).length;
}

function runningPods(joined: JoinedHosts, host: JoinedHost): string[] {
  const pods = list(joined, host, 'pods') as Pod[];
  const isUp = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  return pods.filter(isUp).map(({ spec }) => spec?.nodeName ?? '');
}

test('an address belongs to the host that has its node or replica; a group and a client belong to none', () => {
  const placement = new AddressPlacement('c', {
    host: 'h1',
    masters: { etcd: [1], apiserver: [0, 2] },
    nodes: nodes.slice(0, 1),
  });
  const here = ['c.master.etcd.1', 'c.master.apiserver.2', 'c.node.node-1.kubelet', 'c.host.h1.gateway', 'outside'];
  const there = [
    'c.master.etcd.0',
    'c.master.apiserver',
    'c.node.node-2.pod.x',
    'c.host.h2.gateway',
    'c.client.user',
    'work',
  ];
  expect(here.filter((address) => !placement.isLocal(address))).toEqual([]);
  expect(there.filter((address) => placement.isLocal(address))).toEqual([]);
  expect(['c.master.etcd.0', 'c.node.node-2.pod.x', 'c.master.etcd'].map((one) => placement.machineOf(one))).toEqual([
    'master-0',
    'node-2',
    undefined,
  ]);
  expect(placement.subjects([])).toContain('c.node.node-1.>');
});

test('a name with dots is one token of an address', () => {
  const [node] = nodesOf([{ count: 1, prefix: 'a.b-' }]);
  const placement = new AddressPlacement('my.cluster', { host: 'h.1', masters: {}, nodes: [node!] });
  expect(placement.isLocal('my%2Ecluster.node.a%2Eb-1.kubelet')).toBe(true);
  expect(placement.subjects([])).toEqual([
    'my%2Ecluster.node.a%2Eb-1.>',
    'my%2Ecluster.host.h%2E1.gateway',
    'my%2Ecluster.host.h%2E1.egress',
    'my%2Ecluster.host.h%2E1.registry',
  ]);
});

test('five hosts form one cluster: all nodes are ready, and pods run on both hosts with nodes', () => {
  const joined = fiveHosts();
  const [first] = joined.hosts as [JoinedHost];
  joined.runUntil(() => readyNodes(joined, first) === 6, 120_000);
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'registry.example/web:1' }] } };
  const object = {
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name: 'web', namespace: 'default' },
    spec: { replicas: 12, selector: labels, template },
  };
  call<ObjectCreate>(joined, first, 'object.create', {
    resource: 'replicationcontrollers',
    namespace: 'default',
    object,
  });
  joined.runUntil(() => runningPods(joined, first).length === 12, 120_000);
  expect(new Set(runningPods(joined, first)).size).toBe(6);

  // The first control-plane host dies with all leaders, and the others continue.
  first.isDead = true;
  const second = joined.hosts[1] as JoinedHost;
  joined.runUntil(() => readyNodes(joined, second) === 6, 180_000);
  const scaled = { ...object, metadata: { name: 'more', namespace: 'default' } };
  scaled.spec = {
    ...scaled.spec,
    replicas: 6,
    selector: { app: 'more' },
    template: { ...template, metadata: { labels: { app: 'more' } } },
  } as never;
  call<ObjectCreate>(joined, second, 'object.create', {
    resource: 'replicationcontrollers',
    namespace: 'default',
    object: scaled,
  });
  joined.runUntil(() => runningPods(joined, second).length === 18, 180_000);
});

test('a Node that is created for a machine gets one on the host of the first controller manager', () => {
  const joined = fiveHosts();
  const [first, second] = joined.hosts as [JoinedHost, JoinedHost];
  joined.runUntil(() => readyNodes(joined, first) === 6, 120_000);
  const metadata = { name: 'new', annotations: { 'kwok.x-k8s.io/node': 'fake' } };
  const object = { apiVersion: 'v1', kind: 'Node', metadata };
  call<ObjectCreate>(joined, second, 'object.create', { resource: 'nodes', object });
  joined.runUntil(() => readyNodes(joined, second) === 7, 60_000);
  expect(joined.hosts.filter(({ engine }) => engine.actors('c.node.new.kubelet').length > 0)).toEqual([first]);
  call<ObjectDelete>(joined, second, 'object.delete', { resource: 'nodes', name: 'new' });
  joined.runUntil(() => first.engine.actors('c.node.new.>').length === 0, 10_000);
});

test('one host that has all parts runs the whole cluster', () => {
  const wholeCluster = { ...spec, controlPlane: singleControlPlane, nodes };
  const engine = new Engine({ seed: 1, definitions: actorDefinitions });
  const cluster = new Cluster(engine, wholeCluster);
  cluster.start();
  const part: ClusterPart = {
    host: 'h',
    masters: {
      etcd: [0],
      apiserver: [0],
      scheduler: [0],
      'controller-manager': [0],
      dns: [0, 1],
      'metrics-server': [0],
    },
    nodes,
  };
  const joined = new JoinedHosts({ ...wholeCluster, nodes: [] });
  const host = joined.start(part);
  const strip = (addresses: string[]) =>
    addresses.filter((address) => !/\.(?:registry|cloud|hypervisor)(?:\.|$)/.test(address));
  expect(strip(host.engine.actors())).toEqual(strip(engine.actors()));
});

test('nodes use the API server that starts on their host, and those of other hosts spread over all', () => {
  const joined = new JoinedHosts({ ...spec, controlPlane: { ...singleControlPlane, apiserver: 2 } });
  joined.start(control(0));
  joined.runFor(3000);
  const serversOf = (part: ClusterPart) => {
    const servers = new Set<string>();
    joined.start(part).engine.record({
      delivered: ({ type, from }, to) =>
        void (type === 'request.succeeded' && to.includes('.node.') && servers.add(from)),
    });
    joined.runFor(5000);
    return [...servers].sort();
  };
  expect(serversOf({ ...workers('a', 0), masters: { apiserver: [1] } })).toEqual(['c.master.apiserver.1']);
  expect(serversOf(workers('b', 3))).toEqual(['c.master.apiserver.0', 'c.master.apiserver.1']);
});

test('nodes that are cut off from the API server of their host fail over to that of another host', () => {
  const joined = new JoinedHosts({ ...spec, controlPlane: { ...singleControlPlane, apiserver: 2 } });
  joined.start(control(0));
  const { engine } = joined.start({ ...workers('a', 0), masters: { apiserver: [1] } });
  joined.runFor(15_000);
  const served = new Set<string>();
  engine.record({
    delivered: ({ type, from }, to) =>
      void (type === 'request.succeeded' && from === 'c.master.apiserver.0' && served.add(to.split('.')[2] ?? '')),
  });
  engine.cut('master-1', '*');
  joined.runFor(50_000);
  expect([...served].sort()).toEqual(['node-1', 'node-2', 'node-3']);
});
