/** The listeners of Gateways: whether they work, and which routes attach to them. */

import { ownField } from '../../../protocol/copy-object.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { validateLabelSelector } from '../../../protocol/kubernetes/validation/label-selector.ts';
import {
  type Gateway,
  type GatewayProblem,
  type GatewayRoute,
  gatewayGroup,
  gatewayResources,
  type Listener,
  type ParentRef,
  referencedKeyOf,
  referencedResources,
} from './gateway-api.ts';
import { findCertificateProblem } from './gateway-references.ts';
import { type IngressState, isOwnGateway, objectsOf } from './ingress-state.ts';

/** The kinds of routes that each protocol carries. */
const kindsByProtocol: Readonly<Record<string, readonly string[]>> = {
  HTTP: ['HTTPRoute', 'GRPCRoute'],
  HTTPS: ['HTTPRoute', 'GRPCRoute'],
  TLS: ['TLSRoute', 'TCPRoute'],
  TCP: ['TCPRoute'],
  UDP: ['UDPRoute'],
};

/** What is wrong with a listener, for each of its conditions. */
export interface ListenerCheck {
  readonly unaccepted: GatewayProblem | undefined;
  readonly unresolved: GatewayProblem | undefined;
  /** Whether it serves its routes. */
  readonly isProgrammed: boolean;
}

/** Checks a listener. It still serves the other kinds of routes if one of those that it names is wrong. */
export function checkListener(ingress: IngressState, gateway: Gateway, listener: Listener): ListenerCheck {
  const unaccepted = findRefusal(ingress, listener);
  const certificate = findTlsProblem(ingress, gateway, listener);
  const kinds = supportedKindsOf(listener);
  const wrong = listener.allowedRoutes?.kinds?.find(
    ({ group = gatewayGroup, kind }) => group !== gatewayGroup || !kinds.includes(kind),
  );
  const wrongKind = wrong && { reason: 'InvalidRouteKinds', message: `${listener.protocol} carries no ${wrong.kind}` };
  return {
    unaccepted,
    unresolved: certificate ?? wrongKind,
    isProgrammed: !unaccepted && !certificate && kinds.length > 0,
  };
}

function findRefusal({ known }: IngressState, { protocol = 'HTTP', port = 0 }: Listener): GatewayProblem | undefined {
  if (ownField(kindsByProtocol, protocol) === undefined)
    return { reason: 'UnsupportedProtocol', message: `the protocol ${protocol} is not supported` };
  if (known.entryPoints?.includes(port) !== false) return undefined;
  return { reason: 'PortUnavailable', message: `no entry point has the port ${port}` };
}

function findTlsProblem(ingress: IngressState, gateway: Gateway, { tls }: Listener): GatewayProblem | undefined {
  if (tls?.mode === 'Passthrough') return undefined;
  return tls?.certificateRefs?.map((one) => findCertificateProblem(ingress, gateway, one)).find(Boolean);
}

/** Returns whether a listener has taken an entry point, such as the one on 8080 that is Traefik's own by default. */
export function hasListenerOn(ingress: IngressState, port: number): boolean {
  if (!ingress.known.entryPoints?.includes(port)) return false;
  const gateways: Gateway[] = [...objectsOf(ingress, gatewayResources.gateways).values()];
  return gateways.some((one) => isOwnGateway(ingress, one) && one.spec?.listeners?.some((own) => own.port === port));
}

/** Returns the kinds of routes that a listener takes. */
export function supportedKindsOf({ protocol = 'HTTP', allowedRoutes }: Listener): readonly string[] {
  const carried = ownField(kindsByProtocol, protocol) ?? [];
  const { kinds = [] } = allowedRoutes ?? {};
  if (kinds.length === 0) return carried;
  return carried.filter((one) =>
    kinds.some(({ group = gatewayGroup, kind }) => group === gatewayGroup && kind === one),
  );
}

/** What a Gateway makes of a route that names it as a parent. */
export interface RouteAttachment {
  readonly parent: ParentRef;
  readonly gateway: Gateway;
  /** The listeners that take the route, each with the hosts that both have. The empty host stands for all. */
  readonly listeners: readonly { readonly listener: Listener; readonly hosts: readonly string[] }[];
  /** Why none does. */
  readonly refusal: GatewayProblem | undefined;
}

/** Returns an attachment for each parent of a route that is one of the controller's Gateways. */
export function attachmentsOf(ingress: IngressState, route: GatewayRoute): RouteAttachment[] {
  return (route.spec?.parentRefs ?? []).flatMap((parent) => {
    const { group = gatewayGroup, kind = 'Gateway' } = parent;
    const gateway = objectsOf(ingress, gatewayResources.gateways).get(referencedKeyOf(route, parent));
    const isOwn =
      group === gatewayGroup && kind === 'Gateway' && gateway !== undefined && isOwnGateway(ingress, gateway);
    return isOwn ? attach(ingress, route, parent, gateway) : [];
  });
}

function attach(ingress: IngressState, route: GatewayRoute, parent: ParentRef, gateway: Gateway): RouteAttachment {
  const refuse = (reason: string, message: string) => ({
    parent,
    gateway,
    listeners: [],
    refusal: { reason, message },
  });
  const named = (gateway.spec?.listeners ?? []).filter(
    ({ name, port }) => (parent.sectionName ?? name) === name && (parent.port ?? port) === port,
  );
  if (named.length === 0) return refuse('NoMatchingParent', 'no listener has this name and port');
  const allowing = named.filter((listener) => isAllowed(ingress, route, gateway, listener));
  if (allowing.length === 0)
    return refuse('NotAllowedByListeners', 'no listener allows this kind of route from its namespace');
  const listeners = allowing
    .map((listener) => ({ listener, hosts: commonHosts(route, listener) }))
    .filter(({ hosts }) => hosts.length > 0);
  if (listeners.length === 0) return refuse('NoMatchingListenerHostname', 'no listener has one of its hostnames');
  return { parent, gateway, listeners, refusal: undefined };
}

function isAllowed(ingress: IngressState, route: GatewayRoute, gateway: Gateway, listener: Listener): boolean {
  if (!supportedKindsOf(listener).includes(route.kind)) return false;
  const { namespace = '' } = route.metadata;
  const { from = 'Same', selector } = listener.allowedRoutes?.namespaces ?? {};
  if (from !== 'Selector') return from === 'All' || (from === 'Same' && namespace === gateway.metadata.namespace);
  const found = objectsOf(ingress, referencedResources.namespaces).get(namespace);
  // The API server does not validate the selectors of custom resources.
  if (found === undefined || validateLabelSelector(selector, 'selector').length > 0) return false;
  return matchesLabels(selectorFromLabelSelector(selector), found.metadata.labels);
}

function commonHosts({ spec }: GatewayRoute, { hostname = '' }: Listener): string[] {
  const { hostnames = [] } = spec ?? {};
  return hostnames.length === 0 ? [hostname] : hostnames.flatMap((own) => commonHost(own, hostname) ?? []);
}

/** Returns the more exact of two hosts, one of which may be a wildcard; undefined if they have no name in common. */
function commonHost(a: string, b: string): string | undefined {
  if (b === '' || a === b) return a;
  if (b.startsWith('*.') && a.endsWith(b.slice(1))) return a;
  return a.startsWith('*.') && b.endsWith(a.slice(1)) ? b : undefined;
}
