/**
 * The route of a connection: the API server authorizes it and names the target, the node's kubelet finds the container.
 */

import type { Authorization, ObjectConnect, ObjectConnected, Requester } from '../../protocol/messages/api.ts';
import type { ContainerFind, ContainerFound, StreamPurpose } from '../../protocol/messages/streaming.ts';
import type { Node } from '../../protocol/objects.ts';
import { maxRequestMs } from '../../protocol/rest/api-core.ts';
import {
  connectCallOf,
  containerIn,
  findCallOf,
  kubeletTimeoutMs,
  type PodRoute,
  routeIn,
} from '../../protocol/rest/connect/route.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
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

/** Requests the route from the API server. @throws StatusError */
export async function findRoute(
  { client, apiserver }: RouteOptions,
  info: ResourceRequest,
  { requester, exchange }: RouteSender,
): Promise<ObjectConnected['body']> {
  const reply = await client.request<ObjectConnect>(apiserver, 'object.connect', connectCallOf(info, requester), {
    deadlineMs: maxRequestMs,
  });
  exchange?.recordAuthorization((reply.body as { authorization?: Authorization }).authorization);
  return routeIn(reply);
}

/**
 * Requests a container of the pod from its kubelet. @throws KubeletError, StatusError if the kubelet does not reply
 */
export async function findContainer(
  options: RouteOptions,
  route: PodRoute,
  purpose: StreamPurpose,
  previous = false,
): Promise<ContainerFound['body']> {
  const body = findCallOf(route, purpose, previous);
  const reply = await options.client.request<ContainerFind>(route.kubelet, 'container.find', body, {
    deadlineMs: kubeletTimeoutMs,
  });
  const ip = reply.type === 'request.expired' ? await addressOf(options, route.node) : undefined;
  return containerIn(reply, route, purpose, ip);
}

async function addressOf({ client, apiserver }: RouteOptions, node: string): Promise<string> {
  const reply = await client.request(apiserver, 'object.get', { resource: 'nodes', name: node } as never);
  if (reply.type !== 'request.succeeded') return node;
  const { object } = reply.body as { object: Node };
  return object.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? node;
}
