/** The routes of a proxy by the objects that describe them, so that a change costs only as much as it concerns. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { KubernetesObject, Service } from '../../../protocol/objects.ts';
import { applyChanges, byService } from '../../client-go/store.ts';
import { serviceRoute } from './backends.ts';
import {
  allRouteResources,
  backendRefsOf,
  certificateRefsOf,
  foreignNamespacesOf,
  type Gateway,
  type GatewayReference,
  type GatewayRoute,
  gatewayResources,
  referencedKeyOf,
  referencedResources,
} from './gateway-api.ts';
import { attachmentsOf } from './gateway-listeners.ts';
import { gatewayRoutes } from './gateway-routes.ts';
import { type Ingress, ingressRoutes } from './ingress-routes.ts';
import {
  configMaps,
  configOf,
  type IngressState,
  isOwnIngress,
  objectsOf,
  type RouteIndex,
  type RouteSource,
  resources,
  storeOf,
} from './ingress-state.ts';
import { mergeCanaries, nginxRoutes, withConfigMap } from './nginx-settings.ts';
import { makeRouteTable, type ProxyRoute } from './routes.ts';

/** What an object can be linked to. */
const link = {
  host: (host: string) => `host ${host.toLowerCase()}`,
  service: (key: string) => `service ${key}`,
  /** The labels of a namespace, and its ReferenceGrants. */
  labels: (namespace: string) => `labels ${namespace}`,
  grants: (namespace: string) => `grants ${namespace}`,
  gateway: (key: string) => `gateway ${key}`,
  listener: (gateway: string, name: string) => `listener ${gateway} ${name}`,
};

/** Stores changes of objects, and updates the routes that they concern. */
export function storeChanges(ingress: IngressState, resource: string, changes: readonly ObjectDelta[]): void {
  ingress.rings.clear();
  if (resource === resources.slices) {
    applyChanges(ingress.slices, changes, { service: byService });
    return;
  }
  const objects = objectsOf(ingress, resource);
  const before = new Map(changes.map(({ object }) => [objectKey(object), objects.get(objectKey(object))]));
  applyChanges(resource === resources.services ? ingress.services : storeOf(ingress, resource), changes);
  if (resource === configMaps) ingress.known = withConfigMap(ingress.flagged, configOf(ingress));
  if ([resources.classes, gatewayResources.classes, configMaps].includes(resource)) ingress.index = undefined;
  const { index } = ingress;
  for (const [key, old] of before) {
    const object = objects.get(key);
    if (old !== undefined && object === undefined) ingress.written.delete(writtenKeyOf(resource, old));
    if (index === undefined || (old ?? object) === undefined) continue;
    if (sourcesOf(ingress).includes(resource)) updateSource(ingress, index, resource, key);
    else updateDependents(ingress, index, resource, old, object);
  }
}

/** Reads again the routes that depend on a changed object, which is none of them. */
function updateDependents(
  ingress: IngressState,
  index: RouteIndex,
  resource: string,
  old: KubernetesObject | undefined,
  object: KubernetesObject | undefined,
): void {
  const changed = (object ?? old) as KubernetesObject;
  const key = objectKey(changed);
  const { namespace = '' } = changed.metadata;
  const differs = <T>(read: (one: T) => unknown) => !old || !object || !deepEqual(read(old as T), read(object as T));
  const update = (name: string) => {
    for (const source of linkedTo(index, name))
      if (source.resource !== resources.ingresses) updateSource(ingress, index, source.resource, source.key);
  };
  if (resource === resources.services) {
    if (differs<Service>(({ spec }) => spec.ports)) update(link.service(key));
  } else if (resource === referencedResources.namespaces) update(link.labels(key));
  else if (resource === gatewayResources.gateways) {
    markStale(index, resource, key);
    if (differs<Gateway>(({ spec }) => spec)) update(link.gateway(key));
  } else {
    const isGrant = resource === referencedResources.grants;
    if (isGrant) update(link.grants(namespace));
    for (const [name, gateway] of objectsOf(ingress, gatewayResources.gateways)) {
      const isConcerned = (one: GatewayReference) =>
        isGrant ? one.namespace === namespace : referencedKeyOf(gateway, one) === key;
      if (!certificateRefsOf(gateway).some(isConcerned)) continue;
      markStale(index, gatewayResources.gateways, name);
      update(link.gateway(name));
    }
  }
}

/** Notes that the status of an object has to be looked at again. */
export function markOutdated(ingress: IngressState, resource: string, key: string): void {
  markStale(indexOf(ingress), resource, key);
}

/** Returns the key of an object in `written`. */
export function writtenKeyOf(resource: string, object: KubernetesObject): string {
  return resource === resources.ingresses ? (object.metadata.uid ?? '') : `${resource} ${objectKey(object)}`;
}

/** Returns the routes of a host in the order in which they count, or undefined if it has none. */
export function routesOfHost(ingress: IngressState, host: string): readonly ProxyRoute[] | undefined {
  const index = indexOf(ingress);
  const name = link.host(host);
  if (!index.linked.has(name)) return undefined;
  const known = index.hostRoutes.get(name);
  if (known !== undefined) return known;
  const sources = linkedTo(index, name).sort(byPrecedence);
  const routes = makeRouteTable(mergeCanaries(sources.flatMap((source) => source.routes))).get(host);
  if (routes !== undefined) index.hostRoutes.set(name, routes);
  return routes;
}

/** Returns whether a route names the Service with this key. */
export function isRouted(ingress: IngressState, service: string): boolean {
  return indexOf(ingress).linked.has(link.service(service));
}

/** Returns how many routes a listener of a Gateway takes. */
export function countAttached(ingress: IngressState, gateway: Gateway, listener: string): number {
  return indexOf(ingress).linked.get(link.listener(objectKey(gateway), listener))?.size ?? 0;
}

/** Returns, by resource, the objects whose status may be out of date since the last call. New addresses concern all. */
export function takeStale(ingress: IngressState, addresses: string): (resource: string) => KubernetesObject[] {
  const index = indexOf(ingress);
  const stale = index.addresses === addresses ? index.stale : undefined;
  Object.assign(index, { addresses, stale: new Map() });
  return (resource) => {
    const objects = objectsOf(ingress, resource);
    const keys = [...(stale === undefined ? objects.keys() : (stale.get(resource) ?? []))];
    const sources = keys.flatMap((key) => index.sources.get(idOf(resource, key)) ?? []).sort(byPrecedence);
    const isSource = resource === resources.ingresses || allRouteResources.includes(resource);
    return (isSource ? sources.map(({ key }) => key) : keys).flatMap((key) => objects.get(key) ?? []);
  };
}

/** Ingresses come before other routes, and the oldest first: it wins where two have the same path. */
function byPrecedence(a: RouteSource, b: RouteSource): number {
  const isRoute = allRouteResources.includes(a.resource);
  const isOtherRoute = allRouteResources.includes(b.resource);
  if (isRoute !== isOtherRoute) return isRoute ? 1 : -1;
  if (a.createdAt !== b.createdAt) return a.createdAt < b.createdAt ? -1 : 1;
  // The Gateway API decides between equally old routes by name.
  return isRoute && a.key !== b.key ? (a.key < b.key ? -1 : 1) : a.number - b.number;
}

/** Returns the resources whose objects describe routes. */
function sourcesOf({ known }: IngressState): readonly string[] {
  return known.isMesh ? [resources.services] : [resources.ingresses, ...allRouteResources];
}

function indexOf(ingress: IngressState): RouteIndex {
  if (ingress.index !== undefined) return ingress.index;
  const index: RouteIndex = { sources: new Map(), linked: new Map(), hostRoutes: new Map(), count: 0 };
  for (const resource of sourcesOf(ingress))
    for (const key of objectsOf(ingress, resource).keys()) updateSource(ingress, index, resource, key);
  ingress.index = index;
  return index;
}

const idOf = (resource: string, key: string) => `${resource} ${key}`;

function linkedTo({ linked, sources }: RouteIndex, name: string): RouteSource[] {
  return [...(linked.get(name) ?? [])].flatMap((id) => sources.get(id) ?? []);
}

function markStale({ stale }: RouteIndex, resource: string, key: string): void {
  stale?.set(resource, (stale.get(resource) ?? new Set<string>()).add(key));
}

/** Reads the routes and links of an object again, or forgets those of one that is gone. */
function updateSource(ingress: IngressState, index: RouteIndex, resource: string, key: string): void {
  const { sources, linked, hostRoutes } = index;
  const id = idOf(resource, key);
  const old = sources.get(id);
  const object = objectsOf(ingress, resource).get(key);
  const { routes = [], links = [] } = object === undefined ? {} : readSource(ingress, resource, object);
  const createdAt = resource === resources.services ? '' : (object?.metadata.creationTimestamp ?? '');
  if (object === undefined) sources.delete(id);
  else sources.set(id, { resource, key, number: old?.number ?? index.count++, createdAt, routes, links });
  const kept = new Set(links);
  for (const name of new Set([...(old?.links ?? []), ...links])) {
    const ids = linked.get(name) ?? new Set<string>();
    if (kept.has(name)) linked.set(name, ids.add(id));
    else if (ids.delete(id) && ids.size === 0) linked.delete(name);
    hostRoutes.delete(name);
    // A Gateway shows how many routes it takes.
    const [kind, gateway = ''] = name.split(' ');
    if (kind === 'gateway') markStale(index, gatewayResources.gateways, gateway);
  }
  markStale(index, resource, key);
}

function readSource(
  ingress: IngressState,
  resource: string,
  object: KubernetesObject,
): Pick<RouteSource, 'routes' | 'links'> {
  const withHosts = (routes: readonly ProxyRoute[], others: readonly string[] = []) => ({
    routes,
    links: [...routes.map(({ host }) => link.host(host)), ...others],
  });
  if (resource === resources.services) return withHosts([serviceRoute(object as Service)]);
  if (resource === resources.ingresses) {
    const routesOf = ingress.known.className === 'nginx' ? nginxRoutes : ingressRoutes;
    const routes = isOwnIngress(ingress, object as Ingress) ? routesOf(object as Ingress, configOf(ingress)) : [];
    const backends = routes.flatMap((route) => route.backends);
    return withHosts(
      routes,
      backends.map(({ namespace, service }) => link.service(`${namespace}/${service}`)),
    );
  }
  const route = object as GatewayRoute;
  const attachments = attachmentsOf(ingress, route);
  const backends = backendRefsOf(route);
  return withHosts(gatewayRoutes(ingress, route, attachments), [
    ...(route.spec?.parentRefs ?? []).map((parent) => link.gateway(referencedKeyOf(route, parent))),
    ...attachments.flatMap(({ gateway, listeners }) =>
      listeners.map(({ listener }) => link.listener(objectKey(gateway), listener.name)),
    ),
    ...backends.map((backend) => link.service(referencedKeyOf(route, backend))),
    ...foreignNamespacesOf(route, backends).map(link.grants),
    link.labels(route.metadata.namespace ?? ''),
  ]);
}
