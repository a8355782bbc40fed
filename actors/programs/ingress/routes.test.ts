/** Tests of the routes that ingress controllers make of Ingresses and HTTPRoutes. */

import { describe, expect, test } from 'vitest';
import { type Ingress, type IngressClass, ingressRoutes, isServed } from './ingress-routes.ts';
import { knownControllers } from './known-controllers.ts';
import { findRoute, makeRouteTable, type ProxyRoute, rewrittenPath } from './routes.ts';

const ingress = (spec: NonNullable<Ingress['spec']>, annotations = {}): Ingress => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'shop', namespace: 'shop', annotations },
  spec,
});
const backend = (name: string) => ({ service: { name, port: { number: 80 } } });
const path = (text: string, name: string, pathType = 'Prefix') => ({ path: text, pathType, backend: backend(name) });

/** Returns the Service that gets a request. */
function serviceFor(
  routes: readonly ProxyRoute[],
  host: string,
  target: string,
  mergesHosts = false,
): string | undefined {
  const request = { host, path: target, method: 'GET' };
  return findRoute(makeRouteTable(routes), request, mergesHosts)?.backends[0]?.service;
}

describe('an Ingress', () => {
  const routes = ingressRoutes(
    ingress({
      rules: [
        { host: 'a.example', http: { paths: [path('/', 'all'), path('/foo', 'foo'), path('/foo/bar/', 'bar')] } },
        { host: 'a.example', http: { paths: [path('/foo', 'exact', 'Exact')] } },
        { host: '*.wild.example', http: { paths: [path('/', 'wild')] } },
        { http: { paths: [path('/any', 'any')] } },
      ],
      tls: [{ hosts: ['a.example'], secretName: 'tls' }],
    }),
  );

  // The examples of https://kubernetes.io/docs/concepts/services-networking/ingress/#examples
  test.each([
    ['a.example', '/', 'all'],
    ['A.example:8080', '/x?y=/foo', 'all'],
    ['a.example', '/foo', 'exact'],
    ['a.example', '/foo/', 'foo'],
    ['a.example', '/foobar', 'all'],
    ['a.example', '/foo/bar', 'bar'],
    ['a.example', '/foo/bar/x', 'bar'],
    ['a.example', '/foo/barbar', 'foo'],
    ['x.wild.example', '/', 'wild'],
    ['wild.example', '/', undefined],
    ['y.x.wild.example', '/', undefined],
    ['other.example', '/any/x', 'any'],
    ['other.example', '/', undefined],
  ])('leads %s%s to %s', (host, target, expected) => {
    expect(serviceFor(routes, host, target)).toBe(expected);
  });

  test('without a host counts for all hosts with some controllers', () => {
    const some = ingressRoutes(
      ingress({
        rules: [{ host: 'a.example', http: { paths: [path('/a', 'a')] } }, { http: { paths: [path('/b', 'b')] } }],
      }),
    );
    expect(serviceFor(some, 'a.example', '/b', knownControllers.nginx.mergesHosts)).toBeUndefined();
    expect(serviceFor(some, 'a.example', '/b', knownControllers.traefik.mergesHosts)).toBe('b');
  });

  test('leads what no rule matches to its default backend', () => {
    const own = { rules: [{ host: 'a.example', http: { paths: [path('/a', 'a')] } }], defaultBackend: backend('rest') };
    expect(serviceFor(ingressRoutes(ingress(own)), 'a.example', '/b')).toBe('rest');
    expect(serviceFor(ingressRoutes(ingress({ defaultBackend: backend('rest') })), 'x', '/b')).toBe('rest');
  });

  test('rewrites paths as ingress-nginx does', () => {
    const rewrite = { 'nginx.ingress.kubernetes.io/rewrite-target': '/$2' };
    const rules = [{ http: { paths: [path('/api(/|$)(.*)', 'api', 'ImplementationSpecific')] } }];
    const [route] = ingressRoutes(ingress({ rules }, rewrite)) as [ProxyRoute];
    expect(rewrittenPath(route, '/api/users/1')).toBe('/users/1');
    expect(rewrittenPath(route, '/api')).toBe('/');
  });

  test('belongs to the controller of its class', () => {
    const made = (name: string, controller: string): [string, IngressClass] => [
      name,
      { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass', metadata: { name }, spec: { controller } },
    ];
    const classes = new Map([made('public', 'k8s.io/ingress-nginx'), made('inner', 'traefik.io/ingress-controller')]);
    const served = (ingressClassName: string | undefined, kind: 'nginx' | 'traefik') =>
      isServed(ingress(ingressClassName === undefined ? {} : { ingressClassName }), classes, knownControllers[kind]);
    expect([served('public', 'nginx'), served('inner', 'nginx'), served(undefined, 'nginx')]).toEqual([
      true,
      false,
      false,
    ]);
    expect([served('public', 'traefik'), served('inner', 'traefik'), served(undefined, 'traefik')]).toEqual([
      false,
      true,
      true,
    ]);
  });

  test('that names a class which does not exist is ignored, except where the name is enough', () => {
    const served = Object.entries(knownControllers)
      .filter(([, known]) => isServed(ingress({ ingressClassName: known.className }), new Map(), known))
      .map(([name]) => name);
    expect(served).toEqual(['kong', 'contour', 'skipper']);
  });

  test('belongs to the controller that its old annotation names', () => {
    const annotations = { 'kubernetes.io/ingress.class': 'nginx' };
    const served = (kind: 'nginx' | 'traefik') => isServed(ingress({}, annotations), new Map(), knownControllers[kind]);
    expect([served('nginx'), served('traefik')]).toEqual([true, false]);
  });
});
