/**
 * Kubelets that are real processes on this machine, such as those that KWOK plays. A node whose status names a loopback
 * address has one. No other address is ever connected to: it belongs to the simulated network.
 */

import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { ObjectGet } from '../../protocol/messages/api.ts';
import type { Node } from '../../protocol/objects.ts';
import { KubeletError, type PodRoute } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type { RouteOptions } from './route.ts';

/** The address and port of a kubelet, as its node's status names them. */
export interface OutsideKubelet {
  readonly host: string;
  readonly port: number;
}

const defaultPort = 10_250;

/** Returns whether an address is one of this machine alone. */
export function isLoopback(address: string): boolean {
  const plain = address.replace(/^::ffff:/, '');
  return plain === '::1' || (isIP(plain) === 4 && plain.startsWith('127.'));
}

/**
 * Returns the real kubelet of a node, or undefined for a simulated one. Clients on other machines do not get to the
 * processes of this one. @throws StatusError for them
 */
export async function findOutsideKubelet(
  { client, apiserver }: RouteOptions,
  node: string,
  { remoteAddress }: Pick<HttpRequest, 'remoteAddress'>,
): Promise<OutsideKubelet | undefined> {
  const body = { resource: 'nodes', name: node, resourceVersion: '0' };
  const reply = await client.request<ObjectGet>(apiserver, 'object.get', body);
  if (reply.type !== 'request.succeeded') return undefined;
  const { addresses = [], daemonEndpoints } = (reply.body as { object: Node }).object.status ?? {};
  const host = addresses.map(({ address }) => (address === 'localhost' ? '127.0.0.1' : address)).find(isLoopback);
  if (host === undefined) return undefined;
  if (remoteAddress === undefined || !isLoopback(remoteAddress)) {
    throw new StatusError(failure.plain(`the kubelet of ${node} can only be reached from its own machine`));
  }
  return { host, port: daemonEndpoints?.kubeletEndpoint?.Port ?? defaultPort };
}

/** The options of a log that a kubelet takes. */
const logQueries = ['follow', 'previous', 'timestamps', 'tailLines', 'limitBytes', 'sinceSeconds', 'sinceTime'];

/** Returns a log from a real kubelet. @throws StatusError if it does not answer, KubeletError if it refuses */
export async function readOutsideLog(
  kubelet: OutsideKubelet,
  { namespace, pod, container }: PodRoute,
  query: URLSearchParams,
  signal: AbortSignal | undefined,
): Promise<HttpResponse> {
  const chosen = new URLSearchParams([...query].filter(([name]) => logQueries.includes(name)));
  const path = `/containerLogs/${[namespace, pod, container].map(encodeURIComponent).join('/')}`;
  const response = await get(kubelet, chosen.size === 0 ? path : `${path}?${chosen}`, signal);
  const { statusCode = 500, headers } = response;
  if (statusCode >= 400) throw new KubeletError(statusCode, (await textOf(response)).trim());
  return { status: 200, headers: { 'content-type': headers['content-type'] ?? 'text/plain' }, body: response };
}

function get(kubelet: OutsideKubelet, path: string, signal: AbortSignal | undefined): Promise<IncomingMessage> {
  const { host, port } = kubelet;
  // As kube-apiserver without --kubelet-certificate-authority, which does not check the certificates of kubelets.
  const options = { host, port, path, rejectUnauthorized: false, agent: false, ...(signal && { signal }) };
  return new Promise((resolve, reject) => {
    const request = httpsRequest(options, resolve);
    request.on('error', (error) => reject(unreachable(kubelet, error, `Get "https://${host}:${port}${path}": `)));
    request.end();
  });
}

async function textOf(response: IncomingMessage): Promise<string> {
  const pieces: Uint8Array[] = [];
  for await (const piece of response) pieces.push(piece as Uint8Array);
  return Buffer.concat(pieces).toString();
}

function unreachable({ host, port }: OutsideKubelet, error: Error, what: string): StatusError {
  const { code = error.message } = error as NodeJS.ErrnoException;
  const reason = code === 'ECONNREFUSED' ? 'connect: connection refused' : code;
  return new StatusError(failure.plain(`${what}dial tcp ${host}:${port}: ${reason}`));
}

/** Headers that are for the API server alone. */
const ownHeaders: ReadonlySet<string> = new Set(['host', 'authorization', 'cookie']);

/** Connects a client to a real kubelet for `exec`, `attach` or `portforward`. @throws StatusError */
export async function connectOutside(
  kubelet: OutsideKubelet,
  info: ResourceRequest,
  route: PodRoute,
  { request, socket, head }: { request: HttpRequest; socket: Duplex; head: Buffer },
): Promise<void> {
  const { host, port } = kubelet;
  const upstream = connect({ host, port, rejectUnauthorized: false });
  await new Promise<void>((resolve, reject) => {
    upstream.once('secureConnect', resolve);
    upstream.once('error', (error) => reject(unreachable(kubelet, error, 'error dialing backend: ')));
  });
  const headers = Object.entries(request.headers).filter(
    ([name, value]) => value !== undefined && !ownHeaders.has(name),
  );
  const lines = [`host: ${host}:${port}`, ...headers.map(([name, value]) => `${name}: ${value}`)];
  upstream.write(`${request.method} ${streamPath(info, route)} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`);
  upstream.write(head);
  upstream.on('error', () => socket.destroy());
  socket.on('close', () => upstream.destroy());
  upstream.pipe(socket).pipe(upstream);
}

/** Returns the kubelet's path for a connection to a container. It has its own names for the options. */
function streamPath({ subresource, query }: ResourceRequest, { namespace, pod, container }: PodRoute): string {
  if (subresource === 'portforward') return `/portForward/${namespace}/${pod}?${query}`;
  const names: Readonly<Record<string, string>> = { stdin: 'input', stdout: 'output', stderr: 'error', tty: 'tty' };
  const options = new URLSearchParams();
  for (const [name, value] of query) {
    const known = names[name];
    if (name === 'command') options.append(name, value);
    else if (known !== undefined && /^(1|true)$/i.test(value)) options.append(known, '1');
  }
  return `/${subresource}/${namespace}/${pod}/${container}?${options}`;
}
