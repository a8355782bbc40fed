/** Simulated clients, such as probes, send whole requests. Each becomes bytes on an ordinary connection to the program. */

import type { Socket } from 'node:net';
import { readHttp, writeRequest } from '../../../../actors/network/http/http-text.ts';
import { decodeBytes, encodeBytes } from '../../../../protocol/byte-text.ts';
import { formatHead, type RequestHead } from '../../../process/network/frames.ts';
import type { TextFrame } from '../../channel.ts';
import { builtin, type Internal } from '../internals.ts';
import { omit, send } from '../kernel.ts';
import { holders } from '../loop.ts';
import { freePort } from './addresses.ts';
import { socketOn } from './own-sockets.ts';
import { acceptAt } from './tcp.ts';
import { localWires } from './wires.ts';

/** The connections that wait for another request, by their client and port. */
const idle = new Map<string, Set<Socket>>();

/** Returns the status and the body of a response. */
type Handler = (asked: RequestHead, body: string) => Promise<readonly [number, string]>;
/** The ports at which Troupe itself answers. */
const handlers = new Map<string, Handler>();

export function serveWhole(port: number, handler: Handler): void {
  handlers.set(`${port}`, handler);
  holders.add({ isActive: () => true });
  send({ kind: 'serve', id: port, head: '0.0.0.0' });
}

function respond(id: number, status: unknown, headers: Internal, body: string): void {
  send({ kind: 'response', id, head: formatHead(`${status}`, headers), body });
}

function failRequest(id: number, message: string): void {
  send({ kind: 'response', id, head: '0', body: message });
}

function connect({
  client,
  local,
  scheme,
  serverName,
  authorities,
  isUnchecked,
  isGrpc,
}: RequestHead): Socket | undefined {
  const nobody = { receive() {} };
  const [near, far] = localWires(nobody, nobody);
  const socket = socketOn(near);
  const accepted = acceptAt(local, `${client}:${freePort()}`, far);
  if (accepted === undefined) return void socket.destroy();
  if (scheme === 'http' || (scheme === '' && accepted.above === undefined)) return socket;
  if (scheme === '') omit('whether a simulated client uses TLS, and its check of the certificate');
  const checks = { ca: authorities, rejectUnauthorized: scheme !== '' && !isUnchecked };
  const ALPNProtocols = [isGrpc ? 'h2' : 'http/1.1'];
  // An address is checked against the certificate, but TLS does not send it as a name.
  const target = builtin('net').isIP(serverName ?? '') ? { host: serverName } : { servername: serverName };
  return builtin('tls').connect({ socket, ALPNProtocols, ...target, ...checks });
}

function exchange(id: number, asked: RequestHead, body: string, socket: Socket, onIdle: () => void): void {
  const { method, path, host, headers } = asked;
  let text = '';
  const finish = (hasEnded: boolean, error?: Error) => {
    let response = readHttp(text, method === 'HEAD' ? 'head' : 'response', hasEnded);
    // What says that the response is still to come is skipped.
    while (typeof response === 'object' && /^10[023]/.test(response.first[0] ?? ''))
      response = readHttp(response.rest, 'response', hasEnded);
    if (response === undefined && !hasEnded) return;
    socket.off('data', onData).off('end', onEnd).off('error', onEnd);
    if (typeof response === 'object') respond(id, response.first[0], response.headers, response.content);
    else failRequest(id, error?.message ?? (response === undefined ? 'EOF' : 'malformed HTTP response'));
    if (typeof response === 'object' && !response.isLast && !hasEnded) onIdle();
    else socket.destroy();
  };
  const onData = (bytes: Buffer) => {
    text += decodeBytes(bytes);
    finish(false);
  };
  const onEnd = (error?: Error) => finish(true, error);
  socket.on('data', onData).on('end', onEnd).on('error', onEnd);
  socket.write(encodeBytes(writeRequest({ kind: 'request', method, path, host, headers, content: body, bytes: 0 })));
}

/** Makes the call of a gRPC probe. The kubelet sends and takes its messages as JSON. */
function checkHealth(id: number, { path, host }: RequestHead, body: string, socket: Socket): void {
  const service = Buffer.from(JSON.parse(body || '{}').service ?? '');
  const message = Buffer.concat([Buffer.of(0, 0, 0, 0, service.length + 2, 0x0a, service.length), service]);
  const session = builtin('http2').connect(`http://${host}`, { createConnection: () => socket });
  const call = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  const headers: Internal = {};
  const parts: Buffer[] = [];
  session.on('error', () => {});
  for (const event of ['response', 'trailers']) call.on(event, (more: object) => Object.assign(headers, more));
  call.on('data', (part: Buffer) => parts.push(part)).on('error', () => {});
  call.end(message).on('close', () => {
    const { ':status': status, ...others } = headers;
    const isServing = Buffer.concat(parts).subarray(-2).equals(Buffer.of(0x08, 1));
    if (status === undefined) failRequest(id, 'EOF');
    else respond(id, status, others, JSON.stringify({ status: isServing ? 'SERVING' : 'NOT_SERVING' }));
    session.close();
  });
}

/** Returns a connection for a request: one that is idle, or else a new one. */
function takeConnection(asked: RequestHead, waiting: Set<Socket>): Socket | undefined {
  const [known] = waiting;
  if (known !== undefined && waiting.delete(known)) return known;
  const socket = connect(asked);
  const forget = () => socket && waiting.delete(socket.destroy());
  return socket?.on('error', forget).on('end', forget);
}

function passOn(id: number, asked: RequestHead, body: string): void {
  const waiting = idle.getOrInsertComputed(`${asked.client} ${asked.local} ${asked.scheme}`, () => new Set<Socket>());
  const socket = asked.isGrpc ? connect(asked) : takeConnection(asked, waiting);
  if (socket === undefined) failRequest(id, 'connection refused');
  else if (asked.isGrpc) checkHealth(id, asked, body, socket);
  else exchange(id, asked, body, socket, () => waiting.add(socket));
}

export function serveRequest({ id, head = '', body = '' }: TextFrame): void {
  const asked: RequestHead = JSON.parse(head);
  const handler = handlers.get(asked.local.split(':')[1] ?? '');
  if (handler === undefined) passOn(id, asked, body);
  else handler(asked, body).then(([status, text]) => respond(id, status, {}, text));
}
