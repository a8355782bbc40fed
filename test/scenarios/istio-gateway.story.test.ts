/**
 * Goal: Istio's ingress gateway routes by Gateways, VirtualServices and DestinationRules.
 *
 * Method: the Service `web` has a healthy pod and a broken or slow one, and visitors count what fails under each rule.
 */

import { expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { definition, deployment, itemsOf, play, service } from '../../story/assumptions/testing/small-app.ts';
import { createAll, failedShare, istioDefinitions, istioObject, startApp, startIstioCluster } from '../istio.ts';

/** As in Istio's chart, the container does not declare the port that its Gateway opens. */
const proxy = { image: 'docker.io/istio/proxyv2', args: ['proxy', 'router'], ports: [{ containerPort: 15_090 }] };
const gatewayObjects = (selector = { app: 'gateway' }) => [
  deployment('gateway', proxy),
  service('gateway', { ports: [{ port: 80, targetPort: 8080 }] }),
  istioObject('Gateway', { selector, servers: [{ port: { number: 80, protocol: 'HTTP' }, hosts: ['*.example'] }] }),
];
const subsets = ['v0', 'v1'].map((version) => ({ name: version, labels: { version } }));
const to = (subset?: string, weight?: number) => ({ destination: { host: 'web', subset }, weight });
const routes = (http: object[]) => istioObject('VirtualService', { hosts: ['shop.example'], gateways: ['web'], http });

function startSite(http: object[], second: ContainerProgram = { errorRate: 1 }, objects = gatewayObjects()) {
  const cluster = startIstioCluster();
  createAll(cluster, [...objects, routes(http), istioObject('DestinationRule', { host: 'web', subsets })]);
  startApp(cluster, 'web', [{}, second]);
  cluster.advance(8000);
  const visit = (path = '/', host = 'shop.example') => failedShare(cluster, { target: `http://gateway${path}`, host });
  return { cluster, visit };
}

test('the first rule that matches counts, for the hosts of the VirtualService', () => {
  const { visit } = startSite([
    { match: [{ uri: { prefix: '/a' } }], route: [to('v0')] },
    { match: [{ uri: { exact: '/api' } }, { uri: { prefix: '/b' } }], route: [to('v1')] },
    { match: [{ uri: { exact: '/c' } }], route: [to('missing')] },
  ]);
  expect([visit('/api'), visit('/b'), visit('/c'), visit('/'), visit('/a', 'other.example')]).toEqual([0, 1, 1, 1, 1]);
});

test('a Gateway that selects other pods opens no port', () => {
  expect(startSite([{ route: [to('v0')] }], {}, gatewayObjects({ app: 'other' })).visit()).toBe(1);
});

test('weights share the requests, and a change counts at once', () => {
  const { cluster, visit } = startSite([{ route: [to('v0', 80), to('v1', 20)] }]);
  expect(Math.abs(visit() - 0.2)).toBeLessThan(0.1);
  const patch = { spec: { http: [{ route: [to('v0', 100), to('v1')] }] } };
  const resource = 'virtualservices.networking.istio.io';
  cluster.call('object.patch', { resource, namespace: 'default', name: 'web', patchType: 'merge', patch });
  cluster.advance(1000);
  expect(visit()).toBe(0);
});

test.each([
  [undefined, true],
  [{ attempts: 1, retryOn: 'gateway-error' }, true],
  [{ attempts: 1, retryOn: '5xx' }, false],
  [{ attempts: 1, retryOn: 'reset, 500' }, false],
  [{ attempts: 1, retryOn: '5xx', retryIgnorePreviousHosts: false }, true],
])('with the retries %j visitors see the 500 of one pod: %s', (retries, isSeen) => {
  expect(startSite([{ route: [to()], retries }]).visit() > 0).toBe(isSeen);
});

test.each([
  [{}, false],
  [{ timeout: '0.1s' }, true],
  [{ retries: { attempts: 1, perTryTimeout: '0.1s' } }, true],
  [{ timeout: '0.3s', retries: { attempts: 1, perTryTimeout: '0.1s', retryOn: 'gateway-error' } }, false],
])('with %j a slow pod costs requests: %s', (settings, isCostly) => {
  expect(startSite([{ route: [to()], ...settings }], { latencyMs: 300 }).visit() > 0).toBe(isCostly);
});

function startEjecting(outlierDetection: object, pods: readonly ContainerProgram[]) {
  const cluster = startIstioCluster();
  const rule = istioObject('DestinationRule', { host: 'web', trafficPolicy: { outlierDetection } });
  createAll(cluster, [...gatewayObjects(), routes([{ route: [to()] }]), rule]);
  startApp(cluster, 'web', pods);
  cluster.advance(8000);
  return { cluster, visit: () => failedShare(cluster, { target: 'http://gateway/', host: 'shop.example' }, 2) };
}

test('outlier detection ejects a pod after five errors, for 30 s', () => {
  const { cluster, visit } = startEjecting({ interval: '1s', maxEjectionPercent: 50 }, [{}, { errorRate: 1 }]);
  // A visit has 40 requests, and takes 5 s with its wait for the last ones.
  const failedAfter = (seconds: number) => {
    cluster.advance(seconds * 1000);
    return Math.round(visit() * 40);
  };
  expect([0, 20, 3].map(failedAfter)).toEqual([5, 0, 5]);
});

test.each([
  ['ejects none of two pods by default', {}, [{}, { errorRate: 1 }], 0.5],
  [
    'does not count a 500 as a gateway error',
    { maxEjectionPercent: 50, consecutive5xxErrors: 0, consecutiveGatewayErrors: 1 },
    [{}, { errorRate: 1 }],
    0.5,
  ],
  ['can eject the last pod', { maxEjectionPercent: 100, consecutive5xxErrors: 1 }, [{ errorRate: 0.3 }], 1],
  [
    'unless too few are healthy',
    { maxEjectionPercent: 100, consecutive5xxErrors: 1, minHealthPercent: 50 },
    [{ errorRate: 0.3 }],
    0.3,
  ],
])('outlier detection %s', (_, settings, pods, share) => {
  const { visit } = startEjecting(settings, pods);
  visit();
  expect(Math.abs(visit() - share)).toBeLessThan(0.2);
});

test('what is not simulated is named, field by field', () => {
  const rule = {
    match: [{ uri: { regex: '/.*' }, headers: { user: { exact: 'a' } } }],
    route: [to()],
    fault: { abort: { httpStatus: 500 } },
    retries: { attempts: 2, retryOn: '5xx,retriable-headers' },
  };
  const outcome = play([
    ...istioDefinitions,
    ...gatewayObjects(),
    routes([rule]),
    istioObject('DestinationRule', { host: 'web', trafficPolicy: { connectionPool: { tcp: { maxConnections: 1 } } } }),
    definition('networking.istio.io', 'Sidecar'),
    istioObject('Sidecar', { egress: [{ hosts: ['./*'] }] }),
  ]);
  expect(
    itemsOf(outcome)
      .filter((name) => /^(fields|kinds|proxies)/.test(name))
      .sort(),
  ).toEqual([
    ...['connectionPool', 'fault', 'regex', 'retryOn=retriable-headers'].map((field) => `fields:${field}`),
    'kinds:Sidecar/web',
    'proxies:istio',
  ]);
});
