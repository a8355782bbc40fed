/** Creates many objects of a kind in a cluster with an ingress controller and traffic, and deletes them again. */

import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { webPods, webService } from '../web.ts';
import { countWork, findGrowth } from './count-work.ts';

const networking = 'networking.k8s.io';
const gateway = 'gateway.networking.k8s.io';
const rbac = 'rbac.authorization.k8s.io';

/** An object, and its resource. */
type Creation = readonly [resource: string, object: KubernetesObject];

function make(resource: string, kind: string, name: string, fields: object, labels = {}): Creation {
  const group = resource.split('.').slice(1).join('.');
  return [resource, { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind, metadata: { name, labels }, ...fields }];
}

const gatewayOf = (name: string) =>
  make(`gateways.${gateway}`, 'Gateway', name, { spec: { gatewayClassName: 'a', listeners: [{ name: 'http' }] } });
const routeOf = (name: string, parent: string) =>
  make(`httproutes.${gateway}`, 'HTTPRoute', name, {
    spec: { parentRefs: [{ name: parent }], hostnames: [name], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
  });
const backend = { service: { name: 'web', port: { number: 80 } } };

/** The objects of each name. */
const makers = {
  Ingresses: (name) => [
    make(`ingresses.${networking}`, 'Ingress', name, {
      spec: { rules: [{ host: name, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
    }),
  ],
  HTTPRoutes: (name) => [routeOf(name, 'web')],
  Gateways: (name) => [gatewayOf(name), routeOf(name, name)],
  Services: (name) => [make('services', 'Service', name, { spec: { selector: { app: name }, ports: [{ port: 80 }] } })],
  NetworkPolicies: (name) => [
    make(`networkpolicies.${networking}`, 'NetworkPolicy', name, {
      spec: { podSelector: { matchLabels: { app: name } } },
    }),
  ],
  EndpointSlices: (name) => [
    make(
      'endpointslices.discovery.k8s.io',
      'EndpointSlice',
      name,
      { addressType: 'IPv4', endpoints: [{ addresses: ['192.0.2.1'] }], ports: [{ port: 80 }] },
      { 'kubernetes.io/service-name': name },
    ),
  ],
} satisfies Record<string, (name: string) => Creation[]>;

export type ManyObjects = keyof typeof makers;

/** Returns the functions whose work grows much faster than the number of objects. */
export function playMany(what: ManyObjects, few: number, many: number): string[] {
  const [before, after] = [few, many].map((count) => {
    const cluster = startWithProxy();
    return countWork(() => {
      const all = Array.from({ length: count }, (_, i) => makers[what](`a${i}`)).flat();
      for (const one of all) write(cluster, 'object.create', one);
      for (const one of all) write(cluster, 'object.delete', one);
    });
  });
  return findGrowth(before ?? new Map(), after ?? new Map(), (2 * many) / few);
}

/** Writes an object, and lets the cluster act on it before the next one comes. */
function write(cluster: TestCluster, type: string, [resource, object]: Creation): void {
  const { name } = object.metadata;
  const body = {
    resource,
    ...(!/Class$|^Cluster/.test(object.kind) && { namespace: 'default' }),
  };
  const send = () => cluster.call(type, type === 'object.create' ? { ...body, object } : { ...body, name });
  cluster.until(`${type} of ${object.kind} ${name}`, () => send().type === 'request.succeeded');
  cluster.advance(50);
}

function startWithProxy(): TestCluster {
  const cluster = startTestCluster({ nodes: 1 });
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }];
  for (const [plural, kind] of Object.entries({
    gatewayclasses: 'GatewayClass',
    gateways: 'Gateway',
    httproutes: 'HTTPRoute',
  })) {
    const spec = {
      group: gateway,
      scope: kind === 'GatewayClass' ? 'Cluster' : 'Namespaced',
      names: { plural, kind },
      versions,
    };
    const metadata = { name: `${plural}.${gateway}`, annotations: { 'api-approved.kubernetes.io': 'unapproved' } };
    cluster.create({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata,
      spec,
    } as KubernetesObject);
  }
  const containers = [{ name: 'proxy', image: 'traefik:v3.5', ports: [{ containerPort: 80 }] }];
  for (const one of [
    make(`clusterrolebindings.${rbac}`, 'ClusterRoleBinding', 'proxy', {
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
    }),
    make(`gatewayclasses.${gateway}`, 'GatewayClass', 'a', {
      spec: { controllerName: 'traefik.io/gateway-controller' },
    }),
    gatewayOf('web'),
    make('pods', 'Pod', 'proxy', { spec: { containers } }),
  ])
    write(cluster, 'object.create', one);
  cluster.create(webPods(1));
  cluster.create(webService());
  cluster.until('the proxy serves', () => 'status' in cluster.get(`gateways.${gateway}`, 'web'));
  cluster.traffic('visitors', {
    target: `http://${cluster.get<Pod>('pods', 'proxy').status?.podIP}/`,
    host: 'a0',
    ratePerSecond: 10,
  });
  return cluster;
}
