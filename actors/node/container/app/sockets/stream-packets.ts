/** What the kernel does for streams without their program: acknowledgements, probes, timeouts, and its work during a pause. */

import { acknowledge, noteHeard, sendProbe, takeAck } from '../../../../../kernel/sockets/stream-flow.ts';
import type { TcpStream } from '../../../../../kernel/sockets/stream-state.ts';
import { nextCheckOf, setStreamTimer } from '../../../../../kernel/sockets/stream-timer.ts';
import type { Message } from '../../../../../protocol/message.ts';
import type { Packet, PacketAck, PacketForward, TcpConnection } from '../../../../../protocol/messages/network.ts';
import { answerTo, isFromClient, resetOf } from '../../../network/packet.ts';
import { type AppContainerSelf, type AppContainerState, timerToleranceMs } from '../state.ts';
import { failSocket } from './socket-calls.ts';
import { serverId } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';
import { hostOf } from './stream-host.ts';

/** Returns the socket that a packet is for. */
export function socketOf({ sockets }: AppContainerState, packet: Packet): OpenSocket | undefined {
  return sockets?.get(isFromClient(packet) ? serverId(packet.flow) : packet.flow);
}

/** Returns whether the kernel handles a message while the process is paused. None of these calls a program. */
export function isForKernel(state: AppContainerState, { type, body }: Message): boolean {
  if (type !== 'packet.forward') return type === 'packet.ack';
  const packet = body as Packet;
  const { payload } = packet;
  if (payload.kind === 'open')
    return packet.connection?.isRaw === true && state.listeners?.get(packet.dst.port)?.backlog !== undefined;
  // It only opens a connection, as a TCP probe does.
  if (payload.kind === 'request') return payload.method === 'CONNECT' && payload.ping === undefined;
  if (payload.kind === 'data' && payload.isOfStream) return true;
  const socket = socketOf(state, packet);
  if (payload.kind === 'accepted') return socket !== undefined && (socket.wantsStream ?? payload.isOfStream) === true;
  return socket?.stream !== undefined && socket.http === undefined;
}

/** Handles an acknowledgement or a probe. As on Linux, a probe does not put off the receiver's own. */
export function handleAck(self: AppContainerSelf, { body: ack }: PacketAck): void {
  const socket = self.state.sockets?.get(ack.isToServer ? serverId(ack.flow) : ack.flow);
  if (socket === undefined && ack.probe !== undefined) answerStrayProbe(self, ack, ack.probe);
  if (socket?.packet === undefined) return;
  const { stream } = socket;
  if (ack.isReset) failSocket(self, socket, 'reset');
  else if (ack.probe !== undefined && ack.number === undefined) acknowledge(hostOf(self), socket, 'probe');
  else if (stream !== undefined) {
    noteHeard(hostOf(self), stream);
    takeAck(hostOf(self), socket, stream, ack);
  }
}

/** Resets a connection without a socket. A server of whole HTTP messages has none, and answers as long as it runs. */
function answerStrayProbe(self: AppContainerSelf, probe: PacketAck['body'], connection: TcpConnection): void {
  const { flow, origin, isToServer } = probe;
  const { input, ended } = self.state;
  const answer = { flow, origin, isToServer: !isToServer };
  const to = isToServer ? origin : connection.server;
  const via = isToServer ? connection.wayBack : connection.way;
  const isOpen = !connection.isRaw && connection.process === input.containerId && ended === undefined;
  if (isOpen) self.send<PacketAck>(to, 'packet.ack', answer, { via });
  else self.send<PacketAck>(to, 'packet.ack', { ...answer, isReset: true }, { via, resends: 'data', connection: flow });
}

/** Answers the data of a stream whose other end is gone. The reset comes after all that this end has sent. */
export function resetStream(self: AppContainerSelf, packet: Packet): void {
  const { flow, origin, payload } = packet;
  const options = { resends: 'data', connection: flow } as const;
  if (packet.connection !== undefined) {
    const reset = answerTo(packet, { kind: 'reset', reason: 'refused' });
    self.send<PacketForward>(origin, 'packet.forward', reset, { ...options, via: packet.connection.wayBack });
  } else if (payload.kind === 'data' && payload.connection !== undefined) {
    const { connection } = payload;
    const reset = { ...resetOf(packet, 'refused'), connection };
    self.send<PacketForward>(connection.server, 'packet.forward', reset, { ...options, via: connection.way });
  }
}

/** Handles the timer of a stream. */
export function checkStream(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream): void {
  socket.timer = undefined;
  const check = nextCheckOf(socket, stream);
  if (check !== undefined && check.atMs <= self.monotonic() + 2 * timerToleranceMs) {
    if (check.does === 'give up') {
      failSocket(self, socket, 'timeout');
      return;
    }
    stream.probedMs = self.monotonic();
    stream.probeCount++;
    if (stream.unsent.length > 0) stream.windowProbeCount++;
    sendProbe(hostOf(self), socket);
  }
  setStreamTimer(hostOf(self), socket, stream);
}
