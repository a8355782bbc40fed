/** The system calls for sockets: connect, send, end and close. */

import { enqueue, sendSegments } from '../../../../../kernel/sockets/stream-flow.ts';
import { isAcknowledged, type TcpStream } from '../../../../../kernel/sockets/stream-state.ts';
import type { CommandAnswer } from '../../../../../protocol/messages/container.ts';
import type { Packet, PacketForward } from '../../../../../protocol/messages/network.ts';
import { releaseWay } from '../../../../network/http/connection-pool.ts';
import { localPort } from '../../../../network/http/local-ports.ts';
import type { WholeSocketCall } from '../../../../programs/built-in-program.ts';
import type { Socket, SocketError } from '../../../../programs/program.ts';
import { replyTo } from '../../../network/packet.ts';
import { randomPort } from '../../../network/udp-flows.ts';
import { socketLookup } from '../call-notes.ts';
import { routeTo, sendPacket, startCall } from '../outgoing-calls.ts';
import type { Purpose } from '../purpose.ts';
import type { AppContainerSelf } from '../state.ts';
import { forgetClient, takeOutput } from './client-responses.ts';
import { passRequests } from './http-peers.ts';
import { stopListening } from './listeners.ts';
import { notify, sendOnSocket, stopTimer, viewOf } from './socket-events.ts';
import { noteClosed, noteSent } from './socket-notes.ts';
import type { OpenSocket } from './socket-state.ts';
import { hostOf } from './stream-host.ts';

/** When Linux gives up a connection that nobody answers (net.ipv4.tcp_syn_retries). */
const connectTimeoutMs = 131_000;

/** Opens a socket to a server. Its program gets `onConnection`, or `onClose` with an error. */
export function connect(self: AppContainerSelf, call: WholeSocketCall, owner: Purpose): Socket {
  const { state } = self;
  const { host, port, protocol = 'tcp', timeoutMs = connectTimeoutMs } = call;
  const socket: OpenSocket = {
    id: `${self.address}#${self.incarnation}.s${++state.callCount}`,
    protocol,
    isServer: false,
    port: call.localPort ?? (protocol === 'udp' ? randomPort(self) : localPort(state.callCount)),
    peer: { ip: '', port },
    owner,
    unsent: [],
    ...(call.isStream && { wantsStream: true }),
    ...(protocol === 'tcp' && { client: { host, line: '', sinceMs: self.monotonic() } }),
  };
  state.sockets ??= new Map();
  state.sockets.set(socket.id, socket);
  const purpose = { program: socketLookup, note: { id: socket.id, timeoutMs }, asked: undefined };
  const end = startCall(
    self,
    { host, port: 0, method: 'HOST', path: '', timeoutMs: Number.POSITIVE_INFINITY },
    purpose,
  );
  if (end !== undefined) dialSocket(self, purpose.note, end.answer);
  return viewOf(socket);
}

/** Goes on with a socket whose name is resolved. UDP has no handshake. */
export function dialSocket(self: AppContainerSelf, note: unknown, { addresses: [ip] = [] }: CommandAnswer): void {
  const { id, timeoutMs } = note as { id: string; timeoutMs: number };
  const socket = self.state.sockets?.get(id);
  if (socket === undefined) return;
  if (ip === undefined) {
    failSocket(self, socket, 'unknown-name');
    return;
  }
  const { source, dst, to } = routeTo(self, ip, socket.peer.port);
  const isUdp = socket.protocol === 'udp';
  const packet: Packet = {
    flow: id,
    protocol: isUdp ? 'UDP' : 'TCP',
    src: { ip: source, port: socket.port },
    dst,
    origin: self.address,
    hops: 0,
    payload: {
      kind: 'open',
      bytes: 0,
      isRaw: true,
      ...(socket.wantsStream && { streamOf: self.state.input.containerId }),
    },
  };
  socket.peer = dst;
  if (isUdp) establish(self, socket, packet);
  else {
    socket.timer = notify(self, socket, { is: 'timeout' }, timeoutMs);
    self.send<PacketForward>(to, 'packet.forward', packet, { resends: 'opening' });
  }
}

/** Marks the socket of a client as connected, and sends what has waited for that. */
export function establish(self: AppContainerSelf, socket: OpenSocket, packet: Packet): void {
  stopTimer(self, socket);
  socket.timer = undefined;
  socket.packet = packet;
  notify(self, socket, { is: 'open' });
  for (const text of socket.unsent?.splice(0) ?? []) transmit(self, socket, text);
  if (socket.hasEnded) transmit(self, socket, '', true);
}

/** Sends data, or with `isLast` the end of all data. A socket that is closed takes nothing. */
export function send(self: AppContainerSelf, id: string, text: string, isLast = false, bytes = text.length): void {
  const socket = self.state.sockets?.get(id);
  if (socket === undefined || socket.hasEnded || (text === '' && !isLast)) return;
  socket.hasEnded = isLast;
  noteSent(self, socket, text);
  if (socket.isPeerGone) {
    if (!isLast) failSocket(self, socket, 'reset');
  } else if (isAcknowledged(socket.stream)) enqueue(hostOf(self), socket, socket.stream, { text, bytes });
  else if (socket.packet !== undefined) transmit(self, socket, text, isLast);
  else if (!isLast) socket.unsent?.push(text);
}

function transmit(self: AppContainerSelf, socket: OpenSocket, text: string, isLast = false): void {
  const { http, isServer } = socket;
  const packet = socket.packet as Packet;
  const bytes = text.length;
  if (socket.simulated !== undefined) takeOutput(self, socket, text);
  else if (http !== undefined) {
    http.text += text;
    passRequests(self, socket);
  } else if (socket.protocol === 'tcp')
    sendOnSocket(self, socket, { kind: 'data', bytes, text, ...(isLast && { isLast }) });
  else if (isLast) return;
  else if (isServer) sendPacket(self, replyTo(packet, { kind: 'data', bytes, text }));
  else sendPacket(self, { ...packet, payload: { kind: 'datagram', bytes, text } });
}

/** Closes a socket. Its program gets no more events from it. */
export function close(self: AppContainerSelf, socket: OpenSocket | undefined): void {
  if (socket === undefined) return;
  noteClosed(self, socket, undefined);
  if (isAcknowledged(socket.stream)) closeStream(self, socket, socket.stream);
  else send(self, socket.id, '', true);
  socket.owner = undefined;
  // A request may be on its way. It meets a reset, or a response that is written already.
  if (socket.simulated === undefined || socket.isPeerGone) removeSocket(self, socket);
}

/** Closes a socket with a reset. */
export function reset(self: AppContainerSelf, socket: OpenSocket | undefined): void {
  if (socket?.packet !== undefined && socket.simulated === undefined && !socket.isPeerGone) {
    sendOnSocket(self, socket, { kind: 'reset', reason: 'refused' });
    socket.isPeerGone = true;
  }
  close(self, socket);
}

/** Resets a connection with unread data, as Linux does. Otherwise the rest of the send buffer leaves at once. */
function closeStream(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream): void {
  if (socket.isPeerGone) return;
  if (stream.options.linger === 0 || stream.readBytes < (socket.receivedBytes ?? 0))
    sendOnSocket(self, socket, { kind: 'reset', reason: 'refused' });
  else {
    stream.peerWindowEnd = Number.MAX_SAFE_INTEGER;
    sendSegments(hostOf(self), socket, stream);
    send(self, socket.id, '', true);
  }
}

/** Ends a socket with an error. */
export function failSocket(self: AppContainerSelf, socket: OpenSocket, error: SocketError): void {
  forgetClient(self, socket);
  removeSocket(self, socket);
  notify(self, socket, { is: 'close', error });
}

/** Forgets a socket. The networks on the way of a client's connection are told, since they keep track of it. */
export function removeSocket(self: AppContainerSelf, socket: OpenSocket): void {
  const { id, packet, peer } = socket;
  stopTimer(self, socket);
  self.state.sockets?.delete(id);
  if (socket.backlog !== undefined) socket.backlog.count--;
  socket.backlog = undefined;
  if (socket.isServer || socket.protocol === 'udp' || peer.ip === '') return;
  // A server's stream hears of the end only by packets, which a cut can stop.
  if (packet !== undefined) releaseWay(self, packet, socket.stream?.peer !== 'stream');
  else self.send(routeTo(self, peer.ip, 0).network, 'connection.release', { flow: id, isOpening: true });
}

/** Closes the ports and sockets of the programs that are meant. */
export function closeSockets(self: AppContainerSelf, isMeant: (owner: Purpose) => boolean): void {
  const { sockets, due } = self.state;
  stopListening(self, isMeant);
  for (const socket of sockets?.values() ?? []) if (socket.owner && isMeant(socket.owner)) close(self, socket);
  if (sockets === undefined) return;
  // One that has failed is only left in its last event.
  for (const task of due)
    if (task.kind === 'socket' && task.socket.owner && isMeant(task.socket.owner)) task.socket.owner = undefined;
}
