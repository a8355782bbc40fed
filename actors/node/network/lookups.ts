/**
 * The look-ups of names that leave a pod. They go to the DNS server that its `resolv.conf` names: to a pod, by itself or
 * behind a Service, or out of the cluster. While nobody has the address of the cluster's DNS, the built-in server answers.
 */

import type { NameResolve, Packet, SocketAddress } from '../../../protocol/messages/network.ts';
import { answerFromOutside } from '../../network/resolver/outside-names.ts';
import { clusterDnsIp } from '../../network/resolver/pod-dns.ts';
import { takeIcmpToken } from './dead-ends.ts';
import { routeRequest, transmitPacket, udpEndpointFor } from './forwarding.ts';
import { findHostPort } from './host-ports.ts';
import { packetWith, refuseLookup } from './packet.ts';
import { isLookupAllowed } from './policy/enforce.ts';
import { findService, type ServicePort, staysOnNode } from './services.ts';
import { type NetworkSelf, podOfContainer } from './state.ts';
import { randomPort } from './udp-flows.ts';

const dnsPort = 53;
const queryBytes = 64;

/** Sends a look-up on its way. */
export function forwardLookup(self: NetworkSelf, event: NameResolve): void {
  const { server } = event.body;
  const dst = { ip: server ?? clusterDnsIp, port: dnsPort };
  const service = findService(self.state.services, { dst, protocol: protocolOf(event.body) });
  // A cache that has the address of the cluster's DNS takes its queries, except those that it sends itself.
  const cache = self.state.bound?.get(dst.ip);
  if (cache !== undefined && !event.from.startsWith(cache.slice(0, -'pause'.length)))
    transmitPacket(self, lookupPacket(self, event, { ip: self.state.input.nodeIP, port: dnsPort }));
  else if (service !== undefined) sendToService(self, lookupPacket(self, event, dst), service);
  else if (server !== undefined && isInCluster(self, server)) transmitPacket(self, lookupPacket(self, event, dst));
  else if (isLookupAllowed(self, event.from, server, protocolOf(event.body))) askOthers(self, event);
}

function protocolOf({ question }: NameResolve['body']): Packet['protocol'] {
  return question?.isTcp === true ? 'TCP' : 'UDP';
}

function askOthers(self: NetworkSelf, event: NameResolve): void {
  const { dns } = self.state.input;
  const { server } = event.body;
  // Without its cache nobody has such an address. The resolvers of clouds are in 169.254.169.0/24.
  if (server?.startsWith(linkLocal) && !server.startsWith(`${linkLocal}169.`)) return;
  if (server !== undefined) {
    const answer = answerFromOutside(event.body);
    self.reply(event, answer.type, answer.body);
  } else self.forward(event, dns);
}

/** Returns whether a DNS server at an address can be a pod: one of this node, or one in the range of pod addresses. */
function isInCluster({ state }: NetworkSelf, ip: string): boolean {
  const { input, podCIDR } = state;
  if (ip === input.nodeIP || ip.startsWith(linkLocal))
    return findHostPort(state, { dst: { ip: input.nodeIP, port: dnsPort }, protocol: 'UDP' }) !== undefined;
  return ip.slice(0, ip.indexOf('.')) === podCIDR.slice(0, podCIDR.indexOf('.'));
}

/** Each node has its own server at such an address, as NodeLocal DNSCache. */
const linkLocal = '169.254.';

function lookupPacket(self: NetworkSelf, { from, request, body }: NameResolve, dst: SocketAddress): Packet {
  const { state } = self;
  const ip = podOfContainer(state, from)?.ip ?? state.input.nodeIP;
  return {
    flow: `${from}#${request}`,
    protocol: protocolOf(body),
    src: { ip, port: body.port ?? randomPort(self) },
    dst: dst.ip.startsWith(linkLocal) ? { ip: state.input.nodeIP, port: dst.port } : dst,
    origin: from,
    hops: 0,
    payload: { kind: 'open', bytes: queryBytes * (body.types ?? 2), lookup: { from, request, body } },
  };
}

/** Sends a look-up to the endpoint that the kernel remembers for the client's port, or else to any. */
function sendToService(self: NetworkSelf, packet: Packet, service: ServicePort): void {
  const { dst } = packet;
  const { rule } = service;
  const endpoint = udpEndpointFor(
    self,
    packet,
    service,
    (staysOnNode(rule, 'internal') && rule.localEndpoints) || rule.endpoints,
  );
  if (endpoint !== undefined) routeRequest(self, packetWith(packet, { dst: endpoint, originalDst: dst }));
  else if (service.rule.endpoints.length === 0 && takeIcmpToken(self, packet)) refuseLookup(self, packet);
}
