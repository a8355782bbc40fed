/** What the network brings to the sockets of a process: connections, data, ends and losses. */

import { noteSegment } from '../../../../../kernel/sockets/stream-flow.ts';
import { isAcknowledged, makeStream, type TcpStream } from '../../../../../kernel/sockets/stream-state.ts';
import type {
  ConnectionsEnded,
  ConnectionTrack,
  Packet,
  PacketForward,
  TcpConnection,
} from '../../../../../protocol/messages/network.ts';
import type { SendFailed } from '../../../../../protocol/messages/system.ts';
import { podOf } from '../../../../../protocol/subjects.ts';
import { answerBytes } from '../../../../programs/workload/raw-replies.ts';
import { portKey } from '../../../network/host-ports.ts';
import { isLoopback, replyTo, resetOf } from '../../../network/packet.ts';
import type { Kernel } from '../kernel.ts';
import { sendPacket } from '../outgoing-calls.ts';
import type { Purpose } from '../purpose.ts';
import { answer } from '../serve-requests.ts';
import type { AppContainerSelf } from '../state.ts';
import { losePeer, takeRequest, takeResponse } from './http-peers.ts';
import { awaitHttp, reportSilence } from './other-protocols.ts';
import { establish, failSocket } from './socket-calls.ts';
import { deliver, notify, notifyData, notifyEnd, serverId } from './socket-events.ts';
import type { Backlog, OpenSocket, SocketEvent } from './socket-state.ts';
import { hostOf } from './stream-host.ts';
import { checkStream, isForStreams, isFromClient, resetStream, socketOf } from './stream-packets.ts';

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
  const socket = socketOf(self.state, packet);
  if (socket !== undefined) {
    receive(self, socket, packet);
    return true;
  }
  if (isOfStream && payload.bytes > 0) resetStream(self, packet);
  if (isOfStream || (isServer && payload.kind === 'reset')) return true;
  if (!isServer) return payload.kind === 'data' || packet.protocol === 'UDP';
  const listener = listeners?.get(portKey(packet.dst.port, payload.kind === 'datagram'));
  if (!isRaw && !(listener?.protocol === 'tcp' && payload.kind === 'request' && connection === undefined)) return false;
  const isNew = connection === undefined || payload.kind === 'open';
  if (isNew && listener?.owner !== undefined && listener.protocol !== 'http') accept(self, packet, listener.owner);
  else if (payload.kind === 'datagram') answerDatagram(self, packet, payload.text);
  else if (payload.kind !== 'data' || payload.text !== '') answer(self, packet, reset);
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

function accept(self: AppContainerSelf, packet: Packet, owner: Purpose): void {
  const { flow, src, dst, payload, connection, origin } = packet;
  const backlog = isForStreams(self.state, packet) ? self.state.listeners?.get(dst.port)?.backlog : undefined;
  if (backlog !== undefined && backlog.count >= backlogMax) {
    backlog.overflow.push(packet);
    return;
  }
  const protocol = payload.kind === 'datagram' ? 'udp' : 'tcp';
  const socket: OpenSocket = { id: serverId(flow), protocol, isServer: true, port: dst.port, peer: src, owner, packet };
  self.state.sockets ??= new Map();
  const { sockets } = self.state;
  sockets.set(socket.id, socket);
  if (backlog !== undefined) enterBacklog(self, socket, backlog);
  if (protocol === 'tcp') {
    if (payload.kind !== 'open' || !payload.isRaw) socket.http = { text: '' };
    notify(self, socket, { is: 'open' });
  } else if (sockets.size > udpClientsMax) {
    for (const old of sockets.values()) if (old.isServer && old.protocol === 'udp' && sockets.delete(old.id)) break;
  }
  if (connection === undefined) receive(self, socket, packet);
  else {
    const handshake = {
      kind: 'accepted',
      bytes: 0,
      connection,
      ...(backlog && { isOfStream: true as const }),
    } as const;
    const accepted = replyTo({ ...packet, connection: undefined }, handshake);
    const options = { via: connection.wayBack, resends: 'opening', connection: flow } as const;
    self.send<PacketForward>(origin, 'packet.forward', accepted, options);
  }
}

/** Makes a server's socket a stream, which waits until its program accepts it. */
function enterBacklog(self: AppContainerSelf, socket: OpenSocket, backlog: Backlog): void {
  const { origin } = socket.packet as Packet;
  beginStream(self, socket, origin, clientProcessOf(socket) === undefined ? 'socket' : 'stream');
  socket.backlog = backlog;
  backlog.count++;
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

/** Returns the ID of the container whose stream has connected to a server's socket. */
function clientProcessOf({ packet }: OpenSocket): string | undefined {
  return packet?.payload.kind === 'open' ? packet.payload.streamOf : undefined;
}

/** Only containers acknowledge data and answer probes. */
function beginStream(self: AppContainerSelf, socket: OpenSocket, peerAddress: string, peer: TcpStream['peer']): void {
  const isContainer = podOf(peerAddress) !== undefined && !peerAddress.endsWith('.pause');
  const isLocal = isLoopback(socket.peer.ip) || socket.peer.ip === self.state.input.ip;
  socket.stream = makeStream(isContainer ? peer : 'other', isLocal, self.monotonic());
}

/** Makes a client's socket a stream. A killed process tells nobody, so its pause container has to know the server. */
function connectStream(
  self: AppContainerSelf,
  socket: OpenSocket,
  connection: TcpConnection,
  isToStream: boolean,
): void {
  const { state } = self;
  beginStream(self, socket, connection.server, isToStream ? 'stream' : connection.isRaw ? 'socket' : 'http');
  state.trackedServers ??= new Set();
  if (!isAcknowledged(socket.stream) || state.trackedServers.has(connection.process)) return;
  state.trackedServers.add(connection.process);
  self.send<ConnectionTrack>(state.input.pause, 'connection.track', { process: state.input.containerId, connection });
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
    if (payload.text !== '') notifyData(self, socket, payload.text);
    if (payload.kind === 'data' && payload.isLast) notifyEnd(self, socket);
  } else if (payload.kind === 'request') takeRequest(self, socket, packet);
  else if (payload.kind === 'response') takeResponse(self, socket, payload);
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
  else if (event.is !== 'timeout') deliver(kernel, socket, event);
  else if (socket.stream !== undefined) checkStream(kernel.self, socket, socket.stream);
  else if (socket.isServer) losePeer(kernel.self, socket);
  else failSocket(kernel.self, socket, 'timeout');
}

/** Handles a client that has closed its connection to a socket. */
export function releaseSocket(self: AppContainerSelf, flow: string): void {
  const socket = self.state.sockets?.get(serverId(flow));
  if (socket !== undefined) endPeer(self, socket);
}

/** Handles a peer that is gone. Data that it has not taken would meet a reset. */
function endPeer(self: AppContainerSelf, socket: OpenSocket): void {
  const { stream } = socket;
  if (isAcknowledged(stream) && (stream.isResetAtEnd || stream.ackedBytes < stream.writtenBytes))
    failSocket(self, socket, 'reset');
  else losePeer(self, socket);
}

/** Handles the end of a server's connections, or of a client's streams. */
export function endSockets(self: AppContainerSelf, { process, flow, isIdleOnly }: ConnectionsEnded['body']): void {
  for (const socket of self.state.sockets?.values() ?? []) {
    const { isServer, packet, http, id } = socket;
    if (isServer && flow === undefined && !isIdleOnly && clientProcessOf(socket) === process) endPeer(self, socket);
    if (isServer || (flow === undefined ? packet?.connection?.process !== process : id !== flow)) continue;
    if (isIdleOnly && http?.request !== undefined) http.isLast = true;
    else if (http !== undefined || !isIdleOnly) endPeer(self, socket);
  }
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
