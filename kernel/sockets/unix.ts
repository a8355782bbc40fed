/** The calls for Unix sockets, as in Linux's `net/unix/af_unix.c`. Both ends are in one container. */

import { check, fail } from '../calls/errors.ts';
import { announce, anyEvent, pollEvents } from '../calls/readiness.ts';
import { optionOf } from './options.ts';
import {
  type Enclosures,
  type Network,
  type NetworkState,
  newSocket,
  type PeerCredentials,
  type Received,
  takeError,
  type UnixSocket,
} from './sockets.ts';

/** The kernel's own share of the send buffer for each write. */
const overheadBytes = 768;
/** The most that a stream sends in one piece. */
const pieceBytesMax = 36_544;

export function makeUnixSocket(state: NetworkState, type: UnixSocket['type']): UnixSocket {
  return {
    kind: 'unix',
    ...newSocket(state),
    type,
    name: '',
    key: undefined,
    peer: undefined,
    isClosed: false,
    credentials: undefined,
    received: [],
    unreadByPeerBytes: 0,
    queue: undefined,
    backlog: 0,
  };
}

export function makeUnixPair(
  state: NetworkState,
  type: UnixSocket['type'],
  maker: PeerCredentials,
): [UnixSocket, UnixSocket] {
  const one = makeUnixSocket(state, type);
  const other = makeUnixSocket(state, type);
  one.peer = other;
  other.peer = one;
  one.credentials = maker;
  other.credentials = maker;
  return [one, other];
}

export function unixReadiness(socket: UnixSocket): number {
  const { type, peer, queue, isReadShut, isWriteShut } = socket;
  let events = socket.error === undefined ? 0 : pollEvents.error;
  if (isReadShut && isWriteShut) events |= pollEvents.hangUp;
  if (isReadShut) events |= pollEvents.in | pollEvents.peerEnded;
  if ((queue ?? socket.received).length > 0) events |= pollEvents.in;
  if (type !== 'datagram' && peer === undefined && queue === undefined) events |= pollEvents.hangUp;
  return isWritable(socket) ? events | pollEvents.out : events;
}

/** Linux waits until three quarters of the buffer are free. */
function isWritable(socket: UnixSocket): boolean {
  return socket.queue === undefined && 4 * socket.unreadByPeerBytes <= optionOf(socket, 'sendBuffer');
}

/** Gives a socket a name. Its key is the same for all names that lead to it. */
export function bindUnix({ state }: Network, socket: UnixSocket, name: string, key: string): void {
  if (state.unixNames.has(key)) fail('Address already in use');
  socket.name = name;
  socket.key = key;
  state.unixNames.set(key, socket);
}

export function listenUnix(socket: UnixSocket, backlog: number, owner: PeerCredentials): void {
  if (socket.type === 'datagram') fail('Operation not supported');
  if (socket.name === '' || socket.peer !== undefined) fail('Invalid argument');
  socket.queue ??= [];
  socket.backlog = backlog;
  socket.credentials = owner;
}

/** Returns the first connection that waits, if there is one. */
export function acceptUnix({ waits }: Network, listener: UnixSocket): UnixSocket | undefined {
  if (listener.type === 'datagram') fail('Operation not supported');
  if (listener.queue === undefined) fail('Invalid argument');
  const socket = listener.queue.shift();
  if (socket !== undefined) announce(waits, listener, 0);
  return socket;
}

/** Connects to a socket. Returns false if its backlog is full. */
export function connectUnix(
  { state, waits }: Network,
  socket: UnixSocket,
  to: UnixSocket,
  owner: PeerCredentials,
): boolean {
  if (to.type !== socket.type) fail('Protocol wrong type for socket');
  if (socket.type === 'datagram') {
    checkReceiver(socket, to);
    socket.peer = to;
    return true;
  }
  if (to.queue === undefined || to.isReadShut) fail('Connection refused');
  if (to.queue.length > to.backlog) return false;
  if (socket.peer !== undefined) fail('Transport endpoint is already connected');
  if (socket.queue !== undefined) fail('Invalid argument');
  const accepted = makeUnixSocket(state, socket.type);
  accepted.name = to.name;
  accepted.peer = socket;
  accepted.credentials = owner;
  if (to.options.passesCredentials) accepted.options.passesCredentials = 1;
  socket.peer = accepted;
  socket.credentials = to.credentials;
  to.queue.push(accepted);
  announce(waits, to, pollEvents.in);
  return true;
}

/** A socket that is connected takes datagrams only from its peer. */
function checkReceiver(socket: UnixSocket, to: UnixSocket): void {
  if (to.peer !== undefined && to.peer !== socket) fail('Operation not permitted');
}

/** Returns what it has read, or undefined if the reader has to wait. */
export function readUnix(network: Network, socket: UnixSocket, into: Uint8Array, peeks: boolean): Received | undefined {
  if (socket.type === 'stream') return readStream(network, socket, into, peeks);
  if (socket.type === 'packet' && socket.peer === undefined) fail('Transport endpoint is not connected');
  check(takeError(socket));
  const [first] = socket.received;
  if (first === undefined) return socket.type === 'packet' && socket.isReadShut ? { count: 0 } : undefined;
  const { bytes, sender } = first;
  const { credentials } = first.enclosures;
  const files = takeFiles(first, peeks);
  into.set(bytes.subarray(0, into.length));
  if (!peeks) dropFirst(network, socket, bytes.length);
  return { count: Math.min(bytes.length, into.length), size: bytes.length, from: sender.name, credentials, files };
}

function readStream(network: Network, socket: UnixSocket, into: Uint8Array, peeks: boolean): Received | undefined {
  const { peer, received } = socket;
  if (peer === undefined) fail('Invalid argument');
  if (received.length === 0) {
    check(takeError(socket));
    return socket.isReadShut ? { count: 0 } : undefined;
  }
  const credentials = socket.options.passesCredentials ? received[0]?.enclosures.credentials : undefined;
  let count = 0;
  let files: Enclosures['files'];
  // A read ends after a write that has files, and before one from somebody else.
  for (const piece of received) {
    if (count === into.length || files !== undefined) break;
    if (credentials !== undefined && !isSame(credentials, piece.enclosures.credentials)) break;
    const part = piece.bytes.subarray(0, into.length - count);
    into.set(part, count);
    count += part.length;
    files = takeFiles(piece, peeks);
  }
  for (let left = peeks ? 0 : count; left > 0;) left -= dropFirst(network, socket, left);
  return { count, from: peer.name, credentials, files };
}

function isSame(one: PeerCredentials, other: PeerCredentials): boolean {
  return one.pid === other.pid && one.uid === other.uid && one.gid === other.gid;
}

/** Returns the files of a write, each with a reference for the reader. */
function takeFiles(piece: UnixSocket['received'][number], peeks: boolean): Enclosures['files'] {
  const { credentials, files } = piece.enclosures;
  if (peeks) for (const file of files ?? []) file.references++;
  else if (files !== undefined) piece.enclosures = { credentials };
  return files;
}

/** Takes up to so many bytes of the first write out of a socket, and returns how many. */
function dropFirst({ waits }: Network, { received }: UnixSocket, bytesMax: number): number {
  const first = received[0] as UnixSocket['received'][number];
  const { sender, bytes } = first;
  const count = Math.min(bytes.length, bytesMax);
  first.bytes = bytes.subarray(count);
  sender.unreadByPeerBytes -= count;
  if (count < bytes.length) return count;
  received.shift();
  sender.unreadByPeerBytes -= overheadBytes;
  if (isWritable(sender)) announce(waits, sender, pollEvents.out);
  return count;
}

/** Returns the number of bytes that it has sent, or undefined if the writer has to wait. */
export function writeUnix(
  network: Network,
  socket: UnixSocket,
  bytes: Uint8Array,
  enclosures: Enclosures,
  to?: UnixSocket,
): number | undefined {
  const bufferBytes = optionOf(socket, 'sendBuffer');
  if (socket.type !== 'stream') return writeMessage(network, socket, bytes, enclosures, to);
  const peer = socket.peer ?? fail('Transport endpoint is not connected');
  if (socket.isWriteShut || (peer.isReadShut && bytes.length > 0)) fail('Broken pipe');
  let count = 0;
  while (count < bytes.length) {
    if (socket.unreadByPeerBytes >= bufferBytes) return count || undefined;
    const piece = bytes.subarray(count, count + Math.min(pieceBytesMax, bufferBytes >> 1));
    count += deliver(network, socket, peer, piece, count === 0 ? enclosures : { credentials: enclosures.credentials });
  }
  return count;
}

function writeMessage(
  network: Network,
  socket: UnixSocket,
  bytes: Uint8Array,
  enclosures: Enclosures,
  to?: UnixSocket,
): number | undefined {
  const bufferBytes = optionOf(socket, 'sendBuffer');
  if (socket.type === 'packet') check(takeError(socket));
  if (socket.type === 'packet' && socket.peer === undefined) fail('Transport endpoint is not connected');
  if (bytes.length > bufferBytes - 32) fail('Message too long');
  check(takeError(socket));
  if (socket.isWriteShut) fail('Broken pipe');
  if (socket.unreadByPeerBytes >= bufferBytes) return undefined;
  const receiver = to ?? socket.peer ?? fail('Transport endpoint is not connected');
  if (receiver.type !== socket.type) fail('Protocol wrong type for socket');
  if (receiver.isClosed) {
    socket.peer = undefined;
    dropAll(network, socket);
    fail('Connection refused');
  }
  checkReceiver(socket, receiver);
  if (!receiver.isReadShut) return deliver(network, socket, receiver, bytes, enclosures);
  // The datagram had taken room in the send buffer.
  announce(network.waits, socket, pollEvents.out);
  return fail('Broken pipe');
}

function deliver(
  { waits }: Network,
  sender: UnixSocket,
  receiver: UnixSocket,
  bytes: Uint8Array,
  enclosures: Enclosures,
): number {
  for (const file of enclosures.files ?? []) file.references++;
  receiver.received.push({ sender, bytes: new Uint8Array(bytes), enclosures });
  sender.unreadByPeerBytes += bytes.length + overheadBytes;
  announce(waits, receiver, pollEvents.in);
  return bytes.length;
}

function dropAll(network: Network, socket: UnixSocket): void {
  for (const { enclosures } of socket.received) network.state.undelivered.push(...(enclosures.files ?? []));
  while (socket.received.length > 0) dropFirst(network, socket, Number.POSITIVE_INFINITY);
}

export function shutDownUnix({ waits }: Network, socket: UnixSocket, endsReads: boolean, endsWrites: boolean): void {
  const { peer, type } = socket;
  socket.isReadShut ||= endsReads;
  socket.isWriteShut ||= endsWrites;
  announce(waits, socket, anyEvent);
  if (peer === undefined || type === 'datagram') return;
  peer.isWriteShut ||= endsReads;
  peer.isReadShut ||= endsWrites;
  announce(waits, peer, anyEvent);
}

/** Closes a socket. Its peer gets a reset if it has unread data, or `isUnaccepted`. */
export function closeUnix(network: Network, socket: UnixSocket, isUnaccepted = false): void {
  const { peer, type, key } = socket;
  socket.isClosed = true;
  if (key !== undefined) network.state.unixNames.delete(key);
  if (peer !== undefined && type !== 'datagram') {
    if (isUnaccepted || socket.received.length > 0) peer.error = 'Connection reset by peer';
    shutDownUnix(network, socket, true, true);
  }
  dropAll(network, socket);
  for (const waiting of socket.queue?.splice(0) ?? []) closeUnix(network, waiting, true);
  // Those who wait for room in its backlog.
  announce(network.waits, socket, 0);
}
