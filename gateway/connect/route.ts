/**
 * The route of a connection: the API server authorizes it and names the target, the node's kubelet finds the container.
 */

import { groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { Authorization, ObjectConnect, ObjectConnected, Requester } from '../../protocol/messages/api.ts';
import type {
  ContainerFind,
  ContainerFound,
  ContainerUnfound,
  StreamPurpose,
} from '../../protocol/messages/streaming.ts';
import type { RequestExpired } from '../../protocol/messages/system.ts';
import type { Node } from '../../protocol/objects.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import { errorStatusOf, StatusError } from '../../protocol/rest/status-error.ts';
import type { AuditedExchange } from '../audit/auditor.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** What is needed to find a route. */
export interface RouteOptions {
  readonly client: ClusterClient;
  readonly apiserver: string;
}

/** Who asks for a route, and the record of the request in the audit log. */
export interface RouteSender {
  readonly requester: Requester;
  readonly exchange: AuditedExchange | undefined;
}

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

/** Requests the route from the API server. @throws StatusError */
export async function findRoute(
  { client, apiserver }: RouteOptions,
  info: ResourceRequest,
  kind: ResourceKind,
  { requester, exchange }: RouteSender,
  options: ObjectConnect['body']['options'],
): Promise<ObjectConnected['body']> {
  const { namespace, name, subresource, verb, version } = info;
  const target = { ...requester, resource: groupResource(kind), version, ...(namespace !== '' && { namespace }), name };
  const body = { ...target, subresource, verb, options };
  const reply = await client.request<ObjectConnect>(apiserver, 'object.connect', body, { deadlineMs: 60_000 });
  exchange?.recordAuthorization((reply.body as { authorization?: Authorization }).authorization);
  if (reply.type !== 'object.connected') throw new StatusError(errorStatusOf(reply));
  return (reply as ObjectConnected).body;
}

/**
 * Requests a container of the pod from its kubelet. @throws KubeletRefusal, StatusError if the kubelet does not reply
 */
export async function findContainer(
  options: RouteOptions,
  { kubelet, namespace, pod, container, node }: PodRoute,
  purpose: StreamPurpose,
  previous = false,
): Promise<ContainerFound['body']> {
  const body = { namespace, pod, container, purpose, ...(previous && { previous }) };
  const reply = await options.client.request<ContainerFind>(kubelet, 'container.find', body, { deadlineMs: 30_000 });
  if (reply.type === 'container.found') return (reply as ContainerFound).body;
  if (reply.type === 'container.unfound') {
    const { code, message } = (reply as ContainerUnfound).body;
    throw new KubeletError(code, message);
  }
  const { reason } = (reply as RequestExpired).body;
  const cause = reason === 'refused' ? 'connect: connection refused' : 'i/o timeout';
  const ip = await addressOf(options, node);
  const dial = `dial tcp ${ip}:${kubeletPort}: ${cause}`;
  const url = `https://${ip}:${kubeletPort}/containerLogs/${namespace}/${pod}/${container}`;
  throw new StatusError(failure.plain(purpose === 'log' ? `Get "${url}": ${dial}` : `error dialing backend: ${dial}`));
}

async function addressOf({ client, apiserver }: RouteOptions, node: string): Promise<string> {
  const reply = await client.request(apiserver, 'object.get', { resource: 'nodes', name: node } as never);
  if (reply.type !== 'request.succeeded') return node;
  const { object } = reply.body as { object: Node };
  return object.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? node;
}
