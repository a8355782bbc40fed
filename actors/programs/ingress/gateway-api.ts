/** The objects of the Gateway API (https://gateway-api.sigs.k8s.io), as far as controllers read them. */

import type { LabelSelector } from '../../../protocol/api-types/meta-v1.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

export const gatewayGroup = 'gateway.networking.k8s.io';

/** The resources that every controller watches. They are custom resources, which a cluster may lack. */
export const gatewayResources = {
  classes: `gatewayclasses.${gatewayGroup}`,
  gateways: `gateways.${gatewayGroup}`,
  routes: `httproutes.${gatewayGroup}`,
} as const;

/** The resources that a controller watches once a Gateway or a route depends on them. */
export const referencedResources = {
  grants: `referencegrants.${gatewayGroup}`,
  secrets: 'secrets',
  namespaces: 'namespaces',
} as const;

/** The resources of routes, by kind. Only requests by HTTP and gRPC are routed; the other kinds just get their status. */
export const routeResources = {
  HTTPRoute: gatewayResources.routes,
  GRPCRoute: `grpcroutes.${gatewayGroup}`,
  TLSRoute: `tlsroutes.${gatewayGroup}`,
  TCPRoute: `tcproutes.${gatewayGroup}`,
  UDPRoute: `udproutes.${gatewayGroup}`,
} as const;

export const allRouteResources: readonly string[] = Object.values(routeResources);

export interface GatewayClass extends KubernetesObject {
  status?: unknown;
  spec?: { controllerName?: string };
}

/** A reference to another object. Which group and kind it means by default depends on the field. */
export interface GatewayReference {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
  readonly port?: number;
}

export interface Listener {
  readonly name: string;
  readonly hostname?: string;
  readonly port?: number;
  readonly protocol?: string;
  readonly tls?: { readonly mode?: string; readonly certificateRefs?: readonly GatewayReference[] };
  readonly allowedRoutes?: {
    readonly kinds?: readonly { readonly group?: string; readonly kind: string }[];
    readonly namespaces?: { readonly from?: 'All' | 'Same' | 'Selector' | 'None'; readonly selector?: LabelSelector };
  };
}

export interface Gateway extends KubernetesObject {
  status?: unknown;
  spec?: { gatewayClassName?: string; listeners?: readonly Listener[] };
}

export interface ParentRef extends GatewayReference {
  readonly sectionName?: string;
}

export interface BackendRef extends GatewayReference {
  readonly weight?: number;
}

interface RouteFilter {
  readonly type: string;
  readonly requestRedirect?: { readonly statusCode?: number };
  readonly urlRewrite?: {
    readonly path?: { readonly type: string; readonly replacePrefixMatch?: string; readonly replaceFullPath?: string };
  };
}

export interface RouteMatch {
  readonly path?: { readonly type?: string; readonly value?: string };
  /** That of HTTP, or in a GRPCRoute that of gRPC. */
  readonly method?: string | { readonly service?: string; readonly method?: string };
  readonly headers?: readonly { readonly type?: string; readonly name: string; readonly value: string }[];
}

export interface RouteRule {
  readonly matches?: readonly RouteMatch[];
  readonly filters?: readonly RouteFilter[];
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
  readonly retry?: { readonly attempts?: number; readonly backoff?: string; readonly codes?: readonly number[] };
  readonly backendRefs?: readonly BackendRef[];
}

/** The optional fields of a rule that a product can implement: its two timeouts, and its retries. */
export type HttpRouteField = 'request' | 'backendRequest' | 'retry';

/** A route of any kind. */
export interface GatewayRoute extends KubernetesObject {
  status?: unknown;
  spec?: { parentRefs?: readonly ParentRef[]; hostnames?: readonly string[]; rules?: readonly RouteRule[] };
}

export interface ReferenceGrant extends KubernetesObject {
  spec?: {
    from?: readonly { readonly group?: string; readonly kind: string; readonly namespace: string }[];
    to?: readonly { readonly group?: string; readonly kind: string; readonly name?: string }[];
  };
}

/** Why a condition is false: one of the API's reasons, and a message for people. */
export interface GatewayProblem {
  readonly reason: string;
  readonly message: string;
}

/** Returns the key of the object that a reference names. By default it is in the namespace of its holder. */
export function referencedKeyOf({ metadata }: KubernetesObject, reference: GatewayReference): string {
  return keyOf(reference.namespace || metadata.namespace, reference.name);
}

/** Returns the backends of all rules of a route. */
export function backendRefsOf({ spec }: GatewayRoute): BackendRef[] {
  return (spec?.rules ?? []).flatMap(({ backendRefs = [] }) => backendRefs);
}

/** Returns the certificates of all listeners of a Gateway. */
export function certificateRefsOf({ spec }: Gateway): GatewayReference[] {
  return (spec?.listeners ?? []).flatMap(({ tls }) => tls?.certificateRefs ?? []);
}

/** Returns the other namespaces that references lead into. */
export function foreignNamespacesOf({ metadata }: KubernetesObject, references: readonly GatewayReference[]): string[] {
  return references.flatMap(({ namespace }) => (namespace && namespace !== metadata.namespace ? namespace : []));
}
