/** The addresses of the pod: it has IPv4, and IPv6 on loopback. */

import { setup } from '../kernel.ts';
import { random } from '../random.ts';

/** As Node's sockets report it. */
export interface Address {
  readonly address: string;
  readonly family: 'IPv4' | 'IPv6';
  readonly port: number;
}

/** net.ipv4.ip_local_port_range */
const firstFreePort = 32_768;
const freePortCount = 28_232;

export function addressOf(address: string, port: number): Address {
  return { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port };
}

/** Returns the IPv4 address that an IPv6 address stands for, or else the address as it is. */
export function withoutMapping(ip: string): string {
  return ip.replace(/^::ffff:(?=\d+\.)/i, '');
}

export function isOwnAddress(given: string): boolean {
  const ip = withoutMapping(given);
  return ['0.0.0.0', '::', '::1', setup.ip].includes(ip) || ip.startsWith('127.');
}

export function freePort(isTaken: (port: number) => boolean = () => false): number {
  const port = firstFreePort + Math.floor(random() * freePortCount);
  return isTaken(port) ? freePort(isTaken) : port;
}
