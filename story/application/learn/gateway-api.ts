/** The rules of the Gateway API by which a route attaches to a listener, and may use a Service of another namespace. */

import { fieldAt } from '../../../cluster/manifests/field-values.ts';
import { listOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ListenerMismatch } from '../application.ts';

const group = 'gateway.networking.k8s.io';

/** Returns whether an object is of the Gateway API. Istio has a Gateway of its own. */
export function isOfGatewayApi({ apiVersion }: KubernetesObject): boolean {
  return apiVersion.startsWith(`${group}/`);
}

// No schema has checked these objects.
const at = (value: unknown, path: string) => fieldAt(value, path.split('.')) ?? undefined;
const listAt = (value: unknown, path: string) => listOf(at(value, path));

/** Returns whether a route needs a ReferenceGrant for a Service, and has none among the objects of the Gateway API. */
export function lacksGrant(route: KubernetesObject, service: KubernetesObject, all: readonly KubernetesObject[]) {
  const { name, namespace } = service.metadata;
  const isRoute = (from: unknown) =>
    at(from, 'group') === group &&
    at(from, 'kind') === route.kind &&
    at(from, 'namespace') === route.metadata.namespace;
  const isService = (to: unknown) =>
    !at(to, 'group') && at(to, 'kind') === 'Service' && (at(to, 'name') ?? name) === name;
  const grants = all.filter(({ kind, metadata }) => kind === 'ReferenceGrant' && metadata.namespace === namespace);
  return (
    namespace !== route.metadata.namespace &&
    !grants.some((one) => listAt(one, 'spec.from').some(isRoute) && listAt(one, 'spec.to').some(isService))
  );
}

/** Returns why a route is not attached. A Gateway that the files lack is taken to accept it. */
export function findListenerMismatch(
  route: KubernetesObject,
  all: readonly KubernetesObject[],
): ListenerMismatch | undefined {
  const mismatches = listAt(route, 'spec.parentRefs').map((parent) => {
    const gateway = all.find(
      ({ kind, metadata }) =>
        kind === 'Gateway' &&
        (at(parent, 'kind') ?? kind) === kind &&
        metadata.name === at(parent, 'name') &&
        metadata.namespace === (at(parent, 'namespace') ?? route.metadata.namespace),
    );
    return gateway && mismatchOf(route, parent, gateway);
  });
  // Teams give all routes the same parents, and let the hostnames choose among them.
  return mismatches.find((one) => one && (one.field !== 'hostname' || mismatches.every(Boolean)));
}

/** The routes that a listener can take. Implementations may have protocols of their own. */
const kindsByProtocol = new Map<unknown, readonly string[]>([
  ['HTTP', ['HTTPRoute', 'GRPCRoute']],
  ['HTTPS', ['HTTPRoute', 'GRPCRoute']],
  ['TLS', ['TLSRoute', 'TCPRoute']],
  ['TCP', ['TCPRoute']],
  ['UDP', ['UDPRoute']],
]);

function mismatchOf(route: KubernetesObject, parent: unknown, gateway: KubernetesObject): ListenerMismatch | undefined {
  const { namespace } = gateway.metadata;
  const kindsOf = (listener: unknown) => {
    const listed = listAt(listener, 'allowedRoutes.kinds').map((one) => at(one, 'kind'));
    return listed.length > 0 ? listed : kindsByProtocol.get(at(listener, 'protocol'));
  };
  // The labels of a namespace are often set elsewhere, so a selector is taken to match.
  const namespaceOf = (listener: unknown) =>
    (at(listener, 'allowedRoutes.namespaces.from') ?? 'Same') === 'Same' ? namespace : undefined;
  /** What the route asks for, and what a listener offers. Nothing, on either side, matches everything. */
  const demands: [ListenerMismatch['field'], unknown, (listener: unknown) => unknown][] = [
    ['name', at(parent, 'sectionName'), (one) => at(one, 'name')],
    ['port', at(parent, 'port'), (one) => at(one, 'port')],
    ['kind', route.kind, kindsOf],
    ['namespace', route.metadata.namespace, namespaceOf],
    ['hostname', at(route, 'spec.hostnames'), (one) => at(one, 'hostname')],
  ];
  const textsOf = (value: unknown) => [value || []].flat().map(String);
  let listeners = listAt(gateway, 'spec.listeners');
  for (const [field, demand, offerOf] of demands) {
    const wanted = textsOf(demand);
    const offers = listeners.map((one) => textsOf(offerOf(one)));
    listeners = listeners.filter((_, i) => intersect(wanted, offers[i] ?? []));
    if (listeners.length === 0 && offers.length > 0)
      return { gateway: gateway.metadata.name, field, wanted, offered: [...new Set(offers.flat())] };
  }
  return undefined;
}

/** `*.example.com` stands for one label or more. */
function intersect(some: readonly string[], others: readonly string[]): boolean {
  const covers = (a: string, b: string) => a === b || (a.startsWith('*.') && b.endsWith(a.slice(1)));
  return some.length === 0 || others.length === 0 || some.some((a) => others.some((b) => covers(a, b) || covers(b, a)));
}
