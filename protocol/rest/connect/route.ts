/** The messages that find the route of a connection: the API server authorizes it, and a kubelet finds the container. */

import { groupResource } from '../../kubernetes/resources.ts';
import { failure } from '../../kubernetes/status.ts';
import type { Message } from '../../message.ts';
import type { ObjectConnect, ObjectConnected, Requester } from '../../messages/api.ts';
import type { ContainerFind, ContainerFound, ContainerUnfound, StreamPurpose } from '../../messages/streaming.ts';
import type { RequestExpired } from '../../messages/system.ts';
import type { HttpResponse } from '../http.ts';
import type { ResourceRequest } from '../request-attributes.ts';
import { notFound } from '../responses.ts';
import { errorStatusOf, StatusError } from '../status-error.ts';
import { execOptions } from './exec-options.ts';
import { logOptions } from './log-text.ts';

/** The route to a pod, as the API server returns it. */
export type PodRoute = Extract<ObjectConnected['body'], { to: 'pod' }>;
export type AddressRoute = Extract<ObjectConnected['body'], { to: 'address' }>;

/** An error of a kubelet's HTTP server: a status code and plain text. */
export class KubeletError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** The port of every kubelet. */
const kubeletPort = 10_250;

/** The ms to wait for a kubelet. */
export const kubeletTimeoutMs = 30_000;

/** Returns the response that passes on the error of a kubelet. */
export function kubeletErrorResponse({ code, message }: KubeletError): HttpResponse {
  return { ...notFound, status: code, body: `${message}\n` };
}

/** Returns the request for the route. @throws StatusError 400 */
export function connectCallOf(info: ResourceRequest, requester: Requester): ObjectConnect['body'] {
  const { namespace, name, subresource, verb, version } = info;
  const target = { ...requester, resource: groupResource(info), version, ...(namespace !== '' && { namespace }), name };
  return { ...target, subresource, verb, options: optionsOf(info) };
}

function optionsOf({ query, subresource }: ResourceRequest): Record<string, unknown> {
  if (subresource === 'proxy') return {};
  if (subresource === 'log') return { ...logOptions(query) };
  if (subresource === 'portforward') return { ports: query.getAll('ports') };
  const { container, command, ...options } = execOptions(query, subresource === 'exec');
  return { ...options, ...(container !== '' && { container }), ...(command !== undefined && { command }) };
}

/** Returns the route in the API server's reply. @throws StatusError */
export function routeIn(reply: Message): ObjectConnected['body'] {
  if (reply.type !== 'object.connected') throw new StatusError(errorStatusOf(reply));
  return (reply as ObjectConnected).body;
}

/** Returns the request to the kubelet of a route. */
export function findCallOf(route: PodRoute, purpose: StreamPurpose, previous: boolean): ContainerFind['body'] {
  const { namespace, pod, container } = route;
  return { namespace, pod, container, purpose, ...(previous && { previous }) };
}

/** Returns the container in the kubelet's reply. @throws KubeletError, StatusError if the kubelet does not reply */
export function containerIn(
  reply: Message,
  route: PodRoute,
  purpose: StreamPurpose,
  ip = route.node,
): ContainerFound['body'] {
  if (reply.type === 'container.found') return (reply as ContainerFound).body;
  if (reply.type === 'container.unfound') {
    const { code, message } = (reply as ContainerUnfound).body;
    throw new KubeletError(code, message);
  }
  const { reason } = (reply as RequestExpired).body;
  const cause = reason === 'refused' ? 'connect: connection refused' : 'i/o timeout';
  const dial = `dial tcp ${ip}:${kubeletPort}: ${cause}`;
  const url = `https://${ip}:${kubeletPort}/containerLogs/${route.namespace}/${route.pod}/${route.container}`;
  throw new StatusError(failure.plain(purpose === 'log' ? `Get "${url}": ${dial}` : `error dialing backend: ${dial}`));
}

/** Makes a Status of a kubelet's error about a log (registry/generic/rest's GenericHttpResponseChecker). */
export function logErrorOf(error: unknown, { pod }: PodRoute): unknown {
  if (!(error instanceof KubeletError)) return error;
  const { code, message } = error;
  if (code !== 404) return new StatusError(code === 400 ? failure.badRequest(message) : failure.internalError(message));
  const lost = failure.notFound('pods/log', pod);
  return new StatusError({ ...lost, message: `the server could not find the requested resource ( pods/log ${pod})` });
}
