/** The flow control of streams: segments within the peer's window, acknowledgements, and the growth of buffers. */

import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import type { Packet, PacketAck, TcpConnection } from '../../protocol/messages/network.ts';
import type { ConnectionEnd, Segment, StreamHost } from './stream-host.ts';
import {
  isAcknowledged,
  type Piece,
  receiveBufferBytesMax,
  receiveBufferOf,
  type StreamOptions,
  segmentBytesMax,
  sendBufferBytesMax,
  sendBufferOf,
  type TcpStream,
} from './stream-state.ts';
import { setStreamTimer } from './stream-timer.ts';

type Ack = PacketAck['body'];

/** The send buffer grows to this many times what is in flight, as it does with the congestion window. */
const sendBufferGrowth = 8;
/** Linux wakes a writer when a third of the buffer is free. */
const writableShare = 2 / 3;
/** Linux refuses values below 1 for these. */
const positiveOptions = ['keepIdle', 'keepInterval', 'keepCount'];

/** Takes room in the send buffer, and returns how much. After 0, the host hears when there is some. */
export function reserveRoom(host: StreamHost, stream: TcpStream | undefined, bytes: number): number {
  if (!isAcknowledged(stream)) return bytes;
  if (stream.hasBlockedWriter) return 0;
  const room = Math.max(0, sendBufferOf(host, stream) - (stream.writtenBytes - stream.ackedBytes));
  // Other programs get each write in one piece.
  const granted = stream.peer === 'socket' && room > 0 ? bytes : Math.min(bytes, room, segmentBytesMax);
  stream.writtenBytes += granted;
  stream.hasBlockedWriter = granted === 0;
  return granted;
}

/** Sets an option, and does what follows from it. */
export function setStreamOption(host: StreamHost, socket: ConnectionEnd, name: string, value: number): void {
  const { stream } = socket;
  if (stream === undefined || (value < 1 && positiveOptions.includes(name))) return;
  stream.options[name as keyof StreamOptions] = value;
  setStreamTimer(host, socket, stream);
  // A killed process tells nobody, so the peer has to know in advance.
  if (name === 'linger' && stream.peer === 'stream') acknowledge(host, socket, 'window');
  if (name === 'sendBuffer') wakeWriter(host, socket, stream);
  if (name === 'receiveBuffer') reopenWindow(host, socket, stream);
}

/** Puts bytes into the send buffer, and sends what the peer takes. */
export function enqueue(host: StreamHost, socket: ConnectionEnd, stream: TcpStream, piece: Piece): void {
  if (stream.unsent.length === 0 && stream.ackedBytes === stream.sentBytes) stream.stuckMs = host.monotonic();
  stream.unsent.push(piece);
  sendSegments(host, socket, stream);
}

/** Sends from the buffer up to the end of the window. A piece without bytes is the end of all data, and always fits. */
export function sendSegments(host: StreamHost, socket: ConnectionEnd, stream: TcpStream): void {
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
    host.sendSegment(socket, segment);
  }
  setStreamTimer(host, socket, stream);
}

function cut({ text, bytes }: Piece, at: number): [Piece, Piece] {
  const all = encodeBytes(text);
  const first = { text: decodeBytes(all.subarray(0, at)), bytes: at };
  return [first, { text: decodeBytes(all.subarray(at)), bytes: bytes - at }];
}

function connectionOf({ packet }: ConnectionEnd): TcpConnection {
  return packet?.connection as TcpConnection;
}

/** Counts data that has arrived at any socket, and acknowledges it if a stream has sent it. */
export function noteSegment(host: StreamHost, socket: ConnectionEnd, segment: Segment): void {
  const { stream } = socket;
  if (stream === undefined && !segment.isOfStream) return;
  const bytes = segment.isOfStream ? segment.bytes : encodeBytes(segment.text).length;
  socket.receivedBytes = (socket.receivedBytes ?? 0) + bytes;
  if (stream !== undefined) noteHeard(host, stream);
  if (stream !== undefined && segment.fillsWindow) stream.hasLimitedPeer = true;
  if (segment.isOfStream && bytes > 0) acknowledge(host, socket, 'data');
}

export function noteHeard(host: StreamHost, stream: TcpStream): void {
  stream.heardMs = host.monotonic();
  stream.probeCount = 0;
}

/** Tells the peer what has arrived, and how much more it may send. A peer that is gone resets an update of the window. */
export function acknowledge(host: StreamHost, socket: ConnectionEnd, of: 'data' | 'probe' | 'window'): void {
  const { stream, receivedBytes = 0 } = socket;
  socket.ackCount = (socket.ackCount ?? 0) + 1;
  const ack: Ack = ackOf(socket);
  ack.number = socket.ackCount;
  ack.receivedBytes = receivedBytes;
  if (stream !== undefined) {
    stream.windowEnd = stream.readBytes + receiveBufferOf(host, stream);
    ack.windowEnd = stream.windowEnd;
    if (stream.options.linger === 0) ack.resetsAtEnd = true;
  }
  if (of === 'window') ack.probe = connectionOf(socket);
  // A lost acknowledgement of data is sent again, which stands for the data that the peer would send again.
  host.sendAck(socket, ack, of !== 'probe');
}

/** Asks the peer's kernel for an acknowledgement. */
export function sendProbe(host: StreamHost, socket: ConnectionEnd): void {
  host.sendAck(socket, { ...ackOf(socket), probe: connectionOf(socket) }, false);
}

function ackOf({ packet, isServer }: ConnectionEnd): Ack {
  const { flow, origin } = packet as Packet;
  return { flow, origin, isToServer: !isServer };
}

/** Handles an acknowledgement. One that was sent again can be older than the last. */
export function takeAck(host: StreamHost, socket: ConnectionEnd, stream: TcpStream, ack: Ack): void {
  const { number = 0, receivedBytes = 0, windowEnd = stream.peerWindowEnd } = ack;
  if (number > stream.lastAck) {
    if (receivedBytes > stream.ackedBytes || windowEnd > stream.peerWindowEnd) {
      stream.stuckMs = host.monotonic();
      stream.windowProbeCount = 0;
    }
    const grownBytes = Math.min(sendBufferGrowth * (stream.sentBytes - stream.ackedBytes), sendBufferBytesMax);
    stream.sendBufferBytes = Math.max(stream.sendBufferBytes, grownBytes);
    stream.lastAck = number;
    stream.isResetAtEnd = ack.resetsAtEnd === true;
    stream.ackedBytes = receivedBytes;
    stream.peerWindowEnd = windowEnd;
  }
  sendSegments(host, socket, stream);
  wakeWriter(host, socket, stream);
}

/** Tells a program that waits for room, if there is enough. */
export function wakeWriter(host: StreamHost, socket: ConnectionEnd, stream: TcpStream): void {
  if (!stream.hasBlockedWriter) return;
  if (stream.writtenBytes - stream.ackedBytes > writableShare * sendBufferOf(host, stream)) return;
  stream.hasBlockedWriter = false;
  host.reportWritable(socket);
}

/** Counts what the program has read. The buffer of a reader that keeps up grows. */
export function noteRead(host: StreamHost, socket: ConnectionEnd, stream: TcpStream, bytes: number): void {
  stream.readBytes += bytes;
  if (stream.hasLimitedPeer && stream.readBytes === socket.receivedBytes) {
    stream.hasLimitedPeer = false;
    stream.receiveBufferBytes = Math.min(2 * stream.receiveBufferBytes, receiveBufferBytesMax);
  }
  reopenWindow(host, socket, stream);
}

/** Tells the peer of a window that has doubled, unless it is still tiny. */
export function reopenWindow(host: StreamHost, socket: ConnectionEnd, stream: TcpStream): void {
  const { receivedBytes = 0, hasPeerEnded } = socket;
  if (stream.peer !== 'stream' || hasPeerEnded) return;
  const bufferBytes = receiveBufferOf(host, stream);
  const windowBytes = stream.readBytes + bufferBytes - receivedBytes;
  if (windowBytes >= Math.max(2 * (stream.windowEnd - receivedBytes), bufferBytes / 2))
    acknowledge(host, socket, 'window');
}
