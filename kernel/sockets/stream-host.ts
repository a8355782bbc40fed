/** What the streams need from their container: its clock and timers, and the packets of its pod. */

import type { Packet, PacketAck, Payload } from '../../protocol/messages/network.ts';
import type { BufferLimit, TcpStream } from './stream-state.ts';

export type Segment = Extract<Payload, { kind: 'data' }>;

/** One end of a TCP connection, as far as flow control knows it. */
export interface ConnectionEnd {
  readonly isServer: boolean;
  /** A packet of its flow to the server, from which all others are made. A client has none until it is connected. */
  packet?: Packet;
  stream?: TcpStream;
  /** If either end is a stream: the bytes that have arrived, and the acknowledgements that were sent. */
  receivedBytes?: number;
  ackCount?: number;
  /** Whether the other end has finished sending. */
  hasPeerEnded?: boolean;
}

export interface StreamHost extends BufferLimit {
  monotonic(): number;
  sendSegment(socket: ConnectionEnd, segment: Segment): void;
  /** With `isResent`, the acknowledgement is sent again if it is lost. */
  sendAck(socket: ConnectionEnd, ack: PacketAck['body'], isResent: boolean): void;
  /** Sets the one timer of a socket, unless that is due earlier. */
  advanceTimer(socket: ConnectionEnd, atMs: number): void;
  /** Tells the program that the send buffer has room again. */
  reportWritable(socket: ConnectionEnd): void;
}
