/** The watch cache of one resource: its objects with indexes, and their recent changes. */

import { rbacGroup } from '../../../../protocol/kubernetes/authorization/roles.ts';
import { subjectKeys } from '../../../../protocol/kubernetes/authorization/subjects.ts';
import type { ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { isSelected, nodeNameOf, type Selection } from '../../../../protocol/kubernetes/storage/selection.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import { atVersion, fromStored } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import { removeFrom } from '../../../../protocol/multimap.ts';
import type { KubernetesObject, Node } from '../../../../protocol/objects.ts';
import { addEvent, type CacheEvent, type EventRing, makeEventRing } from './event-ring.ts';
import { makeWatcherIndex, type WatcherIndex } from './watcher-index.ts';

/** A cached object with its version. The entry stays the same while the object changes. */
export interface CachedObject {
  readonly key: string;
  object: KubernetesObject;
  revision: number;
}

type Entries = Map<string, CachedObject>;

/** The cache of one resource. */
export interface WatchCache {
  readonly kind: ResourceKind;
  /** The same, as group-resource. */
  readonly resource: string;
  readonly entries: Entries;
  /** For pods: the entries by node. */
  readonly byNode: Map<string, Entries>;
  /** For pods: the last revision that concerned each node. */
  readonly nodeRevisions: Map<string, number>;
  /** For RBAC's bindings: the entries by subject (`subjectKeys`). */
  readonly bySubject: Map<string, Entries>;
  /** For nodes: the entries by `podCIDR`. Undefined until somebody asks for one. */
  bySubnet?: Map<string, Entries> | undefined;
  ring: EventRing;
  readonly watchers: WatcherIndex;
  /** The sorted entries by namespace (all: the empty name). They are valid until an object is added or removed. */
  readonly sorted: Map<string, readonly CachedObject[]>;
}

/** The part of the server's state that the caches fill. */
interface CachedState {
  /** By group-resource. */
  readonly caches: ReadonlyMap<string, WatchCache>;
  readonly revision: number;
  readonly written: Map<number, { key: string; object: KubernetesObject }>;
}

/** Makes an empty cache. */
export function makeWatchCache(kind: ResourceKind, resource: string, ringCapacity: number): WatchCache {
  return {
    kind,
    resource,
    entries: new Map(),
    byNode: new Map(),
    nodeRevisions: new Map(),
    bySubject: new Map(),
    ring: makeEventRing(ringCapacity, 0),
    watchers: makeWatcherIndex(),
    sorted: new Map(),
  };
}

/** Fills a cache with the objects at a revision. Watches can no longer resume from earlier revisions. */
export function fillCache(cache: WatchCache, objects: Iterable<CachedObject>, revision: number): void {
  cache.entries.clear();
  cache.byNode.clear();
  cache.nodeRevisions.clear();
  cache.bySubject.clear();
  cache.bySubnet?.clear();
  cache.sorted.clear();
  cache.ring = makeEventRing(cache.ring.leastCapacity, revision);
  for (const entry of objects) addEntry(cache, entry);
}

/** Adds or updates an object and returns the change. */
export function putObject(
  cache: WatchCache,
  key: string,
  object: KubernetesObject,
  revision: number,
  atMs: number,
): CacheEvent {
  const entry = cache.entries.get(key);
  const old = entry?.object;
  if (entry === undefined) {
    addEntry(cache, { key, object, revision });
  } else {
    moveToNode(cache, entry, nodeNameOf(entry.object), nodeNameOf(object));
    moveToSubjects(cache, entry, entry.object, object);
    moveToSubnet(cache, entry, entry.object, object);
    entry.object = object;
    entry.revision = revision;
  }
  return recordEvent(cache, { key, revision, deleted: false, object, old, atMs });
}

/** Removes an object and returns the change, or undefined if the object was not cached. */
export function dropObject(cache: WatchCache, key: string, revision: number, atMs: number): CacheEvent | undefined {
  const entry = cache.entries.get(key);
  if (entry === undefined) return undefined;
  const old = entry.object;
  cache.entries.delete(key);
  forgetOrder(cache, old);
  moveToNode(cache, entry, nodeNameOf(old), '');
  moveToSubjects(cache, entry, old, undefined);
  moveToSubnet(cache, entry, old, undefined);
  return recordEvent(cache, { key, revision, deleted: true, object: atVersion(old, revision), old, atMs });
}

function recordEvent({ kind, ring, nodeRevisions }: WatchCache, event: CacheEvent): CacheEvent {
  addEvent(ring, event);
  if (kind.resource !== 'pods') return event;
  // A pod never leaves its node.
  const node = nodeNameOf(event.object);
  if (node !== '') nodeRevisions.set(node, event.revision);
  return event;
}

function addEntry(cache: WatchCache, entry: CachedObject): void {
  const { object, key } = entry;
  cache.entries.set(key, entry);
  forgetOrder(cache, object);
  moveToNode(cache, entry, '', nodeNameOf(object));
  moveToSubjects(cache, entry, undefined, object);
  moveToSubnet(cache, entry, undefined, object);
}

function forgetOrder(cache: WatchCache, { metadata }: KubernetesObject): void {
  if (cache.sorted.size === 0) return;
  cache.sorted.delete('');
  cache.sorted.delete(metadata.namespace ?? '');
}

/** The kinds whose objects are selected by their node (`spec.nodeName`). */
const kindsOnNodes: readonly string[] = ['pods', 'resourceslices'];

function moveToNode(cache: WatchCache, entry: CachedObject, from: string, to: string): void {
  if (from === to || !kindsOnNodes.includes(cache.kind.resource)) return;
  if (from !== '') removeFrom(cache.byNode, from, entry.key);
  if (to !== '') addTo(cache.byNode, to, entry);
}

function moveToSubjects(
  { kind, resource, bySubject }: WatchCache,
  entry: CachedObject,
  old: KubernetesObject | undefined,
  object: KubernetesObject | undefined,
): void {
  if (kind.group !== rbacGroup) return;
  if (old !== undefined) for (const key of subjectKeys(resource, old)) removeFrom(bySubject, key, entry.key);
  if (object !== undefined) for (const key of subjectKeys(resource, object)) addTo(bySubject, key, entry);
}

function moveToSubnet(
  { bySubnet }: WatchCache,
  entry: CachedObject,
  old: Node | undefined,
  node: Node | undefined,
): void {
  if (bySubnet === undefined || old?.spec?.podCIDR === node?.spec?.podCIDR) return;
  if (old?.spec?.podCIDR) removeFrom(bySubnet, old.spec.podCIDR, entry.key);
  if (node?.spec?.podCIDR) addTo(bySubnet, node.spec.podCIDR, entry);
}

/** Returns whether a node in the cache of nodes has this `podCIDR`. */
export function hasSubnet(cache: WatchCache, podCIDR: string): boolean {
  if (cache.bySubnet === undefined) {
    cache.bySubnet = new Map();
    for (const entry of cache.entries.values()) moveToSubnet(cache, entry, undefined, entry.object);
  }
  return cache.bySubnet.has(podCIDR);
}

function addTo(index: Map<string, Entries>, name: string, entry: CachedObject): void {
  const group = index.get(name);
  if (group === undefined) index.set(name, new Map([[entry.key, entry]]));
  else group.set(entry.key, entry);
}

/** Returns the cache of a group-resource. */
export function cacheOf({ caches }: Pick<CachedState, 'caches'>, resource: string): WatchCache {
  const cache = caches.get(resource);
  if (cache === undefined) throw new Error(`no cache of ${resource}`);
  return cache;
}

/** Returns the entry of one object. */
export function findEntry(cache: WatchCache, namespace: string, name: string): CachedObject | undefined {
  return cache.entries.get(storageKey(cache.resource, namespace, name));
}

/** Returns whether a selection names one object or the pods of one node, and these have not changed since a revision. */
export function isUnchangedSince(
  cache: WatchCache,
  { namespace, name, node }: Pick<Selection, 'namespace' | 'name' | 'node'>,
  revision: number,
): boolean {
  const { kind, nodeRevisions } = cache;
  if (node !== '' && kind.resource === 'pods') return (nodeRevisions.get(node) ?? 0) <= revision;
  const entry = name === '' ? undefined : findEntry(cache, namespace, name);
  return entry !== undefined && entry.revision <= revision;
}

/** Returns the selected objects in the order of their keys. It uses the narrowest index. */
export function selectObjects(cache: WatchCache, selection: Selection): KubernetesObject[] {
  const chosen: KubernetesObject[] = [];
  const isWhole = selection.isPlain && selection.node === '' && selection.name === '';
  for (const entry of candidates(cache, selection)) {
    if (isWhole || isSelected(selection, entry.object)) chosen.push(entry.object);
  }
  return chosen;
}

function candidates(cache: WatchCache, { kind, namespace, name, node }: Selection): readonly CachedObject[] {
  if (name !== '' && (namespace !== '' || !kind.namespaced)) {
    const entry = findEntry(cache, namespace, name);
    return entry === undefined ? [] : [entry];
  }
  if (node !== '') return sortByKey([...(cache.byNode.get(node)?.values() ?? [])]);
  const cached = cache.sorted.get(namespace);
  if (cached !== undefined) return cached;
  const all = [...cache.entries.values()];
  const isIn = ({ object }: CachedObject) => object.metadata.namespace === namespace;
  const sorted = sortByKey(namespace === '' ? all : all.filter(isIn));
  cache.sorted.set(namespace, sorted);
  return sorted;
}

function sortByKey(entries: CachedObject[]): readonly CachedObject[] {
  return entries.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
}

/** Returns the object of a key-value pair: the cached object if it has the same version. */
export function objectOfKey(state: CachedState, resource: string, kv: KeyValue): KubernetesObject {
  const entry = cacheOf(state, resource).entries.get(kv.key);
  return entry?.revision === kv.modRevision ? entry.object : fromStored(kv);
}

/** Returns the object that was just written, and keeps it for the event that the watch on etcd is about to deliver. */
export function writtenObject(state: CachedState, resource: string, kv: KeyValue): KubernetesObject {
  if (state.revision >= kv.modRevision) return objectOfKey(state, resource, kv);
  const object = fromStored(kv);
  state.written.set(kv.modRevision, { key: kv.key, object });
  return object;
}
