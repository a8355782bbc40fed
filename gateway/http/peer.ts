/** The peer of a TLS connection: its address, and its client certificate if the cluster's authority has signed it. */

import type { TLSSocket } from 'node:tls';
import type { ClientCertificate } from '../../protocol/rest/http.ts';

/** The other end of a connection. */
export interface Peer {
  /** The verified certificate; undefined if there is none. */
  readonly certificate: ClientCertificate | undefined;
  readonly address: string | undefined;
}

/** Peers by connection. A connection serves many requests, so it is only inspected once. */
const peers = new WeakMap<object, Peer>();

/** Returns the peer of a connection: of a socket, or of an HTTP/2 session. */
export function peerOf(connection: TLSSocket | { readonly socket?: unknown }): Peer {
  const cached = peers.get(connection);
  if (cached !== undefined) return cached;
  // From Node 26 on, a TLS socket has a field `socket`, too.
  const socket = ('getPeerCertificate' in connection ? connection : connection.socket) as TLSSocket;
  const peer = { certificate: certificateOf(socket), address: socket.remoteAddress };
  peers.set(connection, peer);
  return peer;
}

function certificateOf(socket: TLSSocket): ClientCertificate | undefined {
  if (!socket.authorized) return undefined;
  const { subject } = socket.getPeerCertificate();
  if (subject === undefined) return undefined;
  const { CN, O } = subject as unknown as { CN?: string | string[]; O?: string | string[] };
  return { commonName: [CN ?? ''].flat().at(-1) ?? '', organizations: [O ?? []].flat() };
}
