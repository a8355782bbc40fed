/** What the network brings to the sockets of a process: connections, data, ends and losses. */

import { noteSegment } from '../../../../../kernel/sockets/stream-flow.ts';
import { isAcknowledged } from '../../../../../kernel/sockets/stream-state.ts';
import type {
  ConnectionRelease,
  ConnectionsEnded,
  Packet,
  PacketForward,
  TcpConnection,
} from '../../../../../protocol/messages/network.ts';
import type { SendFailed } from '../../../../../protocol/messages/system.ts';
import type { RequestPayload } from '../../../../programs/built-in-program.ts';
import { answerBytes } from '../../../../programs/workload/raw-replies.ts';
import { portKey } from '../../../network/host-ports.ts';
import { isFromClient, isLoopback, replyTo, resetOf } from '../../../network/packet.ts';
import type { Kernel } from '../kernel.ts';
import { sendPacket, trackServer } from '../outgoing-calls.ts';
import { answer, isForThisProcess } from '../serve-requests.ts';
import type { AppContainerSelf } from '../state.ts';
import { acceptSocket, beginStream } from './accepting.ts';
import { knock, writeToProgram } from './client-requests.ts';
import { handleClientTimer, loseClient } from './client-responses.ts';
import { takeResponse } from './http-peers.ts';
import { awaitHttp, reportSilence } from './other-protocols.ts';
import { establish, failSocket } from './socket-calls.ts';
import { deliver, notifyData, notifyEnd, serverId } from './socket-events.ts';
import type { Listener, OpenSocket, SocketEvent } from './socket-state.ts';
import { hostOf } from './stream-host.ts';
import { checkStream, resetStream, socketOf } from './stream-packets.ts';

/** The most clients of UDP that a process can still answer. */
const udpClientsMax = 1024;
/** Linux queues one connection more than net.core.somaxconn, which is Go's backlog. */
const backlogMax = 4097;
const reset = { kind: 'reset', reason: 'refused' } as const;

/** Handles a packet if it is for a socket or needs one. Returns false if it is for HTTP or DNS. */
export function handleSocketPacket(self: AppContainerSelf, packet: Packet): boolean {
  const { sockets, listeners } = self.state;
  const { payload, connection } = packet;
  const isOfStream = payload.kind === 'data' && payload.isOfStream === true;
  const isRaw = connection?.isRaw === true || payload.kind === 'datagram' || isOfStream;
  if (sockets === undefined && listeners === undefined && !isRaw) return false;
  const isServer = isFromClient(packet);
  const listener = listeners?.get(portKey(packet.dst.port, payload.kind === 'datagram'));
  if (payload.kind === 'request') return handleRequest(self, packet, payload, listener);
  const socket = socketOf(self.state, packet);
  if (socket !== undefined) {
    receive(self, socket, packet);
    return true;
  }
  if (isOfStream && payload.bytes > 0) resetStream(self, packet);
  if (isOfStream || (isServer && payload.kind === 'reset')) return true;
  if (!isServer) return payload.kind === 'data' || packet.protocol === 'UDP';
  if (!isRaw && payload.kind !== 'data') return false;
  const isNew = connection === undefined || payload.kind === 'open';
  if (isNew && listener?.owner !== undefined && listener.protocol !== 'http') accept(self, packet, listener);
  else if (payload.kind === 'datagram') answerDatagram(self, packet, payload.text);
  else if (payload.kind !== 'data' || payload.text !== '') answer(self, packet, reset);
  return true;
}

/**
 * Handles a whole request to a port that reads bytes. Returns false if it is for the programs. That includes one for an
 * unchanged program, whose described workload and faults come first.
 */
function handleRequest(self: AppContainerSelf, packet: Packet, request: RequestPayload, listener?: Listener): boolean {
  if (listener?.protocol !== 'tcp' && !packet.connection?.isRaw) return false;
  const isTest = request.method === 'CONNECT' && request.content === undefined;
  const isKnown = !packet.connection?.isRaw || socketOf(self.state, packet) !== undefined;
  const isOpen = isKnown && isForThisProcess(self, packet) && self.state.ended === undefined;
  if (!isOpen) answer(self, packet, reset);
  else if (isTest) {
    if (packet.connection === undefined) knock(self, packet);
    answer(self, packet, { kind: 'response', status: 200, bytes: 0 });
  } else if (request.method !== 'CONNECT' && listener?.backlog !== undefined) return false;
  else writeToProgram(self, packet);
  return true;
}

/** Answers a datagram that no program reads: as the workload is described, if the pod declares the port. */
function answerDatagram(self: AppContainerSelf, packet: Packet, datagram: string): void {
  const { plan, input, ended } = self.state;
  const { port } = packet.dst;
  const protocols = input.config.ports.filter((one) => one.containerPort === port).map((one) => one.protocol);
  const isOpen = ended === undefined && plan?.ports.includes(port) && plan.workload.program === undefined;
  if (!isOpen || !(protocols.includes('UDP') || protocols.length === 0)) sendPacket(self, resetOf(packet, 'refused'));
  else {
    const text = answerBytes(self, { rawReplies: [], ...plan?.workload }, input.config.image, port, datagram);
    if (text) sendPacket(self, replyTo(packet, { kind: 'data', bytes: text.length, text }));
  }
}

function accept(self: AppContainerSelf, packet: Packet, listener: Listener): void {
  const { flow, connection, origin } = packet;
  const { backlog } = listener;
  if (connection === undefined) receive(self, acceptDatagram(self, packet, listener), packet);
  else if (backlog !== undefined && backlog.count >= backlogMax) backlog.overflow.push(packet);
  else {
    const { stream, simulated } = acceptSocket(self, packet, listener);
    const isOfStream = stream !== undefined && simulated === undefined;
    const handshake = { kind: 'accepted', bytes: 0, connection, ...(isOfStream && { isOfStream }) } as const;
    const accepted = replyTo({ ...packet, connection: undefined }, handshake);
    const options = { via: connection.wayBack, resends: 'opening', connection: flow } as const;
    self.send<PacketForward>(origin, 'packet.forward', accepted, options);
  }
}

function acceptDatagram(self: AppContainerSelf, packet: Packet, { owner }: Listener): OpenSocket {
  const { flow, src, dst } = packet;
  const id = serverId(flow);
  const socket: OpenSocket = { id, protocol: 'udp', isServer: true, port: dst.port, peer: src, owner, packet };
  self.state.sockets ??= new Map();
  const { sockets } = self.state;
  sockets.set(id, socket);
  if (sockets.size > udpClientsMax)
    for (const old of sockets.values()) if (old.isServer && old.protocol === 'udp' && sockets.delete(old.id)) break;
  return socket;
}

/** Notes that a program has accepted a socket. The first handshake that has waited for room goes on. */
export function leaveBacklog(self: AppContainerSelf, socket: OpenSocket): void {
  const { backlog } = socket;
  if (backlog === undefined) return;
  socket.backlog = undefined;
  backlog.count--;
  const next = backlog.overflow.shift();
  if (next !== undefined) handleSocketPacket(self, next);
}

/** Makes a client's socket a stream. */
function connectStream(
  self: AppContainerSelf,
  socket: OpenSocket,
  connection: TcpConnection,
  isToStream: boolean,
): void {
  beginStream(self, socket, connection.server, isToStream ? 'stream' : connection.isRaw ? 'socket' : 'http');
  if (isAcknowledged(socket.stream) || connection.isTracked) trackServer(self, connection);
}

function receive(self: AppContainerSelf, socket: OpenSocket, packet: Packet): void {
  const { payload } = packet;
  const isUdp = socket.protocol === 'udp';
  if (payload.kind === 'datagram' && self.state.listeners?.get(portKey(socket.port, true))?.owner !== socket.owner) {
    // The port was closed since its last datagram.
    self.state.sockets?.delete(socket.id);
    handleSocketPacket(self, packet);
  } else if (payload.kind === 'data' || payload.kind === 'datagram') {
    if (payload.kind === 'data' && socket.packet !== undefined) noteSegment(hostOf(self), socket, payload);
    if (payload.text !== '') notifyData(self, socket, socket.simulated?.layer?.wrap(payload.text) ?? payload.text);
    if (payload.kind === 'data' && payload.isLast) notifyEnd(self, socket);
  } else if (payload.kind === 'response') takeResponse(self, socket, payload);
  else if (payload.kind === 'reset') {
    // Of the ICMP errors, a socket of UDP only hears of a closed port.
    if (socket.packet !== undefined && !isUdp) failSocket(self, socket, 'reset');
    else if (!isUdp || (payload.reason === 'refused' && passesRateLimit(self, socket.peer.ip)))
      failSocket(self, socket, payload.reason);
  } else if (payload.kind === 'accepted' && socket.packet === undefined) {
    const { connection } = payload;
    if (!connection.isRaw) socket.http = { text: '' };
    if (socket.wantsStream) connectStream(self, socket, connection, payload.isOfStream === true);
    if (socket.wantsStream) awaitHttp(self, socket);
    establish(self, socket, { ...replyTo(packet, payload), connection, exchange: 1 });
  }
}

/** Returns whether a host has sent its ICMP error. It sends a client six at once, and then one a second (net.ipv4.icmp_ratelimit). */
function passesRateLimit(self: AppContainerSelf, ip: string): boolean {
  const { state } = self;
  if (isLoopback(ip) || ip === state.input.ip) return true;
  const now = self.monotonic();
  const usedUntilMs = Math.max(state.icmpUsedMs?.get(ip) ?? Number.NEGATIVE_INFINITY, now - 6000) + 1000;
  if (usedUntilMs > now) return false;
  state.icmpUsedMs ??= new Map();
  state.icmpUsedMs.set(ip, usedUntilMs);
  return true;
}

/** Runs the task of a socket. */
export function runSocketEvent(kernel: Kernel, socket: OpenSocket, event: SocketEvent): void {
  if (event.is === 'silence') reportSilence(kernel.self, socket);
  else if (event.is === 'client-timeout') handleClientTimer(kernel.self, socket);
  else if (event.is !== 'timeout') deliver(kernel, socket, event);
  else if (socket.stream !== undefined) checkStream(kernel.self, socket, socket.stream);
  else failSocket(kernel.self, socket, 'timeout');
}

/** Handles a client that has closed its connection to a socket. */
export function releaseSocket(self: AppContainerSelf, { flow, isReset }: ConnectionRelease['body']): void {
  const socket = self.state.sockets?.get(serverId(flow));
  if (socket === undefined) return;
  const { origin, connection } = socket.packet as Packet;
  // If a fault has sent the reset, the client gets one too.
  if (isReset && connection !== undefined) {
    const body = { process: connection.process, isIdleOnly: false, flow, resets: [flow] };
    self.send<ConnectionsEnded>(origin, 'connections.ended', body, { via: connection.wayBack, resends: 'data' });
  }
  endPeer(self, socket, isReset);
}

/** Handles a peer that is gone. Data that it has not taken would meet a reset. */
function endPeer(self: AppContainerSelf, socket: OpenSocket, isReset = false): void {
  const { stream } = socket;
  if (isReset || (isAcknowledged(stream) && (stream.isResetAtEnd || stream.ackedBytes < stream.writtenBytes)))
    failSocket(self, socket, 'reset');
  else loseClient(self, socket);
}

/** Handles the end of a server's connections, or of those of a client that was killed. */
export function endSockets(self: AppContainerSelf, ended: ConnectionsEnded['body']): void {
  const { process, flow, isIdleOnly, direction, resets = [] } = ended;
  for (const socket of self.state.sockets?.values() ?? []) {
    const { isServer, packet, http, id } = socket;
    const isReset = resets.includes(packet?.flow ?? '');
    if (isServer && direction?.isToServer && isOfClient(socket, process, direction.origin))
      endPeer(self, socket, isReset);
    if (isServer || (flow === undefined ? packet?.connection?.process !== process : id !== flow)) continue;
    if (isIdleOnly && http?.request !== undefined) http.isLast = true;
    else if (http !== undefined || !isIdleOnly) endPeer(self, socket, isReset);
  }
}

/** Returns whether the process with this ID and address has connected to a server's socket. Only a stream says its ID. */
function isOfClient({ packet, protocol }: OpenSocket, process: string, address: string): boolean {
  const streamOf = packet?.payload.kind === 'open' ? packet.payload.streamOf : undefined;
  return streamOf === undefined ? protocol === 'tcp' && packet?.origin === address : streamOf === process;
}

/** Handles a packet that the kernel could not deliver. Returns false if it is not that of a socket. */
export function loseSocketPacket(self: AppContainerSelf, { body }: SendFailed): boolean {
  if (self.state.sockets === undefined || body.type !== 'packet.forward') return false;
  const packet = body.body as Packet;
  const socket = self.state.sockets.get(isFromClient(packet) ? packet.flow : serverId(packet.flow));
  if (socket !== undefined)
    failSocket(self, socket, body.reason === 'refused' && socket.packet ? 'reset' : body.reason);
  return socket !== undefined;
}
