/** What an ingress controller knows: the objects that it watches, and the routes that it has made of them. */

import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import type { EndpointSlice, KubernetesObject, Service } from '../../../protocol/objects.ts';
import { makeStore, type Store } from '../../client-go/store.ts';
import { type Gateway, type GatewayClass, gatewayResources } from './gateway-api.ts';
import { type Ingress, type IngressClass, isServed } from './ingress-routes.ts';
import type { UpstreamHost } from './istio/outliers.ts';
import type { ControllerRules, KnownController } from './known-controllers.ts';
import type { Bucket } from './route-policy.ts';
import type { ProxyRoute } from './routes.ts';

/** The state of an ingress controller. */
export interface IngressState {
  /** The product as its flags configure it, and with its ConfigMap. */
  readonly flagged: ControllerRules;
  known: ControllerRules;
  /** The namespace and name of its ConfigMap, if a flag names one. */
  readonly configMap: string | undefined;
  readonly services: Store<Service>;
  readonly slices: Store<EndpointSlice>;
  /** The objects of the other resources, by resource. */
  readonly objects: Map<string, Store>;
  readonly synced: Set<string>;
  /** The resources that it has begun to read for the Gateway API, besides the classes. */
  followed?: Set<string>;
  /** Made when it is first needed, and again after a class has changed. */
  index?: RouteIndex | undefined;
  /** Counts the tries for each backend, for the round robin. */
  readonly turns: Map<string, number>;
  /** The pods of each backend in the order of their turns, until a Service or an EndpointSlice changes. */
  readonly rings: Map<string, readonly SocketAddress[]>;
  /** The buckets of its rate limits. */
  readonly buckets: Map<string, Bucket>;
  /** The address of its node, if it has read it. */
  nodeAddress: string | undefined;
  /** The addresses that it has written last, by the object. */
  readonly written: Map<string, string>;
  /** The lists of the poll that is under way, by resource. */
  polled?: Map<string, readonly KubernetesObject[]>;
  /** Whether its last poll has failed. */
  hasFailedPoll?: boolean;
  /** Whether a Service without endpoints has kept it from loading its routes. */
  isStuck?: boolean;
  /** Made with the first change of an EndpointSlice that it does not use at once. */
  queue?: EndpointQueue;
  /** Whether it has got SIGTERM. */
  isTerminating?: boolean;
  isHung?: boolean;
  /** Whether a hook has drained it, so that SIGTERM ends it at once. */
  isDrained?: boolean;
  /** Only Istio's proxies have these: the servers of their Gateways, and their pods by backend and address. */
  servers?: readonly GatewayServer[];
  hosts?: Map<string, Map<string, UpstreamHost>>;
}

/** A server of one of Istio's Gateways that selects this proxy. */
export interface GatewayServer {
  /** The namespace and name of the Gateway. */
  readonly gateway: string;
  readonly hosts: readonly string[];
  /** Its port in the Gateway, and the pod's port to which a Service leads that one. */
  readonly port: number;
  readonly targetPort: number;
}

/** The changes of EndpointSlices that wait for the next sync. */
export interface EndpointQueue {
  /** The last change of each. */
  readonly changes: Map<string, ObjectDelta>;
  /** The earliest time of the next sync, on the monotonic clock. */
  freeAtMs: number;
  /** Whether a sync is planned, and whether another one follows it. */
  isPlanned: boolean;
  hasMore: boolean;
  /** Where its ticks fall within their interval, from 0 to 1. */
  readonly phase: number;
}

/** An object that describes routes: an Ingress, a route of the Gateway API, or for a mesh proxy a Service. */
export interface RouteSource {
  readonly resource: string;
  readonly key: string;
  /** Its place in the order in which the proxy has learnt of objects. */
  readonly number: number;
  /** Empty where age does not count. */
  readonly createdAt: string;
  readonly routes: readonly ProxyRoute[];
  /** The hosts, Services, namespaces, Gateways and listeners that it has to do with. */
  readonly links: readonly string[];
}

/** The routes of a proxy, as `route-index.ts` keeps them. */
export interface RouteIndex {
  readonly sources: Map<string, RouteSource>;
  /** The keys of the sources with each link. */
  readonly linked: Map<string, Set<string>>;
  /** The sorted routes of the hosts that were asked for since they last changed. */
  readonly hostRoutes: Map<string, readonly ProxyRoute[]>;
  count: number;
  /** The addresses with which statuses were last written, and by resource the keys of what has changed since. */
  addresses?: string;
  stale?: Map<string, Set<string>>;
}

/** The resources that most ingress controllers read. */
export const resources = {
  ingresses: 'ingresses.networking.k8s.io',
  classes: 'ingressclasses.networking.k8s.io',
  services: 'services',
  slices: 'endpointslices.discovery.k8s.io',
} as const;

export const configMaps = 'configmaps';

const allResources: readonly string[] = Object.values(resources);
const configuredResources = [...allResources, configMaps];
const meshResources: readonly string[] = [resources.services, resources.slices];
const routeResources: readonly string[] = [resources.ingresses, ...meshResources];

/** Returns the resources that a proxy needs for its routes. */
export function resourcesOf({ known, configMap }: IngressState): readonly string[] {
  if (configMap !== undefined) return configuredResources;
  if (known.isMesh || known.istio === 'sidecar') return meshResources;
  return known.onlyRoutes ? routeResources : allResources;
}

/** Returns whether a proxy has read all objects once. */
export function isSynced(ingress: IngressState): boolean {
  return resourcesOf(ingress).every((resource) => ingress.synced.has(resource));
}

/** Returns the objects of a resource that a proxy knows. */
export function objectsOf(ingress: IngressState, resource: string): ReadonlyMap<string, KubernetesObject> {
  if (resource === resources.slices) return ingress.slices.objects;
  return resource === resources.services ? ingress.services.objects : storeOf(ingress, resource).objects;
}

/** Returns the state of a controller that knows nothing yet. */
export function makeIngressState({ page, ...known }: KnownController, configMap?: string): IngressState {
  return {
    flagged: known,
    known,
    configMap,
    services: makeStore(),
    slices: makeStore(),
    objects: new Map(),
    synced: new Set(),
    turns: new Map(),
    rings: new Map(),
    buckets: new Map(),
    nodeAddress: undefined,
    written: new Map(),
  };
}

/** Returns the store of a resource. */
export function storeOf({ objects }: IngressState, resource: string): Store {
  return objects.getOrInsertComputed(resource, () => makeStore());
}

/** Returns the data of the proxy's ConfigMap. */
export function configOf(ingress: IngressState): Readonly<Record<string, string>> {
  const found = ingress.objects.get(configMaps)?.objects.get(ingress.configMap ?? '');
  return (found as { data?: Record<string, string> } | undefined)?.data ?? {};
}

/** Returns whether the controller serves an Ingress. */
export function isOwnIngress(ingress: IngressState, object: Ingress): boolean {
  const classes = storeOf(ingress, resources.classes).objects as ReadonlyMap<string, IngressClass>;
  return isServed(object, classes, ingress.known);
}

/** Returns whether a GatewayClass names the controller. */
export function isOwnClass({ known }: IngressState, object: GatewayClass | undefined): boolean {
  return known.gatewayController !== undefined && object?.spec?.controllerName === known.gatewayController;
}

/** Returns whether a Gateway has a class of the controller. */
export function isOwnGateway(ingress: IngressState, { spec }: Gateway): boolean {
  return isOwnClass(ingress, objectsOf(ingress, gatewayResources.classes).get(spec?.gatewayClassName ?? ''));
}
