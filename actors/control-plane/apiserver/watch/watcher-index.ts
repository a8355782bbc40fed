/** An index of a resource's watches, so that a change is checked only against watches that may select the object. */

import type { StreamKey } from '../../../../protocol/actor.ts';
import type { CustomKind } from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { nodeNameOf, type Selection } from '../../../../protocol/kubernetes/storage/selection.ts';
import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import { addToSet, removeFrom } from '../../../../protocol/multimap.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { CacheEvent } from './event-ring.ts';

/** An open watch. `from` and `stream` are the client's. */
export interface Watcher extends StreamKey {
  /** `from#stream` */
  readonly id: string;
  /** The resource, as group-resource. */
  readonly resource: string;
  readonly selection: Selection;
  /** The requested version, if it is not the storage version. */
  readonly form: ResourceKind | undefined;
  /** The custom resource of the watch; undefined for a built-in kind. */
  readonly custom: CustomKind | undefined;
  /** The watch gets no events up to this revision. */
  readonly sinceRevision: number;
  /** The client knows every change up to this revision. */
  toldRevision: number;
  readonly wantsBookmarks: boolean;
  /** Set if it accepts batches. Watches with the same key select the same objects. */
  readonly batchKey?: string | undefined;
  endsAtMs: number;
  /** While `fastForward` leaves them out: the time from which its bookmarks count, and the ends that it would have. */
  leftOut?: { readonly markedMs: number; readonly endsMs: readonly number[] } | undefined;
  /** The events that wait for their conversion; undefined if there are none. */
  unconverted?: UnconvertedEvent[] | undefined;
  /** While the fault with this ID lasts, the events after a revision are hidden. */
  frozen?: { readonly id: string; readonly revision: number; readonly hidden: UnconvertedEvent[] } | undefined;
}

/** An event in the stored version. `old` is the object before a change, where the watch selects by converted fields. */
export type UnconvertedEvent = ObjectChanged['body'] & { readonly old?: KubernetesObject };

/** Each watch is in the narrowest group: by its object, its node or its namespace, or else in `others`. */
export interface WatcherIndex {
  readonly byObject: Map<string, Set<Watcher>>;
  readonly byNode: Map<string, Set<Watcher>>;
  readonly byNamespace: Map<string, Set<Watcher>>;
  readonly others: Set<Watcher>;
  /** The watches that accept batches, which are in no other group; undefined while there are none. */
  batch?: WatchBatch | undefined;
}

/** Watches that get changes together, the changes that wait, and the earliest time at which these are sent. */
interface WatchBatch {
  readonly watchers: Set<Watcher>;
  events: CacheEvent[];
  dueMs: number;
}

/** Makes an index without watches. */
export function makeWatcherIndex(): WatcherIndex {
  return { byObject: new Map(), byNode: new Map(), byNamespace: new Map(), others: new Set() };
}

/** Adds a watch. */
export function addWatcher(index: WatcherIndex, watcher: Watcher): void {
  if (watcher.batchKey !== undefined) {
    index.batch ??= { watchers: new Set(), events: [], dueMs: 0 };
    index.batch.watchers.add(watcher);
    return;
  }
  const slot = slotOf(index, watcher.selection);
  if (slot === undefined) {
    index.others.add(watcher);
    return;
  }
  const [map, key] = slot;
  addToSet(map, key, watcher);
}

/** Removes a watch. */
export function removeWatcher(index: WatcherIndex, watcher: Watcher): void {
  if (index.batch?.watchers.delete(watcher)) {
    if (index.batch.watchers.size === 0) index.batch = undefined;
    return;
  }
  const slot = slotOf(index, watcher.selection);
  if (slot === undefined) {
    index.others.delete(watcher);
    return;
  }
  const [map, key] = slot;
  removeFrom(map, key, watcher);
}

function slotOf(index: WatcherIndex, selection: Selection): [Map<string, Set<Watcher>>, string] | undefined {
  const { kind, namespace, name, node } = selection;
  if (name !== '' && !kind.namespaced) return [index.byObject, name];
  if (name !== '' && namespace !== '') return [index.byObject, `${namespace}/${name}`];
  if (node !== '') return [index.byNode, node];
  if (namespace !== '') return [index.byNamespace, namespace];
  return undefined;
}

/** Calls a function once for each watch that a change may concern. The order depends only on the order of opening. */
export function forEachAffectedWatcher(
  index: WatcherIndex,
  object: KubernetesObject,
  old: KubernetesObject | undefined,
  visit: (watcher: Watcher) => void,
): void {
  index.others.forEach(visit);
  if (index.byNamespace.size > 0) index.byNamespace.get(object.metadata.namespace ?? '')?.forEach(visit);
  if (index.byObject.size > 0) index.byObject.get(objectKey(object))?.forEach(visit);
  if (index.byNode.size === 0) return;
  const node = nodeNameOf(object);
  if (node !== '') index.byNode.get(node)?.forEach(visit);
  const oldNode = old === undefined ? node : nodeNameOf(old);
  if (oldNode !== node && oldNode !== '') index.byNode.get(oldNode)?.forEach(visit);
}
