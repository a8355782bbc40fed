/**
 * A container that is an ingress controller or a mesh proxy: how it reads its routes from the API.
 *
 * It has no routes until it has read all objects. Then it keeps them, whatever becomes of its watches.
 */

import type { InformerChanged } from '../../../protocol/messages/informer.ts';
import type { Node, Status } from '../../../protocol/objects.ts';
import { applyChanges } from '../../client-go/store.ts';
import type { ApiReply } from '../program.ts';
import { findEmptyService } from './backends.ts';
import { delayEndpoints } from './endpoint-lag.ts';
import { gatewayResources } from './gateway-api.ts';
import { writeGatewayStatuses } from './gateway-status.ts';
import { handleFollowed, knowsGateways, watchGateways, watchReferenced } from './gateway-watches.ts';
import { type IngressState, isSynced, resources, resourcesOf, storeOf } from './ingress-state.ts';
import { addressesOf, addressOfNode, readNode, writeStatuses } from './ingress-status.ts';
import { followIstio, istioWatches, watchIstio } from './istio/config.ts';
import { redirectPort } from './istio/sidecar.ts';
import { type ProxyNote, type ProxyProcess, selectionOf } from './proxy-process.ts';
import { storeChanges, takeStale } from './route-index.ts';
import { endPoll, handlePolled, listNext, pollIntervalOf } from './route-polls.ts';
import { handleUpdateError } from './status-updates.ts';

/** The ms after which a controller without the right to read tries again. */
const retryMs = 30_000;

/** Begins to read the API: with a poll, or by asking whether the proxy may read. */
export function readRoutes(process: ProxyProcess): void {
  if (pollIntervalOf(process) !== undefined) listNext(process, process.state);
  else {
    const selection = selectionOf(process, resourcesOf(process.state)[0] as string);
    process.callApi({ verb: 'list', ...selection, limit: 1, resourceVersion: '0' }, 'read');
  }
}

/** Handles the answers to its own requests: whether it may read, the lists of a poll, its node, and its writes. */
export function handleRead(process: ProxyProcess, reply: ApiReply, note: ProxyNote): void {
  const ingress = process.state;
  if (note === 'read') startWatches(process, ingress, reply);
  else if (note === 'read-node' && reply.error === undefined) {
    ingress.nodeAddress = addressOfNode(reply.object as Node);
    showAddresses(process, ingress);
  }
  if (typeof note !== 'object') return;
  if ('polled' in note) continuePoll(process, ingress, note.polled, reply);
  else if ('followed' in note) {
    handleFollowed(process, note.followed, reply);
    if (isSynced(ingress)) showAddresses(process, ingress);
  } else if ('updated' in note && reply.error !== undefined) {
    handleUpdateError(process, note, reply.error);
    showAddresses(process, ingress);
  }
}

function startWatches(process: ProxyProcess, ingress: IngressState, { error }: ApiReply): void {
  if (error === undefined) {
    for (const resource of resourcesOf(ingress)) watch(process, resource);
    if (ingress.known.gatewayController !== undefined) watch(process, gatewayResources.classes);
    watchIstio(process);
    return;
  }
  logFailure(process, ingress.known.isMesh ? resources.services : '*v1.Ingress', error);
  process.setTimer(retryMs, 'read');
}

function continuePoll(process: ProxyProcess, ingress: IngressState, resource: string, reply: ApiReply): void {
  if (reply.error !== undefined) {
    logFailure(process, resource, reply.error);
    endPoll(process, ingress, true);
  } else if (handlePolled(process, ingress, resource, reply.object.items ?? [])) {
    if (ingress.isStuck) loadRoutes(process, ingress);
    markSynced(process, ingress, resourcesOf(ingress));
  }
}

function logFailure(process: ProxyProcess, what: string, { message }: Status): void {
  process.log(`error: failed to list ${what}: ${message}`, 'stderr');
}

function watch(process: ProxyProcess, resource: string): void {
  process.watch(selectionOf(process, resource));
}

/** Takes over changes of objects. */
export function handleChanges(process: ProxyProcess, { resource, changes }: InformerChanged['body']): void {
  const ingress = process.state;
  const isRouting = isSynced(ingress) && !ingress.isStuck;
  if (resource === resources.slices && isRouting && delayEndpoints(process, changes)) return;
  if (istioWatches.includes(resource)) applyChanges(storeOf(ingress, resource), changes);
  else storeChanges(ingress, resource, changes);
  followIstio(process, resource);
  watchReferenced(process, resource, changes);
  if (ingress.isStuck) loadRoutes(process, ingress);
  if (resource !== resources.slices && isSynced(ingress)) showAddresses(process, ingress);
}

/** Notes that all objects of a resource are known. The Gateway API is watched as soon as its classes exist. */
export function handleListed(process: ProxyProcess, resource: string): void {
  const ingress = process.state;
  if (resource === gatewayResources.classes) watchGateways(process);
  markSynced(process, ingress, [resource]);
}

function markSynced(process: ProxyProcess, ingress: IngressState, synced: readonly string[]): void {
  const wasSynced = isSynced(ingress);
  for (const resource of synced) ingress.synced.add(resource);
  if (!isSynced(ingress)) return;
  if (!wasSynced) {
    loadRoutes(process, ingress);
    readNode(process, ingress);
    if (ingress.known.istio === 'sidecar') process.listen(redirectPort);
  }
  showAddresses(process, ingress);
}

/** Begins to route, unless the proxy cannot read a Service without endpoints, and there is one. */
function loadRoutes(process: ProxyProcess, ingress: IngressState): void {
  const empty = process.workload.routing?.needsEndpoints ? findEmptyService(ingress) : undefined;
  if (empty === undefined) process.log('synced all objects, routing requests');
  else if (!ingress.isStuck) process.log(`error: failed to list endpoints: ${empty} has no subsets`, 'stderr');
  ingress.isStuck = empty !== undefined;
}

/** Writes the status of the objects that the controller serves, where it may be out of date. */
function showAddresses(process: ProxyProcess, ingress: IngressState): void {
  if (ingress.known.onlyRoutes) return;
  const addresses = addressesOf(process, ingress);
  const hasGateways = knowsGateways(ingress);
  const staleOf = takeStale(ingress, JSON.stringify([addresses, hasGateways]));
  writeStatuses(process, ingress, staleOf(resources.ingresses), addresses);
  if (hasGateways) writeGatewayStatuses(process, ingress, staleOf, addresses);
}
