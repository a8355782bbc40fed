/** One HTTP or HTTPS request to a real server. Redirects are not followed. */

import { type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { Socket } from 'node:net';
import type { HttpContent, ServerCall, ServerFailed, ServerResponded } from '../../protocol/messages/egress.ts';
import type { KeyedCertificate } from '../certificates/authority.ts';
import { bytesOfContent, contentOf } from '../http/content.ts';
import { failureOf } from './connection-errors.ts';
import type { OpenResponses } from './open-responses.ts';
import { findServer } from './reachable-hosts.ts';

type Answer = Pick<ServerResponded, 'type' | 'body'> | Pick<ServerFailed, 'type' | 'body'>;

/** The largest response that is read, in bytes. */
const maxResponseBytes = 10 * 1024 * 1024;

/**
 * Sends the request of a call, and returns the answer for the cluster. Never rejects. `responses` keeps a response whose
 * content is streamed. `own` is the client's certificate.
 */
export function callServer(
  call: ServerCall['body'],
  allowedHosts: readonly string[],
  responses: OpenResponses,
  own?: KeyedCertificate,
): Promise<Answer> {
  const { address, timeoutMs, isProbe = false } = call;
  const server = findServer(address, allowedHosts);
  if (typeof server === 'string') return Promise.resolve(failed('refused', server));
  return new Promise((resolve) => {
    const request = startRequest(call, server.host, server.port, own);
    let socket: Socket | undefined;
    let isConnected = false;
    const timer = setTimeout(() => {
      resolve(failed('timeout', 'context deadline exceeded'));
      request.destroy();
    }, timeoutMs);
    const finish = (answer: Answer) => {
      clearTimeout(timer);
      resolve(answer);
    };
    request.on('socket', (connected) => {
      socket = connected;
      connected.once('connect', () => {
        isConnected = true;
      });
    });
    request.on('response', (response) => {
      if (call.isStreamed) finish(responded(response, { content: '', stream: responses.add(response) }));
      else readResponse(response, finish);
    });
    request.on('error', (error: NodeJS.ErrnoException) => {
      // A database accepts the connection and speaks no HTTP.
      if (isProbe && isConnected) finish({ type: 'server.responded', body: { status: 200, headers: {}, content: '' } });
      else finish({ type: 'server.failed', body: failureOf(error, address, socket) });
    });
    request.end(bytesOfContent(call));
  });
}

function failed(reason: ServerFailed['body']['reason'], message: string): Answer {
  return { type: 'server.failed', body: { reason, message } };
}

function startRequest(
  call: ServerCall['body'],
  host: string,
  port: number,
  own: KeyedCertificate | undefined,
): ClientRequest {
  const { method, path, headers, tls } = call;
  const length = { 'content-length': String(bytesOfContent(call).length), connection: 'close' };
  // A header with several values has a line for each.
  const lines = Object.entries(headers).map(([name, value]) => [
    name,
    value.includes('\n') ? value.split('\n') : value,
  ]);
  const options = {
    host,
    port,
    method,
    path,
    headers: { ...Object.fromEntries(lines), ...length },
    agent: false,
  } as const;
  if (tls === undefined) return requestHttp(options);
  const { serverName, authorities, isUnchecked = false } = tls;
  return requestHttps({
    ...options,
    // An IP address is no server name, but the certificate must have it all the same.
    servername: /^[\d.]+$|:/.test(serverName) ? '' : serverName,
    rejectUnauthorized: !isUnchecked,
    ...(own !== undefined && { cert: own.certificate, key: own.key }),
    // As Go, which trusts each certificate in the bundle, whether it is that of an authority or not.
    ...(authorities !== undefined && { ca: authorities, allowPartialTrustChain: true }),
  });
}

function readResponse(response: IncomingMessage, finish: (answer: Answer) => void): void {
  const parts: Buffer[] = [];
  let bytes = 0;
  response.on('data', (part: Buffer) => {
    bytes += part.length;
    if (bytes <= maxResponseBytes) parts.push(part);
    else response.destroy(new Error(`the response has more than ${maxResponseBytes} bytes`));
  });
  response.on('error', ({ message }) => finish(failed('broken', message)));
  response.on('end', () => finish(responded(response, contentOf(Buffer.concat(parts)))));
}

function responded(response: IncomingMessage, content: HttpContent & { stream?: number }): Answer {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(response.headers))
    if (value !== undefined && !connectionHeaders.has(name)) headers[name] = String(value);
  return { type: 'server.responded', body: { status: response.statusCode ?? 500, headers, ...content } };
}

/** The headers that belong to the connection and not to the response. */
const connectionHeaders: ReadonlySet<string> = new Set([
  'connection',
  'content-length',
  'keep-alive',
  'transfer-encoding',
]);
