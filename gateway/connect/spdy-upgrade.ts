/** The upgrade of a connection to SPDY/3.1. */

import type { Duplex } from 'node:stream';

/** Sends the response that switches the connection to SPDY. */
export function upgradeToSpdy(socket: Duplex, protocol: string): void {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: SPDY/3.1\r\nx-stream-protocol-version: ${protocol}\r\n\r\n`,
  );
}
