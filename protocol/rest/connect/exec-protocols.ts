/** The protocols of `exec` and `attach` over WebSockets and SPDY: how they are negotiated, and what their streams carry. */

import { decodeBytes, joinBytes, openLength } from '../../byte-text.ts';
import { failure } from '../../kubernetes/status.ts';
import type { Status } from '../../objects.ts';
import type { HttpRequest } from '../http.ts';
import { endStatus, type SessionEnd, type SessionOptions } from './exec-options.ts';
import { KubeletError } from './route.ts';

/** The subprotocols, the preferred one first. The empty one is for clients that name none. */
export const execProtocols = [
  'v5.channel.k8s.io',
  'v4.channel.k8s.io',
  'v4.base64.channel.k8s.io',
  'channel.k8s.io',
  'base64.channel.k8s.io',
] as const;

export const spdyExecProtocols = [
  'v5.channel.k8s.io',
  'v4.channel.k8s.io',
  'v3.channel.k8s.io',
  'v2.channel.k8s.io',
  'channel.k8s.io',
];

/** The first byte of each message on a WebSocket. */
export const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

/** Returns whether a request asks for a WebSocket. */
export function isWebSocket({ headers }: HttpRequest): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/** Returns the protocol that both sides support; undefined if there is none. */
export function agreedProtocol({ headers }: HttpRequest, supported: readonly string[]): string | undefined {
  const offered = (headers['sec-websocket-protocol'] ?? '').split(',').map((one) => one.trim());
  if (offered.length === 1 && offered[0] === '') return '';
  return offered.find((one) => supported.includes(one));
}

/** Returns the protocol of a WebSocket for a session. @throws KubeletError 400 */
export function agreedChannelProtocol(request: HttpRequest, supported: readonly string[]): string {
  const agreed = agreedProtocol(request, supported);
  if (agreed !== undefined) return agreed;
  throw new KubeletError(400, `unable to upgrade websocket connection: ${request.headers['sec-websocket-protocol']}`);
}

/** Returns whether a request asks for SPDY. */
export function isSpdy({ headers }: HttpRequest): boolean {
  return headers.upgrade?.toLowerCase() === 'spdy/3.1';
}

/**
 * Returns the client's first supported protocol. Without any, returns the last supported one.
 * @throws KubeletError 403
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

/** Refuses a session without streams. @throws KubeletError 400 */
export function checkStreams({ stdin, stdout, stderr }: SessionOptions): void {
  if (!stdin && !stdout && !stderr) throw new KubeletError(400, 'you must specify at least 1 of stdin, stdout, stderr');
}

/** Returns the types of the streams that a client opens over SPDY. */
export function spdyStreamsOf(options: SessionOptions, protocol: string): string[] {
  const resize = options.tty && /^v[345]/.test(protocol) ? ['resize'] : [];
  return ['error', ...(['stdin', 'stdout', 'stderr'] as const).filter((name) => options[name]), ...resize];
}

/** Returns what the error stream gets at the end. Before version 4 that is no Status, but only the message of a failure. */
export function endText(ending: SessionEnd, command: SessionOptions['command'], isVersion4: boolean): string {
  const status = endStatus(ending, command);
  return isVersion4 ? JSON.stringify(status) : (status.message ?? '');
}

/** Returns a kubelet's error as version 5 reports it, after the upgrade. */
export function lateFailureOf({ message }: KubeletError): Status {
  return failure.internalError(`unable to upgrade connection: ${message}`);
}

/** Returns input as text. `rest` keeps the beginning of a character until more bytes come, or none at the end. */
export function readInput(input: { rest: Uint8Array }, bytes?: Uint8Array): string {
  const all = bytes === undefined ? input.rest : joinBytes([input.rest, bytes]);
  const end = all.length - (bytes === undefined ? 0 : openLength(all));
  input.rest = all.slice(end);
  return decodeBytes(all.subarray(0, end));
}
