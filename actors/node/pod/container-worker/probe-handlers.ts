/** The handlers of probes and lifecycle hooks (commands, HTTP, TCP and gRPC calls), and their results. */

import type { ContainerExec, ContainerExeced } from '../../../../protocol/messages/cri.ts';
import type { Packet, Payload } from '../../../../protocol/messages/network.ts';
import type { Container, Probe } from '../../../../protocol/objects.ts';
import type { ProbeOutcome } from './probes.ts';

/** A handler of a probe or hook: an HTTP request, a TCP or gRPC connection, or a command. */
export type ProbeHandler = Pick<Probe, 'exec' | 'httpGet' | 'tcpSocket' | 'grpc'>;

/** An address to connect to, and the request to send there. */
export interface ProbeCall {
  ip: string;
  port: number;
  payload: Payload;
  /** The URL in error messages, such as `http://10.244.1.5:80/healthz`. It is empty for a plain connection. */
  url: string;
  /** The number of redirects that have led to it. */
  redirects?: number;
}

/** Returns the call of a handler. Undefined for a command, or if the container has no port of that name. */
export function callOf(handler: ProbeHandler, container: Container, podIP: string): ProbeCall | undefined {
  const { httpGet, tcpSocket, grpc } = handler;
  const target = httpGet ?? tcpSocket ?? grpc;
  if (target === undefined) return undefined;
  const port = portOf(target.port, container);
  if (port === undefined) return undefined;
  const ip = (httpGet ?? tcpSocket)?.host || podIP;
  if (tcpSocket) return { ip, port, url: '', payload: makeRequest('CONNECT', '', `${ip}:${port}`) };
  if (grpc) {
    const payload = makeRequest('POST', healthCheckPath, `${ip}:${port}`);
    const { service } = grpc;
    return { ip, port, url: '', payload: service ? { ...payload, content: JSON.stringify({ service }) } : payload };
  }
  const path = httpGet?.path || '/';
  const url = `${(httpGet?.scheme ?? 'HTTP').toLowerCase()}://${ip}:${port}${path.startsWith('/') ? '' : '/'}${path}`;
  const given = (httpGet?.httpHeaders ?? []).map(({ name, value }) => [name.toLowerCase(), value] as const);
  const { host = `${ip}:${port}`, ...headers } = Object.fromEntries(given);
  const payload = makeRequest('GET', path, host);
  if (httpGet?.scheme === 'HTTPS') payload.tls = { serverName: ip, isUnchecked: true };
  return { ip, port, url, payload: Object.keys(headers).length > 0 ? { ...payload, headers } : payload };
}

/** The messages of a gRPC health check are JSON here: `{"service": NAME}` and `{"status": "SERVING"}`. */
const healthCheckPath = '/grpc.health.v1.Health/Check';

/** Returns the call that a response redirects to. The kubelet follows a redirect only to the same host. */
export function redirectOf(call: ProbeCall, response: Payload): ProbeCall | undefined {
  if (response.kind !== 'response' || !redirectStatuses.includes(response.status) || call.url === '') return undefined;
  const location = response.headers?.location;
  if (!location || !URL.canParse(location, call.url)) return undefined;
  const { href, hostname, host, port, protocol, pathname, search } = new URL(location, call.url);
  if (hostname !== call.ip) return undefined;
  const payload = { ...call.payload, ...makeRequest('GET', pathname + search, host) };
  const redirects = (call.redirects ?? 0) + 1;
  return { ip: call.ip, port: Number(port || (protocol === 'https:' ? 443 : 80)), url: href, payload, redirects };
}

const redirectStatuses = [301, 302, 303, 307, 308];
/** The redirect at which the kubelet gives up. */
export const redirectsMax = 10;

function makeRequest(method: string, path: string, host: string): Extract<Payload, { kind: 'request' }> {
  return { kind: 'request', method, path, host, bytes: 100 };
}

function portOf(port: string | number, container: Container): number | undefined {
  if (typeof port === 'number') return port;
  const named = container.ports?.find(({ name }) => name === port)?.containerPort;
  return named ?? (/^\d+$/.test(port) ? Number(port) : undefined);
}

/** Returns the packet of a call, sent from the node's own address. */
export function packetOf(call: ProbeCall, flow: string, origin: string, nodeIP: string, srcPort: number): Packet {
  return {
    flow,
    protocol: 'TCP',
    src: { ip: nodeIP, port: srcPort },
    dst: { ip: call.ip, port: call.port },
    origin,
    hops: 0,
    payload: call.payload,
  };
}

/** Returns the result of a call, with the messages of kubelet's prober. */
export function readAnswer(call: ProbeCall, payload: Payload): ProbeOutcome {
  if (payload.kind === 'reset' && payload.message && call.url)
    return { ok: false, message: `Get "${call.url}": ${payload.message}` };
  if (payload.kind === 'reset') return { ok: false, message: describeFailure(call, describeReset(payload.reason)) };
  if (payload.kind !== 'response') return { ok: true };
  const { status, content = '' } = payload;
  if (call.url === '')
    return call.payload.kind === 'request' && call.payload.path !== '' ? readHealth(payload) : { ok: true };
  if (status < 200 || status >= 400) return { ok: false, message: `HTTP probe failed with statuscode: ${status}` };
  if (status < 300) return { ok: true };
  if (redirectOf(call, payload) !== undefined)
    return { ok: false, message: `Get "${payload.headers?.location}": stopped after ${redirectsMax} redirects` };
  return { ok: true, warning: `Probe terminated redirects, Response body: ${content.slice(0, 10_240)}` };
}

/** Returns the result of a gRPC health check. A described program fails it with an HTTP error. */
function readHealth({ status, headers, content = '' }: Extract<Payload, { kind: 'response' }>): ProbeOutcome {
  const code = headers?.['grpc-status'] ?? '0';
  if (code !== '0') {
    const error = `rpc error: code = ${code === '5' ? 'NotFound' : code} desc = ${headers?.['grpc-message'] ?? ''}`;
    return { ok: false, message: `error: health rpc probe failed: ${error}` };
  }
  const health = status >= 400 ? 'NOT_SERVING' : (/"status": *"(\w+)"/.exec(content)?.[1] ?? 'SERVING');
  return health === 'SERVING' ? { ok: true } : { ok: false, message: `service unhealthy (responded with "${health}")` };
}

/** Returns the result of a call that timed out. */
export function timedOut(call: ProbeCall): ProbeOutcome {
  if (call.url === '') return { ok: false, message: `dial tcp ${call.ip}:${call.port}: i/o timeout` };
  const reason = 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)';
  return { ok: false, message: `Get "${call.url}": ${reason}` };
}

function describeReset(reason: 'refused' | 'unreachable'): string {
  return reason === 'refused' ? 'connect: connection refused' : 'connect: no route to host';
}

function describeFailure(call: ProbeCall, reason: string): string {
  const dial = `dial tcp ${call.ip}:${call.port}: ${reason}`;
  return call.url === '' ? dial : `Get "${call.url}": ${dial}`;
}

/** Returns the command of a handler, or undefined if it has none. */
export function execOf(
  handler: ProbeHandler,
  containerId: string,
  timeoutSeconds: number,
): ContainerExec['body'] | undefined {
  if (handler.exec === undefined) return undefined;
  return { containerId, command: handler.exec.command ?? [], timeoutSeconds };
}

/** Returns the result of a command. */
export function readExec({ exitCode, output }: ContainerExeced['body']): ProbeOutcome {
  return exitCode === 0 ? { ok: true } : { ok: false, message: output };
}

/** Returns the result of a command that timed out, with the message of kubelet's runtime client. */
export function execTimedOut(command: readonly string[]): ProbeOutcome {
  return { ok: false, message: `command ${JSON.stringify(command.join(' '))} timed out` };
}
