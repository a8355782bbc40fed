/** The watch on etcd: a single watch over all keys feeds every cache, so that all caches are at one revision. */

import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { declaresMachine } from '../../../../protocol/kubernetes/declared-machine.ts';
import { apiServiceResource } from '../../../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import { resourceOfKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import { fromStored } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import type { NodeDeclared } from '../../../../protocol/messages/cloud.ts';
import type {
  KeyChanged,
  KeyEvent,
  KeyValue,
  KeyWatch,
  KvRange,
  KvRanged,
} from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { cloudSubject, clusterOf } from '../../../../protocol/subjects.ts';
import { addressPrefix, portPrefix } from '../allocation/allocation-keys.ts';
import { queueApiServices } from '../api-availability.ts';
import { affectsComponents, updateRestrictedUsers } from '../authorization/component-rights.ts';
import { affectsEndpoints, reconcileEndpoints, serverLeasePrefix } from '../bootstrap/endpoint-reconciler.ts';
import { cacheFor, handleDefinitionChange, handleDefinitionList } from '../custom-resources/watch-definitions.ts';
import { resumeWaiting } from '../request/run-request.ts';
import type { ApiServerSelf, ApiServerState, InitialList } from '../state.ts';
import { callEtcd, currentMember } from '../storage/etcd-client.ts';
import { batchEvent } from './batches.ts';
import { delayChange, takeDueChanges } from './delayed-changes.ts';
import { dispatchEvent } from './dispatch.ts';
import { endAllWatches } from './serve-watch.ts';
import { type CachedObject, dropObject, fillCache, putObject } from './watch-cache.ts';

/** The note on the requests that fill the caches, and on the watch on etcd. */
export const cacheNote = 'follow';

/**
 * The range of all keys in etcd.
 *
 * Every revision changes some key, so a watch over all keys reports every revision, and one number says how far the
 * caches are.
 */
const firstKey = '\u0001';
const allKeys = '\0';
const keysPerPage = 10_000;

/** Starts to read all keys. */
export function startInitialList(self: ApiServerSelf): void {
  self.state.listing = { revision: 0, pages: [] };
  requestPage(self, firstKey);
}

function requestPage(self: ApiServerSelf, key: string): void {
  const revision = self.state.listing?.revision ?? 0;
  const body: KvRange['body'] = { key, rangeEnd: allKeys, limit: keysPerPage, ...(revision > 0 && { revision }) };
  callEtcd(self, { type: 'kv.range', body }, cacheNote);
}

/** Handles a page. Requests the next one, or fills the caches with all pages and ends every open watch. */
export function handlePage(self: ApiServerSelf, event: KvRanged): void {
  const { state } = self;
  const { kvs, more, revision } = event.body;
  const { listing } = state;
  if (listing === undefined) return;
  listing.revision ||= revision;
  listing.pages.push(kvs);
  const last = kvs.at(-1)?.key;
  if (more && last !== undefined) {
    requestPage(self, `${last}\u0000`);
    return;
  }
  state.listing = undefined;
  fillCaches(self, listing);
}

function fillCaches(self: ApiServerSelf, { pages, revision }: InitialList): void {
  const { state } = self;
  const entries = new Map<string, CachedObject[]>();
  state.allocated.clear();
  state.masters.clear();
  state.written.clear();
  for (const kvs of pages) {
    for (const kv of kvs) {
      const resource = resourceOfKey(kv.key);
      if (resource === undefined) recordOtherKey(state, 'put', kv);
      else if (!entries.get(resource)?.push(entryOf(kv))) entries.set(resource, [entryOf(kv)]);
    }
  }
  endAllWatches(self, 'relisted');
  state.revision = revision;
  for (const resource of entries.keys()) cacheFor(state, resource);
  for (const [resource, cache] of state.caches) fillCache(cache, entries.get(resource) ?? [], revision);
  handleDefinitionList(self);
  updateRestrictedUsers(self);
  for (const { object } of entries.get(apiServiceResource) ?? []) queueApiServices(self, apiServiceResource, object);
  for (const { object } of entries.get('nodes') ?? []) reportDeclaredNode(self, object);
  resumeWaiting(self);
}

function entryOf(kv: KeyValue): CachedObject {
  return { key: kv.key, object: fromStored(kv), revision: kv.modRevision };
}

/** Records a key that is not an API object: an address or port of a Service, or the registration of an API server. */
function recordOtherKey(
  { allocated, masters }: ApiServerState,
  type: KeyEvent['type'],
  { key, value }: KeyValue,
): void {
  if (key.startsWith(addressPrefix) || key.startsWith(portPrefix)) {
    if (type === 'put') allocated.set(key, String(value));
    else allocated.delete(key);
  } else if (key.startsWith(serverLeasePrefix)) {
    if (type === 'put') masters.add(key.slice(serverLeasePrefix.length));
    else masters.delete(key.slice(serverLeasePrefix.length));
  }
}

/** Opens the watch on etcd from the last known revision. */
export function openKeyWatch(self: ApiServerSelf): void {
  const { state } = self;
  const body = { key: firstKey, rangeEnd: allKeys, startRevision: state.revision + 1 };
  state.late.waiting = [];
  // Messages of an earlier watch must not arrive any more.
  if (state.keyStream !== 0) self.closeStream(state.keyStream);
  state.keyStream = self.openStream<KeyWatch>(currentMember(state), 'key.watch', body, cacheNote);
}

/** Handles one revision from etcd: applies it, or delays it if the caches lag. */
export function handleRevision(self: ApiServerSelf, { body }: { body: KeyChanged['body'] }): void {
  if (!delayChange(self, body)) applyRevision(self, body);
}

/** Applies the delayed changes that are due. */
export function applyDelayedChanges(self: ApiServerSelf): void {
  for (const body of takeDueChanges(self)) applyRevision(self, body);
}

/** Applies one revision: first to the caches, then to the watches, then to the requests that waited for it. */
function applyRevision(self: ApiServerSelf, { revision, events }: KeyChanged['body']): void {
  const { state } = self;
  if (revision <= state.revision) return;
  state.revision = revision;
  let concernsEndpoints = false;
  for (const change of events) {
    const { key } = change.kv;
    const resource = resourceOfKey(key);
    if (resource !== undefined) applyObjectChange(self, resource, change, revision);
    else recordOtherKey(state, change.type, change.kv);
    if (affectsEndpoints(key)) concernsEndpoints = true;
  }
  if (concernsEndpoints) reconcileEndpoints(self);
  state.written.delete(revision);
  resumeWaiting(self);
}

function applyObjectChange(self: ApiServerSelf, resource: string, { type, kv }: KeyEvent, revision: number): void {
  const { state } = self;
  const cache = cacheFor(state, resource);
  const change =
    type === 'put'
      ? putObject(cache, kv.key, objectOf(state, kv), revision, self.monotonic())
      : dropObject(cache, kv.key, revision, self.monotonic());
  if (change === undefined) return;
  dispatchEvent(self, cache.watchers, change);
  batchEvent(self, cache, change);
  queueApiServices(self, resource, change.object);
  if (affectsComponents(state, cache, change)) updateRestrictedUsers(self);
  if (resource === crdResource) handleDefinitionChange(self, change);
  if (resource === 'nodes' && !change.deleted) reportDeclaredNode(self, change.object, change.old);
}

const heard = { retries: 8, isUnheard: true } as const;

/** Tells the cloud of a Node that wants a machine from it. The cloud watches Nodes itself once there is one. */
function reportDeclaredNode(self: ApiServerSelf, node: KubernetesObject, old?: KubernetesObject): void {
  if (!declaresMachine(node) || (old !== undefined && declaresMachine(old))) return;
  const body = { node: node.metadata.name };
  self.request<NodeDeclared>(cloudSubject(clusterOf(self.address)), 'node.declared', body, heard);
}

function objectOf(state: ApiServerState, kv: KeyValue) {
  const written = state.written.get(kv.modRevision);
  return written?.key === kv.key ? written.object : fromStored(kv);
}
