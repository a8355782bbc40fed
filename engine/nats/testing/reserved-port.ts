/**
 * Ports for servers of tests that must know their port before they start, or come back on it after a restart.
 *
 * A port that the system chooses is not safe for that: while nothing listens, the system gives it to other servers and
 * to outgoing connections. These ports are below the system's range. A UDP socket with the same number reserves each one
 * against other test processes, until this process ends.
 */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

// Linux chooses ports from 32768 on, macOS and Windows from 49152 on. Node ports begin at 30000.
const firstPort = 20_000;
const lastPort = 29_999;
const loopback = '127.0.0.1';

let nextPort = firstPort;

/** Returns a TCP port on loopback that is free, and that no other test gets while this process lives. */
export async function reservePort(): Promise<number> {
  while (nextPort <= lastPort) {
    const port = nextPort++;
    if ((await reserve(port)) && (await isFree(port))) return port;
  }
  throw new Error(`no port from ${firstPort} to ${lastPort} is free`);
}

async function reserve(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  const isBound = succeeds(once(socket, 'listening'));
  socket.bind(port, loopback);
  if (!(await isBound)) socket.close();
  return isBound;
}

async function isFree(port: number): Promise<boolean> {
  const probe = createServer().listen(port, loopback);
  if (!(await succeeds(once(probe, 'listening')))) return false;
  await once(probe.close(), 'close');
  return true;
}

function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    () => false,
  );
}
