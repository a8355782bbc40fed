/** Answers to requests for an upgrade that is not made. They are written to the bare socket. */

import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { HttpResponse } from '../../protocol/rest/http.ts';

/** Writes a response to a socket, and ends the connection. */
export function refuseUpgrade(socket: Duplex, { status, headers, body }: HttpResponse): void {
  if (socket.destroyed || !socket.writable) return;
  const bytes = Buffer.from(body as Uint8Array);
  const lines = Object.entries({ ...headers, 'content-length': `${bytes.length}`, connection: 'close' }).flatMap(
    ([name, value]) => [value].flat().map((one) => `${name}: ${one}\r\n`),
  );
  socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${lines.join('')}\r\n`);
  socket.end(bytes);
}
