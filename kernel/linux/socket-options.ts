/** `getsockopt` and `setsockopt`. An option that is not in their table fails, and the run names it. */

import { errnoOf, fail, refuse } from '../calls/errors.ts';
import { type OptionName, optionOf, setOption } from '../sockets/options.ts';
import { type AnySocket, takeError } from '../sockets/sockets.ts';
import { type CallTable, type LinuxKernel, writeNumber } from './linux-kernel.ts';
import { familyOf } from './socket-addresses.ts';
import { protocols, socketAt, socketTypes } from './socket-calls.ts';

const levels = { ip: 0, socket: 1, tcp: 6, ipv6: 41 } as const;

/** What only the kernel sets. */
type Fact = 'type' | 'error' | 'credentials' | 'isListening' | 'protocol' | 'family';

const facts: Readonly<Record<number, Fact>> = {
  3: 'type',
  4: 'error',
  17: 'credentials',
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
    13: 'linger',
    15: 'reusePort',
    20: 'receiveTimeoutMs',
    21: 'sendTimeoutMs',
  },
  [levels.ip]: { 1: 'typeOfService' },
  [levels.tcp]: { 1: 'noDelay', 4: 'keepIdle', 5: 'keepInterval', 6: 'keepCount', 12: 'quickAck', 18: 'userTimeout' },
  [levels.ipv6]: { 26: 'v6Only', 67: 'typeOfService' },
};

/** The interface, the hops, the loop, and joining and leaving a group. */
const multicastOptions: Readonly<Record<number, readonly number[]>> = {
  [levels.ip]: [32, 33, 34, 35, 36],
  [levels.ipv6]: [17, 18, 19, 20, 21],
};

const switches: readonly OptionName[] = [
  'reuseAddress',
  'reusePort',
  'broadcast',
  'keepAlive',
  'noDelay',
  'quickAck',
  'v6Only',
];
/** The values that Linux takes. */
const ranges: Partial<Record<OptionName, readonly [least: number, most: number]>> = {
  keepIdle: [1, 32_767],
  keepInterval: [1, 32_767],
  keepCount: [1, 127],
  userTimeout: [0, 2 ** 31],
};

export const optionCalls: CallTable = {
  setsockopt(k, fd, level, number, at, size) {
    const socket = socketAt(k, fd);
    if (level === levels.socket && number in facts) fail('Protocol not available');
    if (!hasLevel(socket, level)) fail(socket.kind === 'unix' ? 'Operation not supported' : 'Protocol not available');
    const name = nameOf(k, level, number);
    if (name === 'v6Only' && socket.kind !== 'unix' && socket.local?.port) fail('Invalid argument');
    setOption(k.network, socket, name, readValue(k, name, at, size));
  },
  getsockopt(k, fd, level, number, into, sizeAt) {
    const socket = socketAt(k, fd);
    const room = k.int(sizeAt);
    if (room < 0) fail('Invalid argument');
    if (!hasLevel(socket, level)) fail('Operation not supported');
    const fact = level === levels.socket ? facts[number] : undefined;
    const bytes = fact === undefined ? formatValue(socket, nameOf(k, level, number)) : ints(...factOf(k, socket, fact));
    k.setInts(sizeAt, [k.setBytes(into, bytes.subarray(0, room))]);
  },
};

function hasLevel(socket: AnySocket, level: number): boolean {
  if (level === levels.socket) return true;
  if (socket.kind === 'unix') return false;
  return level === levels.tcp ? socket.kind === 'tcp' : level !== levels.ipv6 || socket.family === 'ipv6';
}

function nameOf({ host }: LinuxKernel, level: number, number: number): OptionName {
  const isMulticast = multicastOptions[level]?.includes(number) === true;
  const what = isMulticast ? 'multicast or broadcast' : `the socket option ${number} of the level ${level}`;
  return options[level]?.[number] ?? refuse(host, what, 'Protocol not available');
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
  if (name.endsWith('Buffer')) return value >>> 0;
  const [least = value, most = value] = ranges[name] ?? [];
  if (value < least || value > most) fail('Invalid argument');
  return switches.includes(name) ? Number(value !== 0) : value;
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

function factOf({ host }: LinuxKernel, socket: AnySocket, fact: Fact): number[] {
  switch (fact) {
    case 'error': {
      const error = takeError(socket);
      return [error === undefined ? 0 : errnoOf(error)];
    }
    case 'type':
      return [socketTypes[socket.kind === 'unix' ? socket.type : socket.kind === 'tcp' ? 'stream' : 'datagram']];
    case 'credentials':
      // The peer of a Unix socket is the process itself.
      return socket.kind === 'unix' && socket.peer ? [1, host.user.uid, host.user.gid] : [0, -1, -1];
    case 'isListening':
      return [Number(socket.kind === 'tcp' ? socket.stage === 'listening' : 'queue' in socket && !!socket.queue)];
    case 'protocol':
      return [protocols[socket.kind]];
    case 'family':
      return [familyOf(socket)];
  }
}

function ints(...numbers: number[]): Uint8Array {
  return new Uint8Array(Int32Array.from(numbers).buffer);
}
