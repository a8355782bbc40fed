/** Tests of the policies that HTTPRoutes and the annotations of ingress-nginx describe. */

import { describe, expect, test } from 'vitest';
import type { Gateway, GatewayRoute } from './gateway-api.ts';
import { gatewayRoutes } from './gateway-routes.ts';
import type { Ingress } from './ingress-routes.ts';
import { makeIngressState } from './ingress-state.ts';
import { knownControllers } from './known-controllers.ts';
import { mergeCanaries, nginxRoutes } from './nginx-settings.ts';
import { backoffAfter, never, plainPolicy } from './route-policy.ts';
import { findRoute, makeRouteTable } from './routes.ts';

describe('the timeouts and retries of an HTTPRoute', () => {
  const metadata = { name: 'web', namespace: 'default' };
  const listeners = [{ listener: { name: 'http' }, hosts: [''] }];
  const attachment = { parent: metadata, gateway: { metadata } as Gateway, listeners, refusal: undefined };
  const timeouts = { request: '10s', backendRequest: '2s' };
  const retry = { attempts: 3, codes: [503], backoff: '100ms' };
  const retried = {
    retries: 3,
    retryOn: ['connect-failure', 'connect-timeout', 503],
    backoffMs: 100,
    maxBackoffMs: 1000,
  };
  test.each([
    ['istio', { timeouts, retry }, { requestTimeoutMs: 10_000, tryTimeoutMs: 2000, ...retried }],
    ['istio', { timeouts }, { requestTimeoutMs: 2000 }],
    ['contour', { timeouts: { request: '0s' }, retry }, { requestTimeoutMs: never }],
    ['kong', { timeouts, retry }, { connectTimeoutMs: 2000, tryTimeoutMs: 2000 }],
    ['traefik', { timeouts, retry }, undefined],
  ] as const)('count as far as %s implements them: %j', (product, rule, policy) => {
    const route = { kind: 'HTTPRoute', metadata, spec: { rules: [rule] } } as unknown as GatewayRoute;
    expect(gatewayRoutes(makeIngressState(knownControllers[product]), route, [attachment])[0]?.policy).toEqual(policy);
  });
});

test('the pause between tries doubles up to its limit', () => {
  const policy = { ...plainPolicy, backoffMs: 25, maxBackoffMs: 80, hasJitter: true };
  expect([1, 2, 3].map((tries) => backoffAfter({ random: () => 0.5 }, policy, tries))).toEqual([12.5, 25, 40]);
});

describe('ingress-nginx', () => {
  function routesTo(name: string, settings: Record<string, string>) {
    const own = Object.entries(settings).map(([key, text]) => [`nginx.ingress.kubernetes.io/${key}`, text]);
    const spec = { defaultBackend: { service: { name, port: { number: 80 } } } };
    return nginxRoutes({ metadata: { name, annotations: Object.fromEntries(own) }, spec } as Ingress, {});
  }

  test('ignores a timeout with a unit', () => {
    const [route] = routesTo('web', { 'proxy-read-timeout': '600s', 'proxy-connect-timeout': '1' });
    expect(route?.policy).toEqual({ connectTimeoutMs: 1000, rateLimits: [] });
  });

  test.each([
    ['always', 1],
    ['never', 0],
    ['perhaps', 0.25],
  ])('gives a canary the requests whose header says %s with a share of %d', (value, share) => {
    const settings = {
      canary: 'true',
      'canary-by-header': 'X-Canary',
      'canary-weight': '250',
      'canary-weight-total': '1000',
    };
    const table = makeRouteTable(mergeCanaries([...routesTo('next', settings), ...routesTo('web', {})]));
    const route = findRoute(table, { host: 'shop', path: '/', method: 'GET', headers: { 'x-canary': value } }, false);
    expect(route?.backends).toMatchObject([
      { service: 'web', weight: 1 - share },
      { service: 'next', weight: share },
    ]);
  });
});
