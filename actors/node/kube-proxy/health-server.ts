/** kube-proxy's answers to health checks: of itself on its own port, and of a Service on its `healthCheckNodePort`. */

import type { Self } from '../../../protocol/actor.ts';
import { isEndpointReady } from '../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { HostCheck, HostChecked } from '../../../protocol/messages/balancers.ts';
import type { PacketForward, Payload } from '../../../protocol/messages/network.ts';
import type { EndpointSlice, Service } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { byIndex, type Store } from '../../client-go/store.ts';
import { acceptDirectly, answerDirectly, kubeProxyPort } from '../network/direct-server.ts';

/** What the answers depend on of kube-proxy's state. */
interface ProxyHealth {
  readonly input: { readonly node: string };
  readonly services: Store<Service>;
  readonly slices: Store<EndpointSlice>;
  readonly isLeaving?: boolean;
}

/** Counts the ready pods of a Service on the node. One that terminates is still served, but gets no new connections. */
function countLocalEndpoints({ slices, input }: ProxyHealth, service: string): number {
  const endpoints = [...byIndex(slices, 'service', service).values()].flatMap((slice) => slice.endpoints ?? []);
  const local = endpoints.filter((endpoint) => endpoint.nodeName === input.node && isEndpointReady(endpoint));
  return new Set(local.map(({ addresses }) => addresses[0])).size;
}

/** Answers the cloud's load balancers, which ask about all their Services in one message. */
export function replyHealth(self: Self<ProxyHealth>, event: HostCheck): void {
  const served = event.body.services.filter((key) => countLocalEndpoints(self.state, key) > 0);
  self.reply<HostChecked>(event, 'host.checked', { isStaying: !self.state.isLeaving, served });
}

/** Answers a connection or an HTTP request to one of its ports. */
export function serveHealth(self: Self<ProxyHealth>, event: PacketForward): void {
  const { payload, dst } = event.body;
  if (acceptDirectly(self, event) || payload.kind !== 'request') return;
  const answer = dst.port === kubeProxyPort ? ownHealth(self, payload.path) : serviceHealth(self.state, dst.port);
  answerDirectly(self, event, answer);
}

function ownHealth(self: Self<ProxyHealth>, target: string): Payload {
  const [path] = target.split('?');
  const now = toRfc3339(self.now());
  const health = { lastUpdated: now, currentTime: now, healthy: true };
  const nodeEligible = !self.state.isLeaving;
  if (path === '/healthz') return jsonResponse(nodeEligible, { ...health, nodeEligible });
  if (path === '/livez') return jsonResponse(true, health);
  const content = '404 page not found\n';
  return { kind: 'response', status: 404, bytes: content.length, content };
}

function serviceHealth(state: ProxyHealth, port: number): Payload {
  const service = [...state.services.objects.values()].find(({ spec }) => spec.healthCheckNodePort === port);
  if (service === undefined) return { kind: 'reset', reason: 'refused' };
  const { namespace, name } = service.metadata;
  const localEndpoints = countLocalEndpoints(state, objectKey(service));
  const health = { service: { namespace, name }, localEndpoints, serviceProxyHealthy: true };
  return jsonResponse(localEndpoints > 0, health, '\t', { 'x-load-balancing-endpoint-weight': `${localEndpoints}` });
}

function jsonResponse(isHealthy: boolean, value: object, indent = '', more: Record<string, string> = {}): Payload {
  const content = JSON.stringify(value, undefined, indent);
  const headers = { 'content-type': 'application/json', 'x-content-type-options': 'nosniff', ...more };
  return { kind: 'response', status: isHealthy ? 200 : 503, bytes: content.length, headers, content };
}
