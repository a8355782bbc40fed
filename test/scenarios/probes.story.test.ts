/**
 * Goal: startup probes delay the other probes, readiness probes control traffic, and liveness probes cause restarts, on
 * time.
 *
 * Method: programs behind a Service fail their probes, hang, or never become ready.
 */

import { describe, expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { ContainerHang } from '../../protocol/messages/container.ts';
import type { EndpointSlice, Endpoints, Pod, Service } from '../../protocol/objects.ts';
import { containerAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

/** Starts a cluster with a pod that has these probes; its program behaves as `workload` says and listens on port 80. */
function startClusterWith(workload: ContainerProgram, probes: object, graceSeconds = 2, spec = {}): TestCluster {
  const cluster = startTestCluster({ nodes: 1, images: [{ image: 'example.com/app', workload }] });
  const ports = [{ containerPort: 80 }];
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'app', labels: { app: 'app' } },
    spec: {
      ...spec,
      terminationGracePeriodSeconds: graceSeconds,
      containers: [{ name: 'main', image: 'example.com/app:1', ports, ...probes }],
    },
  };
  const service: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'app' },
    spec: { selector: { app: 'app' }, ports: [{ port: 80 }] },
  };
  cluster.create(service);
  cluster.create(pod);
  return cluster;
}

const current = (cluster: TestCluster): Pod => cluster.get<Pod>('pods', 'app');
const restarts = (cluster: TestCluster): number => summarizePod(current(cluster)).restarts;
const isReady = (cluster: TestCluster): boolean => cluster.readyPods().length === 1;
const isServed = (cluster: TestCluster): boolean =>
  cluster.get<Endpoints>('endpoints', 'app').subsets?.[0]?.addresses !== undefined;
const condition = (cluster: TestCluster, type: string) =>
  current(cluster).status?.conditions?.find((one) => one.type === type);
const programOf = (cluster: TestCluster): string =>
  containerAddress('c', 'node-1', current(cluster).metadata.uid ?? '', 'main');

/** Records when the program starts and ends, in s since its first start. */
function recordStartsAndEnds(cluster: TestCluster): { starts: readonly number[]; ends: readonly number[] } {
  const starts: number[] = [];
  const ends: number[] = [];
  let first = 0;
  cluster.engine.record({
    spawned: ({ address }, atMs) => {
      if (!address.endsWith('.container.main')) return;
      if (starts.length === 0) first = atMs;
      starts.push((atMs - first) / 1000);
    },
    ended: ({ address }, atMs) => {
      if (address.endsWith('.container.main')) ends.push((atMs - first) / 1000);
    },
  });
  return { starts, ends };
}

describe('a readiness probe', () => {
  const httpGet = { path: '/ready', port: 80 };

  test('that fails removes the pod from its Services until it passes again, and restarts nothing', () => {
    const cluster = startClusterWith(
      { failProbes: [{ match: '/ready', fromMs: 30_000, untilMs: 60_000 }] },
      { readinessProbe: { httpGet, periodSeconds: 2, failureThreshold: 3 } },
    );
    cluster.until('it is served', () => isReady(cluster) && isServed(cluster));
    const startedAt = cluster.engine.now();

    cluster.until('it is ready no more', () => !isReady(cluster), { withinMs: 60_000 });
    // The pod was ready a second or two after its start. Three probes in a row fail from 30 s after the start.
    const lastedMs = cluster.engine.now() - startedAt;
    expect(lastedMs).toBeGreaterThan(30_000);
    expect(lastedMs).toBeLessThan(37_000);
    cluster.until('it is out', () => !isServed(cluster), { withinMs: 1000 });
    expect(summarizePod(current(cluster))).toMatchObject({ status: 'Running', ready: 0, total: 1 });
    for (const type of ['Ready', 'ContainersReady']) {
      expect(condition(cluster, type)).toMatchObject({
        status: 'False',
        reason: 'ContainersNotReady',
        message: 'containers with unready status: [main]',
      });
    }
    expect(cluster.events('app')).toContain(
      'Unhealthy: Readiness probe failed: HTTP probe failed with statuscode: 500',
    );

    cluster.until('it is served again', () => isReady(cluster) && isServed(cluster), { withinMs: 60_000 });
    expect(cluster.engine.now() - startedAt).toBeLessThan(64_000);
    expect(restarts(cluster)).toBe(0);
  });

  test('does not run before its initial delay is over', () => {
    const cluster = startClusterWith({}, { readinessProbe: { httpGet, initialDelaySeconds: 40, periodSeconds: 5 } });
    const { starts } = recordStartsAndEnds(cluster);
    cluster.until('it runs', () => summarizePod(current(cluster)).status === 'Running' && starts.length === 1);
    const passed = cluster.until('it is ready', () => isReady(cluster));
    expect(passed).toBeGreaterThan(38_000);
    expect(passed).toBeLessThan(46_000);
  });
});

describe('a readiness probe of a pod that stops', () => {
  test('goes on, so that Services see that it no longer serves', () => {
    // If it ended with the first signal, the pod would count as serving until it is gone.
    const cluster = startClusterWith(
      { failProbes: [{ match: '/ready', fromMs: 30_000 }] },
      {
        readinessProbe: { httpGet: { path: '/ready', port: 80 }, periodSeconds: 2, failureThreshold: 1 },
        lifecycle: { preStop: { sleep: { seconds: 50 } } },
      },
      60,
    );
    const serving = () =>
      cluster.list<EndpointSlice>('endpointslices.discovery.k8s.io')[0]?.endpoints?.[0]?.conditions?.serving;
    cluster.until('it is served', () => isReady(cluster) && serving() === true);
    cluster.delete('pods', 'app');
    cluster.advance(5000);
    expect(serving()).toBe(true);
    cluster.until('it is ready no more', () => condition(cluster, 'Ready')?.status === 'False', { withinMs: 35_000 });
    cluster.advance(1000);
    expect(serving()).toBe(false);
    expect(current(cluster).status?.containerStatuses?.[0]?.state?.running).toBeDefined();
  });
});

describe('a liveness probe', () => {
  const livenessProbe = { httpGet: { path: '/alive', port: 80 }, periodSeconds: 5, failureThreshold: 3 };

  test('that fails three times causes a restart of the container', () => {
    const cluster = startClusterWith({ failProbes: [{ match: '/alive', fromMs: 30_000 }] }, { livenessProbe });
    const { starts, ends } = recordStartsAndEnds(cluster);
    cluster.until('it was restarted', () => restarts(cluster) === 1);

    // The third failure in a row comes 10 to 15 s after the first possible one.
    expect(ends[0]).toBeGreaterThan(40);
    expect(ends[0]).toBeLessThan(46);
    expect((starts[1] ?? 0) - (ends[0] ?? 0)).toBeLessThan(1);
    expect(cluster.events('app')).toContain('Unhealthy: Liveness probe failed: HTTP probe failed with statuscode: 500');
    expect(cluster.events('app')).toContain('Killing: Container main failed liveness probe, will be restarted');
  });

  test('that never passes leads to CrashLoopBackOff only once the back-off is longer than a run', () => {
    const cluster = startClusterWith({ failProbes: [{ match: '/alive' }] }, { livenessProbe });
    const { starts, ends } = recordStartsAndEnds(cluster);
    cluster.until('it waits', () => summarizePod(current(cluster)).status === 'CrashLoopBackOff');
    cluster.until('it was restarted four times', () => starts.length === 5, { withinMs: 300_000 });

    // A run takes 15 s. The back-off is 10 s after the second restart, and 20 s after the third.
    expect([1, 2, 3, 4].map((i) => Math.round((starts[i] ?? 0) - (ends[i - 1] ?? 0)))).toEqual([0, 0, 0, 20]);
  });

  test('restarts a program that ends well on SIGTERM, also under OnFailure', () => {
    const spec = { restartPolicy: 'OnFailure' } as const;
    const cluster = startClusterWith({ failProbes: [{ match: '/alive' }] }, { livenessProbe }, 2, spec);
    cluster.until('it was restarted', () => restarts(cluster) === 1);

    expect(current(cluster).status?.containerStatuses?.[0]?.lastState?.terminated?.exitCode).toBe(0);
  });

  test('kills a program that hangs, which answers neither probes nor SIGTERM', () => {
    const cluster = startClusterWith({}, { livenessProbe });
    const { ends } = recordStartsAndEnds(cluster);
    cluster.until('it is served', () => isReady(cluster) && isServed(cluster));
    cluster.advance(10_000);

    cluster.engine.inject<ContainerHang>(programOf(cluster), 'container.hang', undefined);
    expect(cluster.sendRequest('http://app.default/').ok).toBe(false);
    cluster.until('it was restarted', () => restarts(cluster) === 1);

    expect(ends).toHaveLength(1);
    expect(current(cluster).status?.containerStatuses?.[0]?.lastState?.terminated?.exitCode).toBe(137);
    const { podIP } = current(cluster).status ?? {};
    expect(cluster.events('app')).toContain(
      `Unhealthy: Liveness probe failed: Get "http://${podIP}:80/alive": context deadline exceeded ` +
        '(Client.Timeout exceeded while awaiting headers)',
    );
    cluster.until('it serves again', () => cluster.sendRequest('http://app.default/').ok);
  });
});

describe('a startup probe', () => {
  const startupProbe = { tcpSocket: { port: 80 }, periodSeconds: 5, failureThreshold: 12 };
  const livenessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 1 };

  test('delays the other probes until a slow program has started', () => {
    const cluster = startClusterWith({ startupMs: 40_000 }, { startupProbe, livenessProbe });
    const passed = cluster.until('it is ready', () => isReady(cluster));

    expect(passed).toBeGreaterThan(40_000);
    expect(passed).toBeLessThan(55_000);
    expect(restarts(cluster)).toBe(0);
    expect(current(cluster).status?.containerStatuses?.[0]?.started).toBe(true);
    expect(cluster.events('app').some((event) => event.startsWith('Unhealthy: Liveness'))).toBe(false);
  });

  test('kills a program that does not start in time', () => {
    const cluster = startClusterWith({ startupMs: 90_000 }, { startupProbe, livenessProbe });
    const { ends } = recordStartsAndEnds(cluster);
    cluster.until('it was restarted', () => restarts(cluster) === 1);

    // Twelve probes, one every 5 s.
    expect(ends[0]).toBeGreaterThan(55);
    expect(ends[0]).toBeLessThan(66);
    expect(current(cluster).status?.containerStatuses?.[0]).toMatchObject({ started: false, ready: false });
    expect(cluster.events('app')).toContain('Killing: Container main failed startup probe, will be restarted');
  });
});
