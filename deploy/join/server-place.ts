/** The addresses that a server of a served NATS takes where the user names none. */

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { ServerAddress } from './join-token.ts';

/** Where a server listens, and how other machines reach it. */
export interface ServerPlace {
  readonly listen: ServerAddress;
  readonly advertisedHost: string;
  /** The port for the other servers. */
  readonly routePort: number;
}

/** NATS's own defaults are 4222 for clients, and 6222 for routes. */
const routePortOffset = 2_000;
/** Ports below those that systems give to outgoing connections, so that one is still free after a restart. */
const sparePorts = [10_000, 20_000] as const;

/** Returns a random port that leaves room for the port of the routes. */
export function drawSparePort(): number {
  return randomInt(sparePorts[0], sparePorts[1] - routePortOffset);
}

/** Returns the address from which this machine reaches a server, with a port if that is free here, or else another. */
export async function chooseListenAddress(other: ServerAddress, port = other.port): Promise<ServerAddress> {
  const { address, family } = await lookup(other.host, { order: 'ipv4first' });
  // Connecting a datagram socket only looks up the route.
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(other.port, address);
    await once(socket, 'connect');
    const host = socket.address().address;
    return { host, port: await choosePort(host, port) };
  } finally {
    socket.close();
  }
}

/** Returns a free port for the routes of a server. */
export function chooseRoutePort({ host, port }: ServerAddress): Promise<number> {
  return choosePort(host, port + routePortOffset < 32_768 ? port + routePortOffset : drawSparePort());
}

/** Returns the address at which this machine reaches its own server. */
export function localAddressOf({ host, port }: ServerAddress): ServerAddress {
  return { host: host === '0.0.0.0' ? '127.0.0.1' : host === '::' ? '::1' : host, port };
}

/** Returns whether this machine can listen on an address. */
export async function isOwnAddress(host: string): Promise<boolean> {
  return (await probePort(host, 0)) === undefined;
}

async function choosePort(host: string, port: number): Promise<number> {
  // The server explains what is wrong with its address.
  const isTaken = ['EADDRINUSE', 'EACCES'].includes(String(await probePort(host, port)));
  return isTaken ? choosePort(host, drawSparePort()) : port;
}

/** Listens for a moment. Returns the code of the error, if that fails. */
async function probePort(host: string, port: number): Promise<string | undefined> {
  const probe = createServer().listen(port, host);
  try {
    await once(probe, 'listening');
    await once(probe.close(), 'close');
    return undefined;
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
