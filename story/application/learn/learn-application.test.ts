/** The rules that find calls, roles and entries in manifests. */

import { describe, expect, test } from 'vitest';
import { addressesIn } from '../../assumptions/named-hosts.ts';
import { callsOf, configMap, learn, workload } from '../testing/small-applications.ts';
import { describeEntries } from './learn-application.ts';

const front = (env: Record<string, string> = {}, more = {}) => workload('shop', { type: 'LoadBalancer', env, ...more });
const sharing = (name: string) => ({ container: { envFrom: [{ configMapRef: { name } }] } });

describe('addresses', () => {
  test.each([
    ['URL=postgres://cart:1234@db:5432/cart', ['db:5432']],
    ['URL=redis://:secret@cache/0', ['cache']],
    ['BROKERS=one,two', ['one', 'two']],
    ['DSN=user:pw@tcp(db:3306)/shop', ['db:3306']],
    ['TARGET=dns:///cart', ['cart']],
    ['CONNECTION=Host=db;Username=cart', ['db']],
    ['DB_NAME=cart', []],
  ])('%s', (text, hosts) => {
    expect(addressesIn(text).map(({ host, port }) => (port ? `${host}:${port}` : host))).toEqual(hosts);
  });

  test('are found in variables, arguments and mounted files, but not in comments or lists of allowed origins', () => {
    const mounts = { args: ['--stock=stock:80'], volumeMounts: [{ name: 'v', mountPath: '/etc/v' }] };
    const learnt = learn([
      front(
        { CART_ADDR: 'cart:80' },
        { container: mounts, pod: { volumes: [{ name: 'v', configMap: { name: 'routes' } }] } },
      ),
      configMap('routes', { 'nginx.conf': 'proxy_pass http://prices;\n  # proxy_pass http://old;' }),
      workload('cart', { env: { CORS_ORIGIN: 'http://shop', OWN_URL: 'http://cart' } }),
      ...['stock', 'prices', 'old'].map((name) => workload(name)),
    ]);
    expect(learnt.application.calls.map(({ to, origin }) => `${to}: ${origin.detail}`)).toEqual([
      'cart: env CART_ADDR, app.yaml:1',
      'stock: arguments, app.yaml:1',
      'prices: file nginx.conf, app.yaml:3',
      'old: nothing is known to call it',
    ]);
    expect(learnt.notes).toEqual(['Nothing is known to call old, so shop is assumed to need it.']);
  });

  test('that lead nowhere are named, but never with the value of a Secret', () => {
    const stringData = { A_URL: 'postgres://u:pw@hidden-host:5432', B_URL: 'http://u:pw@cart:4711' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keys' }, stringData };
    const container = { envFrom: [{ secretRef: { name: 'keys' } }] };
    const learnt = learn([front({ PAY_URL: 'http://pay:80' }, { container }), secret, workload('cart')]);
    expect(callsOf(learnt)).toEqual(['shop → cart required']);
    expect(learnt.notes.join()).toContain('an address in a Secret (shop, env A_URL) and pay (shop, env PAY_URL)');
    expect(JSON.stringify(learnt)).not.toMatch(/hidden-host|pw|4711/);
  });

  test('that two workloads share are unsure, except for the front end and the only database', () => {
    const learnt = learn([
      configMap('all', { A_ADDR: 'cart:80', B_ADDR: 'stock:80', DB_HOST: 'db' }),
      workload('web', sharing('all')),
      workload('cart', sharing('all')),
      workload('stock'),
      workload('db', { image: 'postgres', port: 5432 }),
    ]);
    expect(callsOf(learnt)).toEqual([
      ...['web → cart required', 'web → stock required', 'web → db required'],
      ...['cart → db required', 'cart → stock unsure'],
    ]);
  });

  test('that all workloads get for all others show no calls between them', () => {
    const names = ['cart', 'stock', 'prices'];
    const env = Object.fromEntries(names.map((name) => [`${name}_URL`, `http://${name}`]));
    const learnt = learn([workload('web', { env }), ...names.map((name) => workload(name, { env }))]);
    expect(callsOf(learnt)).toEqual(names.map((name) => `web → ${name} required`));
  });
});

test('roles and needs keep telemetry, load, workers and waiting at the start off the way of visitors', () => {
  const waits = { initContainers: [{ name: 'wait', image: 'busybox', args: ['nc', '-z', 'stock:80'] }] };
  const env = { CACHE: 'cache:6379', ADS: 'adservice:80', BUS: 'bus:5672', TRACES: 'traces:4317' };
  const learnt = learn([
    front(env, { pod: waits }),
    workload('cache', { image: 'public.ecr.aws/docker/library/redis:7', port: 6379 }),
    workload('bus', { port: 5672 }),
    workload('traces', { image: 'otel/opentelemetry-collector-contrib', port: 4317 }),
    workload('order-consumer'),
    workload('locust', { env: { TARGET_HOST: 'shop' } }),
    ...['stock', 'adservice'].map((name) => workload(name)),
  ]);
  const roles = 'server store store telemetry worker load-generator server server';
  expect(learnt.application.workloads.map(({ role }) => role).join(' ')).toBe(roles);
  expect(callsOf(learnt).sort()).toEqual([
    ...['locust → shop background', 'order-consumer → bus background', 'shop → adservice unsure', 'shop → bus unsure'],
    ...['shop → cache required', 'shop → stock at-start', 'shop → traces telemetry'],
  ]);
});

test('names suggest the calls whose addresses are in images, or in Secrets that the files lack', () => {
  const env = [{ name: 'DATABASE_URL', valueFrom: { secretKeyRef: { name: 'missing', key: 'url' } } }];
  const stores = [
    workload('cart-redis', { image: 'redis', port: 6379 }),
    workload('main', { image: 'postgres', port: 5432 }),
  ];
  expect(
    callsOf(learn([front({ CART_URL: 'http://cart' }, {}), workload('cart', { container: { env } }), ...stores])),
  ).toEqual(['shop → cart required', 'cart → cart-redis required', 'cart → main required']);
});

test('a store is not guessed for a workload whose address of that product leads out of the cluster', () => {
  const env = { REDIS_HOST: 'cache.example.com', REDIS_TLS: 'true' };
  const learnt = learn([front(env), workload('other', { image: 'redis', port: 6379 })]);
  expect(callsOf(learnt)).toEqual(['shop → other required, assumed']);
});

test('a NetworkPolicy that admits a workload shows a call', () => {
  const from = [{ podSelector: { matchLabels: { app: 'shop' } } }];
  const spec = { podSelector: { matchLabels: { app: 'cart' } }, ingress: [{ from }] };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'p' }, spec };
  expect(callsOf(learn([front(), workload('cart'), policy]))).toEqual(['shop → cart required']);
});

test('a cycle is cut at the call that leads back towards the entry', () => {
  const learnt = learn([workload('cart', { env: { URL: 'http://shop' } }), front({ URL: 'http://cart' })]);
  expect(callsOf(learnt)).toEqual(['cart → shop background', 'shop → cart required']);
  expect(learnt.notes).toEqual(['Calls that would close a cycle are simulated as background calls: cart → shop.']);
});

describe('visitors enter', () => {
  const entriesOf = (...given: Parameters<typeof learn>) =>
    learn(...given).application.entries.map(({ service }) => service);
  const two = [workload('a'), workload('b')];
  const route = (kind: string, spec: object) => ({
    unplayed: [
      {
        object: { apiVersion: 'x.io/v1', kind, metadata: { name: 'r', namespace: 'default' }, spec },
        position: { file: 'r' },
      },
    ],
  });

  test('by routes from outside, but not by those of a mesh', () => {
    const http = [{ route: [{ destination: { host: 'b.default.svc.cluster.local' } }] }];
    expect(entriesOf(two, route('HTTPRoute', { rules: [{ backendRefs: [{ name: 'a', port: 80 }] }] }))).toEqual(['a']);
    expect(entriesOf(two, route('VirtualService', { gateways: ['public'], http }))).toEqual(['b']);
    expect(entriesOf(two, route('VirtualService', { http }))).toEqual(['a', 'b']);
  });

  test('not at the NodePort of telemetry, but where a workload calls and is not called', () => {
    const objects = [workload('grafana', { type: 'NodePort' }), workload('c', { env: { URL: 'http://a' } }), ...two];
    expect(entriesOf(objects)).toEqual(['c']);
    expect(entriesOf(objects, { entry: ['b'] })).toEqual(['b']);
  });

  test('not at a server of error pages, which no other is assumed to need', () => {
    const objects = [workload('shop-errors', { type: 'LoadBalancer' }), workload('a')];
    expect([entriesOf(objects), callsOf(learn(objects))]).toEqual([['a'], []]);
  });

  test('nowhere among workers, and a note asks', () => {
    expect(describeEntries(learn([workload('a', { port: 0 })]).application).join()).toContain('name it with --entry');
  });

  test.each([
    ['alb', 'aws-alb'],
    ['gce', 'google-alb'],
    ['azure-application-gateway', 'azure-gateway'],
    ['nginx', undefined],
  ])('through an Ingress of the class %s, whose balancer for pods is %s', (ingressClassName, balancer) => {
    const spec = { ingressClassName, defaultBackend: { service: { name: 'a' } } };
    expect(learn(two, route('Ingress', spec)).application.entries.map((one) => one.balancer)).toEqual([balancer]);
  });
});

test('a store with an exporter is a store', () => {
  const containers = [
    { name: 'gauges', image: 'redis_exporter', ports: [{ containerPort: 9121 }] },
    { name: 'store', image: 'redis', ports: [{ containerPort: 6379 }] },
  ];
  const spec = { selector: { app: 'sessions' }, ports: [{ port: 9121 }] };
  const gauges = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'gauges' }, spec };
  const { application } = learn([gauges, workload('sessions', { port: 6379, pod: { containers } })]);
  expect(application.workloads).toMatchObject([{ role: 'store', container: 'store' }]);
});
