/** Machines that come and go with Node objects, and those of node groups. */

import { describe, expect, test } from 'vitest';
import type { CloudDone, CloudNodeGroup, CloudRefused, GroupsListed } from '../../protocol/messages/cloud.ts';
import type { Node, Service } from '../../protocol/objects.ts';
import { conditionOf, startTestCluster, type TestCluster } from '../test-cluster.ts';

const fake = { 'kwok.x-k8s.io/node': 'fake' };
const deployment = (replicas: number, spec: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'web', image: 'nginx', ports: [{ containerPort: 80 }] }], ...spec },
    },
  },
});

function declare(cluster: TestCluster, name: string, node: Partial<Node> = {}): Node {
  return cluster.create<Node>({
    apiVersion: 'v1',
    kind: 'Node',
    ...node,
    metadata: { annotations: fake, ...node.metadata, name },
  } as Node);
}

const isReady = (cluster: TestCluster, name: string) => cluster.readyNodes().includes(name);

const failuresOf = (cluster: TestCluster) =>
  cluster.trafficReport('visitors').seconds.reduce((sum, { failed }) => sum + failed, 0);

test('a Node with the annotation of KWOK gets the machine that it declares, which ends with it', () => {
  const cluster = startTestCluster({ nodes: 1 });
  declare(cluster, 'big', {
    metadata: { annotations: fake, labels: { size: 'big', 'topology.kubernetes.io/zone': 'a' }, name: 'big' },
    spec: { taints: [{ key: 'only', value: 'big', effect: 'NoSchedule' }], providerID: 'kwok://big' },
    status: {
      capacity: { cpu: '64', memory: '256Gi', pods: '250' },
      allocatable: { cpu: '62', memory: '250Gi', pods: '250' },
    },
  });
  cluster.until('it is Ready', () => isReady(cluster, 'big'));

  const node = cluster.get<Node>('nodes', 'big');
  expect(node.spec).toMatchObject({ providerID: 'kwok://big', taints: [{ key: 'only', value: 'big' }] });
  expect(node.spec?.podCIDR).toMatch(/^10\.244\.\d+\.0\/24$/);
  expect(node.metadata.labels).toMatchObject({ size: 'big', 'kubernetes.io/hostname': 'big' });
  expect(node.status?.capacity).toMatchObject({ cpu: '64', memory: '256Gi', pods: '250' });
  expect(node.status?.allocatable).toMatchObject({ cpu: '62', memory: '250Gi', pods: '250' });

  const tolerations = [{ key: 'only', operator: 'Exists' }];
  cluster.create(deployment(3, { nodeSelector: { size: 'big' }, tolerations }));
  cluster.until('its pods are Ready', () => cluster.readyPods('app=web').length === 3);
  const [pod] = cluster.readyPods('app=web');
  cluster.until('it answers', () => cluster.sendRequest(`http://${pod?.status?.podIP}/`).ok);

  cluster.delete('nodes', 'big');
  cluster.advance(5_000);
  expect(cluster.engine.actors('c.node.big.>')).toEqual([]);
  expect(cluster.cluster.nodes.map(({ name }) => name)).toEqual(['node-1']);
});

test('a Node with a finalizer keeps its machine until the finalizer is gone', () => {
  const cluster = startTestCluster({ nodes: 1 });
  declare(cluster, 'kept', { metadata: { annotations: fake, finalizers: ['example.com/drain'], name: 'kept' } });
  cluster.until('it is Ready', () => isReady(cluster, 'kept'));
  cluster.delete('nodes', 'kept');
  cluster.during(20_000, 'it is Ready', () => isReady(cluster, 'kept'));
  cluster.patch('nodes', 'kept', { metadata: { finalizers: null } });
  cluster.advance(1_000);
  expect(cluster.engine.actors('c.node.kept.>')).toEqual([]);
});

test('a Node that is created again under its name gets a new machine', () => {
  const cluster = startTestCluster({ nodes: 1 });
  declare(cluster, 'again');
  cluster.until('it is Ready', () => isReady(cluster, 'again'));
  const { bootID } = cluster.get<Node>('nodes', 'again').status?.nodeInfo ?? {};
  cluster.delete('nodes', 'again');
  const { metadata } = declare(cluster, 'again', { status: { capacity: { cpu: '2', memory: '4Gi', pods: '20' } } });
  cluster.until('it is Ready', () => isReady(cluster, 'again'));
  const node = cluster.get<Node>('nodes', 'again');
  expect(node.metadata.uid).toBe(metadata.uid);
  expect(node.status?.capacity).toMatchObject({ cpu: '2', pods: '20' });
  expect(bootID).toBeDefined();
});

test('a Node whose name a machine has already keeps that one', () => {
  const cluster = startTestCluster({ nodes: 2 });
  cluster.delete('nodes', 'node-2');
  declare(cluster, 'node-2');
  cluster.until('it says so', () => cluster.events('node-2').some((event) => event.startsWith('FailedToStartMachine')));
  cluster.until('the kubelet of that machine serves it', () => isReady(cluster, 'node-2'));
  cluster.delete('nodes', 'node-2');
  cluster.advance(5_000);
  expect(cluster.engine.actors('c.node.node-2.kubelet')).toHaveLength(1);
});

test('clients outside come in through new machines, and not through ended ones', () => {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.create(deployment(2, { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } }));
  const ports = [{ port: 80, nodePort: 30_080 }];
  const spec = { type: 'NodePort', selector: { app: 'web' }, ports };
  cluster.create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec } as Service);
  cluster.until('it answers', () => cluster.sendRequest('http://web.default/').ok);
  cluster.traffic('visitors', { target: 'http://web.default/' });
  declare(cluster, 'new');
  cluster.until('it is Ready', () => isReady(cluster, 'new'));
  cluster.advance(10_000);
  cluster.delete('nodes', 'new');
  cluster.advance(5_000);
  const before = failuresOf(cluster);
  cluster.advance(60_000);
  expect(failuresOf(cluster)).toBe(before);
});

test('Nodes from one template get addresses of their own', () => {
  const cluster = startTestCluster({ nodes: 2 });
  const { spec, status } = cluster.get<Node>('nodes', 'node-2');
  const template = { spec: { podCIDR: spec?.podCIDR }, status: { addresses: status?.addresses } } as Partial<Node>;
  for (const name of ['a', 'b']) declare(cluster, name, template);
  cluster.until('they are Ready', () => cluster.readyNodes().length === 4);
  const nodes = cluster.list<Node>('nodes');
  expect(new Set(nodes.map((node) => node.spec?.podCIDR)).size).toBe(4);
  expect(new Set(nodes.map((node) => node.status?.addresses?.[0]?.address)).size).toBe(4);
});

test('a Node without a capacity gets that of KWOK, and one that another program plays gets no machine', () => {
  const cluster = startTestCluster({ nodes: 1 });
  declare(cluster, 'large');
  declare(cluster, 'own', { metadata: { annotations: { 'troupe/machine': 'true' }, name: 'own' } });
  declare(cluster, 'played', { metadata: { annotations: { ...fake, 'troupe/machine': 'false' }, name: 'played' } });
  cluster.until('they are Ready', () => cluster.readyNodes().length === 3);
  cluster.advance(10_000);
  expect(cluster.readyNodes().sort()).toEqual(['large', 'node-1', 'own']);
  expect(cluster.get<Node>('nodes', 'large').status?.capacity).toMatchObject({ cpu: '1k', memory: '1Ti', pods: '1M' });
  expect(cluster.get<Node>('nodes', 'own').status?.capacity).toMatchObject({ cpu: '4', memory: '8Gi', pods: '110' });
});

test('absurd capacities do no harm', () => {
  const cluster = startTestCluster({ nodes: 1 });
  const amounts = [
    { cpu: '0', memory: '0', pods: '0' },
    { cpu: '1n', memory: '1', pods: '1' },
    { cpu: '9E', memory: '9E', pods: '9E' },
  ];
  for (const [i, capacity] of amounts.entries()) declare(cluster, `n${i}`, { status: { capacity } });
  cluster.until('the large one is Ready', () => isReady(cluster, 'n2'));
  cluster.create(deployment(5));
  cluster.until('pods run where they fit', () => cluster.readyPods('app=web').length === 5);
  expect(cluster.readyPods('app=web').map(({ spec }) => spec.nodeName)).not.toContain('n0');
});

test('the objects of KWOK return a warning, which says what to use instead', () => {
  const cluster = startTestCluster({ nodes: 1 });
  const names = { plural: 'stages', singular: 'stage', kind: 'Stage', listKind: 'StageList' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1alpha1', served: true, storage: true, schema }];
  const object = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'stages.kwok.x-k8s.io' },
    spec: { group: 'kwok.x-k8s.io', names, scope: 'Cluster', versions },
  };
  const { body } = cluster.call('object.create', {
    resource: 'customresourcedefinitions.apiextensions.k8s.io',
    object,
  });
  expect(body).toMatchObject({
    warnings: [expect.stringContaining('Troupe ignores Stage objects of kwok.x-k8s.io: set launchMs')],
  });
});

describe('a node group', () => {
  const group: CloudNodeGroup = {
    name: 'pool',
    minSize: 0,
    maxSize: 5,
    node: {
      labels: { pool: 'a' },
      taints: [],
      capacity: { cpu: '2', memory: '4Gi', pods: '110', 'ephemeral-storage': '20Gi' },
    },
    zones: ['a', 'b'],
    bootMs: 40_000,
  };

  test('orders machines that boot, and ends them, with their Nodes', () => {
    const cluster = startTestCluster({ nodes: 1, nodeGroups: [group] });
    expect(cluster.askCloud<CloudDone>('group.resize', { group: 'pool', size: 3 }).type).toBe('cloud.done');
    cluster.advance(39_000);
    expect(cluster.find('nodes', 'pool-1')).toBeUndefined();
    cluster.until('they are Ready', () => cluster.readyNodes().length === 4, { withinMs: 20_000 });
    expect(cluster.get<Node>('nodes', 'pool-2').metadata.labels).toMatchObject({
      pool: 'a',
      'topology.kubernetes.io/zone': 'b',
    });

    expect(cluster.askCloud('machines.end', { machines: ['pool-1'] }).type).toBe('cloud.done');
    const { groups } = cluster.askCloud<GroupsListed>('groups.list', undefined).body;
    expect(groups).toMatchObject([{ name: 'pool', size: 2, machines: [{ name: 'pool-2' }, { name: 'pool-3' }] }]);
    cluster.until('its Node stops being Ready', () => !isReady(cluster, 'pool-1'));
    cluster.until('its Node is gone', () => cluster.find('nodes', 'pool-1') === undefined, { withinMs: 10_000 });
    expect(conditionOf(cluster.get('nodes', 'pool-2'), 'Ready')).toBe('True');
  });

  test('refuses what its limits forbid, and then does nothing', () => {
    const cluster = startTestCluster({ nodes: 1, nodeGroups: [{ ...group, minSize: 1 }] });
    const refusal = (type: string, body: unknown) => cluster.askCloud<CloudRefused>(type, body).body.message;
    expect(refusal('group.resize', { group: 'pool', size: 6 })).toBe(
      'the node group "pool" cannot have 6 machines: its size is from 1 to 5',
    );
    expect(refusal('group.resize', { group: 'pol', size: 1 })).toBe('there is no node group "pol"; there are: pool');
    cluster.askCloud('group.resize', { group: 'pool', size: 2 });
    expect(refusal('machines.end', { machines: ['pool-1', 'pool-2'] })).toContain('cannot have 0 machines');
    expect(refusal('machines.end', { machines: ['pool-1', 'node-1'] })).toBe('no node group has a machine "node-1"');
    expect(cluster.askCloud<GroupsListed>('groups.list', undefined).body.groups[0]?.size).toBe(2);
  });
});
