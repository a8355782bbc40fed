/** Finds the Services that visitors use in somebody's manifests, and names them as stories do. */

import type { Manifest } from '../../cluster/manifests/object.ts';
import type { Deployment, Service } from '../../protocol/objects.ts';

/** Workloads whose pods are replaced when their template changes. */
const rolledOut = ['Deployment', 'StatefulSet', 'DaemonSet'];

/** A Service that visitors use, with the workload behind it. */
export interface VisitedService {
  readonly service: Service;
  readonly workload: Manifest;
}

/** Returns the Services that an Ingress or a load balancer names, or else all that lead to a workload. */
export function visitedServices(manifests: readonly Manifest[]): VisitedService[] {
  const workloads = manifests.filter(({ kind }) => rolledOut.includes(kind.kind));
  const services = manifests.flatMap(({ kind, object }) => {
    if (kind.kind !== 'Service') return [];
    const service = object as Service;
    const workload = workloads.find((one) => isBehind(one, service));
    return workload === undefined || (service.spec.ports ?? []).length === 0 ? [] : [{ service, workload }];
  });
  const routes = JSON.stringify(
    manifests.filter(({ kind }) => /Ingress|Route$/.test(kind.kind)).map(({ object }) => object),
  );
  const entries = services.filter(
    ({ service: { metadata, spec } }) => routes.includes(`"name":"${metadata.name}"`) || spec.type === 'LoadBalancer',
  );
  return entries.length > 0 ? entries : services;
}

function isBehind({ object }: Manifest, { metadata, spec }: Service): boolean {
  const { labels = {} } = (object as Deployment).spec.template.metadata ?? {};
  const selector = Object.entries(spec.selector ?? {});
  const isSameNamespace = (object.metadata.namespace ?? 'default') === (metadata.namespace ?? 'default');
  return isSameNamespace && selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
}

/** Returns the name of an object as steps take it: `deployment/web`, `shop/deployment/web`. */
export function nameOf({ kind, object: { metadata } }: Manifest): string {
  const { namespace = 'default', name } = metadata;
  return `${namespace === 'default' ? '' : `${namespace}/`}${kind.singular}/${name}`;
}

/** Writes a text with quotes only where YAML needs them. */
export function yamlText(text: string): string {
  return /^[\w./=-]+$/.test(text) ? text : JSON.stringify(text);
}

/** Returns the address at which visitors reach a Service. */
export function urlOf({ metadata: { name, namespace = 'default' }, spec }: Service): string {
  const port = spec.ports?.[0]?.port ?? 80;
  return `http://${name}${namespace === 'default' ? '' : `.${namespace}`}${port === 80 ? '' : `:${port}`}/`;
}

/** Returns the selector of a Service's pods, as steps take it. */
export function selectorOf({ spec }: Service): string {
  const labels = Object.entries(spec.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  return yamlText(labels.join(','));
}
