/** The routes that HTTPRoutes and GRPCRoutes describe, for the Gateways of one controller. */

import { parseDuration } from '../../../protocol/flags.ts';
import type { BackendRef, GatewayRoute, HttpRouteField, RouteMatch, RouteRule } from './gateway-api.ts';
import { checkListener, type RouteAttachment } from './gateway-listeners.ts';
import { findBackendProblem } from './gateway-references.ts';
import type { IngressState } from './ingress-state.ts';
import { connectFailures, never, type RoutePolicy } from './route-policy.ts';
import type { ProxyRoute, RouteBackend } from './routes.ts';

/** The status that the API asks for where a rule has no backend, or an invalid one. */
const noBackendStatus = 500;

/** The pods' ports on which the manifests of proxies serve HTTPS. */
const securePorts: readonly number[] = [443, 8443];

/** Returns the rules of a route, for each host of each listener that serves it. */
export function gatewayRoutes(
  ingress: IngressState,
  route: GatewayRoute,
  attachments: readonly RouteAttachment[],
): ProxyRoute[] {
  if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute') return [];
  const rules = (route.spec?.rules ?? [{}]).flatMap((rule) => routesOf(ingress, route, rule));
  return attachments.flatMap(({ gateway, listeners }) =>
    listeners.flatMap(({ listener, hosts }) => {
      if (!checkListener(ingress, gateway, listener).isProgrammed) return [];
      const served = { port: listener.port ?? 0, isSecure: listener.protocol === 'HTTPS' };
      // Here a wildcard stands for any number of parts.
      const patterns = hosts.map((host) => (host.startsWith('*.') ? `*${host}` : host));
      return patterns.flatMap((host) => rules.map((rule) => ({ ...rule, host, listener: served })));
    }),
  );
}

/** Returns whether a route counts for the requests to a port of the proxy. Only Traefik's flags say which is whose. */
export function isServedOn({ known }: IngressState, { listener }: ProxyRoute, port: number): boolean {
  if (listener === undefined || listener.port === port) return true;
  return known.entryPoints === undefined && listener.isSecure === securePorts.includes(port);
}

/** Returns what a rule says about timeouts and retries, as far as a product implements it. A timeout of 0 is none. */
function policyOf({ timeouts = {}, retry }: RouteRule, fields: readonly HttpRouteField[]): Partial<RoutePolicy> {
  const [request, backend] = (['request', 'backendRequest'] as const).map((field) => {
    const ms = fields.includes(field) ? parseDuration(timeouts[field] ?? '') : undefined;
    return ms === 0 ? never : ms;
  });
  // Kong has no timeout for the whole request.
  if (!fields.includes('request')) return backend ? { connectTimeoutMs: backend, tryTimeoutMs: backend } : {};
  if (retry === undefined || !fields.includes('retry')) {
    const requestTimeoutMs = backend === never ? (request ?? never) : (backend ?? request);
    return requestTimeoutMs ? { requestTimeoutMs } : {};
  }
  // As Istio converts it (pilot/pkg/config/kube/gateway/conversion.go). Envoy's longest pause is ten times its first.
  const { attempts = 2, codes = [], backoff = '' } = retry;
  const backoffMs = parseDuration(backoff);
  return {
    ...(request && { requestTimeoutMs: request }),
    ...(backend && { tryTimeoutMs: backend }),
    ...(backoffMs && { backoffMs, maxBackoffMs: 10 * backoffMs }),
    retries: attempts,
    retryOn: [...connectFailures, ...codes],
  };
}

function routesOf(ingress: IngressState, route: GatewayRoute, rule: RouteRule): Omit<ProxyRoute, 'host'>[] {
  const { matches = [], filters = [], backendRefs = [] } = rule;
  const policy = policyOf(rule, ingress.known.httpRouteFields ?? []);
  const redirect = filters.find(({ type }) => type === 'RequestRedirect');
  const path = filters.find(({ type }) => type === 'URLRewrite')?.urlRewrite?.path;
  const backends = redirect === undefined ? backendRefs.map((backend) => backendOf(ingress, route, backend)) : [];
  return (matches.length === 0 ? [{}] : matches).map(({ headers = [], ...match }: RouteMatch) => ({
    ...targetOf(match),
    backends,
    status: redirect === undefined ? noBackendStatus : (redirect.requestRedirect?.statusCode ?? 302),
    ...(Object.keys(policy).length > 0 && { policy }),
    ...(headers.length > 0 && { headers }),
    ...(path?.replacePrefixMatch !== undefined && { rewrite: path.replacePrefixMatch }),
    ...(path?.replaceFullPath !== undefined && { rewrite: path.replaceFullPath, rewritesAll: true }),
  }));
}

/** Returns the path and the method that a match asks for. A call of gRPC has the path `/service/method`. */
function targetOf({ path, method }: RouteMatch): Pick<ProxyRoute, 'path' | 'type' | 'method'> {
  if (typeof method !== 'object') {
    const type = path?.type === 'Exact' ? 'exact' : 'prefix';
    return { path: path?.value ?? '/', type, ...(method !== undefined && { method }) };
  }
  if (method.service && method.method) return { path: `/${method.service}/${method.method}`, type: 'exact' };
  return { path: `/${method.service ?? ''}`, type: 'prefix' };
}

function backendOf(ingress: IngressState, route: GatewayRoute, backend: BackendRef): RouteBackend {
  const { name, port = 0, weight = 1 } = backend;
  const namespace = backend.namespace || (route.metadata.namespace ?? 'default');
  const isInvalid = findBackendProblem(ingress, route, backend) !== undefined;
  return { namespace, service: name, port, weight, ...(isInvalid && { isInvalid }) };
}
