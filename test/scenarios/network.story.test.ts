/**
 * Goal: the network is flat: every pod reaches every other by its own address, on any node. Cutting off a node cuts off
 * its pods and nothing else.
 *
 * Method: pods on several nodes send requests to each other in both directions, while links are cut and healed, a node
 * joins, and a node's network restarts.
 */

import { describe, expect, test } from 'vitest';
import type { Packet } from '../../protocol/messages/network.ts';
import type { Node, Pod, Service } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { addressOf, nameOf, webPods } from '../web.ts';

/** Waits until this number of pods serves, and returns them. */
function untilServing(cluster: TestCluster, pods: number): Pod[] {
  cluster.until(`${pods} pods serve`, () => {
    const ready = cluster.readyPods('app=web');
    return ready.length === pods && ready.every((pod) => cluster.sendRequest(`http://${addressOf(pod)}/`).ok);
  });
  return cluster.readyPods('app=web');
}

const nodeOf = ({ spec }: Pod) => spec.nodeName ?? '';

/** Returns whether a request from inside one pod reaches the other. */
function reaches(cluster: TestCluster, from: Pod, to: Pod): boolean {
  return cluster.exec(nameOf(from), ['wget', '-qO-', '-T', '5', `http://${addressOf(to)}/`]).exitCode === 0;
}

/** Returns all pairs of different pods. */
function pairsOf(pods: readonly Pod[]): [Pod, Pod][] {
  return pods.flatMap((from) => pods.filter((to) => to !== from).map((to): [Pod, Pod] => [from, to]));
}

/** Returns the pairs that can reach each other, as `from > to`. */
function reachingPairs(cluster: TestCluster, pods: readonly Pod[]): string[] {
  const reaching = pairsOf(pods).filter(([from, to]) => reaches(cluster, from, to));
  return reaching.map(([from, to]) => `${nameOf(from)} > ${nameOf(to)}`).sort();
}

/** Cuts off a node from the rest of the cluster, but not from the test. Returns a function that heals the cut. */
function cutOff(cluster: TestCluster, node: string): () => void {
  const others = cluster.cluster.nodes.map(({ name }) => name).filter((name) => name !== node);
  for (const other of [...others, 'master-0', 'master-1']) cluster.engine.cut(node, other);
  return () => cluster.engine.heal(node);
}

describe('any two pods', () => {
  test('reach each other directly, on the same node and across nodes', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(6));
    const pods = untilServing(cluster, 6);
    expect(new Set(pods.map(nodeOf)).size).toBe(3);

    expect(reachingPairs(cluster, pods)).toEqual(
      pairsOf(pods)
        .map(([a, b]) => `${nameOf(a)} > ${nameOf(b)}`)
        .sort(),
    );
  });

  test('have different addresses, from the range of their node', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(6));
    const pods = untilServing(cluster, 6);

    const ranges = new Map(cluster.list<Node>('nodes').map(({ metadata, spec }) => [metadata.name, spec?.podCIDR]));
    expect([...ranges.values()].toSorted()).toEqual(['10.244.0.0/24', '10.244.1.0/24', '10.244.2.0/24']);
    for (const pod of pods) expect(`${addressOf(pod).replace(/\.\d+$/, '')}.0/24`).toBe(ranges.get(nodeOf(pod)));
    expect(new Set(pods.map(addressOf)).size).toBe(6);
  });

  test("see each other's own addresses, without address translation", () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(webPods(2));
    const [requester, server] = untilServing(cluster, 2) as [Pod, Pod];
    expect(nodeOf(requester)).not.toBe(nodeOf(server));
    const arriving: Packet[] = [];
    cluster.engine.intercept((message, { receiver }) => {
      const isForAsked = receiver.includes(`.pod.${server.metadata.uid}.`) && message.type === 'packet.forward';
      if (isForAsked) arriving.push(message.body as Packet);
      return 'pass';
    });

    expect(reaches(cluster, requester, server)).toBe(true);

    const requests = arriving.filter(({ payload }) => payload.kind === 'request');
    expect(requests.length).toBeGreaterThan(0);
    for (const { src, dst } of requests) {
      expect(src.ip).toBe(addressOf(requester));
      expect(dst).toEqual({ ip: addressOf(server), port: 80 });
    }
  });

  test('are refused where the other pod does not listen, and get no answer where there is none', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(webPods(2));
    const [requester, server] = untilServing(cluster, 2) as [Pod, Pod];

    expect(cluster.sendRequest(`http://${addressOf(server)}:81/`).failure).toBe('refused');
    // An address from the other node's range that no pod has.
    const nobody = addressOf(server).replace(/\d+$/, '200');
    const secondsUntilUnreachable = (ip: string) => {
      const script = `a=$(date +%s); wget -qO- http://${ip}/ 2>&1; echo $(($(date +%s) - a))`;
      const [error, seconds] = cluster.exec(nameOf(requester), ['sh', '-c', script]).output.split('\n');
      expect(error).toContain('Host is unreachable');
      return Number(seconds);
    };
    // ARP tries three times.
    expect([3, 4]).toContain(secondsUntilUnreachable(nobody));

    // The address of a pod that has ended leads nowhere, and its successor has another one.
    cluster.delete('pods', nameOf(server), { gracePeriodSeconds: 1 });
    cluster.until('it is gone', () => cluster.find('pods', nameOf(server)) === undefined);
    const successors = untilServing(cluster, 2);
    expect(successors.map(addressOf)).not.toContain(addressOf(server));
    // The node takes at least 8 s to give up its neighbour entry.
    expect(cluster.sendRequest(`http://${addressOf(server)}/`).failure).toBe('timeout');
    cluster.advance(60_000);
    expect(secondsUntilUnreachable(addressOf(server))).toBeGreaterThanOrEqual(3);
  });

  test('reach each other when one uses the network of its node', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(webPods(1));
    const host: Pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'host', labels: { app: 'host' } },
      spec: {
        hostNetwork: true,
        containers: [{ name: 'server', image: 'example.com/server', ports: [{ containerPort: 8080 }] }],
      },
    };
    cluster.create(host);
    const [pod] = untilServing(cluster, 1) as [Pod];
    cluster.until('the other runs too', () => cluster.readyPods('app=host').length === 1);
    const onNode = cluster.get<Pod>('pods', 'host');

    expect(addressOf(onNode)).toBe(onNode.status?.hostIP);
    expect(reaches(cluster, onNode, pod)).toBe(true);
    const command = ['wget', '-qO-', `http://${addressOf(onNode)}:8080/`];
    expect(cluster.exec(nameOf(pod), command).exitCode).toBe(0);
  });
});

describe('a cut', () => {
  test('of a node’s network cuts off its pods and no others, until it is healed', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(6));
    const pods = untilServing(cluster, 6);
    const all = reachingPairs(cluster, pods);
    const isApart = (pod: Pod) => nodeOf(pod) === 'node-2';
    expect(pods.filter(isApart)).not.toEqual([]);

    const heal = cutOff(cluster, 'node-2');
    const together = pairsOf(pods).filter(([a, b]) => isApart(a) === isApart(b));
    expect(reachingPairs(cluster, pods)).toEqual(together.map(([a, b]) => `${nameOf(a)} > ${nameOf(b)}`).sort());

    heal();
    expect(reachingPairs(cluster, pods)).toEqual(all);
    // The pods themselves did not notice anything.
    for (const pod of cluster.pods('app=web')) expect(pod.status?.containerStatuses?.[0]?.restartCount).toBe(0);
  });

  test('in one direction is enough to stop both, since the request or the reply is lost', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(webPods(2));
    const [one, other] = untilServing(cluster, 2) as [Pod, Pod];
    expect(nodeOf(one)).not.toBe(nodeOf(other));

    const cut = cluster.engine.cut(nodeOf(one), nodeOf(other), { oneWay: true });
    expect(reachingPairs(cluster, [one, other])).toEqual([]);

    cut.heal();
    expect(reachingPairs(cluster, [one, other])).toHaveLength(2);
  });

  test('between two nodes leaves both connected to the rest', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(webPods(3));
    const pods = untilServing(cluster, 3);
    const on = (node: string) => pods.find((pod) => nodeOf(pod) === node) as Pod;
    const a = on('node-1');
    const b = on('node-2');
    const c = on('node-3');

    cluster.engine.cut('node-1', 'node-2');

    expect([reaches(cluster, a, b), reaches(cluster, b, a)]).toEqual([false, false]);
    for (const [from, to] of [...pairsOf([a, c]), ...pairsOf([b, c])]) expect(reaches(cluster, from, to)).toBe(true);
  });
});

describe('a node', () => {
  test('that joins later is part of the network as soon as it has pods', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(webPods(2));
    const firstPods = untilServing(cluster, 2);

    cluster.join('late');
    cluster.until('it is ready', () => cluster.readyNodes().includes('late'));
    cluster.scale('replicationcontrollers', 'web', 4);
    const pods = untilServing(cluster, 4);
    const podsOfLateNode = pods.filter((pod) => nodeOf(pod) === 'late');

    expect(podsOfLateNode).not.toEqual([]);
    for (const [from, to] of pairsOf(pods)) expect(reaches(cluster, from, to)).toBe(true);
    expect(firstPods.map(nodeOf)).not.toContain('late');
  });

  test('whose network restarts keeps its pods and Services, at the same addresses', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(webPods(4));
    const service: Service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
    };
    cluster.create(service);
    const pods = untilServing(cluster, 4);
    cluster.until('the Service answers', () => cluster.sendRequest('http://web.default/', 'node-1').ok);

    cluster.engine.restart('c.node.node-1.network');

    cluster.until('the Service answers again', () => cluster.sendRequest('http://web.default/', 'node-1').ok, {
      withinMs: 10_000,
    });
    for (const [from, to] of pairsOf(pods)) expect(reaches(cluster, from, to)).toBe(true);
    expect(cluster.readyPods('app=web').map(addressOf)).toEqual(pods.map(addressOf));
    // New pods get none of the addresses in use.
    cluster.scale('replicationcontrollers', 'web', 8);
    expect(new Set(untilServing(cluster, 8).map(addressOf)).size).toBe(8);
  });
});
