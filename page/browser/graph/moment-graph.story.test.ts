/** The graph of real runs: its calls, and where it says that requests fail at any second. */

import { describe, expect, test } from 'vitest';
import type { Engine } from '../../../engine/engine.ts';
import { runOnce } from '../../../lab/runs/trial/run-once.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import { images, smallStory, workload } from '../../../story/testing/small-stories.ts';
import { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { RunTrack } from '../../snapshot/run-track.ts';
import { RunWatcher } from '../../watch/run-watcher.ts';
import { describeCluster } from '../headline/cluster-sentence.ts';
import { linksOf } from './call-traffic.ts';
import { graphAt, type MomentGraph } from './moment-graph.ts';

/** Plays a story. Returns the graph and the headline of each second. */
function watch(story: object) {
  const snapshot = new ClusterSnapshot();
  const track = new RunTrack();
  const seconds: (MomentGraph & { headline: string })[] = [];
  const observer = {
    begin: (engine: Engine) =>
      new RunWatcher({ epochMs: engine.epochMs, graceMs: 50_000, evictionMs: 300_000 }, (change) => {
        snapshot.apply(change);
        track.apply(change);
        if (change.messages === undefined) return;
        const headline = describeCluster(snapshot, change.atMs);
        seconds[change.atMs / 1000] = { ...graphAt(linksOf(track.calls), snapshot, change.atMs), headline };
      }),
  };
  const { outcome, error } = runOnce(smallStory(story), silentReporter, { isWatched: false, observers: [observer] });
  if (outcome === undefined || outcome.stop !== undefined) throw error ?? new Error(outcome?.stop?.what);
  return { seconds, track, outcome };
}

function edgesOf({ edges }: MomentGraph): string[] {
  return edges.map(({ from, to, state }) => `${from} > ${to} ${state}`.replaceAll('default/', '')).sort();
}

/** Visitors call web, web calls cart, and cart calls db. */
function shop(steps: readonly object[], { toDb = {}, db = {}, ...rest }: Record<string, unknown> = {}) {
  const web = { dependencies: [{ target: 'cart:80' }] };
  const cart = { dependencies: [{ target: 'db:80', ...(toDb as object) }] };
  return {
    cluster: { nodes: 3, images: images({ web, cart, db: db as object }) },
    manifests: ['web', 'cart', 'db'].flatMap((name) => workload(name)),
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '3/s', from: '12s' }],
    story: steps,
    end: '45s',
    ...rest,
  };
}

const scaleDb = (at: string, replicas: number) => ({ at, scale: { 'deployment/db': replicas } });

test('a failure goes from its cause to the clients, and ends when the cause does', () => {
  const { seconds, track, outcome } = watch(shop([scaleDb('20s', 0), scaleDb('35s', 1)], { end: '60s' }));
  expect(edgesOf(seconds[19]!)).toEqual(['cart > db well', 'visitors > web well', 'web > cart well']);
  const during = seconds[34]!;
  expect(edgesOf(during)).toEqual(['cart > db failing', 'visitors > web failing', 'web > cart failing']);
  expect(during.nodes.map(({ name, state, pods, note }) => [name, state, pods?.length, note])).toEqual([
    ['Clients', 'failing', undefined, 'all fail'],
    ['cart', 'failing', 1, 'all fail'],
    ['db', 'failing', 0, 'down'],
    ['web', 'failing', 1, 'all fail'],
  ]);
  expect(during.starts).toMatchObject([
    { name: 'db', text: 'It has no ready endpoint (there is no pod with the labels app=db)' },
  ]);
  expect(during.headline).toBe('Every request fails, and db has no ready pod');
  expect(seconds[59]!.summary).toBe('All calls are answered.');
  // The timeline has each request of a visitor once, not again for each call behind it.
  expect(track.parts.reduce((sum, [, failed]) => sum + failed, 0)).toBe(outcome.traffic[0]!.measured.failed);
});

describe('the graph names the last Service that failing calls reach', () => {
  const hang = { at: '20s', hang: { pod: { matching: 'app=db' } }, for: '12s' };
  test.each([
    ['when the node of the database dies', shop([{ at: '20s', crash: { node: { most: 'app=db' } } }])],
    ['when it hangs, and its caller waits longer than clients', shop([hang], { toDb: { timeoutMs: 30_000 } })],
    ['when a gRPC client backs off', shop([scaleDb('20s', 0)], { toDb: { client: 'grpc' }, end: '100s' })],
  ])('%s', (_, story) => {
    const { seconds } = watch(story);
    expect(seconds[31]!.starts).toMatchObject([{ name: 'db' }]);
  });

  test('when the database is only slow', () => {
    const traffic = [{ name: 'visitors', to: 'http://web/', rate: '3/s', from: '12s', timeout: '300ms' }];
    const { seconds } = watch(shop([], { db: { latencyMs: 400 }, toDb: { timeoutMs: 30_000 }, traffic }));
    expect(seconds[40]!.starts[0]!.text).toMatch(/its calls to (cart|db) take up to \d/);
  });

  test('when DNS is down', () => {
    const { seconds } = watch(shop([{ at: '20s', crash: { component: 'dns', replica: 'all' } }]));
    expect(seconds[40]!.starts).toMatchObject([
      { name: 'cart', isUnreached: true, text: 'The name cart is not resolved' },
    ]);
  });
});

test('a Service whose pods do not get the calls is not blamed', () => {
  const steps = [
    { at: '15s', crash: { component: 'kube-proxy', node: 'node-1' } },
    { at: '20s', delete: { pod: { matching: 'app=db' } } },
  ];
  const manifests = ['web', 'cart', 'db'].flatMap((name) => workload(name, { pod: { nodeName: 'node-1' } }));
  const stale = watch(shop(steps, { manifests })).seconds[42]!;
  expect(stale.starts).toMatchObject([{ name: 'db', isUnreached: true }]);
  const hung = watch(
    shop([{ at: '20s', hang: { pod: { matching: 'app=db' } }, for: '9s' }], { toDb: { timeoutMs: 500 } }),
  );
  expect(hung.seconds[25]!.starts.map(({ name, isUnreached }) => [name, isUnreached])).toEqual([['db', undefined]]);
});

test('an optional call fails without the clients', () => {
  // A Service without endpoints refuses only one connection a second, so the call needs a short timeout.
  const graph = watch(shop([scaleDb('20s', 0)], { toDb: { required: false, timeoutMs: 200 } })).seconds[40]!;
  expect(edgesOf(graph)).toEqual(['cart > db failing', 'visitors > web well', 'web > cart well']);
  expect(graph.summary).toBe('Clients are not affected.');
});

test('a proxy that calls pods directly calls their Service, and a program without a Service is a workload', () => {
  const rbac = 'rbac.authorization.k8s.io';
  const admin = {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name: 'proxy' },
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'db', annotations: { 'kubernetes.io/ingress.class': 'nginx' } },
    spec: { defaultBackend: { service: { name: 'db', port: { number: 80 } } } },
  };
  const command = ['sh', '-c', 'while true; do wget -qO- http://db/; sleep 1; done'];
  const [poller] = workload('poller', { container: { image: 'busybox', command, readinessProbe: undefined } });
  const { seconds } = watch(
    shop([scaleDb('25s', 0)], {
      cluster: { nodes: 3, images: images({ web: { ingressController: 'nginx' } }) },
      manifests: [admin, ingress, poller, ...workload('web'), ...workload('db')],
    }),
  );
  expect(edgesOf(seconds[24]!)).toEqual([
    'visitors > web well',
    'web > db well',
    expect.stringMatching(/^workload:poller > db/),
  ]);
  expect(edgesOf(seconds[44]!)).toContain('web > db failing');
  expect(seconds[44]!.starts).toMatchObject([{ name: 'db' }]);
});

test('in a mesh each call counts once, though two sidecars pass it on', () => {
  const metadata = { name: 'default', labels: { 'istio-injection': 'enabled' } };
  const { manifests } = shop([]);
  const traffic = [{ name: 'visitors', to: 'http://web/', rate: '3/s', from: '25s' }];
  const graph = watch(
    shop([], { manifests: [{ apiVersion: 'v1', kind: 'Namespace', metadata }, ...manifests], traffic }),
  ).seconds[44]!;
  expect(edgesOf(graph)).toEqual(['cart > db well', 'visitors > web well', 'web > cart well']);
  for (const { rate } of graph.edges) expect(rate).toBeCloseTo(graph.edges[0]!.rate!, 0);
});

test('pods that two Services select call in the name of the one that is called', () => {
  const calls = [
    ['visitors', 'a/public'],
    ['a/inner a/public', 'a/db'],
    ['a/db', 'a/db'],
  ] as const;
  expect(linksOf(calls).map(({ from, to }) => `${from} > ${to}`)).toEqual(['visitors > a/public', 'a/public > a/db']);
});
