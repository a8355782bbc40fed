/**
 * Goal: a proxy serves a route only where its Gateway and the owners of its backends allow it, and its status says why not.
 *
 * Method: a proxy runs in `default` with the Gateway, and the Service `web` is there too. Routes come from `default` and
 * from `shop`, while grants, labels and Secrets come and go.
 */

import { describe, expect, test } from 'vitest';
import { gatewayGroup } from '../../actors/programs/ingress/gateway-api.ts';
import { knownControllers } from '../../actors/programs/ingress/known-controllers.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { definitionOf, pluralOf, startProxy } from '../ingress.ts';
import { startTestCluster } from '../test-cluster.ts';
import { toolsPod, untilServed, webPods, webService } from '../web.ts';

type Conditions = readonly { type: string; status: string; reason: string }[];
interface GatewayStatus {
  conditions: Conditions;
  parents: { conditions: Conditions }[];
  listeners: { conditions: Conditions; attachedRoutes: number }[];
}

const http = { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } };
const https = (certificate: object) => ({
  name: 'https',
  port: 443,
  protocol: 'HTTPS',
  tls: { certificateRefs: [certificate] },
});
const parent = { name: 'gw', namespace: 'default' };
const web = { name: 'web', namespace: 'default', port: 80 };
const pem = btoa('-----BEGIN SOMETHING-----');
const reasons = (conditions: Conditions = []) =>
  conditions.map(({ status, reason }) => `${status === 'True' ? '' : '!'}${reason}`).join(' ');

function start(listeners: readonly object[], product: 'traefik' | 'contour' = 'traefik', args: string[] = []) {
  const cluster = startTestCluster({ nodes: 1 });
  for (const kind of ['GatewayClass', 'Gateway', 'HTTPRoute', 'GRPCRoute', 'TCPRoute', 'ReferenceGrant'])
    cluster.create(definitionOf(gatewayGroup, kind, kind === 'GatewayClass' ? 'Cluster' : 'Namespaced'));
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
  for (const object of [namespace, webPods(1), webService(), toolsPod({ name: 'visitor' })]) cluster.create(object);
  untilServed(cluster, 1);
  const resourceOf = (kind: string) => `${pluralOf(kind)}.${gatewayGroup}`;
  const create = (kind: string, key: string, spec: object) => {
    const [name, namespace] = key.split('/').reverse();
    const object = { apiVersion: `${gatewayGroup}/v1`, kind, metadata: { name }, spec };
    expect(cluster.call('object.create', { resource: resourceOf(kind), namespace, object }).type).toBe(
      'request.succeeded',
    );
    cluster.advance(1000);
  };
  create('GatewayClass', 'own', { controllerName: knownControllers[product].gatewayController });
  create('Gateway', 'default/gw', { gatewayClassName: 'own', listeners });
  const { hostname } = new URL(
    startProxy(cluster, product, { args, ports: [80, 443, 8080].map((containerPort) => ({ containerPort })) }),
  );
  const statusOf = (kind: string, key: string) =>
    cluster.get<KubernetesObject & { status: GatewayStatus }>(resourceOf(kind), key).status;
  return {
    cluster,
    create,
    remove(kind: string, key: string) {
      cluster.delete(resourceOf(kind), key);
      cluster.advance(1000);
    },
    route: (key: string, kind = 'HTTPRoute') => reasons(statusOf(kind, key).parents[0]?.conditions),
    gateway: () => reasons(statusOf('Gateway', 'gw').conditions),
    listeners: () =>
      statusOf('Gateway', 'gw').listeners.map((one) => `${one.attachedRoutes} ${reasons(one.conditions)}`),
    ask(host = 'a.example', target = '80/', ...more: string[]) {
      const options = ['-s', '-o', '/dev/null', '-w', '%{http_code}', '-H', `Host: ${host}`, ...more];
      return Number(cluster.exec('visitor', ['curl', ...options, `http://${hostname}:${target}`]).output);
    },
  };
}

const routeTo = (backendRefs: readonly object[], more = {}) => ({
  parentRefs: [parent],
  rules: [{ backendRefs }],
  ...more,
});
const grant = (kind: string, namespace: string, to: object) => ({
  from: [{ group: gatewayGroup, kind, namespace }],
  to: [{ group: '', ...to }],
});

describe('a backend in another namespace', () => {
  test.each(['HTTPRoute', 'GRPCRoute'])('serves a %s from when it is granted until that is revoked', (kind) => {
    const { create, remove, route, ask } = start([http]);
    const seen = () => [ask(), route('shop/r', kind)];
    create(kind, 'shop/r', routeTo([web]));
    expect(seen()).toEqual([500, 'Accepted !RefNotPermitted']);
    create('ReferenceGrant', 'default/g', grant(kind, 'shop', { kind: 'Service', name: 'web' }));
    expect(seen()).toEqual([200, 'Accepted ResolvedRefs']);
    remove('ReferenceGrant', 'default/g');
    expect(seen()).toEqual([500, 'Accepted !RefNotPermitted']);
  });

  test('is not granted by a grant that differs in one field', () => {
    const { create, route } = start([http, { ...http, name: 'tcp', port: 5432, protocol: 'TCP' }]);
    create('ReferenceGrant', 'shop/elsewhere', grant('HTTPRoute', 'shop', { kind: 'Service' }));
    create('ReferenceGrant', 'default/from-kind', grant('TCPRoute', 'shop', { kind: 'Service' }));
    create('ReferenceGrant', 'default/from-namespace', grant('HTTPRoute', 'other', { kind: 'Service' }));
    create('ReferenceGrant', 'default/to-kind', grant('HTTPRoute', 'shop', { kind: 'Secret' }));
    create('ReferenceGrant', 'default/to-group', grant('HTTPRoute', 'shop', { kind: 'Service', group: 'example.com' }));
    create('ReferenceGrant', 'default/to-name', grant('HTTPRoute', 'shop', { kind: 'Service', name: 'other' }));
    for (const kind of ['HTTPRoute', 'TCPRoute']) create(kind, 'shop/r', routeTo([web]));
    expect([route('shop/r'), route('shop/r', 'TCPRoute')]).toEqual([
      'Accepted !RefNotPermitted',
      'Accepted ResolvedRefs',
    ]);
  });
});

test('an invalid backend answers its share with 500, until it is there', () => {
  const { cluster, create, route, ask } = start([http]);
  const backends = { late: { ...web, name: 'late' }, port: { ...web, port: 81 }, kind: { ...web, kind: 'Bucket' } };
  for (const [name, backend] of Object.entries(backends))
    create('HTTPRoute', `default/${name}`, routeTo([web, backend], { hostnames: [name] }));
  const answers = (host: string) => [...new Set(Array.from({ length: 12 }, () => ask(host)))].sort();
  expect(Object.keys(backends).map((name) => `${answers(name)} ${route(name)}`)).toEqual([
    '200,500 Accepted !BackendNotFound',
    '200,500 Accepted !BackendNotFound',
    '200,500 Accepted !InvalidKind',
  ]);
  cluster.create(webService({}, { name: 'late' }));
  cluster.advance(5000);
  expect([answers('late'), route('late')]).toEqual([[200], 'Accepted ResolvedRefs']);
});

test('a route attaches by section, port, namespace, kind and hostname', () => {
  const allowedRoutes = { namespaces: { from: 'Selector', selector: { matchLabels: { team: 'a' } } } };
  const { cluster, create, route, listeners, ask } = start([
    { name: 'same', port: 80, protocol: 'HTTP', hostname: '*.example' },
    { ...http, name: 'team', hostname: 'team.test', allowedRoutes },
    {
      ...http,
      name: 'grpc',
      hostname: 'grpc.test',
      allowedRoutes: { kinds: [{ kind: 'GRPCRoute' }, { kind: 'TCPRoute' }] },
    },
  ]);
  create('ReferenceGrant', 'default/g', grant('HTTPRoute', 'shop', { kind: 'Service' }));
  const routes = [
    ['default/fine', { port: 80 }, ['a.b.example', 'a.other'], 'Accepted'],
    ['default/section', { sectionName: 'none' }, [], '!NoMatchingParent'],
    ['default/port', { sectionName: 'same', port: 81 }, [], '!NoMatchingParent'],
    ['default/host', {}, ['a.other'], '!NoMatchingListenerHostname'],
    ['default/kind', { sectionName: 'grpc' }, [], '!NotAllowedByListeners'],
    ['shop/team', {}, [], '!NotAllowedByListeners'],
  ] as const;
  for (const [key, more, hostnames, reason] of routes) {
    create('HTTPRoute', key, routeTo([web], { parentRefs: [{ ...parent, ...more }], hostnames }));
    expect(route(key)).toBe(`${reason} ResolvedRefs`);
  }
  expect(['a.b.example', 'a.other', 'team.test'].map((host) => ask(host))).toEqual([200, 404, 404]);
  cluster.patch('namespaces', 'shop', { metadata: { labels: { team: 'a' } } });
  cluster.advance(1000);
  expect(ask('team.test')).toBe(200);
  const working = 'Accepted Programmed';
  expect(listeners()).toEqual([
    `1 ${working} ResolvedRefs`,
    `1 ${working} ResolvedRefs`,
    `0 ${working} !InvalidRouteKinds`,
  ]);
});

test('a listener serves only while it has a valid certificate that it may use', () => {
  const { cluster, create, remove, gateway, listeners, ask } = start(
    [https({ name: 'tls', namespace: 'shop' })],
    'contour',
  );
  create('HTTPRoute', 'default/r', routeTo([web]));
  const seen = () => [ask('a.example', '443/'), gateway(), ...listeners()];
  const broken = (reason: string) => [404, '!ListenersNotValid !Invalid', `1 Accepted !Invalid !${reason}`];
  expect(seen()).toEqual(broken('RefNotPermitted'));
  create('ReferenceGrant', 'shop/g', grant('Gateway', 'default', { kind: 'Secret' }));
  expect(seen()).toEqual(broken('InvalidCertificateRef'));
  const data = { 'tls.crt': btoa('hello'), 'tls.key': pem };
  cluster.create({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'tls', namespace: 'shop' },
    data,
  } as KubernetesObject);
  cluster.advance(1000);
  expect(seen()).toEqual(broken('InvalidCertificateRef'));
  cluster.patch('secrets', 'shop/tls', { data: { 'tls.crt': pem } });
  cluster.advance(1000);
  expect(seen()).toEqual([200, 'Accepted Programmed', '1 Accepted Programmed ResolvedRefs']);
  expect(ask('a.example', '80/')).toBe(404);
  remove('ReferenceGrant', 'shop/g');
  expect(seen()).toEqual(broken('RefNotPermitted'));
});

test('a listener of Traefik needs an entry point with its port, and has only the requests to that', () => {
  const args = ['--entryPoints.a.address=:80/tcp', '--entryPoints.b.address=:443'];
  const { create, gateway, listeners, ask } = start([http, { ...http, name: 'other', port: 8000 }], 'traefik', args);
  for (const sectionName of ['http', 'other'])
    create(
      'HTTPRoute',
      `default/${sectionName}`,
      routeTo([web], { parentRefs: [{ ...parent, sectionName }], hostnames: [sectionName] }),
    );
  expect([ask('http'), ask('http', '443/'), ask('other')]).toEqual([200, 404, 404]);
  expect([gateway(), listeners()[1]]).toEqual([
    'ListenersNotValid Programmed',
    '1 !PortUnavailable !Invalid ResolvedRefs',
  ]);
});

test("a listener can have the port that is otherwise Traefik's own", () => {
  const { create, ask } = start([{ ...http, port: 8080 }], 'traefik', ['--entryPoints.web.address=:8080']);
  create('HTTPRoute', 'default/r', routeTo([web], { hostnames: ['a'] }));
  expect([ask('a', '8080/'), ask('b', '8080/')]).toEqual([200, 404]);
});

test('rules count by path, then method, then headers, and the older route wins', () => {
  const { create, ask } = start([http]);
  const redirect = (statusCode: number, match: object) => ({
    matches: [match],
    filters: [{ type: 'RequestRedirect', requestRedirect: { statusCode } }],
  });
  const headers = [
    { name: 'X-A', value: '1' },
    { name: 'X-B', value: '1' },
  ];
  create('HTTPRoute', 'default/z', {
    parentRefs: [parent],
    rules: [redirect(301, { headers }), redirect(302, { method: 'POST' })],
  });
  create('HTTPRoute', 'default/a', { parentRefs: [parent], rules: [redirect(303, { headers })] });
  create('GRPCRoute', 'default/g', {
    parentRefs: [parent],
    rules: [{ matches: [{ method: { service: 'shop.Cart', method: 'Add' } }] }],
  });
  const both = ['-H', 'X-A: 1', '-H', 'X-B: 1'];
  expect([ask('a', '80/', ...both), ask('a', '80/', ...both, '-X', 'POST')]).toEqual([301, 302]);
  expect([ask('a', '80/shop.Cart/Add'), ask('a', '80/shop.Cart/Drop')]).toEqual([500, 404]);
});
