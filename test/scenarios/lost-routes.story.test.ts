/**
 * Goal: the network of a node fails as real ones have: without route reflectors, without its routing rules, and with the
 * chains of another kube-proxy.
 *
 * Method: requests enter by `node-1`, for pods behind the Service `web`.
 */

import { describe, expect, test } from 'vitest';
import { controlPlaneMachine } from '../../cluster/cluster-part.ts';
import { startWithVersion } from '../../cluster/upgrades.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { localInventory } from '../../faults/make-inventory.ts';
import { TestTime } from '../../faults/testing/test-time.ts';
import type { Pod, Service } from '../../protocol/objects.ts';
import { controlPlaneAddress, nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { addressOf, nameOf, probedPods, untilServed, webService } from '../web.ts';

const isServed = (cluster: TestCluster, to = 'web') => cluster.sendRequest(`http://${to}/`, 'node-1').ok;

/** Starts one pod behind `web`, on a node. */
function startWeb(cluster: TestCluster, nodeName: string, service: Partial<Service['spec']> = {}): void {
  cluster.create(probedPods(0));
  cluster.patch('replicationcontrollers', 'web', { spec: { replicas: 1, template: { spec: { nodeName } } } });
  cluster.create(webService(service));
  untilServed(cluster, 1);
}

describe('a node that has never sent a packet to another one', () => {
  const master = controlPlaneMachine(0);

  test.each([
    [
      'ended',
      (cluster: TestCluster) => cluster.engine.crash(controlPlaneAddress(cluster.cluster.spec.name, 'apiserver', 0)),
    ],
    ['no power', (cluster: TestCluster) => cluster.engine.powerOff(master)],
  ])('reaches the pods of Services when the API server has %s', (_, fail) => {
    const cluster = startTestCluster({ nodes: 2 });
    startWeb(cluster, 'node-2');
    const { clusterIP } = cluster.get<Service>('services', 'web').spec;
    fail(cluster);
    cluster.advance(100);
    expect(isServed(cluster, clusterIP)).toBe(true);
  });

  test('reaches none after a boot without an API server', () => {
    const cluster = startTestCluster({ nodes: 2 });
    startWeb(cluster, 'node-2');
    const podIP = cluster.list<Pod>('pods')[0]?.status?.podIP;
    cluster.engine.powerOff(master);
    cluster.engine.powerOff('node-1');
    cluster.engine.powerOn('node-1');
    cluster.advance(5000);
    expect(isServed(cluster, `${podIP}:8080`)).toBe(false);
  });
});

describe('with route reflectors', () => {
  function startReflected(): TestCluster {
    const nodes = [{ count: 2 }, { count: 2, prefix: 'rr-', labels: { reflector: 'yes' } }];
    const cluster = startTestCluster({ nodes, settings: { network: { 'route-reflectors': 'reflector' } } });
    startWeb(cluster, 'node-2');
    return cluster;
  }

  function setLabel(cluster: TestCluster, node: string, reflector: string | null): void {
    cluster.patch('nodes', node, { metadata: { labels: { reflector } } });
    cluster.advance(1000);
  }

  test('pods of other nodes are reached as long as one is left, and those of the own node always', () => {
    const cluster = startReflected();
    setLabel(cluster, 'rr-1', null);
    expect(isServed(cluster)).toBe(true);
    setLabel(cluster, 'rr-2', null);
    expect(isServed(cluster)).toBe(false);
    expect(cluster.sendRequest('http://web/', 'node-2').ok).toBe(true);
    setLabel(cluster, 'rr-1', 'yes');
    expect(isServed(cluster)).toBe(true);
  });

  test('open connections stall without one, and go on with the next', () => {
    const cluster = startReflected();
    cluster.traffic('calls', { target: 'http://web/', node: 'node-1', client: 'grpc', ratePerSecond: 10 });
    const served = () => Object.values(cluster.trafficReport('calls').byServer)[0] ?? 0;
    const servedIn = (ms: number) => {
      const before = served();
      cluster.advance(ms);
      return served() - before;
    };
    expect(servedIn(3000)).toBeGreaterThan(0);
    for (const node of ['rr-1', 'rr-2']) setLabel(cluster, node, null);
    expect(servedIn(3000)).toBe(0);
    setLabel(cluster, 'rr-1', 'yes');
    expect(servedIn(20_000)).toBeGreaterThan(0);
  });

  test('the routes go when the machines of all of them are dead', () => {
    const cluster = startReflected();
    for (const node of ['rr-1', 'rr-2']) cluster.engine.powerOff(node);
    cluster.advance(70_000);
    expect(isServed(cluster)).toBe(false);
  });
});

test('a node whose routes are flushed runs on without a network until it boots', () => {
  const cluster = startTestCluster({ nodes: 2 });
  startWeb(cluster, 'node-2');
  const { spec, nodes } = cluster.cluster;
  const inventory = () => localInventory(spec, nodes);
  const host = new HostFaults({ engine: cluster.engine, host: 'local', inventory, time: new TestTime() });
  host.answer({ do: 'fault', command: { id: 'a', fault: { kind: 'flushRoutes', whom: 'node-2' }, isForever: true } });
  expect(isServed(cluster)).toBe(false);
  cluster.advance(70_000);
  expect(cluster.readyNodes()).toEqual(['node-1']);
  host.answer({ do: 'fault', command: { id: 'b', fault: { kind: 'restart', whom: 'node-2' } } });
  cluster.until('it serves again', () => isServed(cluster), { withinMs: 60_000, everyMs: 2000 });
  expect(host.answer({ do: 'faults' })).toMatchObject({ faults: [] });
  host.stop();
});

describe('a kube-proxy after one of another version', () => {
  /** Lets these versions follow each other on a new node, and replaces the pod. Returns whether the new one is served. */
  function followsPod(cluster: TestCluster, versions: readonly string[], service: Partial<Service['spec']>): boolean {
    const address = nodeAddress('c', 'node-1', 'kube-proxy');
    const run = (version: string) => {
      cluster.engine.stop(address);
      startWithVersion(cluster.cluster, address, version);
      cluster.advance(3000);
    };
    run(versions[0] as string);
    startWeb(cluster, 'node-1', service);
    for (const version of versions.slice(1)) run(version);
    const [old] = cluster.pods('app=web') as [Pod];
    cluster.delete('pods', nameOf(old));
    cluster.until('another pod is ready', () =>
      cluster.readyPods('app=web').some((pod) => addressOf(pod) !== addressOf(old)),
    );
    cluster.advance(40_000);
    return isServed(cluster);
  }

  const local = { type: 'NodePort', externalTrafficPolicy: 'Local' } as const;

  test.each([
    [['1.23', '1.24'], true],
    [['1.23', '1.27', '1.28'], true],
    [['1.23', '1.28'], false],
    [['1.24', '1.23'], false],
    [['1.24', '1.23', '1.24'], true],
  ])('%j follows a pod with local traffic: %s', (versions, isFollowed) => {
    expect(followsPod(startTestCluster({ nodes: 1 }), versions, local)).toBe(isFollowed);
  });

  test('is not hindered by Services that have only a cluster IP', () => {
    expect(followsPod(startTestCluster({ nodes: 1 }), ['1.24', '1.23'], {})).toBe(true);
  });

  test('works again after a boot', () => {
    const cluster = startTestCluster({ nodes: 1 });
    expect(followsPod(cluster, ['1.24', '1.23'], local)).toBe(false);
    cluster.engine.powerOff('node-1');
    cluster.engine.powerOn('node-1');
    cluster.advance(30_000);
    expect(isServed(cluster)).toBe(true);
  });
});
