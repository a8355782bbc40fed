/** The informer's copy of a collection, updated by lists and watch events. It never goes back to an older version. */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { versionOf } from '../../../protocol/kubernetes/storage/resource-version.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { ObjectChanged, WatchEventType } from '../../../protocol/messages/api.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

/** The objects by key, and the version of the whole store (0: nothing listed yet). */
export interface LocalStore {
  objects: Map<string, KubernetesObject>;
  version: number;
}

/**
 * Replaces the objects with those of a list and returns the differences. Deleted objects are in their last known state.
 */
export function replaceAll(store: LocalStore, items: readonly KubernetesObject[], version: number): ObjectDelta[] {
  const changes: ObjectDelta[] = [];
  const objects = new Map<string, KubernetesObject>();
  for (const object of items) {
    const key = objectKey(object);
    const old = store.objects.get(key);
    objects.set(key, object);
    if (old === undefined) changes.push({ type: 'ADDED', object });
    else if (old.metadata.uid !== object.metadata.uid) {
      // The object was deleted and created again under the same name while there was no watch.
      changes.push({ type: 'DELETED', object: old, old }, { type: 'ADDED', object });
    } else if (old.metadata.resourceVersion !== object.metadata.resourceVersion)
      changes.push({ type: 'MODIFIED', object, old });
  }
  for (const [key, old] of store.objects) {
    if (!objects.has(key)) changes.push({ type: 'DELETED', object: old, old });
  }
  store.objects = objects;
  store.version = version;
  return changes;
}

/** Applies a watch event and returns the change, or undefined if the event contains nothing new. */
export function applyEvent(store: LocalStore, type: WatchEventType, object: KubernetesObject): ObjectDelta | undefined {
  const version = versionOf(object.metadata.resourceVersion);
  if (version <= store.version && type !== 'DELETED') return undefined;
  if (version > store.version) store.version = version;
  if (type === 'BOOKMARK') return undefined;
  const key = objectKey(object);
  const old = store.objects.get(key);
  if (type === 'DELETED') {
    if (old === undefined || version < versionOf(old.metadata.resourceVersion)) return undefined;
    store.objects.delete(key);
    return { type, object, old };
  }
  store.objects.set(key, object);
  return old === undefined ? { type: 'ADDED', object } : { type: 'MODIFIED', object, old };
}

/** Applies a batch of updates, and returns one change for each object. */
export function applyBatch(store: LocalStore, batch: ObjectChanged['body']): ObjectDelta[] {
  const changes: ObjectDelta[] = [];
  for (const object of lastVersionsIn(batch)) {
    const change = applyEvent(store, 'MODIFIED', object);
    if (change !== undefined) changes.push(change);
  }
  return changes;
}

/** Returns the last version of each object, in the order of these versions. All receivers of a batch share the result. */
const lastVersionsIn = memoizeByObject(({ earlier = [], object }: ObjectChanged['body']) => {
  const all = [...earlier, object];
  const last = new Map(all.map((one) => [objectKey(one), one]));
  return all.filter((one) => last.get(objectKey(one)) === one);
});
