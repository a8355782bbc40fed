/** Sends calls to webhooks and aggregated APIs: to a Service through the cluster's network, to a URL through the egress. */

import { decodeBase64Text } from '../../../../protocol/kubernetes/base64.ts';
import { isEndpointReady, serviceNameLabel } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { ServerCall, TlsExpectation } from '../../../../protocol/messages/egress.ts';
import type { PacketForward } from '../../../../protocol/messages/network.ts';
import { userHeaders } from '../../../../protocol/messages/user-headers.ts';
import type { EndpointSlice, Service } from '../../../../protocol/objects.ts';
import { clusterOf, egressAddress, nodeAddress } from '../../../../protocol/subjects.ts';
import { removeDeadline } from '../../../client-go/deadline-heap.ts';
import { schedule } from '../deadlines.ts';
import type { CallNumber, ServerCallNote, WebhookReply } from '../events.ts';
import type { InFlightRequest, RequestCalls } from '../request/in-flight-request.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';
import type { WebhookAnswer, WebhookCall, WebhookTarget } from './webhook-call.ts';

/** The address of the API servers' machine as nodes see it: the gateway of their network. */
const sourceAddress = '172.18.0.1';
const firstPort = 32_768;
const portCount = 28_232;

/** The parts of a webhook's URL, as Go's client sees them. */
interface WebhookUrl {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly text: string;
}

/** Sends a call. Returns the answer at once if there is nobody to send it to. */
export function sendWebhookCall(
  self: ApiServerSelf,
  { id }: InFlightRequest,
  call: number,
  question: WebhookCall,
): WebhookAnswer | undefined {
  const { client, timeoutMs } = question;
  const url = urlOf(client, Math.ceil(timeoutMs / 1000));
  if (url === undefined) return { error: 'webhook configuration must have either service or URL' };
  const { service } = client;
  const route: ServiceRoute | string =
    service === undefined
      ? { dialed: `${url.host}:${url.port}`, node: '', ip: url.host, port: url.port }
      : routeToService(self.state, service.namespace, service.name, url.port, () => self.random());
  if (typeof route === 'string') return { error: postError(url.text, route) };
  const number: CallNumber = { id, call };
  schedule(self, deadlineKey(number), self.monotonic() + timeoutMs);
  const request = httpRequestOf(question, url);
  if (route.node === '') {
    const address = `${route.ip.includes(':') ? `[${route.ip}]` : route.ip}:${route.port}`;
    const body: ServerCall['body'] = { address, ...request, timeoutMs };
    const options = { deadlineMs: timeoutMs, note: { webhook: number } };
    self.request<ServerCall>(self.state.egress ?? egressAddress(clusterOf(self.address)), 'server.call', body, options);
    return undefined;
  }
  self.send<PacketForward>(nodeAddress(clusterOf(self.address), route.node, 'network'), 'packet.forward', {
    flow: `${self.address}#${self.incarnation}.${id}.${call}`,
    protocol: 'TCP',
    src: { ip: sourceAddress, port: firstPort + (id % portCount) },
    dst: { ip: route.ip, port: route.port },
    origin: self.address,
    hops: 0,
    payload: {
      kind: 'request',
      host: `${url.host}:${url.port}`,
      bytes: request.content.length,
      patienceMs: timeoutMs,
      ...request,
    },
  });
  return undefined;
}

function httpRequestOf({ client, review, reader }: WebhookCall, url: WebhookUrl) {
  const tls = tlsOf(client, url);
  if (reader === undefined)
    return { method: 'POST', path: url.path, headers, content: JSON.stringify(review), tls } as const;
  const { path = '/' } = client.service ?? {};
  const known = { accept: 'application/json', ...userHeaders(reader) };
  return { method: 'GET', path, headers: known, content: '', tls: { ...tls, isAggregator: true } } as const;
}

const headers = {
  accept: 'application/json, */*',
  'content-type': 'application/json',
  'user-agent': 'kube-apiserver-admission',
};

function urlOf({ url, service }: WebhookTarget, seconds: number): WebhookUrl | undefined {
  if (service !== undefined) {
    const { name, namespace, path = '', port = 443 } = service;
    const host = `${name}.${namespace}.svc`;
    return withTimeout(host, port, path, `https://${host}:${port}`, seconds);
  }
  const [, host = '', port = '443', path = ''] =
    /^https:\/\/(\[[^\]]*\]|[^/:?#]*)(?::(\d+))?([^?#]*)/.exec(url ?? '') ?? [];
  if (host === '') return undefined;
  const origin = (url ?? '').slice(0, (url ?? '').length - path.length);
  return withTimeout(host.replace(/^\[|\]$/g, ''), Number(port), path, origin, seconds);
}

function withTimeout(host: string, port: number, written: string, origin: string, seconds: number): WebhookUrl {
  const path = `${joinPath(written)}?timeout=${seconds}s`;
  return { host, port, path, text: `${origin}${path}` };
}

/** Returns the path as client-go joins it (Go's `path.Join`): `//validate/` becomes `/validate`. */
function joinPath(written: string): string {
  const parts: string[] = [];
  for (const part of written.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

function tlsOf({ caBundle = '', insecureSkipTLSVerify = false }: WebhookTarget, { host }: WebhookUrl): TlsExpectation {
  if (insecureSkipTLSVerify) return { serverName: host, isUnchecked: true };
  return caBundle === '' ? { serverName: host } : { serverName: host, authorities: decodeBase64Text(caBundle) };
}

function postError(url: string, reason: string): string {
  return `Post "${url}": ${reason}`;
}

function deadlineKey({ id, call }: CallNumber): string {
  return `call ${id}.${call}`;
}

/** Returns the number in the key of a deadline. */
export function callOfDeadline(key: string): CallNumber {
  const [id, call] = key.split('.').map(Number);
  return { id: id ?? 0, call: call ?? 0 };
}

/** Returns the call of a webhook that a note names, if any. */
export function callOfNote(note: ServerCallNote): CallNumber | undefined {
  return typeof note === 'object' && 'webhook' in note ? note.webhook : undefined;
}

/** Returns the call that a packet, a response of the egress or a timeout belongs to; undefined for another one. */
export function callOfEvent(self: ApiServerSelf, event: WebhookReply): CallNumber | undefined {
  if (event.type !== 'packet.forward') return callOfNote(event.note);
  const start = `${self.address}#${self.incarnation}.`;
  const { flow } = event.body;
  return flow.startsWith(start) ? callOfDeadline(flow.slice(start.length)) : undefined;
}

/** Records the answer to a call. Returns whether it was the last open one. */
export function recordAnswer(
  self: ApiServerSelf,
  calls: RequestCalls,
  number: CallNumber,
  event: WebhookReply | undefined,
): boolean {
  const call = calls.open.get(number.call);
  if (call === undefined) return false;
  calls.open.delete(number.call);
  removeDeadline(self.state.due, deadlineKey(number));
  calls.answers.set(call.key, answerOf(self, call, event));
  return calls.open.size === 0;
}

/** Returns the answer in an event. Without an event, the call has timed out. */
function answerOf(
  self: ApiServerSelf,
  { client, timeoutMs }: WebhookCall,
  event: WebhookReply | undefined,
): WebhookAnswer {
  const response = responseOf(event);
  if (response !== undefined) {
    const { status, headers = {}, content = '' } = response;
    return { status, contentType: headers['content-type'] ?? '', content };
  }
  const url = urlOf(client, Math.ceil(timeoutMs / 1000));
  return { error: postError(url?.text ?? '', failureOf(self, client, url, event)) };
}

function responseOf(event: WebhookReply | undefined) {
  if (event?.type === 'server.responded') return event.body;
  return event?.type === 'packet.forward' && event.body.payload.kind === 'response' ? event.body.payload : undefined;
}

function failureOf(
  self: ApiServerSelf,
  { service }: WebhookTarget,
  url: WebhookUrl | undefined,
  event: WebhookReply | undefined,
): string {
  if (event === undefined || (event.type === 'request.expired' && event.body.reason !== 'refused'))
    return 'context deadline exceeded';
  const body = event.type === 'packet.forward' ? event.body.payload : event.body;
  if ('message' in body && body.message !== undefined) return body.message;
  const port = url?.port ?? 443;
  const route =
    service === undefined ? undefined : routeToService(self.state, service.namespace, service.name, port, () => 0);
  const dialed = typeof route === 'object' ? route.dialed : `${url?.host}:${port}`;
  const reason =
    'reason' in body && body.reason === 'unreachable' ? 'connect: no route to host' : 'connect: connection refused';
  return `dial tcp ${dialed}: ${reason}`;
}

/** The endpoint of a connection. `node` is empty for an address outside the cluster. */
interface ServiceRoute {
  /** The address that the client dials, for error messages. */
  readonly dialed: string;
  readonly node: string;
  readonly ip: string;
  readonly port: number;
}

/** Returns the endpoint for a connection to a Service, or the error of the dialer (apiserver's `ResolveCluster`). */
function routeToService(
  state: Pick<ApiServerState, 'caches'>,
  namespace: string,
  name: string,
  port: number,
  random: () => number,
): ServiceRoute | string {
  const service = findEntry(cacheOf(state, 'services'), namespace, name)?.object as Service | undefined;
  if (service === undefined) return failure.notFound('service', name).message ?? '';
  const { type = 'ClusterIP', clusterIP = '', externalName = '', ports = [] } = service.spec;
  if (type === 'ExternalName') return { dialed: `${externalName}:${port}`, node: '', ip: externalName, port };
  if (clusterIP === 'None') return 'cannot route to service with ClusterIP "None"';
  const servicePort = ports.find((one) => one.port === port);
  if (servicePort === undefined) return `no service port ${port} found for service "${name}"`;
  const dialed = `${clusterIP}:${port}`;
  const found = endpointsOf(state, namespace, name, servicePort.name ?? '');
  const picked = found[Math.floor(random() * found.length)];
  return picked === undefined ? `dial tcp ${dialed}: connect: connection refused` : { dialed, ...picked };
}

function endpointsOf(state: Pick<ApiServerState, 'caches'>, namespace: string, name: string, portName: string) {
  const found: Omit<ServiceRoute, 'dialed'>[] = [];
  for (const { object } of cacheOf(state, 'endpointslices.discovery.k8s.io').entries.values()) {
    const { metadata, ports = [], endpoints = [] } = object as EndpointSlice;
    if (metadata.namespace !== namespace || metadata.labels?.[serviceNameLabel] !== name) continue;
    const port = ports.find((one) => (one.name ?? '') === portName)?.port;
    if (port === undefined) continue;
    for (const endpoint of endpoints) {
      const [ip = ''] = endpoint.addresses;
      if (isEndpointReady(endpoint)) found.push({ node: endpoint.nodeName ?? '', ip, port });
    }
  }
  return found;
}
