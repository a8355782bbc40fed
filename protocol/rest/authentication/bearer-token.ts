/** The bearer token of a request. */

import { decodeBase64Text } from '../../kubernetes/base64.ts';
import type { HttpRequest } from '../http.ts';

/** Browsers cannot set headers on a WebSocket, so they send the token as a protocol (`websocket.protocol.go`). */
const protocolPrefix = 'base64url.bearer.authorization.k8s.io.';

/** Returns the token of a request; undefined if it has none. */
export function bearerToken({ headers }: HttpRequest): string | undefined {
  const [scheme = '', token = ''] = (headers.authorization ?? '').trim().split(' ');
  if (scheme.toLowerCase() === 'bearer' && token !== '') return token;
  return fromProtocols(headers);
}

function fromProtocols(headers: HttpRequest['headers']): string | undefined {
  if (headers.upgrade?.toLowerCase() !== 'websocket') return undefined;
  const protocols = (headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
  const encoded = protocols.find((protocol) => protocol.startsWith(protocolPrefix))?.slice(protocolPrefix.length);
  const token = encoded === undefined ? '' : decodeBase64Text(encoded.replaceAll('-', '+').replaceAll('_', '/'));
  return token === '' ? undefined : token;
}

/** Returns whether a protocol of a WebSocket is a token. */
export function isTokenProtocol(protocol: string): boolean {
  return protocol.startsWith(protocolPrefix);
}
