/** Reads the certificates of a NATS server without trusting it, and shows those of one that serves nobody. */

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import { connect, createSecureContext, type DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { ServerAddress } from './join-token.ts';

/** How long a client may take to read the certificates, in ms. */
const visitMaxMs = 5_000;
/** The client library needs a version. */
const greeting = 'INFO {"version":"0.0.0","tls_required":true}\r\n';

/**
 * Returns the chain that a server shows, its own certificate first; none if it is no NATS server with TLS. Nothing is sent
 * over this connection.
 *
 * @throws the error of the connection, or of the signal
 */
export async function readCertificates(address: ServerAddress, signal: AbortSignal): Promise<X509Certificate[]> {
  const socket = createConnection(address).on('error', () => {});
  const closed = new Promise<never>((_, reject) => socket.once('close', () => reject(new Error('connection closed'))));
  const chain = new Set<DetailedPeerCertificate>();
  try {
    const [greeting] = await Promise.race([once(socket, 'data', { signal }), closed]);
    if (!/^INFO .*"tls_required": ?true/.test(String(greeting))) return [];
    const secure = connect({ socket, rejectUnauthorized: false }).on('error', () => {});
    await once(secure, 'secureConnect', { signal });
    for (let one = secure.getPeerCertificate(true); one?.raw && !chain.has(one); one = one.issuerCertificate)
      chain.add(one);
    // The server logs an error unless it gets the end of the handshake.
    await new Promise<void>((resolve) => secure.once('close', resolve).end(resolve));
    secure.destroy();
  } finally {
    socket.destroy();
  }
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/** Greets as a NATS server does, shows a certificate and hangs up, until the signal fires. @throws the system's error */
export async function showCertificates(
  { host, port }: ServerAddress,
  pem: { readonly cert: string; readonly key: string },
  signal: AbortSignal,
): Promise<void> {
  const secureContext = createSecureContext(pem);
  const server = createServer((socket) => {
    socket.on('error', () => {}).write(greeting);
    const secure = new TLSSocket(socket, { isServer: true, secureContext });
    secure.on('error', () => secure.destroy()).once('secure', () => secure.resume().end());
    secure.setTimeout(visitMaxMs, () => secure.destroy()).unref();
  });
  await once(server.listen({ host, port, signal }), 'listening');
}
