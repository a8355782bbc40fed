/**
 * Goal: after any faults, once all are healed, the cluster returns by itself to the state that its objects describe.
 *
 * Method: for ten minutes machines lose power, links are cut, processes die, and messages are lost, duplicated and
 * delayed, at random from a seed. Then everything is healed, and all nodes, pods, Endpoints and forwarding tables must
 * become correct.
 */

import { expect, test } from 'vitest';
import type { Endpoints, Node, Pod, Service } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods, webService } from '../web.ts';

const nodes = ['node-1', 'node-2', 'node-3', 'node-4'];
const machines = [...nodes, 'master-0', 'master-1'];
const masters = ['apiserver', 'scheduler', 'controller-manager', 'dns'].flatMap((name) => [`${name}.0`, `${name}.1`]);
const processes = [
  ...[...masters, 'etcd.0'].map((name) => `c.master.${name}`),
  ...nodes.flatMap((node) => ['kubelet', 'runtime', 'network', 'kube-proxy'].map((name) => `c.node.${node}.${name}`)),
];

const replicas = 6;
const readinessProbe = { httpGet: { path: '/', port: 80 }, periodSeconds: 5 };

/** Returns a random generator that makes the same choices for the same seed. */
function randomChoices(seed: number) {
  let state = seed * 2_654_435_761;
  const number = () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  return { number, pick: <T>(from: readonly T[]): T => from[Math.floor(number() * from.length)] as T };
}

/** Injects faults and heals some of them for the given time, then heals all. */
function injectFaults(cluster: TestCluster, seed: number, ms: number): void {
  const { engine } = cluster;
  const { number, pick } = randomChoices(seed);
  const dark = new Set<string>();
  const actions = [
    () => {
      const node = pick(nodes);
      if (!dark.has(node)) engine.powerOff(node);
      dark.add(node);
    },
    () => {
      const [node] = dark;
      if (node !== undefined) engine.powerOn(node);
      if (node !== undefined) dark.delete(node);
    },
    () => void engine.cut(pick(nodes), pick([...machines, '*'])),
    () => engine.crash(pick(processes)),
    () => engine.restart(pick(processes.filter((address) => ![...dark].some((node) => address.includes(node))))),
    () => engine.addMessageFault({ probability: 0.2 }, 'drop'),
    () => engine.addMessageFault({ probability: 0.2 }, { duplicateAfterMs: 50 }),
    () => engine.addMessageFault({ from: `c.node.${pick(nodes)}.>` }, { delayMs: 2000 }),
    () => engine.crash(pick([...engine.actors('c.node.*.pod.*.container.server'), 'c.nobody'])),
    () => engine.healAll(),
  ];
  const end = engine.now() + ms;
  while (engine.now() < end) {
    pick(actions)();
    cluster.advance(1000 + number() * 15_000);
  }
  engine.healAll();
  for (const node of dark) engine.powerOn(node);
  for (const address of processes) if (engine.actors(address).length === 0) engine.restart(address);
}

/** Returns all differences from the state that the objects describe; none when all is well. */
function problemsOf(cluster: TestCluster): string[] {
  const ready = cluster.readyPods('app=web');
  const pods = cluster.pods('app=web');
  const subsets = cluster.find<Endpoints>('endpoints', 'web')?.subsets ?? [];
  const served = subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)).sort();
  const podAddresses = new Set(pods.map(({ spec, metadata }) => `c.node.${spec.nodeName}.pod.${metadata.uid}`));
  const running = cluster.engine.actors('c.node.*.pod.*.pause').map((pause) => pause.slice(0, -'.pause'.length));
  const tainted = cluster.list<Node>('nodes').filter(({ spec }) => (spec?.taints ?? []).length > 0);
  const blind = nodes.filter((node) => !cluster.sendRequest('http://web.default/', node).ok);
  const { clusterIP } = cluster.get<Service>('services', 'web').spec;
  const replies = nodes.flatMap((node) =>
    Array.from({ length: 8 }, () => cluster.sendRequest(`http://${clusterIP}/`, node)),
  );
  const addresses = ready.map(({ status }: Pod) => status?.podIP).sort();
  return [
    ...(cluster.readyNodes().length === nodes.length ? [] : [`ready nodes: ${cluster.readyNodes()}`]),
    ...tainted.map(({ metadata }) => `${metadata.name} is tainted`),
    ...(ready.length === replicas ? [] : [`${ready.length} of ${replicas} pods are ready`]),
    ...(pods.length === replicas ? [] : [`there are ${pods.length} pods`]),
    ...(served.join() === addresses.join() ? [] : [`served are ${served}, and ready ${addresses}`]),
    ...running.filter((address) => !podAddresses.has(address)).map((place) => `nobody knows ${place}`),
    ...blind.map((node) => `the Service is not found by ${node}`),
    ...replies.filter(({ ok }) => !ok).map(({ failure }) => `a request was lost: ${failure}`),
  ];
}

test.each([
  [1, 1],
  [2, 1],
  [1, 3],
])('a cluster with random faults recovers after they are healed (seed %i, members of etcd: %i)', (seed, etcd) => {
  const controlPlane = { etcd, apiserver: 2, scheduler: 2, 'controller-manager': 2 };
  const cluster = startTestCluster({ seed, nodes: nodes.length, controlPlane });
  cluster.create(webPods(replicas, { readinessProbe }));
  cluster.create(webService());
  cluster.until('all is well', () => problemsOf(cluster).length === 0);

  injectFaults(cluster, seed, 600_000);
  let faults = ['not looked at yet'];
  for (let waited = 0; waited < 600_000 && faults.length > 0; waited += 15_000) {
    cluster.advance(15_000);
    faults = cluster.readyNodes().length === 0 ? ['no node is ready'] : problemsOf(cluster);
  }

  expect(faults).toEqual([]);
});
