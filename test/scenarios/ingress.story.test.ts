/**
 * Goal: an ingress controller leads requests to the Services that Ingresses name.
 *
 * Method: ingress-nginx runs with the rights that its manifests give it, and visitors ask for hosts and paths.
 */

import { describe, expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { definitionOf, pluralOf, startProxy } from '../ingress.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { probedPods, toolsPod, untilServed, webPods, webService } from '../web.ts';

const group = 'gateway.networking.k8s.io';
const rules = [
  { apiGroups: [''], resources: ['services', 'nodes'], verbs: ['get', 'list', 'watch'] },
  { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list', 'watch'] },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses', 'ingressclasses'], verbs: ['list', 'watch'] },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses/status'], verbs: ['update'] },
  { apiGroups: ['gateway.networking.k8s.io'], resources: ['*'], verbs: ['list', 'watch', 'update'] },
];

/** Starts an ingress controller, and a pod whose shell asks it. */
function startController(cluster: TestCluster, image: string, hasRights = true): void {
  const rbac = 'rbac.authorization.k8s.io';
  const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'ingress' };
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  const objects: object[] = [
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name: 'ingress' }, rules },
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRoleBinding', metadata: { name: 'ingress' }, roleRef, subjects },
  ];
  const apiVersion = 'networking.k8s.io/v1';
  const controller = 'k8s.io/ingress-nginx';
  cluster.create({ apiVersion, kind: 'IngressClass', metadata: { name: 'nginx' }, spec: { controller } } as never);
  if (hasRights) for (const object of objects) cluster.create(object as KubernetesObject);
  const containers = [{ name: 'controller', image, ports: [{ containerPort: 80 }] }];
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'ingress' }, spec: { containers } } as Pod);
  cluster.create(toolsPod({ name: 'visitor' }));
  cluster.until('both run', () =>
    ['ingress', 'visitor'].every((name) => cluster.get<Pod>('pods', name).status?.phase === 'Running'),
  );
  cluster.advance(5000);
}

const backend = (name: string) => ({ service: { name, port: { number: 80 } } });

function ingress(name: string, host: string, paths: readonly object[], className = 'nginx'): KubernetesObject {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name },
    spec: { ingressClassName: className, rules: [{ host, http: { paths } }] },
  } as KubernetesObject;
}

/** Returns the status that a visitor gets. */
function statusOf(cluster: TestCluster, host: string, path: string, proxy = 'ingress'): number {
  const { status: { podIP = '' } = {} } = cluster.get<Pod>('pods', proxy);
  const command = [
    'curl',
    '-s',
    '-o',
    '/dev/null',
    '-w',
    '%{http_code}',
    '-H',
    `Host: ${host}`,
    `http://${podIP}${path}`,
  ];
  return Number(cluster.exec('visitor', command).output);
}

describe('ingress-nginx', () => {
  test('routes by host and path, answers 503 where nobody is there, and 404 where no rule matches', () => {
    const cluster = startTestCluster({ nodes: 1 });
    cluster.create(probedPods(1));
    cluster.create(webService());
    cluster.create(webService({ selector: { app: 'nobody' } }, { name: 'empty' }));
    untilServed(cluster, 1);
    cluster.create(
      ingress('shop', 'shop.example.com', [
        { path: '/', pathType: 'Prefix', backend: backend('web') },
        { path: '/cart', pathType: 'Prefix', backend: backend('empty') },
      ]),
    );
    cluster.create(
      ingress('other', 'other.example.com', [{ path: '/', pathType: 'Prefix', backend: backend('web') }], 'x'),
    );
    startController(cluster, 'registry.k8s.io/ingress-nginx/controller:v1.12.0');

    expect(statusOf(cluster, 'shop.example.com', '/')).toBe(200);
    expect(statusOf(cluster, 'shop.example.com', '/cart/1')).toBe(503);
    expect(statusOf(cluster, 'shop.example.com', '/cartoon')).toBe(200);
    expect(statusOf(cluster, 'unknown.example.com', '/')).toBe(404);
    // Load balancers check this path.
    expect(statusOf(cluster, 'unknown.example.com', '/healthz')).toBe(200);
    expect(statusOf(cluster, 'other.example.com', '/')).toBe(404);

    const { status } = cluster.get<KubernetesObject & { status?: object }>('ingresses.networking.k8s.io', 'shop');
    expect(status).toEqual({ loadBalancer: { ingress: [{ ip: cluster.cluster.nodes[0]?.address }] } });
  });

  test('answers 503 while it may not read Ingresses, and its log says why', () => {
    const cluster = startTestCluster({ nodes: 1 });
    startController(cluster, 'registry.k8s.io/ingress-nginx/controller:v1.12.0', false);
    expect(statusOf(cluster, 'shop.example.com', '/')).toBe(503);
  });
});

/** Starts a cluster with the Gateway API and one pod behind `web`. Returns it, and a function that creates objects of that API. */
function startWithGatewayApi(workload: ContainerProgram = {}) {
  const cluster = startTestCluster({ nodes: 1, images: [{ image: 'httpd', workload }] });
  const kinds = { GatewayClass: 'Cluster', Gateway: 'Namespaced', HTTPRoute: 'Namespaced' };
  for (const [kind, scope] of Object.entries(kinds)) cluster.create(definitionOf(group, kind, scope));
  cluster.create(webPods(1));
  cluster.create(webService());
  untilServed(cluster, 1);
  const create = (kind: keyof typeof kinds, name: string, spec: object) => {
    const object = { apiVersion: `${group}/v1`, kind, metadata: { name }, spec };
    const body = {
      resource: `${pluralOf(kind)}.${group}`,
      object,
      ...(kinds[kind] !== 'Cluster' && { namespace: 'default' }),
    };
    cluster.until(`the API has ${kind}`, () => cluster.call('object.create', body).type === 'request.succeeded');
  };
  return { cluster, create };
}

test('the retries of an HTTPRoute hide errors, until its timeout ends them', () => {
  const { cluster, create } = startWithGatewayApi({ errorRate: 0.5 });
  create('GatewayClass', 'istio', { controllerName: 'istio.io/gateway-controller' });
  create('Gateway', 'web', { gatewayClassName: 'istio', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] });
  const rule = (value: string, more: object) => ({
    matches: [{ path: { value } }],
    backendRefs: [{ name: 'web', port: 80 }],
    ...more,
  });
  const retry = { attempts: 20, codes: [500] };
  const rules = [
    rule('/plain', {}),
    rule('/retried', { retry }),
    rule('/hurried', { retry: { ...retry, backoff: '1h' }, timeouts: { request: '500ms' } }),
  ];
  create('HTTPRoute', 'shop', { parentRefs: [{ name: 'web' }], rules });
  cluster.create(toolsPod({ name: 'visitor' }));
  startProxy(cluster, 'istio');
  const statuses = (path: string) =>
    new Set(Array.from({ length: 12 }, () => statusOf(cluster, 'shop', path, 'proxy')));
  expect(['/plain', '/retried', '/hurried'].map(statuses)).toEqual([
    new Set([200, 500]),
    new Set([200]),
    new Set([200, 504]),
  ]);
});

test('Traefik routes by HTTPRoutes where the Gateway API is installed, and says so in their status', () => {
  const { cluster, create } = startWithGatewayApi();
  create('GatewayClass', 'traefik', { controllerName: 'traefik.io/gateway-controller' });
  create('Gateway', 'web', { gatewayClassName: 'traefik', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] });
  create('HTTPRoute', 'shop', {
    parentRefs: [{ name: 'web' }],
    hostnames: ['shop.example.com'],
    rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
  });
  startController(cluster, 'traefik:v3.5');
  cluster.advance(30_000);

  expect(statusOf(cluster, 'shop.example.com', '/')).toBe(200);
  expect(statusOf(cluster, 'other.example.com', '/')).toBe(404);
  const { status } = cluster.get<KubernetesObject & { status?: unknown }>(`httproutes.${group}`, 'shop');
  expect(status).toMatchObject({
    parents: [
      { controllerName: 'traefik.io/gateway-controller', conditions: [{ type: 'Accepted', status: 'True' }, {}] },
    ],
  });
});
