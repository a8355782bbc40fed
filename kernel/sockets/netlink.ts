/** rtnetlink(7), as far as programs ask it for their interfaces and addresses. */

import { joinBytes } from '../../protocol/byte-text.ts';
import { type CallError, errnoOf } from '../calls/errors.ts';
import { announce, pollEvents } from '../calls/readiness.ts';
import { type InterfaceAddress, interfacesOf, type PodInterface } from './interfaces.ts';
import { type NetlinkSocket, type Network, type NetworkState, newSocket, type Received } from './sockets.ts';

const messageTypes = { error: 2, done: 3, link: 16, getLink: 18, address: 20, getAddress: 22 } as const;
const messageFlags = { request: 1, multiple: 2, acknowledge: 4, dump: 0x300 } as const;
const linkFields = { address: 1, broadcast: 2, name: 3, mtu: 4, queueLength: 13, state: 16 } as const;
const addressFields = { address: 1, local: 2, label: 3, broadcast: 4 } as const;
const headBytes = 16;

export function makeNetlinkSocket(state: NetworkState, type: NetlinkSocket['type']): NetlinkSocket {
  return { kind: 'netlink', ...newSocket(state), type, port: 0, groups: 0, received: [] };
}

/** Returns the next datagram, or undefined if the reader has to wait. */
export function readNetlink({ received }: NetlinkSocket, into: Uint8Array, peeks: boolean): Received | undefined {
  const bytes = peeks ? received[0] : received.shift();
  if (bytes === undefined) return undefined;
  into.set(bytes.subarray(0, into.length));
  return { count: Math.min(bytes.length, into.length), size: bytes.length, from: 0 };
}

/** Answers the requests in a datagram at once. */
export function writeNetlink(
  network: Network,
  socket: NetlinkSocket,
  bytes: Buffer,
  pid: number,
  mayChange: boolean,
): number {
  socket.port ||= pid;
  for (let rest = bytes; rest.length >= headBytes && rest.readUInt32LE() >= headBytes;) {
    const request = rest.subarray(0, rest.readUInt32LE());
    if (request.readUInt16LE(6) & messageFlags.request)
      socket.received.push(...answer(network, socket, request, mayChange));
    rest = rest.subarray(aligned(request.length));
  }
  announce(network.waits, socket, pollEvents.in);
  return bytes.length;
}

function answer({ host }: Network, { port }: NetlinkSocket, request: Buffer, mayChange: boolean): Uint8Array[] {
  const type = request.readUInt16LE(4);
  const flags = request.readUInt16LE(6);
  const isDump = (flags & messageFlags.dump) !== 0;
  const message = (kind: number, body: readonly number[]) => {
    const ownFlags = isDump && kind !== messageTypes.error ? messageFlags.multiple : 0;
    const head = [
      ...int(headBytes + body.length),
      ...int(kind | (ownFlags << 16)),
      ...request.subarray(8, 12),
      ...int(port),
    ];
    return Uint8Array.from([...head, ...body]);
  };
  const result = (error?: CallError) =>
    message(messageTypes.error, [
      ...int(error ? -errnoOf(error) : 0),
      ...(error ? request : request.subarray(0, headBytes)),
    ]);
  const dump = (kind: number, bodies: number[][]) => {
    const all = bodies.map((body) => message(kind, body));
    return [...(all.length === 0 ? [] : [joinBytes(all)]), message(messageTypes.done, int(0))];
  };
  const interfaces = interfacesOf(host.ip);
  if (type === messageTypes.getLink && isDump) return dump(messageTypes.link, interfaces.map(describeLink));
  if (type === messageTypes.getLink && request.length >= 2 * headBytes) {
    const isMeant = ({ index, name }: PodInterface) =>
      index === request.readInt32LE(headBytes + 4) || request.includes(`${name}\0`, 2 * headBytes);
    const found = interfaces.find(isMeant);
    if (found === undefined) return [result('No such device')];
    return [message(messageTypes.link, describeLink(found)), ...(flags & messageFlags.acknowledge ? [result()] : [])];
  }
  if (type === messageTypes.getAddress && isDump) {
    const all = interfaces.flatMap((one) => one.addresses.map((address) => describeAddress(one, address)));
    const family = request[headBytes];
    const asked = all.filter(([own]) => !family || own === family);
    return dump(
      messageTypes.address,
      asked.toSorted(([one = 0], [other = 0]) => one - other),
    );
  }
  // Every fourth type only reads. Libraries look for the default route so, and do well without it.
  const isQuestion = type % 4 === 2;
  if (!isQuestion && !mayChange) return [result('Operation not permitted')];
  host.notSimulated(
    isQuestion ? 'a netlink request for anything but interfaces' : 'changing the network with netlink',
    isQuestion,
  );
  return [result('Operation not supported')];
}

/** Returns a `struct ifinfomsg` with its attributes. */
function describeLink({ index, name, flags, mtu, hardwareType, hardwareAddress }: PodInterface): number[] {
  const isLoopback = index === 1;
  return [
    ...[hardwareType << 16, index, flags, 0].flatMap(int),
    ...attribute(linkFields.name, [...Buffer.from(name), 0]),
    ...attribute(linkFields.queueLength, int(1000)),
    ...attribute(linkFields.state, [isLoopback ? 0 : 6]),
    ...attribute(linkFields.mtu, int(mtu)),
    ...attribute(linkFields.address, hardwareAddress),
    ...attribute(linkFields.broadcast, Array<number>(6).fill(isLoopback ? 0 : 255)),
  ];
}

/** Returns a `struct ifaddrmsg` with its attributes. It is permanent, and its scope is the host, the link or the world. */
function describeAddress(
  { index, name }: PodInterface,
  { bytes, prefixLength, broadcast }: InterfaceAddress,
): number[] {
  const isIpv4 = bytes.length === 4;
  const head = [isIpv4 ? 2 : 10, prefixLength, 0x80, index === 1 ? 254 : isIpv4 ? 0 : 253, ...int(index)];
  if (!isIpv4) return [...head, ...attribute(addressFields.address, bytes)];
  return [
    ...head,
    ...attribute(addressFields.address, bytes),
    ...attribute(addressFields.local, bytes),
    ...(broadcast === undefined ? [] : attribute(addressFields.broadcast, broadcast)),
    ...attribute(addressFields.label, [...Buffer.from(name), 0]),
  ];
}

function attribute(type: number, bytes: readonly number[]): number[] {
  return [
    ...int((4 + bytes.length) | (type << 16)),
    ...bytes,
    ...Array<number>(aligned(bytes.length) - bytes.length).fill(0),
  ];
}

function aligned(size: number): number {
  return 4 * Math.ceil(size / 4);
}

function int(number: number): number[] {
  return [0, 8, 16, 24].map((shift) => (number >>> shift) & 0xff);
}
