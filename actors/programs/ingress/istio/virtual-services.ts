/** The routes of VirtualServices: the first rule that matches a request counts (pilot/pkg/networking/core/route). */

import { parseDuration } from '../../../../protocol/flags.ts';
import type { ServedRequest } from '../../built-in-program.ts';
import type { IngressState } from '../ingress-state.ts';
import { connectFailures, type RetryCondition, type RoutePolicy } from '../route-policy.ts';
import type { ProxyRoute, RouteBackend } from '../routes.ts';
import {
  bestOf,
  fitOf,
  fullHost,
  type HttpMatch,
  type HttpRule,
  istioResources,
  itemsOf,
  type TextMatch,
  type VirtualService,
} from './resources.ts';

/** Returns the route of a request to a gateway. The rules of several VirtualServices merge, with catch-alls last. */
export function findGatewayRoute(ingress: IngressState, asked: ServedRequest): ProxyRoute | undefined {
  const servers = ingress.servers?.filter(({ targetPort }) => targetPort === asked.port) ?? [];
  if (servers[0] === undefined) return undefined;
  const { port } = servers[0];
  const name = asked.host.replace(/:\d+$/, '').toLowerCase();
  const routes = bestOf<VirtualService>(ingress, istioResources.routes, (service) => {
    const { namespace } = service.metadata;
    const bound = itemsOf(service.spec?.gateways).map((one) => gatewayKeyOf(String(one), namespace));
    const isAdmitted = servers.some(
      ({ gateway, hosts }) =>
        bound.includes(gateway) &&
        hosts.some((one) => {
          const [host = '', from = '*'] = one.split('/').reverse();
          const isAllowed = from === '.' ? gateway.startsWith(`${namespace}/`) : from === '*' || from === namespace;
          return isAllowed && fitOf(host, name) > 0;
        }),
    );
    return isAdmitted ? hostFit(service, name) : 0;
  }).flatMap((service) => matchRoute(ingress, service, asked, port) ?? []);
  return routes.find(({ type }) => type !== 'rest') ?? routes[0];
}

/** A Gateway is named as `name`, `namespace/name`, or in the older form `name.namespace.svc.cluster.local`. */
function gatewayKeyOf(text: string, namespace = 'default'): string {
  if (text.includes('/')) return text.replace(/^\.\//, `${namespace}/`);
  const [name, own = namespace] = text.split('.');
  return `${own}/${name}`;
}

/** Returns how well the hosts of a VirtualService fit a name. */
export function hostFit({ metadata, spec }: VirtualService, name: string): number {
  return Math.max(0, ...itemsOf(spec?.hosts).map((host) => fitOf(fullHost(host, metadata.namespace), name)));
}

/** Returns the route of the first rule that matches a request to a port. A catch-all has the type `rest`. */
export function matchRoute(
  ingress: IngressState,
  { metadata, spec }: VirtualService,
  asked: ServedRequest,
  port: number,
): ProxyRoute | undefined {
  for (const rule of itemsOf(spec?.http)) {
    const matches = itemsOf(rule.match);
    const match = matches.length === 0 ? {} : matches.find((one) => isMatch(one, asked, port));
    if (match === undefined) continue;
    const path = String(match.uri?.exact ?? match.uri?.prefix ?? '/');
    const isCatchAll = path === '/' && !(match.uri?.exact ?? match.headers ?? match.method);
    const backends = backendsOf(ingress, rule, metadata.namespace, port);
    const { uri } = rule.rewrite ?? {};
    return {
      host: '',
      path,
      type: isCatchAll ? 'rest' : 'prefix',
      backends,
      ...(uri && { rewrite: uri + asked.path.slice(path.length), rewritesAll: true }),
      policy: policyOf(rule, protocolOf(ingress, backends[0]) === 'grpc'),
    };
  }
  return undefined;
}

/** A condition that is not simulated, such as a regular expression, matches nothing. */
function isMatch(
  { name, uri, method, headers, port, ...others }: HttpMatch,
  asked: ServedRequest,
  askedPort: number,
): boolean {
  const fits = (text: string | undefined, match: TextMatch | undefined) => {
    if (!match) return true;
    if (text === undefined || Object.hasOwn(match, 'regex')) return false;
    return match.exact === undefined ? text.startsWith(match.prefix ?? '') : text === match.exact;
  };
  return (
    !Object.values(others).some(Boolean) &&
    (port ?? askedPort) === askedPort &&
    fits(asked.path.split('?')[0], uri) &&
    fits(asked.method, method) &&
    Object.entries(headers ?? {}).every(([header, match]) => fits(asked.headers[header.toLowerCase()], match))
  );
}

function backendsOf(
  { services }: IngressState,
  rule: HttpRule,
  own: string | undefined,
  askedPort: number,
): RouteBackend[] {
  const route = itemsOf(rule.route);
  return route.map(({ destination, weight }) => {
    const [, service = '', namespace = ''] = /^([^.]+)\.([^.]+)\.svc\./.exec(fullHost(destination?.host, own)) ?? [];
    const [first, second] = services.objects.get(`${namespace}/${service}`)?.spec.ports ?? [];
    const port = destination?.port?.number ?? (first && !second ? first.port : askedPort);
    const subset = destination?.subset;
    return {
      namespace,
      service,
      port,
      weight: route.length === 1 ? 1 : Number(weight) || 0,
      ...(subset && { subset }),
    };
  });
}

/** Returns the protocol that the port of a Service declares, as pkg/config/kube/conversion.go. */
export function protocolOf({ services }: IngressState, backend: RouteBackend | undefined): 'grpc' | 'http' | 'tcp' {
  const ports = services.objects.get(`${backend?.namespace}/${backend?.service}`)?.spec.ports;
  const { appProtocol, name = '', port = 0 } = ports?.find((one) => one.port === backend?.port) ?? {};
  const [declared = ''] = (appProtocol ?? name).toLowerCase().split('-');
  if (declared === 'grpc') return declared;
  if (/^(http2?|kubernetes.io\/(h2c|ws))$/.test(declared)) return 'http';
  const isTcp = /^(tcp|tls|https|mongo|mysql|redis|kubernetes.io\/wss)$/.test(declared);
  return isTcp || [25, 53, 3306, 27_017].includes(port) ? 'tcp' : 'http';
}

const noResponse: readonly RetryCondition[] = [...connectFailures, 'reset', 'timeout'];

/** Envoy's conditions (`x-envoy-retry-on`). Here a gRPC call that is `unavailable` has the status 503. */
const conditions: Readonly<Record<string, readonly RetryCondition[]>> = {
  '5xx': [...noResponse, '5xx'],
  'gateway-error': [...noResponse, 502, 503, 504],
  reset: noResponse,
  'connect-failure': connectFailures,
  'reset-before-request': connectFailures,
  'retriable-4xx': [409],
};

/** The conditions of Istio's default policy. Those without an entry above never occur here, or only with gRPC. */
const defaultConditions = 'connect-failure,refused-stream,unavailable,cancelled,retriable-status-codes';

/** Returns the conditions in `retryOn`. */
function namesIn(retryOn: string | undefined): string[] {
  return String(retryOn || defaultConditions)
    .split(',')
    .map((name) => name.trim());
}

/** Returns the conditions in `retryOn` that are not simulated. */
export function unknownConditions(retryOn: string | undefined): string[] {
  return namesIn(retryOn).filter(
    (name) => !Number(name) && !Object.hasOwn(conditions, name) && !namesIn('').includes(name),
  );
}

/** Returns the timeouts and retries of a rule, as route/retry/retry.go converts them. By default there is no timeout. */
export function policyOf({ timeout, retries }: HttpRule, isGrpc: boolean): Partial<RoutePolicy> {
  const [requestTimeoutMs, tryTimeoutMs, backoffMs] = [timeout, retries?.perTryTimeout, retries?.backoff].map((text) =>
    Math.max(0, parseDuration(String(text)) ?? 0),
  );
  const retryOn = namesIn(retries?.retryOn).flatMap((name) => {
    if (name === 'unavailable') return isGrpc ? [...connectFailures, 'reset' as const, 503] : [];
    return Object.hasOwn(conditions, name) ? (conditions[name] ?? []) : Number(name) || [];
  });
  const attempts = Number(retries?.attempts) || 0;
  return {
    retryOn,
    ...(requestTimeoutMs && { requestTimeoutMs }),
    ...(retries && { retries: attempts, avoidsFailedPod: retries.retryIgnorePreviousHosts !== false }),
    ...(attempts > 0 && tryTimeoutMs && { tryTimeoutMs }),
    ...(backoffMs && { backoffMs, maxBackoffMs: 10 * backoffMs }),
  };
}
