/** Containers that a real process stands behind (`forward`): they pass their requests on to it. */

import type { ServerCall, ServerFailed, ServerResponded } from '../../../protocol/messages/egress.ts';
import type { Payload } from '../../../protocol/messages/network.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { clusterOf, egressAddress } from '../../../protocol/subjects.ts';
import type { BuiltInProcess, ServedRequest } from '../built-in-program.ts';

type ForwardingProcess = Pick<BuiltInProcess, 'actor' | 'input' | 'sendResponse' | 'relay'>;

/** The ms after which a forwarded request is given up. */
const timeoutMs = 30_000;
const thisMachine = '127.0.0.1';

/**
 * Returns the address of the real process for a port of the container. `forward` can leave out the host, which is this
 * machine by default, and the port, which is the container's by default.
 */
export function forwardedAddress(forward: string, port: number): string {
  if (/^\d+$/.test(forward)) return `${thisMachine}:${forward}`;
  const hasPort = /^(\[.*\]|[^:]*):\d+$/.test(forward);
  return hasPort ? (forward.startsWith(':') ? `${thisMachine}${forward}` : forward) : `${forward}:${port}`;
}

/** Returns the address of the actor that reaches real processes. */
export function egressOf({ input, actor }: ForwardingProcess): string {
  return input.egress ?? egressAddress(clusterOf(actor.address));
}

/** Passes a request on to the real process. */
export function forwardRequest(process: ForwardingProcess, request: ServedRequest, forward: string): void {
  const { payload, dst } = request.packet;
  if (payload.kind !== 'request') return;
  // What follows an upgrade is no HTTP, so it needs a connection of its own.
  if (payload.takesBytes && payload.headers?.upgrade !== undefined) {
    process.relay(request);
    return;
  }
  const { method, path, host, headers, content = '', isBase64, tls, isStreamed } = payload;
  const body: ServerCall['body'] = {
    address: forwardedAddress(forward, dst.port),
    method,
    path,
    headers: { host, ...headers },
    content,
    ...(isBase64 && { isBase64 }),
    ...(tls !== undefined && { tls }),
    timeoutMs,
    ...(isStreamed && { isStreamed }),
    // Simulated programs speak no other protocol. What they send to a database only tests the connection.
    ...((headers === undefined || request.isProbe) && { isProbe: true }),
  };
  process.actor.request<ServerCall>(egressOf(process), 'server.call', body, {
    deadlineMs: timeoutMs,
    note: { forwarded: request },
  });
}

/** Returns the answer of the real process to the client. Its absence is the same as that of a program: a reset. */
export function returnResponse(
  process: ForwardingProcess,
  event: ServerResponded | ServerFailed | RequestExpired,
): void {
  const request = (event.note as { forwarded?: ServedRequest } | undefined)?.forwarded;
  if (request === undefined) return;
  if (event.type !== 'server.responded') {
    const isMissing = event.type === 'request.expired' || event.body.reason === 'refused';
    const reset: Payload = { kind: 'reset', reason: 'refused', ...(!isMissing && { message: event.body.message }) };
    process.sendResponse(request, 502, reset);
    return;
  }
  const { status, headers, content, isBase64, stream } = event.body;
  process.sendResponse(request, status, {
    kind: 'response',
    status,
    bytes: content.length,
    body: process.input.pod,
    headers,
    content,
    ...(isBase64 && { isBase64 }),
    ...(stream !== undefined && { stream: { server: process.actor.address, stream } }),
  });
}
