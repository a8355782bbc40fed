/**
 * Goal: ingress proxies follow endpoints, time out, retry, limit and shut down as each product does.
 *
 * Method: a proxy stands before Services whose pods are slow, broken or go away, and visitors count what they get.
 */

import { describe, expect, test } from 'vitest';
import type { ContainerProgram, IngressControllerName } from '../../protocol/container-program.ts';
import type { TrafficInput } from '../../protocol/messages/traffic.ts';
import type { Pod } from '../../protocol/objects.ts';
import { ingressTo, startProxy } from '../ingress.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webService } from '../web.ts';

const broken: ContainerProgram = { errorRate: 1 };
/** Each request takes 70 s. */
const slow: ContainerProgram = { cpuMsPerRequest: 70_000 };

/** Starts the Service `app` with a pod for each program: `app-0`, `app-1`, … */
function startApp(cluster: TestCluster, app: string, programs: readonly ContainerProgram[], preStopSeconds = 0): void {
  const lifecycle = preStopSeconds === 0 ? {} : { preStop: { sleep: { seconds: preStopSeconds } } };
  const containers = [{ name: 'app', image: 'registry.example/app', ports: [{ containerPort: 80 }], lifecycle }];
  for (const [i, program] of programs.entries()) {
    const metadata = {
      name: `${app}-${i}`,
      labels: { app },
      annotations: { 'troupe/workload': JSON.stringify(program) },
    };
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } } as Pod);
  }
  cluster.create(webService({ selector: { app } }, { name: app }));
  cluster.until('its pods are ready', () => cluster.readyPods(`app=${app}`).length === programs.length);
}

interface Site {
  readonly pods?: readonly ContainerProgram[];
  readonly preStopSeconds?: number;
  readonly annotations?: Record<string, string>;
  readonly config?: Record<string, string>;
  readonly args?: readonly string[];
}

/** Starts a proxy before the Service `web`. */
function startSite(
  product: IngressControllerName,
  { pods = [{}], preStopSeconds, annotations, config, args = [] }: Site = {},
) {
  const cluster = startTestCluster({ nodes: 1 });
  startApp(cluster, 'web', pods, preStopSeconds);
  cluster.create(ingressTo('web', product, annotations));
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'proxy' }, data: config };
  if (config !== undefined) cluster.create(configMap);
  const target = startProxy(cluster, product, {
    args: config ? [...args, '--configmap=$(POD_NAMESPACE)/proxy'] : [...args],
  });
  let count = 0;
  /** Sends requests at even intervals for some seconds. Returns how many succeed and fail. */
  const visit = (seconds: number, input: Partial<TrafficInput> = {}) => {
    const name = `visitors-${count++}`;
    const endAt = cluster.engine.now() + seconds * 1000;
    cluster.traffic(name, { target, steady: true, timeoutMs: 300_000, client: 'python-requests', endAt, ...input });
    cluster.advance(seconds * 1000);
    cluster.until('all are answered', () => cluster.trafficReport(name).inFlight === 0, {
      withinMs: 300_000,
      everyMs: 2000,
    });
    const sum = (field: 'ok' | 'failed') =>
      cluster.trafficReport(name).seconds.reduce((all, one) => all + one[field], 0);
    return { ok: sum('ok'), failed: sum('failed') };
  };
  const isAnswered = () => visit(1.5, { ratePerSecond: 1 }).failed === 0;
  return { cluster, target, visit, isAnswered };
}

describe('pods that go away', () => {
  const five = [{}, {}, {}, {}, {}];
  test.each([
    [0, true],
    [5, false],
  ])('behind ingress-nginx with a preStop sleep of %i s cost requests: %s', (preStopSeconds, isCostly) => {
    const { cluster, visit } = startSite('nginx', { pods: five, preStopSeconds });
    // The first change uses up the sync, so that the others wait for 3.3 s.
    for (const i of [0, 1, 2, 3]) {
      cluster.delete('pods', `web-${i}`);
      cluster.advance(100);
    }
    // nginx waits 5 s for a pod that is gone, and only then tries another.
    expect(visit(5, { timeoutMs: 4000 }).failed > 5).toBe(isCostly);
    expect(visit(2).failed).toBe(0);
  });

  test('Traefik takes over one change at once, and the next after its throttle', () => {
    const { cluster, visit } = startSite('traefik', { pods: five, args: ['--providers.providersThrottleDuration=4s'] });
    cluster.delete('pods', 'web-0');
    cluster.advance(100);
    expect(visit(1).failed).toBe(0);
    cluster.delete('pods', 'web-1');
    expect(visit(2).failed).toBeGreaterThanOrEqual(4);
    cluster.advance(1000);
    expect(visit(1).failed).toBe(0);
  });

  test.each(['nginx', 'traefik'] as const)(
    '%s sends nothing to a terminating pod, even if it is the last',
    (product) => {
      const { cluster, visit } = startSite(product, { preStopSeconds: 25 });
      cluster.delete('pods', 'web-0');
      cluster.advance(2000);
      expect(visit(2).ok).toBe(0);
    },
  );
});

describe('an answer after 70 s', () => {
  const once = { 'proxy-next-upstream': 'off' };
  test.each<[string, IngressControllerName, Site, boolean]>([
    ['is too late for ingress-nginx', 'nginx', { annotations: once }, false],
    ['arrives if its ConfigMap allows it', 'nginx', { config: { 'proxy-read-timeout': '600' } }, true],
    [
      'is too late if the Ingress allows less than the ConfigMap',
      'nginx',
      { config: { 'proxy-read-timeout': '600' }, annotations: { ...once, 'proxy-read-timeout': '5' } },
      false,
    ],
    ['arrives through Traefik', 'traefik', {}, true],
    [
      'is too late if a flag of Traefik says so',
      'traefik',
      { args: ['--serversTransport.forwardingTimeouts.responseHeaderTimeout=5'] },
      false,
    ],
    ['is too late for Contour', 'contour', {}, false],
  ])('%s', (_, product, site, arrives) => {
    expect(startSite(product, { ...site, pods: [slow] }).isAnswered()).toBe(arrives);
  });
});

describe('ingress-nginx', () => {
  test('tries another pod after a 500 when it is told to, but not for a POST', () => {
    const { cluster, visit } = startSite('nginx', { pods: [{}, broken], config: {} });
    expect(visit(2).failed).toBeGreaterThan(5);
    cluster.patch('configmaps', 'proxy', { data: { 'proxy-next-upstream': 'error timeout http_500' } });
    cluster.advance(100);
    expect(visit(2).failed).toBe(0);
    expect(visit(2, { method: 'POST' }).failed).toBeGreaterThan(5);
  });

  test('gives a canary its share, whatever its name and age, and none while it has no pods', () => {
    const { cluster, visit } = startSite('nginx');
    startApp(cluster, 'canary', [broken]);
    cluster.create(ingressTo('canary', 'nginx', { canary: 'true', 'canary-weight': '20' }));
    // Now the canary is the older one.
    cluster.delete('ingresses.networking.k8s.io', 'web');
    cluster.advance(8000);
    expect(visit(1).ok).toBe(0);
    cluster.create(ingressTo('web', 'nginx'));
    const { failed } = visit(5, { ratePerSecond: 100 });
    expect(Math.abs(failed - 100)).toBeLessThan(30);
    cluster.delete('pods', 'canary-0');
    cluster.advance(5000);
    expect(visit(5).failed).toBe(0);
  });

  test('limits the rate of each client after a burst', () => {
    const { visit } = startSite('nginx', { annotations: { 'limit-rps': '2' } });
    // Five times the limit and one more at once, and then two a second.
    expect(visit(5, { ratePerSecond: 20, client: 'python-requests' }).ok).toBe(20);
    expect(visit(5, { ratePerSecond: 20, clients: 10 }).failed).toBe(0);
  });
});

describe('after SIGTERM', () => {
  test.each<[IngressControllerName, string]>([
    ['nginx', '--shutdown-grace-period=10'],
    ['traefik', '--entryPoints.web.transport.lifeCycle.requestAcceptGraceTimeout=10s'],
  ])('%s accepts requests as long as %s says', (product, flag) => {
    const { cluster, visit } = startSite(product, { args: [flag] });
    cluster.delete('pods', 'proxy');
    expect(visit(9).failed).toBe(0);
    cluster.advance(1500);
    expect(visit(1).ok).toBe(0);
  });

  test.each<[IngressControllerName, number]>([
    ['nginx', 1],
    ['traefik', 0],
  ])('%s answers %i request that needs 20 s more', (product, answered) => {
    const { cluster, target } = startSite(product, { pods: [{ cpuMsPerRequest: 22_000 }] });
    cluster.traffic('one', {
      target,
      ratePerSecond: 1,
      steady: true,
      timeoutMs: 60_000,
      endAt: cluster.engine.now() + 500,
    });
    cluster.advance(2000);
    cluster.delete('pods', 'proxy');
    cluster.advance(40_000);
    expect(cluster.trafficReport('one').byServer['web-0'] ?? 0).toBe(answered);
  });
});
