/** The routes from outside: the Services that they name, and the cloud balancers that send straight to pods. */

import { isJsonObject } from '../../../protocol/json-object.ts';
import { usesPods } from '../../../protocol/load-balancing.ts';
import { titleOf } from '../../../protocol/model-scope.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { PodBalancer } from '../application.ts';
import { isOfGatewayApi } from './gateway-api.ts';
import { findMistyped } from './manifest-clues.ts';
import type { ApplicationIndex, IndexedService } from './parts.ts';
import type { ApplicationSources, SourceManifest } from './sources.ts';

/** A backend of an Ingress or a route. */
export interface RouteBackend extends Backend {
  readonly manifest: Pick<SourceManifest, 'object' | 'position'>;
  /** `Ingress shop` */
  readonly title: string;
  readonly to: IndexedService;
  /** Whether its host only nearly names that Service. */
  readonly isMistyped: boolean;
  /** Whether it is for the calls between Services. */
  readonly isForMesh: boolean;
}

interface Backend {
  readonly host: string;
  readonly namespace?: string | undefined;
  readonly port: number | string | undefined;
}

/** The kinds that route requests from outside: Kubernetes's own, and those of Istio, OpenShift, Traefik, Contour and AWS. */
const routeKinds = [
  ...['Ingress', 'HTTPRoute', 'GRPCRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute', 'VirtualService', 'Route'],
  ...['IngressRoute', 'IngressRouteTCP', 'IngressRouteUDP', 'HTTPProxy', 'TargetGroupBinding'],
];

/** The fields of these kinds that name a Service. */
const backendFields = ['service', 'services', 'serviceRef', 'backendRefs', 'destination', 'to'];

/** The routes of an application. */
export interface FoundRoutes {
  readonly backends: RouteBackend[];
  /** The backends whose Service the files lack. */
  readonly unknown: Omit<RouteBackend, 'to' | 'isMistyped'>[];
  /** All objects of the Gateway API. */
  readonly gatewayApi: readonly KubernetesObject[];
}

/** Returns the routes of an application. */
export function findRoutes(
  parts: ApplicationIndex,
  unplayed: NonNullable<ApplicationSources['unplayed']>,
  notes: string[],
): FoundRoutes {
  const all = [...parts.manifests, ...unplayed];
  const found: FoundRoutes = {
    backends: [],
    unknown: [],
    gatewayApi: all.map(({ object }) => object).filter(isOfGatewayApi),
  };
  for (const manifest of all) {
    const { object } = manifest;
    for (const { host, port, namespace } of backendsOf(object)) {
      const backend = { host, port, manifest, title: titleOf(object).replace('/', ' '), isForMesh: isForMesh(object) };
      // Manifests without namespaces are installed into the one that their routes name.
      const isLocal = namespace === undefined || (parts.isAllInDefault && !parts.resolveAny(host, namespace));
      const meant = isLocal ? object.metadata.namespace : namespace;
      const isMistyped = parts.resolveAny(host, meant) === undefined;
      const to = isMistyped ? findMistyped(host, parts) : parts.resolve(host, meant);
      if (to !== undefined && meant !== (namespace ?? meant))
        notes.push(`The manifests are assumed to be deployed into the namespace ${namespace}, which a route names.`);
      if (to !== undefined) found.backends.push({ ...backend, to, isMistyped });
      else if (isMistyped && !/[.@]/.test(host) && port !== 'use-annotation') found.unknown.push(backend);
    }
  }
  return found;
}

/** Returns whether visitors come by a route. A check sends no UDP. */
export function isWayIn({ isForMesh, manifest }: RouteBackend): boolean {
  return !isForMesh && !manifest.object.kind.includes('UDP');
}

/** Returns whether a route is for the calls between Services. */
export function isForMesh(object: KubernetesObject): boolean {
  const { gateways, parentRefs } = (object as { spec?: { gateways?: unknown; parentRefs?: unknown } }).spec ?? {};
  return object.kind === 'VirtualService'
    ? [gateways ?? []].flat().every((gateway) => gateway === 'mesh')
    : Array.isArray(parentRefs) && parentRefs.every((parent) => parent?.kind === 'Service');
}

/** Returns the Services that a route names. */
export function backendsOf(object: KubernetesObject): Backend[] {
  const { spec } = object as { spec?: unknown };
  if (!routeKinds.includes(object.kind) || !isJsonObject(spec)) return [];
  const find = (value: unknown, isBackend: boolean): Backend[] => {
    if (Array.isArray(value)) return value.flatMap((item) => find(item, isBackend));
    if (!isJsonObject(value)) return [];
    if (typeof value.serviceName === 'string') return [{ host: value.serviceName, port: value.servicePort } as Backend];
    const host = value.host ?? value.name;
    if (!isBackend || typeof host !== 'string')
      return Object.entries(value).flatMap(([field, inner]) => find(inner, backendFields.includes(field)));
    const port = isJsonObject(value.port) ? (value.port.number ?? value.port.name) : value.port;
    const backend = { host, namespace: value.namespace || undefined, port: port ?? undefined } as Backend;
    return (value.kind ?? 'Service') === 'Service' ? [backend] : [];
  };
  return find(spec, false);
}

/** Returns the class of an Ingress; empty if it has none. */
export function classOf(route: KubernetesObject): string {
  const { spec } = route as { spec?: { ingressClassName?: string } };
  return spec?.ingressClassName ?? route.metadata.annotations?.['kubernetes.io/ingress.class'] ?? '';
}

/** Returns the cloud balancer that sends visitors straight to the pods of a Service, if there is one. */
export function findPodBalancer(to: IndexedService, routes: readonly RouteBackend[]): PodBalancer | undefined {
  const { service } = to;
  const own = routes.filter((route) => route.to === to).map(({ manifest }) => manifest.object);
  const classes = own.map(classOf);
  const targetTypes = own.map((route) =>
    route.kind === 'TargetGroupBinding'
      ? ((route as { spec?: { targetType?: string } }).spec?.targetType ?? 'ip')
      : { ...route.metadata.annotations, ...service.metadata.annotations }['alb.ingress.kubernetes.io/target-type'],
  );
  const isForOthers = classes.length > 0 && classes.every((name) => /nginx|traefik|haproxy|contour|kong/.test(name));
  if (service.spec.type === 'LoadBalancer' && usesPods(service, 'aws-nlb')) return 'aws-nlb';
  if (isForOthers) return undefined;
  // Without node ports, these controllers can only send to pods.
  const hasNoNodePort = (service.spec.type ?? 'ClusterIP') === 'ClusterIP';
  if (targetTypes.includes('ip') || (hasNoNodePort && classes.includes('alb'))) return 'aws-alb';
  if (usesPods(service, 'google-alb') || (hasNoNodePort && classes.some((name) => name.startsWith('gce'))))
    return 'google-alb';
  return classes.some((name) => /^azure[/-](application-gateway|alb)/.test(name)) ? 'azure-gateway' : undefined;
}
