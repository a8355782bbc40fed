/** `getsockopt` and `setsockopt`. An option that is not in their table fails, and the run names it. */

import { errnoOf, fail } from '../calls/errors.ts';
import { type OptionName, optionOf, setOption } from '../sockets/options.ts';
import { stateNumberOf } from '../sockets/socket-tables.ts';
import { type AnySocket, isListening, type TcpSocket, takeError } from '../sockets/sockets.ts';
import { type CallTable, type LinuxKernel, writeNumber } from './linux-kernel.ts';
import { familyOf } from './socket-addresses.ts';
import { protocols, socketAt, socketTypes } from './socket-calls.ts';

export const levels = { ip: 0, socket: 1, tcp: 6, udp: 17, ipv6: 41, netlink: 270 } as const;

/** What only the kernel sets. */
type Fact = 'type' | 'error' | 'credentials' | 'isListening' | 'protocol' | 'family' | 'sendLowWater';

const facts: Readonly<Record<number, Fact>> = {
  3: 'type',
  4: 'error',
  17: 'credentials',
  19: 'sendLowWater',
  30: 'isListening',
  38: 'protocol',
  39: 'family',
};

/** By their levels and numbers. */
const options: Readonly<Record<number, Readonly<Record<number, OptionName>>>> = {
  [levels.socket]: {
    2: 'reuseAddress',
    6: 'broadcast',
    7: 'sendBuffer',
    8: 'receiveBuffer',
    9: 'keepAlive',
    10: 'urgentInline',
    12: 'priority',
    13: 'linger',
    15: 'reusePort',
    16: 'passesCredentials',
    18: 'lowWater',
    20: 'receiveTimeoutMs',
    21: 'sendTimeoutMs',
  },
  [levels.ip]: {
    1: 'typeOfService',
    2: 'hops',
    8: 'receivesDestination',
    10: 'mtuDiscovery',
    11: 'receivesErrors',
    15: 'bindsFreely',
    24: 'picksPortLate',
    33: 'multicastHops',
    34: 'multicastLoop',
    49: 'multicastAll',
  },
  [levels.tcp]: {
    1: 'noDelay',
    3: 'cork',
    4: 'keepIdle',
    5: 'keepInterval',
    6: 'keepCount',
    12: 'quickAck',
    18: 'userTimeout',
    23: 'fastOpen',
  },
  [levels.ipv6]: {
    16: 'hops',
    18: 'multicastHops',
    19: 'multicastLoop',
    23: 'mtuDiscovery',
    25: 'receivesErrors',
    26: 'v6Only',
    29: 'multicastAll',
    33: 'sendsFlowLabel',
    49: 'receivesDestination6',
    51: 'receivesHops',
    66: 'receivesClass',
    67: 'typeOfService',
    78: 'bindsFreely',
  },
};

/** The interface, and joining and leaving a group. */
const multicastOptions: Readonly<Record<number, readonly number[]>> = {
  [levels.ip]: [32, 35, 36],
  [levels.ipv6]: [17, 20, 21],
};

/** These only tune or measure, and programs go on when they are refused. */
const dispensableOptions: Readonly<Record<number, readonly number[]>> = {
  // SO_TIMESTAMP, SO_PEERSEC, SO_SNDBUFFORCE, SO_RCVBUFFORCE, SO_TIMESTAMPNS, SO_BUSY_POLL, SO_INCOMING_CPU, SO_INCOMING_NAPI_ID, SO_PEERGROUPS and SO_ZEROCOPY
  [levels.socket]: [29, 31, 32, 33, 35, 46, 49, 56, 59, 60],
  // IP_OPTIONS, IP_RECVTOS and IP_MTU
  [levels.ip]: [4, 13, 14],
  // TCP_MAXSEG, TCP_DEFER_ACCEPT, TCP_CONGESTION, TCP_THIN_LINEAR_TIMEOUTS, TCP_NOTSENT_LOWAT, TCP_FASTOPEN_CONNECT and TCP_ULP
  [levels.tcp]: [2, 9, 13, 16, 25, 30, 31],
  // UDP_SEGMENT and UDP_GRO
  [levels.udp]: [103, 104],
  // NETLINK_CAP_ACK, NETLINK_EXT_ACK and NETLINK_GET_STRICT_CHK
  [levels.netlink]: [10, 11, 12],
};
/** TCP_INFO */
const connectionFacts = 11;

const switches: readonly OptionName[] = [
  'reuseAddress',
  'reusePort',
  'broadcast',
  'keepAlive',
  'noDelay',
  'quickAck',
  'v6Only',
  'cork',
  'urgentInline',
  'bindsFreely',
  'passesCredentials',
  'picksPortLate',
  'multicastLoop',
];
/** The values that Linux takes. */
const ranges: Partial<Record<OptionName, readonly [least: number, most: number]>> = {
  keepIdle: [1, 32_767],
  keepInterval: [1, 32_767],
  keepCount: [1, 127],
  userTimeout: [0, 2 ** 31],
  hops: [-1, 255],
  multicastHops: [-1, 255],
};

export const optionCalls: CallTable = {
  setsockopt(k, fd, level, number, at, size) {
    const socket = socketAt(k, fd);
    if (level === levels.socket && number in facts) fail('Protocol not available');
    if (!hasLevel(socket, level)) fail(socket.kind === 'unix' ? 'Operation not supported' : 'Protocol not available');
    const name = nameOf(k, level, number);
    if (name === 'v6Only' && 'local' in socket && socket.local?.port) fail('Invalid argument');
    // The options of IPv4 also take one byte.
    const isByte = level === levels.ip && size > 0 && size < 4;
    setOption(k.network, socket, name, isByte ? k.memory.read(at, 1).readUInt8() : readValue(k, name, at, size));
  },
  getsockopt(k, fd, level, number, into, sizeAt) {
    const socket = socketAt(k, fd);
    const room = k.int(sizeAt);
    if (room < 0) fail('Invalid argument');
    if (!hasLevel(socket, level)) fail('Operation not supported');
    k.setInts(sizeAt, [k.setBytes(into, answerOf(k, socket, level, number).subarray(0, room))]);
  },
};

function answerOf(k: LinuxKernel, socket: AnySocket, level: number, number: number): Uint8Array {
  if (socket.kind === 'tcp' && level === levels.tcp && number === connectionFacts) return describeConnection(k, socket);
  const fact = level === levels.socket ? facts[number] : undefined;
  return fact === undefined ? formatValue(socket, nameOf(k, level, number)) : ints(...factOf(socket, fact));
}

/** Returns a `struct tcp_info` with the state, the size of a segment, and the queue of a listener. */
function describeConnection({ host }: LinuxKernel, socket: TcpSocket): Uint8Array {
  const { stage, queue, backlog } = socket;
  if (stage === 'connected') host.notSimulated('the times and counters of TCP_INFO', true);
  return Buffer.concat([ints(stateNumberOf(socket), 0, 0, 0, 1448, 1448, queue.length, backlog)], 232);
}

function hasLevel(socket: AnySocket, level: number): boolean {
  if (level === levels.socket) return true;
  if (socket.kind === 'unix' || socket.kind === 'netlink') return socket.kind === 'netlink' && level === levels.netlink;
  return level === levels.tcp ? socket.kind === 'tcp' : level !== levels.ipv6 || socket.family === 'ipv6';
}

function nameOf({ host }: LinuxKernel, level: number, number: number): OptionName {
  const isMulticast = multicastOptions[level]?.includes(number) === true;
  const what = isMulticast ? 'multicast or broadcast' : `the socket option ${number} of the level ${level}`;
  const name = options[level]?.[number];
  if (name === undefined) host.notSimulated(what, dispensableOptions[level]?.includes(number));
  return name ?? fail('Protocol not available');
}

function readValue(k: LinuxKernel, name: OptionName, at: number, size: number): number {
  const isTimeout = name.endsWith('TimeoutMs');
  if (size < (isTimeout ? 16 : name === 'linger' ? 8 : 4)) fail('Invalid argument');
  if (isTimeout) {
    const [seconds = 0, us = 0] = k.numbers(at, 2);
    if (us < 0 || us >= 1e6) fail('Numerical argument out of domain');
    return seconds * 1000 + us / 1000;
  }
  const value = k.int(at);
  if (name === 'linger') return value === 0 ? -1 : k.int(at + 4) >>> 0;
  if (name === 'lowWater') return value < 0 ? 2 ** 31 - 1 : value || 1;
  if (name === 'hops' && value === -1) return 64;
  if (name.endsWith('Buffer')) return value >>> 0;
  const [least = value, most = value] = ranges[name] ?? [];
  if (value < least || value > most) fail('Invalid argument');
  return switches.includes(name) || name.startsWith('receives') ? Number(value !== 0) : value;
}

function formatValue(socket: AnySocket, name: OptionName): Uint8Array {
  const value = optionOf(socket, name);
  if (name === 'linger') return value < 0 ? ints(0, 0) : ints(1, value);
  if (!name.endsWith('TimeoutMs')) return ints(value);
  const time = Buffer.alloc(16);
  writeNumber(time, 0, Math.floor(value / 1000));
  writeNumber(time, 8, Math.round((value % 1000) * 1000));
  return time;
}

function factOf(socket: AnySocket, fact: Fact): number[] {
  switch (fact) {
    case 'error': {
      const error = takeError(socket);
      return [error === undefined ? 0 : errnoOf(error)];
    }
    case 'type':
      return [socketTypes['type' in socket ? socket.type : socket.kind === 'tcp' ? 'stream' : 'datagram']];
    case 'credentials': {
      const { pid = 0, uid = -1, gid = -1 } = (socket.kind === 'unix' && socket.credentials) || {};
      return [pid, uid, gid];
    }
    case 'sendLowWater':
      return [1];
    case 'isListening':
      return [Number(isListening(socket))];
    case 'protocol':
      return [protocols[socket.kind]];
    case 'family':
      return [familyOf(socket)];
  }
}

export function ints(...numbers: number[]): Uint8Array {
  return new Uint8Array(Int32Array.from(numbers).buffer);
}
