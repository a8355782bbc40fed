/** The upgrade of a connection to SPDY/3.1. */

import type { Duplex } from 'node:stream';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import { KubeletError } from './route.ts';

/** Returns whether a request asks for SPDY. */
export function isSpdy({ headers }: HttpRequest): boolean {
  return headers.upgrade?.toLowerCase() === 'spdy/3.1';
}

/**
 * Returns the client's first supported protocol. Without any, returns the last supported one.
 * @throws KubeletRefusal 403
 */
export function agreedSpdyProtocol({ headers }: HttpRequest, supported: readonly string[]): string {
  const named = headers['x-stream-protocol-version'];
  if (named === undefined) return supported.at(-1) ?? '';
  const offered = named.split(',').map((one) => one.trim());
  const agreed = offered.find((one) => supported.includes(one));
  if (agreed !== undefined) return agreed;
  const [clients, servers] = [offered, supported].map((list) => `[${list.join(' ')}]`);
  throw new KubeletError(
    403,
    `unable to upgrade: unable to negotiate protocol: client supports ${clients}, server accepts ${servers}`,
  );
}

/** Sends the response that switches the connection to SPDY. */
export function upgradeToSpdy(socket: Duplex, protocol: string): void {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: SPDY/3.1\r\nx-stream-protocol-version: ${protocol}\r\n\r\n`,
  );
}
