/** The flow control of streams: segments within the peer's window, acknowledgements, and the growth of buffers. */

import { decodeBytes, encodeBytes } from '../../../../../protocol/byte-text.ts';
import type { Packet, PacketAck, Payload, TcpConnection } from '../../../../../protocol/messages/network.ts';
import type { AppContainerSelf } from '../state.ts';
import { sendOnSocket } from './http-peers.ts';
import { notify } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';
import {
  type Piece,
  receiveBufferBytesMax,
  receiveBufferOf,
  sendBufferBytesMax,
  sendBufferOf,
  type TcpStream,
} from './stream-state.ts';
import { setStreamTimer } from './stream-timer.ts';

type Ack = PacketAck['body'];
type Segment = Extract<Payload, { kind: 'data' }>;

/** The send buffer grows to this many times what is in flight, as it does with the congestion window. */
const sendBufferGrowth = 8;
/** Linux wakes a writer when a third of the buffer is free. */
const writableShare = 2 / 3;

/** Puts bytes into the send buffer, and sends what the peer takes. */
export function enqueue(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream, piece: Piece): void {
  if (stream.unsent.length === 0 && stream.ackedBytes === stream.sentBytes) stream.stuckMs = self.monotonic();
  stream.unsent.push(piece);
  sendSegments(self, socket, stream);
}

/** Sends from the buffer up to the end of the window. A piece without bytes is the end of all data, and always fits. */
export function sendSegments(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream): void {
  const { unsent } = stream;
  for (let piece = unsent[0]; piece !== undefined; piece = unsent[0]) {
    const room = Math.max(0, stream.peerWindowEnd - stream.sentBytes);
    if (piece.bytes <= room) unsent.shift();
    else if (room === 0) break;
    else [piece, unsent[0]] = cut(piece, room);
    stream.sentBytes += piece.bytes;
    const segment: Segment = { kind: 'data', bytes: piece.bytes, text: piece.text, isOfStream: true };
    if (piece.bytes === 0) segment.isLast = true;
    else if (stream.sentBytes === stream.peerWindowEnd) segment.fillsWindow = true;
    if (socket.isServer) segment.connection = connectionOf(socket);
    sendOnSocket(self, socket, segment);
  }
  setStreamTimer(self, socket, stream);
}

function cut({ text, bytes }: Piece, at: number): [Piece, Piece] {
  const all = encodeBytes(text);
  const first = { text: decodeBytes(all.subarray(0, at)), bytes: at };
  return [first, { text: decodeBytes(all.subarray(at)), bytes: bytes - at }];
}

function connectionOf({ packet }: OpenSocket): TcpConnection {
  return packet?.connection as TcpConnection;
}

/** Counts data that has arrived at any socket, and acknowledges it if a stream has sent it. */
export function noteSegment(self: AppContainerSelf, socket: OpenSocket, segment: Segment): void {
  const { stream } = socket;
  if (stream === undefined && !segment.isOfStream) return;
  const bytes = segment.isOfStream ? segment.bytes : encodeBytes(segment.text).length;
  socket.receivedBytes = (socket.receivedBytes ?? 0) + bytes;
  if (stream !== undefined) noteHeard(self, stream);
  if (stream !== undefined && segment.fillsWindow) stream.hasLimitedPeer = true;
  if (segment.isOfStream && bytes > 0) acknowledge(self, socket, 'data');
}

export function noteHeard(self: AppContainerSelf, stream: TcpStream): void {
  stream.heardMs = self.monotonic();
  stream.probeCount = 0;
}

/** Tells the peer what has arrived, and how much more it may send. A peer that is gone resets an update of the window. */
export function acknowledge(self: AppContainerSelf, socket: OpenSocket, of: 'data' | 'probe' | 'window'): void {
  const { stream, receivedBytes = 0 } = socket;
  socket.ackCount = (socket.ackCount ?? 0) + 1;
  const ack: Ack = ackOf(socket);
  ack.number = socket.ackCount;
  ack.receivedBytes = receivedBytes;
  if (stream !== undefined) {
    stream.windowEnd = stream.readBytes + receiveBufferOf(self.state, stream);
    ack.windowEnd = stream.windowEnd;
    if (stream.options.linger === 0) ack.resetsAtEnd = true;
  }
  if (of === 'window') ack.probe = connectionOf(socket);
  sendAck(self, socket, ack, of !== 'probe');
}

/** Asks the peer's kernel for an acknowledgement. */
export function sendProbe(self: AppContainerSelf, socket: OpenSocket): void {
  sendAck(self, socket, { ...ackOf(socket), probe: connectionOf(socket) }, false);
}

function ackOf({ packet, isServer }: OpenSocket): Ack {
  const { flow, origin } = packet as Packet;
  return { flow, origin, isToServer: !isServer };
}

/** A lost acknowledgement of data is sent again, which stands for the data that the peer would send again. */
function sendAck(self: AppContainerSelf, socket: OpenSocket, ack: Ack, isResent: boolean): void {
  const { server, way, wayBack } = connectionOf(socket);
  const via = ack.isToServer ? way : wayBack;
  self.send<PacketAck>(
    ack.isToServer ? server : ack.origin,
    'packet.ack',
    ack,
    isResent ? { via, resends: 'data' } : { via },
  );
}

/** Handles an acknowledgement. One that was sent again can be older than the last. */
export function takeAck(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream, ack: Ack): void {
  const { number = 0, receivedBytes = 0, windowEnd = stream.peerWindowEnd } = ack;
  if (number > stream.lastAck) {
    if (receivedBytes > stream.ackedBytes || windowEnd > stream.peerWindowEnd) {
      stream.stuckMs = self.monotonic();
      stream.windowProbeCount = 0;
    }
    const grownBytes = Math.min(sendBufferGrowth * (stream.sentBytes - stream.ackedBytes), sendBufferBytesMax);
    stream.sendBufferBytes = Math.max(stream.sendBufferBytes, grownBytes);
    stream.lastAck = number;
    stream.isResetAtEnd = ack.resetsAtEnd === true;
    stream.ackedBytes = receivedBytes;
    stream.peerWindowEnd = windowEnd;
  }
  sendSegments(self, socket, stream);
  wakeWriter(self, socket, stream);
}

/** Tells a program that waits for room, if there is enough. */
export function wakeWriter(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream): void {
  if (!stream.hasBlockedWriter) return;
  if (stream.writtenBytes - stream.ackedBytes > writableShare * sendBufferOf(self.state, stream)) return;
  stream.hasBlockedWriter = false;
  notify(self, socket, { is: 'writable' });
}

/** Counts what the program has read. The buffer of a reader that keeps up grows. */
export function noteRead(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream, bytes: number): void {
  stream.readBytes += bytes;
  if (stream.hasLimitedPeer && stream.readBytes === socket.receivedBytes) {
    stream.hasLimitedPeer = false;
    stream.receiveBufferBytes = Math.min(2 * stream.receiveBufferBytes, receiveBufferBytesMax);
  }
  reopenWindow(self, socket, stream);
}

/** Tells the peer of a window that has doubled, unless it is still tiny. */
export function reopenWindow(self: AppContainerSelf, socket: OpenSocket, stream: TcpStream): void {
  const { receivedBytes = 0, hasPeerEnded } = socket;
  if (stream.peer !== 'stream' || hasPeerEnded) return;
  const bufferBytes = receiveBufferOf(self.state, stream);
  const windowBytes = stream.readBytes + bufferBytes - receivedBytes;
  if (windowBytes >= Math.max(2 * (stream.windowEnd - receivedBytes), bufferBytes / 2))
    acknowledge(self, socket, 'window');
}
