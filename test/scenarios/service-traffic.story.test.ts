/**
 * Goal: requests to a Service reach its ready pods and no others, distributed as the proxy mode says.
 *
 * Method: clients send requests to a Service all the time, while its pods become ready, fail, change their labels and
 * end, and the kube-proxies die and return.
 */

import { describe, expect, test } from 'vitest';
import type { Endpoints, Pod } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { addressesOf, nameOf, probedPods, sendRequests, untilServed, webService } from '../web.ts';

describe('traffic to a Service', () => {
  test('is distributed at random in proxy mode iptables', () => {
    const cluster = startTestCluster({ nodes: 3, settings: { 'kube-proxy': { 'proxy-mode': 'iptables' } } });
    cluster.create(probedPods(3));
    cluster.create(webService());
    const pods = untilServed(cluster, 3);

    // A connection is to one pod, so each request has its own.
    const client = { like: 'python-requests', timeout: '1s' } as const;
    cluster.traffic('clients', { target: 'http://web.default/', client, ratePerSecond: 100, steady: true });
    cluster.advance(30_000);

    const { byServer, seconds } = cluster.trafficReport('clients');
    expect(seconds.reduce((sum, { failed }) => sum + failed, 0)).toBe(0);
    expect(Object.keys(byServer).sort()).toEqual(pods.map(nameOf).sort());
    // 3,000 requests, a third for each pod: three standard deviations are 77.
    for (const count of Object.values(byServer)) expect(Math.abs(count - 1000)).toBeLessThan(80);
    // Round-robin would give three different pods every time.
    const runs = Array.from({ length: 20 }, () => new Set(sendRequests(cluster, 'http://web.default/', 3)).size);
    expect(runs.some((different) => different < 3)).toBe(true);
  });

  test('is distributed round-robin in proxy mode ipvs', () => {
    const cluster = startTestCluster({ nodes: 3, settings: { 'kube-proxy': { 'proxy-mode': 'ipvs' } } });
    cluster.create(probedPods(3));
    cluster.create(webService());
    const pods = untilServed(cluster, 3);

    const servers = sendRequests(cluster, 'http://web.default/', 9, 'node-1');

    const round = servers.slice(0, 3);
    expect(round.toSorted()).toEqual(pods.map(nameOf).sort());
    expect(servers).toEqual([...round, ...round, ...round]);
  });

  test('keeps each client on one pod with the affinity ClientIP, until the client is silent for the timeout', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(probedPods(4));
    cluster.create(
      webService({ sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds: 10 } } }),
    );
    const pods = untilServed(cluster, 4);

    // 40 clients, each with one request a second, and a connection for each: only new ones renew the affinity.
    const client = { like: 'python-requests', timeout: '1s' } as const;
    const target = 'http://web.default/';
    cluster.traffic('clients', { target, client, ratePerSecond: 40, steady: true, clients: 40 });
    cluster.advance(20_000);
    const { byServer } = cluster.trafficReport('clients');
    expect(Object.keys(byServer).sort()).toEqual(pods.map(nameOf).sort());
    // Each pod serves all requests of a client, about 20, or none.
    for (const count of Object.values(byServer)) expect(count % 20).toBeLessThan(2);

    const [first = ''] = sendRequests(cluster, 'http://web.default/', 1);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 20))).toEqual(new Set([first]));
    cluster.advance(9000);
    expect(sendRequests(cluster, 'http://web.default/', 1)).toEqual([first]);

    // The pod is deleted: another one is chosen and kept.
    cluster.delete('pods', first);
    untilServed(cluster, 4);
    const [second = ''] = sendRequests(cluster, 'http://web.default/', 1);
    expect(second).not.toBe(first);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 20))).toEqual(new Set([second]));

    // After a silence longer than the timeout, any pod can be chosen again.
    const afterSilence = Array.from({ length: 12 }, () => {
      cluster.advance(11_000);
      return sendRequests(cluster, 'http://web.default/', 1)[0];
    });
    expect(new Set(afterSilence).size).toBeGreaterThan(1);
  });

  test('avoids a pod that is not ready, and returns when it is ready again', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(probedPods(3));
    cluster.create(webService());
    const [sick, ...sound] = untilServed(cluster, 3) as [Pod, ...Pod[]];
    const container = `c.node.${sick.spec.nodeName}.pod.${sick.metadata.uid}.container.server`;

    cluster.engine.inject(container, 'probe.fail', { match: '/healthz' });
    untilServed(cluster, 2);
    const { subsets } = cluster.get<Endpoints>('endpoints', 'web');
    expect(subsets?.[0]?.notReadyAddresses).toMatchObject([
      { ip: sick.status?.podIP, targetRef: { name: nameOf(sick) } },
    ]);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 30))).toEqual(new Set(sound.map(nameOf)));
    // The pod is not ready, but it lives: it is not restarted, and it answers direct requests.
    expect(cluster.get<Pod>('pods', nameOf(sick)).status?.containerStatuses?.[0]).toMatchObject({ restartCount: 0 });
    expect(cluster.sendRequest(`http://${sick.status?.podIP}/`)).toMatchObject({ ok: true, servedBy: nameOf(sick) });

    cluster.engine.inject(container, 'probe.recover', undefined);
    untilServed(cluster, 3);
    expect(sendRequests(cluster, 'http://web.default/', 60)).toContain(nameOf(sick));
  });

  test('stops reaching a pod as soon as its labels no longer match the selector', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(probedPods(2));
    cluster.create(webService({ selector: { app: 'web', track: 'stable' } }));
    cluster.until('the pods are ready', () => cluster.readyPods('app=web').length === 2);
    cluster.advance(3000);
    const [chosen, other] = cluster.readyPods('app=web') as [Pod, Pod];
    // Both pods are ready, but neither has the second label: without an endpoint, connections are refused.
    expect(sendRequests(cluster, 'http://web.default/', 5)).toEqual(Array(5).fill('refused'));

    cluster.patch('pods', nameOf(chosen), { metadata: { labels: { track: 'stable' } } });
    cluster.until('it is served', () => cluster.sendRequest('http://web.default/').ok);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 20))).toEqual(new Set([nameOf(chosen)]));

    cluster.patch('pods', nameOf(other), { metadata: { labels: { track: 'stable' } } });
    cluster.patch('pods', nameOf(chosen), { metadata: { labels: { track: 'canary' } } });
    cluster.until('the Endpoints follow', () => addressesOf(cluster, 'web').join() === other.status?.podIP);
    cluster.advance(1500);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 20))).toEqual(new Set([nameOf(other)]));
  });

  test('goes to the port with the given name, whose number may differ between pods', () => {
    const cluster = startTestCluster({ nodes: 2 });
    const pod = (name: string, containerPort: number): Pod => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { app: 'web' } },
      spec: { containers: [{ name: 'server', image: 'example.com/server', ports: [{ name: 'http', containerPort }] }] },
    });
    cluster.create(pod('old', 8080));
    cluster.create(pod('new', 9090));
    cluster.create(webService({ ports: [{ name: 'www', port: 80, targetPort: 'http' }] }));
    untilServed(cluster, 2);

    const { subsets = [] } = cluster.get<Endpoints>('endpoints', 'web');
    expect(subsets.map(({ ports }) => ports?.[0]?.port).toSorted()).toEqual([8080, 9090]);
    expect(new Set(sendRequests(cluster, 'http://web.default/', 30))).toEqual(new Set(['old', 'new']));
  });

  test('reaches every port of the Service by its own rule, and no other port', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(probedPods(1, { ports: [{ containerPort: 80 }, { containerPort: 9000 }] }));
    cluster.create(
      webService({
        ports: [
          { name: 'http', port: 80 },
          { name: 'admin', port: 81, targetPort: 9000 },
          { name: 'dead', port: 82, targetPort: 7000 },
        ],
      }),
    );
    untilServed(cluster, 1);

    expect(cluster.sendRequest('http://web.default:80/').ok).toBe(true);
    expect(cluster.sendRequest('http://web.default:81/').ok).toBe(true);
    // The pod does not listen on this port.
    expect(cluster.sendRequest('http://web.default:82/').failure).toBe('refused');
    // No rule has this port, and no machine has the address: the packets are lost.
    expect(cluster.sendRequest('http://web.default:9000/').ok).toBe(false);
  });

  test('from a pod to its own Service reaches any of the pods', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(probedPods(1));
    cluster.create(webService());
    const [pod] = untilServed(cluster, 1) as [Pod];

    expect(cluster.exec(nameOf(pod), ['wget', '-qO-', 'http://web/']).exitCode).toBe(0);
  });

  test('reaches unready pods when the Service publishes them', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(probedPods(1, { readinessProbe: { httpGet: { path: '/', port: 7000 } } }));
    cluster.create(webService());
    cluster.create(webService({ publishNotReadyAddresses: true }, { name: 'eager' }));
    cluster.until('the pod runs', () => cluster.pods('app=web')[0]?.status?.phase === 'Running');
    cluster.until('it is published', () => addressesOf(cluster, 'eager').length === 1);
    cluster.advance(2000);

    expect(cluster.sendRequest('http://eager.default/').ok).toBe(true);
    expect(cluster.sendRequest('http://web.default/').failure).toBe('refused');
  });

  test('is not lost while pods end, when a preStop hook keeps their ports open until the proxies have changed', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(probedPods(3, { lifecycle: { preStop: { exec: { command: ['sleep', '5'] } } } }));
    cluster.create(webService());
    const pods = untilServed(cluster, 3);

    cluster.traffic('clients', { target: 'http://web.default/', ratePerSecond: 50 });
    for (const pod of pods) {
      cluster.advance(1000);
      cluster.delete('pods', nameOf(pod));
      // An ending pod leaves the Endpoints immediately, long before its hook ends.
      const { podIP = '' } = pod.status ?? {};
      cluster.until('it is out', () => !addressesOf(cluster, 'web').includes(podIP), { withinMs: 1000 });
      expect(cluster.find('pods', nameOf(pod))).toBeDefined();
      cluster.until('it is gone', () => cluster.find('pods', nameOf(pod)) === undefined);
      untilServed(cluster, 3);
    }

    const { seconds, byServer } = cluster.trafficReport('clients');
    expect(seconds.reduce((sum, { failed }) => sum + failed, 0)).toBe(0);
    expect(Object.keys(byServer)).toHaveLength(6);
  });
});

describe('a NodePort', () => {
  test('answers on every node, wherever the pods are', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(probedPods(1));
    cluster.create(webService({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] }));
    const [pod] = untilServed(cluster, 1) as [Pod];

    for (const node of ['node-1', 'node-2', 'node-3']) {
      expect(cluster.sendRequest(`http://${node}:30080/`)).toMatchObject({ ok: true, servedBy: nameOf(pod) });
      expect(cluster.sendRequest(`http://${node}:30081/`)).toMatchObject({ ok: false, failure: 'refused' });
    }
  });

  test('answers only on nodes with a pod when the external traffic policy is Local', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(probedPods(1));
    cluster.create(
      webService({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }], externalTrafficPolicy: 'Local' }),
    );
    const [pod] = untilServed(cluster, 1) as [Pod];

    for (const node of ['node-1', 'node-2', 'node-3']) {
      const expected = node === pod.spec.nodeName ? { ok: true } : { ok: false, failure: 'timeout' };
      expect(cluster.sendRequest(`http://${node}:30080/`)).toMatchObject(expected);
      // Inside the cluster, every node still forwards the traffic.
      expect(cluster.sendRequest('http://web.default/', node)).toMatchObject({ ok: true });
    }
  });
});

describe('a Service that keeps its traffic close', () => {
  test('sends clients inside the cluster only to pods of their node with the internal traffic policy Local', () => {
    const cluster = startTestCluster({ nodes: 3 });
    cluster.create(probedPods(2));
    cluster.create(webService({ internalTrafficPolicy: 'Local' }));
    const pods = new Map(untilServed(cluster, 2).map((pod) => [pod.spec.nodeName, nameOf(pod)]));

    for (const node of ['node-1', 'node-2', 'node-3']) {
      const pod = pods.get(node);
      const expected = pod === undefined ? { ok: false, failure: 'timeout' } : { ok: true, servedBy: pod };
      expect(cluster.sendRequest('http://web.default/', node)).toMatchObject(expected);
    }
  });

  test.each([
    ['PreferSameZone', 2],
    ['PreferSameNode', 1],
  ])(
    'prefers near pods with the traffic distribution %s, and uses the others when there is none',
    (distribution, near) => {
      const cluster = startTestCluster({ nodes: [{ count: 4, zones: ['a', 'b'] }] });
      cluster.create(probedPods(4));
      cluster.create(webService({ trafficDistribution: distribution }));
      const pods = untilServed(cluster, 4);
      const servers = () => new Set(sendRequests(cluster, 'http://web.default/', 40, 'node-1'));
      expect(servers().size).toBe(near);
      const own = pods.find(({ spec }) => spec.nodeName === 'node-1') as Pod;
      expect([...servers()]).toContain(nameOf(own));

      // Without any pod in its zone, the node uses all others.
      for (const node of ['node-1', 'node-3']) cluster.patch('nodes', node, { spec: { unschedulable: true } });
      for (const { metadata, spec } of pods)
        if (spec.nodeName === 'node-1' || spec.nodeName === 'node-3') cluster.delete('pods', metadata.name);
      untilServed(cluster, 4);
      cluster.advance(35_000);
      expect(servers().size).toBe(4);
    },
  );
});

describe('a kube-proxy that dies', () => {
  test('leaves its rules in force, and applies the missed changes after its restart', () => {
    const cluster = startTestCluster({ nodes: 2 });
    cluster.create(probedPods(1));
    cluster.create(webService());
    const [first] = untilServed(cluster, 1) as [Pod];

    cluster.engine.crash('c.node.node-1.kube-proxy');
    expect(cluster.sendRequest('http://web.default/', 'node-1')).toMatchObject({ ok: true, servedBy: nameOf(first) });

    cluster.delete('pods', nameOf(first));
    const [second] = untilServed(cluster, 1) as [Pod];
    cluster.until('the first is gone', () => cluster.find('pods', nameOf(first)) === undefined);
    expect(cluster.sendRequest('http://web.default/', 'node-2')).toMatchObject({ ok: true, servedBy: nameOf(second) });
    expect(cluster.sendRequest('http://web.default/', 'node-1').ok).toBe(false);

    cluster.engine.restart('c.node.node-1.kube-proxy');
    cluster.until('it has caught up', () => cluster.sendRequest('http://web.default/', 'node-1').ok, {
      withinMs: 10_000,
    });
    expect(cluster.sendRequest('http://web.default/', 'node-1').servedBy).toBe(nameOf(second));
  });
});
