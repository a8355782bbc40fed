/** The routes of a sidecar. It gets all connections of its pod, and sees the address that each was meant for. */

import type { PortRedirect } from '../../../../protocol/messages/container.ts';
import type { ServedRequest } from '../../built-in-program.ts';
import type { ProxyProcess } from '../proxy-process.ts';
import type { RoutePolicy } from '../route-policy.ts';
import type { ProxyRoute } from '../routes.ts';
import { bestOf, fullHost, istioResources, itemsOf, type VirtualService } from './resources.ts';
import { hostFit, matchRoute, policyOf, protocolOf } from './virtual-services.ts';

/** The port to which connections are redirected. The sidecar opens it when it has its routes. */
export const redirectPort = 15_001;

/** Does what `istio-iptables` does. */
export function redirectConnections({ actor, input }: ProxyProcess): void {
  actor.send<PortRedirect>(input.pause, 'port.redirect', { port: redirectPort, container: 'istio-proxy' });
}

/** Returns the route of a request to the pod or from it; undefined if no rule of its VirtualService matches. */
export function findSidecarRoute(process: ProxyProcess, asked: ServedRequest): ProxyRoute | undefined {
  const ingress = process.state;
  const address = asked.packet.dst;
  const { ip, port } = address;
  const routeTo = (backend: object, policy: Partial<RoutePolicy>): ProxyRoute => ({
    host: '',
    path: '/',
    type: 'rest',
    policy,
    // The name of a plain address only shows in the causes of failed requests.
    backends: [{ namespace: '', service: asked.host, port, weight: 1, ...backend }],
  });
  // route/retry/retry.go: an inbound request is repeated only if the application has just closed its connection.
  if (ip === process.ip) return routeTo({ address }, { retryOn: ['reset'], retriesNonIdempotent: false });
  const service = [...ingress.services.objects.values()].find(
    ({ spec }) => spec.clusterIP === ip && spec.ports?.some((one) => one.port === port),
  );
  const { name = '', namespace = '' } = service?.metadata ?? {};
  const backend = { namespace, service: name, port, weight: 1 };
  const protocol = protocolOf(ingress, backend);
  // Other addresses are passed through (outboundTrafficPolicy: ALLOW_ANY), and TCP is balanced for each connection.
  if (service === undefined || protocol === 'tcp') return routeTo({ address }, { retries: 0 });
  const [rules] = bestOf<VirtualService>(ingress, istioResources.routes, (one) => {
    const gateways = itemsOf(one.spec?.gateways);
    const isForMesh = gateways.length === 0 || gateways.includes('mesh');
    return isForMesh && one.spec?.http ? hostFit(one, fullHost(name, namespace)) : 0;
  });
  return rules ? matchRoute(ingress, rules, asked, port) : routeTo(backend, policyOf({}, protocol === 'grpc'));
}
