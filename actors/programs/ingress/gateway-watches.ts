/** What a controller watches of the Gateway API. It reads grants, Secrets and Namespaces only once something needs them. */

import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { ApiReply } from '../program.ts';
import {
  allRouteResources,
  backendRefsOf,
  certificateRefsOf,
  foreignNamespacesOf,
  type Gateway,
  gatewayResources,
  referencedResources,
} from './gateway-api.ts';
import type { IngressState } from './ingress-state.ts';
import { type ProxyProcess, selectionOf } from './proxy-process.ts';

/** Begins to read Gateways and routes. */
export function watchGateways(process: ProxyProcess): void {
  for (const resource of [gatewayResources.gateways, ...allRouteResources]) follow(process, resource);
}

/** Begins to read what changed Gateways or routes depend on. */
export function watchReferenced(process: ProxyProcess, resource: string, changes: readonly ObjectDelta[]): void {
  const isGateway = resource === gatewayResources.gateways;
  if (!isGateway && !allRouteResources.includes(resource)) return;
  for (const { object } of changes) {
    const references = isGateway ? certificateRefsOf(object) : backendRefsOf(object);
    if (foreignNamespacesOf(object, references).length > 0) follow(process, referencedResources.grants);
    if (!isGateway) continue;
    if (references.length > 0) follow(process, referencedResources.secrets);
    if (
      (object as Gateway).spec?.listeners?.some(({ allowedRoutes }) => allowedRoutes?.namespaces?.from === 'Selector')
    )
      follow(process, referencedResources.namespaces);
  }
}

/** The kinds of routes that a controller looks for only once, because most clusters lack them. */
function isOptional(resource: string): boolean {
  return resource !== gatewayResources.routes && allRouteResources.includes(resource);
}

/** Watches a resource, and asks whether it can be read: an informer would only keep trying. */
function follow(process: ProxyProcess, resource: string): void {
  process.state.followed ??= new Set();
  if (process.state.followed.has(resource)) return;
  process.state.followed.add(resource);
  const selection = selectionOf(process, resource);
  if (!isOptional(resource)) process.watch(selection);
  process.callApi({ verb: 'list', ...selection, limit: 1 }, { followed: resource });
}

/** Handles the answer to that. A resource that is missing or forbidden counts as empty. */
export function handleFollowed(process: ProxyProcess, resource: string, { error }: ApiReply): void {
  if (error?.code === 403) process.log(`error: failed to list ${resource}: ${error.message}`, 'stderr');
  if (error?.code === 403 || error?.code === 404) process.state.synced.add(resource);
  else if (isOptional(resource)) process.watch(selectionOf(process, resource));
}

/** Returns whether the controller has read all that the statuses of the Gateway API depend on. */
export function knowsGateways({ synced, followed = new Set() }: IngressState): boolean {
  return synced.has(gatewayResources.classes) && [...followed].every((resource) => synced.has(resource));
}
