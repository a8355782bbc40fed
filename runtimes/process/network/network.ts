/** What a program asks for without a socket: requests to the API, and look-ups of names. */

import type { CallAddress, ServedRequest, WholeCallResult } from '../../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { type ApiOutput, PodApiClient } from '../../api/api-client.ts';
import { ageOf, type KernelProcess } from '../process-state.ts';
import { type Frame, formatHead, parseHead, type RequestHead } from './frames.ts';
import { noteSent } from './start-up.ts';

const healthCheckPath = '/grpc.health.v1.Health/Check';
/** They describe the connection between Troupe's client in the program and its server. */
const connectionHeaders = ['connection', 'content-length', 'transfer-encoding'];

/** Returns the client that makes the program's requests to the API. */
export function apiClientOf(process: KernelProcess): PodApiClient {
  const { state } = process;
  const output: ApiOutput = {
    respond: (id, status, headers) =>
      state.inbox.push({ kind: 'response', id, head: formatHead(`${status}`, headers) }),
    write: (id, body) => state.inbox.push({ kind: 'data', id, body }),
    end: (id, error) => state.inbox.push({ kind: 'end', id, head: error }),
  };
  return new PodApiClient(process as never, state.api, output);
}

/** Does what a frame of the program asks for. */
export function carryOut(process: KernelProcess, frame: Frame): void {
  const { kind, id, head = '', body = '' } = frame;
  noteSent(process.state.startUp, frame, ageOf(process));
  const bytes = typeof body === 'string' ? encodeBytes(body) : body;
  const { first, headers } = parseHead(head);
  if (kind === 'request') {
    const [method = '', url = '', host = '', port] = first;
    apiClientOf(process).request(id, host, Number(port), { method, url, headers, body: bytes });
  } else if (kind === 'response') respond(process, id, Number(first[0]), headers, decodeBytes(bytes));
  else if (kind === 'lookup') {
    const result = process.startCall(lookupOf(head, decodeBytes(bytes)), { stream: id });
    if (result !== undefined) process.state.inbox.push(lookupFrame(id, result));
  } else if (kind === 'option') apiClientOf(process).setOption(id, first[0] ?? '', Number(first[1]));
  else if (kind === 'data') apiClientOf(process).send(id, bytes);
  else if (kind === 'close') apiClientOf(process).cancel(id);
}

/** A response without a status has the error of the client. */
function respond(process: KernelProcess, id: number, status: number, all: Record<string, string>, body: string): void {
  const request = process.heldRequest(id);
  if (request === undefined) return;
  const headers = Object.fromEntries(Object.entries(all).filter(([name]) => !connectionHeaders.includes(name)));
  if (status === 0) process.sendResponse(request, 0, { kind: 'reset', reason: 'refused', message: body });
  else process.respond(request, { status, headers, body });
}

/** A look-up asks for addresses, unless its body has the type of some records, and maybe the server to ask. */
function lookupOf(host: string, question: string): CallAddress {
  const [type, dnsServer] = question.split(' ');
  const call = { host, port: 0, path: '', timeoutMs: Number.POSITIVE_INFINITY };
  return type
    ? { ...call, method: 'NAME', question: { type }, ...(dnsServer && { dnsServer }) }
    : { ...call, method: 'HOST' };
}

export function lookupFrame(id: number, { answer: { addresses = [], dns, failure } }: WholeCallResult): Frame {
  if (dns !== undefined) return { kind: 'open', id, head: JSON.stringify(dns) };
  if (addresses.length > 0) return { kind: 'open', id, head: addresses.join(' ') };
  return { kind: 'end', id, head: failure ?? 'unknown-name' };
}

/** Returns the frame for a request of a simulated client. */
export function requestFrame(process: KernelProcess, request: ServedRequest): Frame {
  const { id, method, path, host, headers, body, packet } = request;
  const { tls, isBase64 } = packet.payload.kind === 'request' ? packet.payload : {};
  if (tls?.isAggregator) process.notSimulated('the client certificate of the aggregation layer');
  const isGrpc = request.isProbe && path === healthCheckPath;
  // Of all clients, only the kubelet and the API server say that they use TLS.
  const scheme = tls !== undefined ? 'https' : request.isProbe ? 'http' : '';
  const route = {
    client: request.clientIp,
    local: `${packet.dst.ip}:${request.port}`,
    scheme,
    isGrpc,
    ...tls,
  } as const;
  const head = JSON.stringify({ method, path, host, headers, ...route } satisfies RequestHead);
  return { kind: 'request', id, head, body: isBase64 ? Buffer.from(body, 'base64') : body };
}
