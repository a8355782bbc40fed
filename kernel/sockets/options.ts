/** The options of sockets: their values, and which of them the link of a connection has to know. */

import type { AnySocket, Network, SocketOptions, TcpSocket } from './sockets.ts';
import { defaultStreamOptions, type StreamOptions } from './stream-state.ts';

export type OptionName = keyof SocketOptions;

/** net.core.wmem_default and rmem_default */
const bufferBytesDefault = 212_992;
/** net.core.wmem_max and rmem_max */
const bufferBytesMax = 212_992;
const bufferBytesMin = { sendBuffer: 4608, receiveBuffer: 2304 } as const;
/** The second values of net.ipv4.tcp_wmem and tcp_rmem. */
const tcpBufferBytes = { sendBuffer: 16_384, receiveBuffer: 131_072 } as const;

const defaults: SocketOptions = {
  quickAck: 1,
  lowWater: 1,
  hops: 64,
  multicastHops: 1,
  multicastLoop: 1,
  multicastAll: 1,
  mtuDiscovery: 1,
};

function isOfStream(name: string): name is keyof StreamOptions {
  return name in defaultStreamOptions || name in bufferBytesMin;
}

export function setOption({ host }: Network, socket: AnySocket, name: OptionName, value: number): void {
  socket.options[name] = value;
  if (socket.kind === 'tcp' && socket.stage === 'connected' && socket.link !== undefined && isOfStream(name))
    host.setOption(socket.link, name, value);
}

/** Returns an option as getsockopt(2) does. The kernel doubles the size that a program sets for a buffer. */
export function optionOf({ kind, options }: AnySocket, name: OptionName): number {
  const value = options[name];
  if (name === 'sendBuffer' || name === 'receiveBuffer') {
    if (value !== undefined) return Math.max(bufferBytesMin[name], 2 * Math.min(value, bufferBytesMax));
    return kind === 'tcp' ? tcpBufferBytes[name] : bufferBytesDefault;
  }
  return value ?? (isOfStream(name) ? defaultStreamOptions[name] : (defaults[name] ?? 0));
}

/** Gives a new connection the options that were set before. */
export function passOptions({ host }: Network, { link, options }: TcpSocket): void {
  for (const [name, value] of Object.entries(options)) if (link && isOfStream(name)) host.setOption(link, name, value);
}
