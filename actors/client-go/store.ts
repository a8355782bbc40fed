/** A cache of API objects with named indexes, as plain data. An informer's changes keep it up to date. */

import { serviceKeyOf } from '../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../protocol/messages/informer.ts';
import type { EndpointSlice, KubernetesObject } from '../../protocol/objects.ts';

/** Returns the index values of an object. It must be pure, so that it returns the same values for an old object. */
export type Indexer<T extends KubernetesObject> = (object: T) => readonly string[];

/** Objects by key (`namespace/name`, or `name`), and by the values of each index. */
export interface Store<T extends KubernetesObject = KubernetesObject> {
  readonly objects: Map<string, T>;
  /** For each index name and value: the objects with that value, by key. */
  readonly indexes: Map<string, Index<T>>;
}

/** The index functions by name: constants of the caller's module, passed with every change and never stored. */
export type Indexers<T extends KubernetesObject> = Readonly<Record<string, Indexer<T>>>;

/** Makes an empty store. */
export function makeStore<T extends KubernetesObject>(): Store<T> {
  return { objects: new Map(), indexes: new Map() };
}

/** Applies the changes from an informer. The cost depends only on the number of changes. */
export function applyChanges<T extends KubernetesObject>(
  store: Store<T>,
  changes: readonly ObjectDelta[],
  indexers: Indexers<T> = {},
): void {
  for (const change of changes) applyChange(store, change, indexers);
}

/** Applies one change. */
export function applyChange<T extends KubernetesObject>(
  store: Store<T>,
  change: ObjectDelta,
  indexers: Indexers<T> = {},
): void {
  if (change.type === 'DELETED') removeObject(store, objectKey(change.object), indexers);
  else putObject(store, change.object as T, indexers);
}

/** Adds an object, or replaces an earlier version of it. */
export function putObject<T extends KubernetesObject>(store: Store<T>, object: T, indexers: Indexers<T> = {}): void {
  const key = objectKey(object);
  const old = store.objects.get(key);
  store.objects.set(key, object);
  for (const name in indexers) {
    const indexer = indexers[name] as Indexer<T>;
    const index = indexNamed(store, name);
    const values = indexer(object);
    if (old !== undefined) {
      for (const value of indexer(old)) if (!values.includes(value)) removeFromIndex(index, value, key);
    }
    for (const value of values) addToIndex(index, value, key, object);
  }
}

/** Removes an object by key and returns it, or undefined if there is none. */
export function removeObject<T extends KubernetesObject>(
  store: Store<T>,
  key: string,
  indexers: Indexers<T> = {},
): T | undefined {
  const old = store.objects.get(key);
  if (old === undefined) return undefined;
  store.objects.delete(key);
  for (const name in indexers) {
    const index = indexNamed(store, name);
    for (const value of (indexers[name] as Indexer<T>)(old)) removeFromIndex(index, value, key);
  }
  return old;
}

const noObjects: ReadonlyMap<string, never> = new Map<string, never>();

/** Returns the objects with a value in an index, by key. */
export function byIndex<T extends KubernetesObject>(
  store: Store<T>,
  index: string,
  value: string,
): ReadonlyMap<string, T> {
  return store.indexes.get(index)?.get(value) ?? noObjects;
}

/** An index: for each value, the objects with that value by key. */
type Index<T> = Map<string, Map<string, T>>;

function indexNamed<T extends KubernetesObject>({ indexes }: Store<T>, name: string): Index<T> {
  return indexes.getOrInsertComputed(name, () => new Map());
}

function addToIndex<T>(index: Index<T>, value: string, key: string, object: T): void {
  const objects = index.get(value);
  if (objects === undefined) index.set(value, new Map([[key, object]]));
  else objects.set(key, object);
}

function removeFromIndex<T>(index: Index<T>, value: string, key: string): void {
  const objects = index.get(value);
  if (objects?.delete(key) && objects.size === 0) index.delete(value);
}

/** Indexes objects by namespace. */
export const byNamespace: Indexer<KubernetesObject> = (object) => [object.metadata.namespace ?? ''];

/** Indexes objects by the uid of their controller. Orphans have the empty string. */
export const byController: Indexer<KubernetesObject> = (object) => [
  object.metadata.ownerReferences?.find((owner) => owner.controller === true)?.uid ?? '',
];

/** Indexes EndpointSlices by the key of their Service. */
export const byService: Indexer<EndpointSlice> = (slice) => [serviceKeyOf(slice) ?? ''];
