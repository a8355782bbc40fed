/** Tests that a run says why its requests have failed. */

import { describe, expect, test } from 'vitest';
import { images, playSmall, workload } from '../../testing/small-stories.ts';
import { explainFailures } from '../traffic-rows.ts';

/** Plays a story, and returns the causes of each flow without their shares. */
function causesIn(story: object): string[] {
  return explainFailures(playSmall(story).traffic).map((line) => line.replace(/of the failed requests, |\d+% /g, ''));
}

test('says whether failed requests waited for a limit, a thread or the program, also of another server', () => {
  const programs = {
    limited: { cpuMsPerRequest: 50 },
    single: { concurrency: 1, latencyMs: 500 },
    caller: { dependencies: [{ target: 'limited', timeoutMs: 5000 }] },
    slow: { latencyMs: 10_000 },
  };
  const limit = { container: { resources: { limits: { cpu: '100m' } } } };
  const causes = causesIn({
    cluster: { nodes: 1, images: images(programs) },
    manifests: Object.keys(programs).flatMap((name) => workload(name, name === 'limited' ? limit : {})),
    traffic: Object.keys(programs).map((name) => ({ name, to: `http://${name}`, rate: '10/s' })),
    end: '1m',
  });
  expect(causes).toEqual([
    'limited: waited for the CPU limit of limited/app',
    'single: waited for a free thread of single/app',
    'caller: waited for the CPU limit of limited/app',
    'slow: waited for the program of slow/app',
  ]);
});

test.each([
  [{}, 'front had no endpoints for db'],
  [{ readinessProbe: undefined }, 'db refused the connection'],
])('names the servers behind sidecars: %j, %s', (container, cause) => {
  const programs = { front: { dependencies: [{ target: 'db' }] }, db: { ports: [1] } };
  const namespace = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'default', labels: { 'istio-injection': 'enabled' } },
  };
  const causes = causesIn({
    cluster: { nodes: 1, images: images(programs) },
    manifests: [namespace, ...workload('front'), ...workload('db', { container })],
    traffic: [{ name: 'visitors', to: 'http://front', rate: '5/s', from: '30s' }],
    end: '35s',
  });
  expect(causes).toEqual([`visitors: failed because ${cause}`]);
});

describe('in a chain of four servers, the last one is named', () => {
  const on = (node: string) => ({ pod: { nodeName: node } });
  /** `call` has the settings of the last call. */
  const chain = (step: object, call: object = {}, last: object = {}, rest: object = {}) => ({
    cluster: {
      nodes: 2,
      // With the limit, most calls to a Service without endpoints wait instead of being refused.
      settings: { network: { 'icmp-ratelimit': '0s' } },
      images: images({
        front: { dependencies: [{ target: 'orders' }] },
        orders: { dependencies: [{ target: 'stock' }] },
        stock: { dependencies: [{ target: 'db', ...call }] },
        db: last,
      }),
    },
    manifests: [
      ...['front', 'orders', 'stock'].flatMap((name) => workload(name, on('node-1'))),
      ...workload('db', on('node-2')),
    ],
    traffic: [{ name: 'shop', to: 'http://front/', rate: '5/s', from: '15s', node: 'node-1' }],
    story: [{ at: '20s', ...step }],
    end: '40s',
    ...rest,
  });
  const crash = { crash: { node: 'node-2' } };
  const dead = 'waited for a call from stock to db (node-2 was down)';
  const nothing = { say: 'Nothing happens.' };

  test.each([
    ['when its node is dead and the connection is kept', chain(crash, { client: 'grpc' }), dead],
    ['when its node is dead and connections are opened', chain(crash), dead],
    ['when a timeout is passed up as 502', chain(crash, { timeoutMs: 100 }), dead],
    [
      'when the caller pauses between tries',
      chain(crash, { timeoutMs: 100, client: { like: 'go', retries: 9 } }),
      dead,
    ],
    ['when it hangs', chain({ hang: { pod: { matching: 'app=db' } } }), 'waited for db (its program hung)'],
    ['when it answers with errors', chain(nothing, {}, { errorRate: 0.5 }), 'failed because db answered with HTTP 500'],
    ['when it has no pods', chain({ scale: { 'deployment/db': 0 } }), 'failed because db refused the connection'],
    ['when its name is unknown', chain(nothing, { target: 'bd' }), 'failed because the name bd was not resolved'],
  ])('%s', (_, story, cause) => {
    expect(causesIn(story)).toEqual([`shop: ${cause}`]);
  });

  test('but not for the errors of a caller that can do without it', () => {
    const story = chain({ scale: { 'deployment/db': 0 } });
    story.cluster.images = images({ front: { errorRate: 0.5, dependencies: [{ target: 'db', required: false }] } });
    expect(causesIn(story)).toEqual(['shop: failed because front answered with HTTP 500']);
  });

  test('once for each request, however often its client has tried', () => {
    const traffic = [{ name: 'shop', to: 'http://front/', rate: '5/s', from: '15s', client: { retries: 2 } }];
    const [row] = playSmall(chain(nothing, {}, { errorRate: 0.7 }, { traffic })).traffic;
    expect(row?.measured.retries).toBeGreaterThan(50);
    expect(row?.measured.errors).toEqual({ 'db answered with HTTP 500': row?.measured.failed });
  });
});

test('a slow server is not blamed for the requests that went to a dead one', () => {
  const [causes] = explainFailures(
    playSmall({
      cluster: { nodes: 2, images: images({ web: { latencyMs: 500 } }) },
      manifests: workload('web', { kind: 'DaemonSet' }),
      traffic: [{ name: 'shop', to: 'http://web/', rate: '10/s', from: '20s', node: 'node-1' }],
      story: [{ at: '20s', crash: { node: 'node-2' } }],
      end: '50s',
    }).traffic,
  );
  expect(causes).toMatch(/[5-7]\d% waited for web \(node-2 was down\), [2-4]\d% waited for the program/);
});

test('an ingress controller is not blamed for a Service without pods', () => {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web' },
    spec: { ingressClassName: 'nginx', rules: [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
  };
  const controller = { container: { image: 'registry.k8s.io/ingress-nginx/controller:v1.12.0' } };
  const rights = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'proxy' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };
  const spec = { controller: 'k8s.io/ingress-nginx' };
  const ingressClass = { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass', metadata: { name: 'nginx' }, spec };
  const causes = causesIn({
    manifests: [...workload('web', { replicas: 0 }), ...workload('proxy', controller), ingress, ingressClass, rights],
    traffic: [{ name: 'shop', to: 'http://proxy/', rate: '5/s', from: '30s' }],
    end: '40s',
  });
  expect(causes).toEqual(['shop: failed because proxy had no endpoints for web']);
});
