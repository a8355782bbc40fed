/**
 * Goal: DNS servers in pods answer, and fail, as CoreDNS does.
 *
 * Method: A user applies the manifests of kubeadm. Pods look names up for each request that they get, while the servers,
 * their API and their rights come and go.
 */

import { describe, expect, test } from 'vitest';
import { coreDnsManifests } from '../../cluster/manifests/core-dns.ts';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../test-cluster.ts';
import { addressOf, idlePod, probedPods, untilServed, webService } from '../web.ts';

const labels = 'k8s-app=kube-dns';
const deployment = 'kube-system/coredns';

interface DnsOptions extends TestClusterOptions {
  /** Changes the objects, or leaves them out. */
  change?: (object: KubernetesObject) => KubernetesObject | undefined;
}

/** Starts a cluster whose names come from pods, with the Service `web` and a pod `near` to ask from. */
function startWithDns({ change = (object) => object, ...options }: DnsOptions = {}): TestCluster {
  const cluster = startTestCluster({ nodes: 2, ...options });
  for (const { object } of coreDnsManifests('cluster.local')) {
    const changed = change(object);
    if (changed !== undefined) cluster.create(changed);
  }
  cluster.create(probedPods(1));
  cluster.create(webService());
  cluster.create(idlePod({ name: 'near' }));
  untilServed(cluster, 1);
  cluster.until('the shell runs', () => cluster.get<Pod>('pods', 'near').status?.phase === 'Running');
  return cluster;
}

function untilReady(cluster: TestCluster, count: number): Pod[] {
  cluster.until(`${count} DNS pods are ready`, () => cluster.readyPods(labels).length === count);
  cluster.advance(2000);
  return cluster.readyPods(labels);
}

/** Starts servers that look a name up for each request, and requests to them. Their clients know the address. */
function startAsking(cluster: TestCluster, count: number, ratePerSecond: number, program: ContainerProgram): void {
  const annotations = { 'troupe/workload': JSON.stringify({ startupMs: 100, ...program }) };
  const containers = [{ name: 'server', image: 'httpd:2.4', ports: [{ containerPort: 80 }] }];
  for (let i = 0; i < count; i++)
    cluster.create(idlePod({ name: `asking-${i}`, labels: { app: 'asking' }, annotations }, { containers }));
  const { spec } = cluster.create(webService({ selector: { app: 'asking' } }, { name: 'asking' }));
  cluster.until('they run', () => cluster.readyPods('app=asking').length === count);
  cluster.advance(2000);
  const client = { like: 'python-requests', timeout: '20s' } as const;
  cluster.traffic('users', { target: `http://${spec.clusterIP}/`, client, ratePerSecond, steady: true });
  // Until then the nodes have learnt the routes to each other.
  cluster.advance(5000);
}

const asksWeb: ContainerProgram = {
  dependencies: [{ target: 'web:80', timeoutMs: 2000, client: 'python-requests' }],
};

/** Returns the part of the requests that were answered, of those sent in a period. */
function answeredPart(cluster: TestCluster, fromMs: number, untilMs: number): number {
  const seconds = cluster.trafficReport('users').seconds.filter(({ at }) => at >= fromMs && at < untilMs);
  const ok = seconds.reduce((sum, second) => sum + second.ok, 0);
  return ok / seconds.reduce((sum, second) => sum + second.ok + second.failed, 0);
}

const lookUp = (cluster: TestCluster, ...args: string[]) => cluster.exec('near', ['nslookup', ...args]);
const finds = (cluster: TestCluster, name = 'web') => lookUp(cluster, name).output.includes('Name:');

describe('CoreDNS in pods', () => {
  test('answers in place of the built-in servers, also for clients outside, until its Service is deleted', () => {
    const cluster = startWithDns();
    const pods = untilReady(cluster, 2);
    cluster.engine.crash('c.master.dns.0');
    expect(cluster.sendRequest('http://web.default/').ok).toBe(true);
    cluster.engine.crash('c.master.dns.1');

    expect(lookUp(cluster, 'web').output).toMatch(
      /Server:\s+10\.96\.0\.10\n.*Name:\s+web\.default\.svc\.cluster\.local/s,
    );
    expect(finds(cluster, 'api.example.com')).toBe(true);
    expect(lookUp(cluster, 'nobody').output).toContain('NXDOMAIN');
    for (const pod of pods) expect(lookUp(cluster, 'web', addressOf(pod)).output).toContain('Name:');

    cluster.scale('deployments.apps', deployment, 0);
    cluster.until('no server is left', () => cluster.pods(labels).length === 0);
    cluster.advance(2000);
    expect(lookUp(cluster, 'web').output).toContain('no servers could be reached');
    cluster.engine.restart('c.master.dns.0');
    cluster.delete('services', 'kube-system/kube-dns');
    cluster.until('the built-in server answers', () => finds(cluster), { withinMs: 10_000 });
  });

  test('goes on with what it has read when the API is away, but knows no Service after a restart', () => {
    const cluster = startWithDns();
    const pods = untilReady(cluster, 2);
    startAsking(cluster, 1, 10, asksWeb);
    const outageAt = cluster.engine.now();
    cluster.engine.crash('c.master.apiserver.0');
    cluster.advance(60_000);
    const restartAt = cluster.engine.now();
    for (const { metadata, spec } of pods)
      cluster.engine.crash(`c.node.${spec.nodeName}.pod.${metadata.uid}.container.coredns`);
    cluster.advance(60_000);
    const endAt = cluster.engine.now();
    cluster.engine.restart('c.master.apiserver.0');
    cluster.until('names are found again', () => cluster.readyNodes().length === 2 && finds(cluster));
    cluster.advance(20_000);

    expect(answeredPart(cluster, outageAt, restartAt - 1000)).toBe(1);
    expect(answeredPart(cluster, restartAt + 3000, endAt - 1000)).toBe(0);
  });

  test('forgets the names of the cluster only if its records expire, and only while the API is away', () => {
    const images = [{ image: 'registry.k8s.io/coredns/coredns', workload: { dnsServer: { expireMs: 30_000 } } }];
    const cluster = startWithDns({ images });
    untilReady(cluster, 2);
    startAsking(cluster, 1, 2, asksWeb);
    const startAt = cluster.engine.now();
    cluster.advance(60_000);
    const outageAt = cluster.engine.now();
    cluster.engine.crash('c.master.apiserver.0');
    cluster.advance(60_000);
    cluster.engine.restart('c.master.apiserver.0');
    cluster.advance(40_000);

    expect(answeredPart(cluster, startAt, outageAt + 28_000)).toBe(1);
    expect(answeredPart(cluster, outageAt + 42_000, outageAt + 58_000)).toBe(0);
    expect(answeredPart(cluster, outageAt + 85_000, outageAt + 98_000)).toBe(1);
  });

  test('needs as much memory for a query as its image says', () => {
    const dnsServer = { memoryBytesPerQuery: 100_000_000 };
    const cluster = startWithDns({ images: [{ image: 'registry.k8s.io/coredns/coredns', workload: { dnsServer } }] });
    untilReady(cluster, 2);
    startAsking(cluster, 1, 2, asksWeb);
    const statuses = cluster.pods(labels).flatMap(({ status }) => status?.containerStatuses ?? []);
    expect(statuses.map(({ lastState }) => lastState?.terminated?.reason)).toContain('OOMKilled');
  });

  test('is killed when more queries wait for other servers than its memory can hold', () => {
    const slow = { image: 'registry.k8s.io/coredns/coredns', workload: { dnsServer: { forwardLatencyMs: 1900 } } };
    const run = (memory: string) => {
      const cluster = startWithDns({
        images: [slow],
        change: (object) => {
          const text = JSON.stringify(object).replace(/cache 30 \{[^}]*\}/, '');
          const limited = text.replace('"memory":"170Mi"', `"memory":"${memory}"`);
          return JSON.parse(limited.replace('"memory":"70Mi"', '"memory":"20Mi"')) as KubernetesObject;
        },
      });
      untilReady(cluster, 2);
      // The server goes on with look-ups that nobody waits for any more.
      const names = Array.from({ length: 40 }, (_, i) => `api-${i}.example.com:80`);
      startAsking(cluster, 2, 20, {
        dependencies: names.map((target) => ({ target, required: false, timeoutMs: 10 })),
      });
      cluster.advance(20_000);
      const statuses = cluster.pods(labels).flatMap(({ status }) => status?.containerStatuses ?? []);
      return statuses.flatMap(({ lastState }) => lastState?.terminated?.reason ?? []);
    };
    expect(run('24Mi')).toContain('OOMKilled');
    expect(run('170Mi')).toEqual([]);
  });

  test('is not ready without the right to read Services', () => {
    const cluster = startWithDns({ change: (object) => (object.kind === 'ClusterRoleBinding' ? undefined : object) });
    cluster.until(
      'both run',
      () => cluster.pods(labels).filter(({ status }) => status?.phase === 'Running').length === 2,
    );
    cluster.advance(30_000);
    expect(cluster.readyPods(labels)).toEqual([]);
    expect(finds(cluster)).toBe(false);
  });

  test('does not start with an error in its Corefile', () => {
    const cluster = startWithDns({
      change: (object) => JSON.parse(JSON.stringify(object).replace('loadbalance', 'loadbalancer')) as KubernetesObject,
    });
    cluster.until('the kubelet waits before it starts it again', () =>
      cluster.pods(labels).some(({ status }) => (status?.containerStatuses?.[0]?.restartCount ?? 0) > 1),
    );
    expect(cluster.readyPods(labels)).toEqual([]);
  });
});

describe('a program that asks from one port', () => {
  const lostPart = (behaviours: readonly string[]) => {
    const cluster = startWithDns({ settings: { 'kube-proxy': { 'old-behaviours': behaviours } } });
    untilReady(cluster, 2);
    startAsking(cluster, 8, 20, { ...asksWeb, keepsDnsPort: true });
    cluster.advance(10_000);
    cluster.scale('deployments.apps', deployment, 1);
    cluster.advance(60_000);
    const now = cluster.engine.now();
    return 1 - answeredPart(cluster, now - 30_000, now - 20_000);
  };

  test('is sent to another DNS pod when its own is gone', () => {
    expect(lostPart([])).toBe(0);
  });

  test('goes on to ask the pod that is gone if kube-proxy forgets to delete its entry, as before 1.32', () => {
    expect(lostPart(['kubernetes#125467'])).toBeGreaterThan(0.1);
  });
});
