/**
 * Goal: with three members of etcd any one may be lost, also the leader again and again. No acknowledged write is lost,
 * no watch misses, repeats or reorders an event, and the cluster converges.
 *
 * Method: a writer creates ConfigMaps one after the other and records those that were acknowledged. A watch through the
 * API server is compared with them and with the final objects.
 */

import { describe, expect, test } from 'vitest';
import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { ObjectChanged } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods } from '../web.ts';

const members = [0, 1, 2].map((i) => `c.master.etcd.${i}`);

function memberOf(cluster: TestCluster, address: string): EtcdMemberState {
  return cluster.engine.inspectActor(address)?.state as EtcdMemberState;
}

/** Returns the leader of the latest term. */
function leaderOf(cluster: TestCluster): string {
  const living = members.filter((address) => cluster.engine.inspectActor(address)?.isAlive === true);
  const rafts = living.map((address) => memberOf(cluster, address).raft).sort((a, b) => b.term - a.term);
  return rafts.find(({ leader, id }) => leader === id)?.id ?? '';
}

/** Returns whether the test wrote the object: controllers create ConfigMaps too. */
function isWrittenByTest({ metadata }: KubernetesObject): boolean {
  return metadata.name.startsWith('map-');
}

/** Watches ConfigMaps through the API server; the returned function returns all events so far. */
function watchMaps(cluster: TestCluster): () => string[] {
  const { engine } = cluster;
  const watcher = engine.addExternalActor('c.client.watcher');
  watcher.open(cluster.cluster.apiserver, 'object.watch', { resource: 'configmaps', namespace: 'default' } as never);
  const events: string[] = [];
  return () => {
    for (const message of watcher.takeReceived()) {
      if (message.type !== 'object.changed') continue;
      const { type, object } = (message as ObjectChanged).body;
      if (isWrittenByTest(object)) events.push(`${object.metadata.resourceVersion} ${type} ${object.metadata.name}`);
    }
    return events;
  };
}

/**
 * Returns a function that creates the next ConfigMap, and the list of those that were acknowledged, with their version.
 */
function makeWriter(cluster: TestCluster) {
  const acknowledged: string[] = [];
  let count = 0;
  const write = () => {
    const name = `map-${count++}`;
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } };
    const reply = cluster.call('object.create', { resource: 'configmaps', namespace: 'default', object });
    if (reply.type !== 'request.succeeded') return;
    acknowledged.push(`${reply.body.object.metadata.resourceVersion} ADDED ${name}`);
  };
  return { acknowledged, write };
}

function expectSame(cluster: TestCluster, watched: readonly string[], acknowledged: readonly string[]): void {
  const versions = watched.map((line) => Number(line.split(' ')[0]));
  expect(versions).toEqual([...versions].sort((a, b) => a - b));
  expect(new Set(versions).size).toBe(versions.length);
  expect(watched).toEqual(expect.arrayContaining([...acknowledged]));
  // The watch has delivered every existing object, also those whose write was not acknowledged.
  const names = cluster
    .list('configmaps')
    .filter(isWrittenByTest)
    .map(({ metadata }) => metadata.name);
  expect(watched.map((line) => line.split(' ')[2]).sort()).toEqual(names.sort());
  const stores = members.map((address) => memberOf(cluster, address).store.mvcc);
  for (const store of stores) expect(store.changes).toEqual(stores[0]?.changes);
}

describe.each([0, 1, 2])('etcd member %i', (victim) => {
  test('is killed and restarted, and the cluster converges before and after its return', () => {
    const cluster = startTestCluster({ seed: victim + 1, controlPlane: { etcd: 3 } });
    cluster.create(webPods(3));
    cluster.advance(300);
    cluster.engine.crash(members[victim] as string, { loseUnsynced: victim === 1 });
    cluster.until('3 pods are ready', () => cluster.readyPods('app=web').length === 3, { withinMs: 120_000 });
    cluster.engine.restart(members[victim] as string);
    cluster.scale('replicationcontrollers', 'web', 5);
    cluster.until('5 pods are ready', () => cluster.readyPods('app=web').length === 5, { withinMs: 120_000 });
  });
});

test.each([1, 2, 3])(
  'the leader is killed again and again, and no acknowledged write or event is lost (seed %i)',
  (seed) => {
    const cluster = startTestCluster({ seed, nodes: 1, controlPlane: { etcd: 3 } });
    const watchedEvents = watchMaps(cluster);
    cluster.advance(100);
    const { acknowledged, write } = makeWriter(cluster);
    for (let round = 0; round < 8; round++) {
      for (let i = 0; i < 10; i++) write();
      const leader = leaderOf(cluster);
      cluster.engine.crash(leader, { loseUnsynced: round % 2 === 0 });
      for (let i = 0; i < 10; i++) write();
      cluster.engine.restart(leader);
      cluster.advance(37 * seed);
    }
    cluster.advance(5_000);
    expect(acknowledged.length).toBeGreaterThan(100);
    expectSame(cluster, watchedEvents(), acknowledged);
  },
);

test('a machine with an etcd member and an API server loses power, and the others continue', () => {
  const cluster = startTestCluster({ nodes: 1, controlPlane: { etcd: 3, apiserver: 2 } });
  const { acknowledged, write } = makeWriter(cluster);
  write();
  cluster.engine.powerOff('master-0');
  cluster.until(
    'a write is acknowledged',
    () => {
      write();
      return acknowledged.length > 1;
    },
    { withinMs: 120_000 },
  );
  cluster.engine.powerOn('master-0');
  cluster.until('all members have the same', () => {
    const revisions = members.map((address) => memberOf(cluster, address)?.store.mvcc.revision);
    return new Set(revisions).size === 1;
  });
});

test('a leader that is cut off acknowledges no more writes, and catches up after the cut', () => {
  const cluster = startTestCluster({ nodes: 1, controlPlane: { etcd: 3, apiserver: 2 } });
  const { engine } = cluster;
  // One API server is on the leader's machine and is cut off with it. The other one is not.
  const [first] = members as [string, ...string[]];
  engine.addExternalActor('c.client.operator').send(first, 'leader.move', { to: first });
  cluster.until('the first member leads', () => leaderOf(cluster) === first);
  const watchedEvents = watchMaps(cluster);
  cluster.advance(100);
  const { acknowledged, write } = makeWriter(cluster);
  const cuts = ['master-1', 'master-2'].map((other) => engine.cut('master-0', other));
  for (let i = 0; i < 10; i++) write();
  cluster.advance(3_000);
  expect(leaderOf(cluster)).not.toBe(first);
  for (let i = 0; i < 30; i++) write();
  expect(acknowledged.length).toBeGreaterThan(10);
  for (const cut of cuts) cut.heal();
  cluster.advance(10_000);
  expectSame(cluster, watchedEvents(), acknowledged);
});
