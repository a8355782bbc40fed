/** The ingress proxies of the tests, and the Ingresses that they serve. */

import { knownControllers } from '../actors/programs/ingress/known-controllers.ts';
import type { IngressControllerName } from '../protocol/container-program.ts';
import type { Container, KubernetesObject, Pod } from '../protocol/objects.ts';
import type { TestCluster } from './test-cluster.ts';
import { addressOf } from './web.ts';

/** Returns an Ingress that leads all requests to a Service, and has its name. Annotations are those of ingress-nginx. */
export function ingressTo(
  service: string,
  product: IngressControllerName,
  settings: Record<string, string> = {},
): KubernetesObject {
  const own = Object.entries(settings).map(([name, text]) => [`nginx.ingress.kubernetes.io/${name}`, text]);
  const annotations = {
    'kubernetes.io/ingress.class': knownControllers[product].className,
    ...Object.fromEntries(own),
  };
  const spec = { defaultBackend: { service: { name: service, port: { number: 80 } } } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: service, annotations },
    spec,
  } as KubernetesObject;
}

/** Starts the pod `proxy` on `node-1`, with all rights. Returns its URL when it routes. */
export function startProxy(
  cluster: TestCluster,
  product: IngressControllerName,
  container: Partial<Container> = {},
): string {
  const rbac = 'rbac.authorization.k8s.io';
  const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'cluster-admin' };
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  cluster.create({
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name: 'proxy' },
    roleRef,
    subjects,
  } as KubernetesObject);
  const workload = JSON.stringify({ ingressController: product, latencyMs: 0.5, cpuMsPerRequest: 0.1 });
  const metadata = { name: 'proxy', annotations: { 'troupe/workload': workload } };
  const containers = [{ name: 'proxy', image: 'registry.example/proxy', ports: [{ containerPort: 80 }], ...container }];
  const spec = { nodeName: 'node-1', terminationGracePeriodSeconds: 300, containers };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec } as Pod);
  cluster.until('the proxy runs', () => cluster.get<Pod>('pods', 'proxy').status?.phase === 'Running');
  cluster.advance(5000);
  return `http://${addressOf(cluster.get<Pod>('pods', 'proxy'))}/`;
}

export const pluralOf = (kind: string) => `${kind.toLowerCase()}${kind.endsWith('s') ? 'es' : 's'}`;

/** Returns the definition of a custom resource with any fields. */
export function definitionOf(group: string, kind: string, scope: string): KubernetesObject {
  const plural = pluralOf(kind);
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const spec = {
    group,
    scope,
    names: { plural, singular: kind.toLowerCase(), kind, listKind: `${kind}List` },
    versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
  };
  const annotations = { 'api-approved.kubernetes.io': 'unapproved, for a test' };
  const metadata = { name: `${plural}.${group}`, annotations };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata,
    spec,
  } as KubernetesObject;
}
