/** The routes from outside: the Services that they name, and the cloud balancers that send straight to pods. */

import { isJsonObject } from '../../../protocol/json-object.ts';
import { usesPods } from '../../../protocol/load-balancing.ts';
import { titleOf } from '../../../protocol/model-scope.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { PodBalancer, WrongRoute } from '../application.ts';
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
}

interface Backend {
  readonly host: string;
  readonly namespace?: string | undefined;
  readonly port: number | string | undefined;
}

/** The kinds that route requests from outside: Kubernetes's own, and those of Istio, OpenShift, Traefik, Contour and AWS. */
const routeKinds = [
  ...['Ingress', 'HTTPRoute', 'GRPCRoute', 'VirtualService', 'Route', 'IngressRoute', 'HTTPProxy'],
  'TargetGroupBinding',
];

/** The fields of these kinds that name a Service. */
const backendFields = ['service', 'services', 'serviceRef', 'backendRefs', 'destination', 'to'];

/** Returns the routes to the Services of an application. */
export function findRoutes(parts: ApplicationIndex, unplayed: ApplicationSources['unplayed'] = []): RouteBackend[] {
  return [...parts.manifests, ...unplayed].flatMap((manifest) =>
    backendsOf(manifest.object).flatMap(
      ({ host, port, namespace = manifest.object.metadata.namespace }): RouteBackend[] => {
        const isMistyped = parts.resolveAny(host, namespace) === undefined;
        const to = isMistyped ? findMistyped(host, parts) : parts.resolve(host, namespace);
        const title = titleOf(manifest.object).replace('/', ' ');
        return to === undefined ? [] : [{ host, port, to, manifest, title, isMistyped }];
      },
    ),
  );
}

function backendsOf(object: KubernetesObject): Backend[] {
  const { spec } = object as { spec?: { gateways?: unknown; parentRefs?: unknown } };
  if (!routeKinds.includes(object.kind) || !isJsonObject(spec)) return [];
  // Routes of a mesh are for the calls between Services.
  const isForMesh =
    object.kind === 'VirtualService'
      ? [spec.gateways ?? []].flat().every((gateway) => gateway === 'mesh')
      : Array.isArray(spec.parentRefs) && spec.parentRefs.every((parent) => parent?.kind === 'Service');
  const find = (value: unknown, isBackend: boolean): Backend[] => {
    if (Array.isArray(value)) return value.flatMap((item) => find(item, isBackend));
    if (!isJsonObject(value)) return [];
    if (typeof value.serviceName === 'string') return [{ host: value.serviceName, port: value.servicePort } as Backend];
    const host = value.host ?? value.name;
    if (!isBackend || typeof host !== 'string')
      return Object.entries(value).flatMap(([field, inner]) => find(inner, backendFields.includes(field)));
    const port = isJsonObject(value.port) ? (value.port.number ?? value.port.name) : value.port;
    return (value.kind ?? 'Service') === 'Service' ? [{ host, namespace: value.namespace, port } as Backend] : [];
  };
  return isForMesh ? [] : find(spec, false);
}

/** Returns the routes that miss their Service or its ports. */
export function findWrongRoutes(routes: readonly RouteBackend[]): WrongRoute[] {
  return routes.flatMap(({ host, port, to, title, manifest, isMistyped }) => {
    const isAmong = (values: readonly unknown[]) => values.some((one) => String(one) === String(port));
    // AWS's controller takes such a backend from an annotation.
    const hasPort =
      port === undefined || port === 'use-annotation' || isAmong(to.ports.flatMap((one) => [one.port, one.name]));
    if (hasPort && !isMistyped) return [];
    const isTargetPort = !isMistyped && isAmong(to.ports.map(({ targetPort }) => targetPort));
    // ingress-nginx also accepts the port of the pods.
    if (isTargetPort && classOf(manifest.object).includes('nginx')) return [];
    const miss = isMistyped ? { host } : { port: port as number | string, isTargetPort };
    return [{ route: title, to: to.name, ...miss, position: manifest.position }];
  });
}

function classOf(route: KubernetesObject): string {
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
