/**
 * A stream is a TCP socket with the buffers and timers of Linux, as unchanged programs have them. Other sockets take any
 * amount of data. All sizes count the bytes of the program, without the kernel's overhead.
 */

/** What a fault allows the buffers of a container. */
export interface BufferLimit {
  readonly bufferBytesMax?: number | undefined;
}

/** The options that a program can set, in the units of setsockopt(2). */
export interface StreamOptions {
  keepAlive: number;
  keepIdle: number;
  keepInterval: number;
  keepCount: number;
  userTimeout: number;
  linger: number;
  /** A buffer whose size is set does not grow. */
  sendBuffer?: number;
  receiveBuffer?: number;
}

export const defaultStreamOptions: Readonly<StreamOptions> = {
  keepAlive: 0,
  keepIdle: 7200,
  keepInterval: 75,
  keepCount: 9,
  userTimeout: 0,
  linger: -1,
};

/** Some bytes, as the text of `byte-text.ts`. */
export interface Piece {
  readonly text: string;
  readonly bytes: number;
}

/** What the kernel knows of a stream. */
export interface TcpStream {
  /**
   * What the other end is: a stream too, another socket in a container, which takes any amount of data, a container that
   * speaks HTTP in whole messages, which only answers probes, or something that does none of this.
   */
  peer: 'stream' | 'socket' | 'http' | 'other';
  readonly options: StreamOptions;

  /** How many bytes the program has written, how many of them are sent, and how many the peer has. */
  writtenBytes: number;
  sentBytes: number;
  ackedBytes: number;
  readonly unsent: Piece[];
  /** Up to which byte the peer takes data, and the number of the acknowledgement that has said so. */
  peerWindowEnd: number;
  lastAck: number;
  sendBufferBytes: number;
  hasBlockedWriter: boolean;

  /** How many bytes the program has read, and up to which byte the peer was told that it may send. */
  readBytes: number;
  windowEnd: number;
  receiveBufferBytes: number;
  /** Whether the window has held the peer up since the buffer last grew. */
  hasLimitedPeer: boolean;
  /** Whether the peer has set a linger of 0, so that its kernel resets the connection if it is killed. */
  isResetAtEnd?: boolean;

  /** When the peer was last heard, and since when written data has made no progress, on the monotonic clock. */
  heardMs: number;
  stuckMs: number;
  /** When the last probe was sent, how many have had no answer, and how many have asked for the window. */
  probedMs: number;
  probeCount: number;
  windowProbeCount: number;
}

/** The most that one segment carries: 45 packets of 1,448 bytes, which the kernel passes on together (GSO). */
export const segmentBytesMax = 65_160;
/** The window of a handshake. */
const firstWindowBytes = 64_240;
/** The send buffer begins with twice the first congestion window, and grows up to net.ipv4.tcp_wmem. */
const firstSendBufferBytes = 76_800;
export const sendBufferBytesMax = 3_800_000;
/** net.ipv4.tcp_rmem */
const firstReceiveBufferBytes = 128_000;
export const receiveBufferBytesMax = 6 * 1024 * 1024;
/** net.core.wmem_max and rmem_max, and the least that the kernel grants. */
const optionBytesMax = 212_992;
const optionBytesMin = 2304;

/** Returns a stream with the kernel's default options. On loopback, packets are so large that its send buffer is too. */
export function makeStream(peer: TcpStream['peer'], isLoopback: boolean, nowMs: number): TcpStream {
  return {
    peer,
    options: { ...defaultStreamOptions },
    writtenBytes: 0,
    sentBytes: 0,
    ackedBytes: 0,
    unsent: [],
    peerWindowEnd: peer === 'stream' ? firstWindowBytes : Number.MAX_SAFE_INTEGER,
    lastAck: 0,
    sendBufferBytes: isLoopback || peer !== 'stream' ? sendBufferBytesMax : firstSendBufferBytes,
    hasBlockedWriter: false,
    readBytes: 0,
    windowEnd: firstWindowBytes,
    receiveBufferBytes: firstReceiveBufferBytes,
    hasLimitedPeer: false,
    heardMs: nowMs,
    stuckMs: nowMs,
    probedMs: nowMs,
    probeCount: 0,
    windowProbeCount: 0,
  };
}

/** Returns whether the peer acknowledges data. Without that a write never blocks. */
export function isAcknowledged(stream: TcpStream | undefined): stream is TcpStream & { peer: 'stream' | 'socket' } {
  return stream?.peer === 'stream' || stream?.peer === 'socket';
}

export function sendBufferOf(state: BufferLimit, { options, sendBufferBytes }: TcpStream): number {
  return sizeOf(state, options.sendBuffer, sendBufferBytes);
}

export function receiveBufferOf(state: BufferLimit, { options, receiveBufferBytes }: TcpStream): number {
  return sizeOf(state, options.receiveBuffer, receiveBufferBytes);
}

/** The kernel doubles the size that a program sets. */
function sizeOf({ bufferBytesMax }: BufferLimit, option: number | undefined, tunedBytes: number): number {
  const bytes = option === undefined ? tunedBytes : Math.max(optionBytesMin, 2 * Math.min(option, optionBytesMax));
  return Math.min(bytes, bufferBytesMax ?? bytes);
}
