/** The data path: routing and address translation of packets. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import type {
  ConnectionRelease,
  Packet,
  PacketForward,
  Payload,
  SocketAddress,
  TcpConnection,
} from '../../../protocol/messages/network.ts';
import type { SendFailed } from '../../../protocol/messages/system.ts';
import { noteRequest } from '../../../protocol/trace/request-notes.ts';
import { answerFromOutside, isOutside } from '../../network/resolver/outside-names.ts';
import { directServerOf } from './api-route.ts';
import { closeConnection, countEntries, findConnection, trackConnection, translateConnection } from './conntrack.ts';
import { dropPacket, forgetOpening, handleDue, sendToNobody, takeIcmpToken } from './dead-ends.ts';
import { findHostPort } from './host-ports.ts';
import { addressNumber, subnetContains } from './ipv4.ts';
import {
  answerLookup,
  answerTo,
  isLoopback,
  isToServer,
  lookupOf,
  packetWith,
  passPacket,
  refuseLookup,
  replyTo,
  resetOf,
} from './packet.ts';
import { admitConnection, isServerAdmitted } from './policy/enforce.ts';
import { needsReflector, reflectedAddress } from './route-reflectors.ts';
import { routeTo } from './routes.ts';
import { findService, nodePortKey, pickEndpoint, type ServicePort, staysOnNode } from './services.ts';
import type { NetworkSelf, PodAttachment } from './state.ts';
import { addFlow, emptyFlows, followFlow } from './udp-flows.ts';

/** Handles a packet from a pod of this node, from the node itself, or from another node's network. */
export function forwardPacket(self: NetworkSelf, event: PacketForward): void {
  const { state } = self;
  const packet = event.body;
  if (packet.connection !== undefined) {
    answerOutside(self, packet, packet.connection);
    return;
  }
  if (packet.hops >= state.input.config['max-hops']) return;
  if (packet.hops > 0) learnNeighbour(state, packet.src.ip, event.from);
  if (!isServerAdmitted(state, packet)) return;
  if (isToServer(packet) && !track(self, packet)) return;
  transmitPacket(self, packet);
}

/** Adds a new connection to the node's table. Returns false if the table is full: then its first packet is dropped. */
function track(self: NetworkSelf, packet: Packet): boolean {
  if (packet.payload.kind === 'datagram' || lookupOf(packet) !== undefined) return true;
  const { flow, payload } = packet;
  const { connections, services } = self.state;
  const isTracked = trackConnection(connections, services, flow, payload.kind === 'open', self.monotonic());
  if (!isTracked) noteRequest(self, 'packet dropped', { why: 'nf_conntrack: table full, dropping packet' });
  return isTracked;
}

/** Handles the end of a connection, of which its client tells. */
export function releaseConnection(self: NetworkSelf, { body }: ConnectionRelease): void {
  if (body.isOpening) {
    const next = findConnection(self.state.connections, body.flow)?.next;
    if (next !== undefined) self.send<ConnectionRelease>(next, 'connection.release', body);
    forgetOpening(self, body.flow);
  }
  untrack(self, body.flow);
}

function untrack(self: NetworkSelf, flow: string): void {
  closeConnection(self.state.connections, self.state.services, flow, self.monotonic());
}

/** The size at which the neighbour table is cleared. The kernel's own limit, gc_thresh3, is 1,024 entries. */
const maxNeighbours = 10_000;

/** Records the network that a packet came from. Replies go back there. */
function learnNeighbour(state: NetworkSelf['state'], ip: string, from: string): void {
  if (state.neighbours.has(ip)) return;
  if (state.neighbours.size >= maxNeighbours) state.neighbours.clear();
  state.neighbours.set(ip, from);
}

/** Sends a packet on. */
export function transmitPacket(self: NetworkSelf, packet: Packet): void {
  if (isToServer(packet)) sendRequest(self, packet);
  else sendReply(self, packet);
}

function sendRequest(self: NetworkSelf, packet: Packet): void {
  const { services, input } = self.state;
  // A translated packet is already on its way to its endpoint.
  if (packet.originalDst !== undefined) {
    routeRequest(self, packet);
    return;
  }
  const { ip } = packet.dst;
  const service = findService(services, packet);
  if (service !== undefined) translate(self, packet, service, ip !== service.rule.clusterIP);
  else if (ip === input.nodeIP || isLoopback(ip)) sendToNode(self, packet);
  else if (self.state.bound?.has(ip))
    routeRequest(
      self,
      packetWith(packet, { dst: { ip: input.nodeIP, port: packet.dst.port }, originalDst: packet.dst }),
    );
  else routeRequest(self, packet);
}

/** Handles a packet to the node itself: to a node port, a host port, or a pod on the host network. */
function sendToNode(self: NetworkSelf, packet: Packet): void {
  const { services } = self.state;
  const { port } = packet.dst;
  const nodePort = services.byNodePort.get(nodePortKey(port, packet.protocol));
  if (nodePort !== undefined) {
    translate(self, packet, nodePort, true);
    return;
  }
  const host = findHostPort(self.state, packet);
  if (host === undefined) sendToServer(self, packet, refuse);
  else if (host.pod.hostNetwork) sendToPod(self, host.pod, packet);
  else routeRequest(self, packetWith(packet, { dst: { ip: host.pod.ip, port: host.port }, originalDst: packet.dst }));
}

/** Hands a packet to the API server, kubelet or kube-proxy that it is for, if there is one. */
function sendToServer(self: NetworkSelf, packet: Packet, otherwise: typeof refuse): void {
  const server = directServerOf(self, packet);
  if (server === undefined) otherwise(self, packet);
  else passPacket(self, server, packet);
}

/** Refuses the connection to such a server that does not run. */
export function handleLostPacket(self: NetworkSelf, { body }: SendFailed): void {
  const packet = body.body as Packet;
  if (body.type === 'packet.forward' && body.reason === 'refused' && body.to === directServerOf(self, packet))
    refuse(self, packet);
}

/** Reports that nobody listens at the address of a packet. */
function refuse(self: NetworkSelf, packet: Packet): void {
  if (!refuseLookup(self, packet)) transmitPacket(self, resetOf(packet, 'refused'));
}

/** Chooses an endpoint for a Service connection (DNAT), and hides the source if replies must pass this node (SNAT). */
function translate(self: NetworkSelf, packet: Packet, service: ServicePort, isExternal: boolean): void {
  const { state } = self;
  const { rule } = service;
  const isFromPod = state.pods.has(packet.src.ip);
  const isFromNode = packet.src.ip === state.input.nodeIP;
  const isFromHere = isFromPod || isFromNode;
  const hasLocalPolicy = staysOnNode(rule, isExternal ? 'external' : 'internal');
  // Pods and processes of the node reach all endpoints, even through an external address.
  const isLocalOnly = hasLocalPolicy && !(isExternal && isFromHere);
  const endpoint = endpointFor(self, packet, service, (isLocalOnly && rule.localEndpoints) || rule.endpoints);
  if (endpoint === undefined) {
    // Without a local endpoint the packet is dropped. The rule is REJECT only if the whole cluster has no endpoint.
    if (rule.endpoints.length === 0) sendIcmpError(self, packet, 'refused');
    return;
  }
  const translated = packetWith(packet, { dst: endpoint, originalDst: packet.dst });
  const isHairpin = endpoint.ip === packet.src.ip;
  const isSourceHidden = isHairpin || !(isExternal ? hasLocalPolicy : isFromHere);
  if (!isSourceHidden) routeRequest(self, translated);
  else {
    const src = { ip: state.input.nodeIP, port: packet.src.port };
    routeRequest(self, packetWith(translated, { src, originalSrc: packet.src, via: self.address }));
  }
}

function endpointFor(
  self: NetworkSelf,
  packet: Packet,
  service: ServicePort,
  endpoints: readonly SocketAddress[],
): SocketAddress | undefined {
  if (packet.payload.kind === 'datagram') return udpEndpointFor(self, packet, service, endpoints);
  const { connections, services } = self.state;
  const connection = findConnection(connections, packet.flow);
  if (connection?.endpoint !== undefined && connection.rule === service.rule.key) return connection.endpoint;
  const endpoint = pickEndpoint(service, endpoints, packet.src.ip, self.monotonic(), self);
  if (endpoint !== undefined && connection !== undefined)
    translateConnection(services, connection, service.rule.key, endpoint);
  return endpoint;
}

/** Returns the endpoint that the kernel remembers for the port of a UDP client, or else any. A full table has none. */
export function udpEndpointFor(
  self: NetworkSelf,
  { src, dst }: Packet,
  service: ServicePort,
  endpoints: readonly SocketAddress[],
): SocketAddress | undefined {
  const { connections } = self.state;
  connections.flows ??= emptyFlows();
  const key = `${src.ip}:${src.port}>${dst.ip}${dst.port === 53 ? '' : `:${dst.port}`}`;
  const now = self.monotonic();
  const known = followFlow(connections.flows, key, now);
  if (known !== undefined || countEntries(connections) >= connections.limits.entries) return known;
  const endpoint = pickEndpoint(service, endpoints, src.ip, now, self);
  if (endpoint !== undefined) addFlow(connections.flows, key, service.rule.key, endpoint, now);
  return endpoint;
}

function sendReply(self: NetworkSelf, packet: Packet): void {
  const { via } = packet;
  untrack(self, packet.flow);
  if (via !== undefined && via !== self.address) sendToNetwork(self, via, packet);
  else if (via === undefined) routeReply(self, packet);
  else routeReply(self, untranslate(packetWith(packet, { dst: packet.originalSrc })));
}

function routeReply(self: NetworkSelf, packet: Packet): void {
  const { pods, input } = self.state;
  const pod = pods.get(packet.dst.ip);
  if (pod !== undefined) sendToPod(self, pod, untranslate(packet));
  else if (packet.dst.ip === input.nodeIP || isLoopback(packet.dst.ip) || !isOnNode(packet.origin)) {
    // The target is a process of the node itself, or somebody outside the cluster.
    passPacket(self, packet.origin, untranslate(packet));
  } else routeToOtherNode(self, packet);
}

/** Restores the source of a reply: the address that the request was sent to. */
function untranslate(packet: Packet): Packet {
  const { flow, protocol, dst, origin, hops, payload, originalDst } = packet;
  if (originalDst === undefined) return packet;
  return { flow, protocol, src: originalDst, dst, origin, hops, payload };
}

function isOnNode(address: string): boolean {
  return address.startsWith('.node.', address.indexOf('.'));
}

/** Sends a request, translated or not, to its destination, if the policies allow it. */
export function routeRequest(self: NetworkSelf, translated: Packet): void {
  const packet = admitConnection(self, translated);
  if (packet === undefined) return;
  const { pods, input } = self.state;
  const { ip } = packet.dst;
  const pod = pods.get(ip);
  if (pod !== undefined) sendToPod(self, pod, packet);
  else if (isOutside(ip)) replyFromOutside(self, packet);
  else if (ip !== input.nodeIP) sendToServer(self, packet, routeToOtherNode);
  else {
    const attachment = findHostPort(self.state, packet)?.pod;
    if (attachment?.hostNetwork) sendToPod(self, attachment, packet);
    else sendToServer(self, packet, refuse);
  }
}

/** Answers in the name of a server outside of the cluster, which is none of the pods that only some packets may reach. */
function replyFromOutside(self: NetworkSelf, packet: Packet): void {
  if (packet.client?.egress !== undefined) return;
  if (lookupOf(packet) !== undefined) leaveCluster(self, packet);
  else if (packet.payload.kind === 'open') acceptOutside(self, packet);
  else if (packet.payload.kind === 'datagram') reportBytes(self, packet);
  else transmitPacket(self, replyTo(packet, outsideResponse));
}

/** Accepts a connection to a server outside of the cluster. Its requests come to this network. */
function acceptOutside(self: NetworkSelf, packet: Packet): void {
  const { address } = self;
  const way = packet.way ?? [];
  const connection = { server: address, process: '', way, wayBack: way.toReversed() };
  const accepted = replyTo(packet, { kind: 'accepted', bytes: 0, connection });
  const options = { via: connection.wayBack, resends: 'opening' } as const;
  self.send<PacketForward>(packet.origin, 'packet.forward', accepted, options);
}

function answerOutside(self: NetworkSelf, request: Packet, { wayBack }: TcpConnection): void {
  const options = { via: wayBack, resends: 'data' } as const;
  if (request.payload.kind === 'request' && request.payload.ping && request.payload.content) reportBytes(self, request);
  self.send<PacketForward>(request.origin, 'packet.forward', answerTo(request, outsideResponse), options);
}

function reportBytes(self: NetworkSelf, { dst: { port } }: Packet): void {
  const text = `bytes that are not HTTP get no answer on port ${port} of a server outside of the cluster`;
  reportOmission(self, { name: 'protocols', subject: `${port}`, text });
}

const outsideResponse: Payload = { kind: 'response', status: 200, bytes: 512, content: '' };

function sendToPod(self: NetworkSelf, pod: PodAttachment, packet: Packet): void {
  if (pod.isUp) passPacket(self, pod.pause, packet);
  else if (getsError(packet)) sendToNobody(self, packet);
}

/**
 * Returns whether the sender of a packet can learn that it was not delivered. A reply is dropped, and so are a look-up,
 * whose client waits in vain, and a request that only some pods may get.
 */
function getsError(packet: Packet): boolean {
  return isToServer(packet) && lookupOf(packet) === undefined && packet.client?.egress === undefined;
}

function sendIcmpError(self: NetworkSelf, packet: Packet, reason: 'refused' | 'unreachable'): void {
  if (takeIcmpToken(self, packet)) transmitPacket(self, resetOf(packet, reason));
  else dropPacket(self, packet);
}

/** Goes on with the packets that could not be delivered, when their time has come. */
export function sendDuePackets(self: NetworkSelf): void {
  const resend = (packet: Packet) => transmitPacket(self, packet);
  handleDue(self, resend, (packet) =>
    self.state.pods.get(packet.dst.ip)?.isUp ? resend(packet) : sendIcmpError(self, packet, 'unreachable'),
  );
}

/** Handles a packet to an address that the cluster does not have. A look-up reaches a DNS server outside. */
function leaveCluster(self: NetworkSelf, packet: Packet): void {
  const lookup = lookupOf(packet);
  if (lookup !== undefined) answerLookup(self, lookup, answerFromOutside(lookup.body));
  else if (getsError(packet)) sendIcmpError(self, packet, 'unreachable');
}

function routeToOtherNode(self: NetworkSelf, packet: Packet): void {
  const { state } = self;
  const { ip } = packet.dst;
  const age = self.monotonic() - state.routesLearnedAt;
  const network = state.neighbours.get(ip) ?? findNeighbour(state, ip);
  if (network === self.address || (state.subnet !== undefined && subnetContains(state.subnet, addressNumber(ip)))) {
    // The address is in this node's own subnet, and no pod has it.
    if (getsError(packet)) sendToNobody(self, packet);
  } else if (network !== undefined) {
    if (age > state.input.config['route-max-age']) self.raise({ type: 'route.missed' });
    if (needsReflector(state, ip)) sendByReflectedRoute(self, network, packet);
    else sendToNetwork(self, network, packet);
  } else if (age < state.input.config['route-retry-period']) leaveCluster(self, packet);
  else {
    state.waiting.push(packet);
    self.raise({ type: 'route.missed' });
  }
}

function findNeighbour(state: NetworkSelf['state'], ip: string): string | undefined {
  const network = routeTo(state.routes, ip);
  if (network !== undefined) learnNeighbour(state, ip, network);
  return network;
}

/** Sends a packet to a pod of another node. Without a reflector it goes to the default gateway, which drops it. */
function sendByReflectedRoute(self: NetworkSelf, network: string, packet: Packet): void {
  if (self.state.reflectors?.size === 0) return;
  const way = packet.payload.kind === 'open' ? [...(packet.way ?? []), reflectedAddress(self)] : undefined;
  sendToNetwork(self, network, packetWith(packet, { way }));
}

function sendToNetwork(self: NetworkSelf, network: string, packet: Packet): void {
  const opening = packet.payload.kind === 'open' ? findConnection(self.state.connections, packet.flow) : undefined;
  if (opening !== undefined) opening.next = network;
  passPacket(self, network, packetWith(packet, { hops: packet.hops + 1 }));
}
