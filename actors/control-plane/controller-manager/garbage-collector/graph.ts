/**
 * The ownership graph: every object by its uid, and the dependents of each owner (the garbage collector's
 * `GraphBuilder`).
 */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import { findKind, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { addToSet, removeFrom } from '../../../../protocol/multimap.ts';
import type { KubernetesObject, OwnerReference } from '../../../../protocol/objects.ts';

/** An object in the graph. */
export interface GraphNode {
  readonly uid: string;
  readonly resource: string;
  object: KubernetesObject;
}

/** All objects and their dependents. Owners that were never seen also have dependents. */
export interface OwnerGraph {
  readonly items: Map<string, GraphNode>;
  /** The uids of dependents by the uid of their owner. */
  readonly dependents: Map<string, Set<string>>;
  /** The kinds of the served custom resources, by the names of their definitions. */
  readonly custom: Map<string, ResourceKind>;
  /** The cluster-scoped kinds among them, even if they are no longer served, by kind and group. */
  readonly clusterWide: Set<string>;
  /**
   * The owners that are known to be gone (`ownerKey`), so that they need not be read again. Only the latest are kept.
   */
  readonly absent: Set<string>;
  /** Whether all caches are synced. Before that, an owner that was not seen may still appear. */
  isWhole: boolean;
  /** Whether ResourceClaims are in the graph. */
  watchesClaims?: boolean;
}

/** The most absent owners that are kept, as in `NewReferenceCache(500)`. */
const absentMax = 500;

/** The finalizers that say what a deletion does with the dependents. */
export const foregroundFinalizer = 'foregroundDeletion';
export const orphanFinalizer = 'orphan';

/** Makes an empty graph. */
export function makeGraph(): OwnerGraph {
  return {
    items: new Map(),
    dependents: new Map(),
    custom: new Map(),
    clusterWide: new Set(),
    absent: new Set(),
    isWhole: false,
  };
}

/** Returns the owner references of an object. */
export function ownersOf({ metadata }: KubernetesObject): readonly OwnerReference[] {
  return metadata.ownerReferences ?? noOwners;
}

/** The owners of an object that has none or was never seen. */
export const noOwners: readonly OwnerReference[] = Object.freeze([]);

/** Adds or updates an object in the graph. */
export function addGraphNode(graph: OwnerGraph, resource: string, object: KubernetesObject): GraphNode {
  const uid = object.metadata.uid ?? '';
  const existing = graph.items.get(uid);
  const before = existing === undefined ? noOwners : ownersOf(existing.object);
  const now = ownersOf(object);
  // Most changes keep the owners, and then both versions of the object share the same list.
  if (before !== now) {
    for (const owner of before)
      if (!now.some((other) => other.uid === owner.uid)) removeFrom(graph.dependents, owner.uid, uid);
    for (const owner of now) addToSet(graph.dependents, owner.uid, uid);
  }
  if (existing === undefined) {
    const item = { uid, resource, object };
    graph.items.set(uid, item);
    return item;
  }
  existing.object = object;
  return existing;
}

/** Removes an object from the graph. Its dependents still refer to it as an owner that is gone. */
export function removeGraphNode(graph: OwnerGraph, uid: string): GraphNode | undefined {
  const item = graph.items.get(uid);
  if (item === undefined) return undefined;
  graph.items.delete(uid);
  for (const owner of ownersOf(item.object)) removeFrom(graph.dependents, owner.uid, uid);
  return item;
}

/** Returns the key of an owner. It includes the namespace, since an owner counts only in its own namespace. */
export function ownerKey(graph: OwnerGraph, owner: OwnerReference, dependent: KubernetesObject): string {
  const { apiVersion, kind, name, uid } = owner;
  const isNamespaced = findKind(apiVersion, kind)?.namespaced !== false && !graph.clusterWide.has(kindKey(owner));
  return [apiVersion, kind, isNamespaced ? dependent.metadata.namespace : '', name, uid].join('\n');
}

/** Returns the key of a custom kind, which is the same for all its versions. */
export function kindKey({ apiVersion, kind }: Pick<OwnerReference, 'apiVersion' | 'kind'>): string {
  return `${kind}.${apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')))}`;
}

/** Records that an owner is gone for good. */
export function recordAbsentOwner({ absent }: OwnerGraph, key: string): void {
  absent.delete(key);
  absent.add(key);
  for (const oldest of absent) {
    if (absent.size <= absentMax) return;
    absent.delete(oldest);
  }
}

/** Returns the dependents of an owner, in the order in which they were first seen. */
export function dependentsOf({ items, dependents }: OwnerGraph, owner: string): GraphNode[] {
  return [...(dependents.get(owner) ?? [])].flatMap((uid) => items.get(uid) ?? []);
}

/** Returns whether an object waits for its dependents to be deleted first. */
export function isDeletingDependents(object: KubernetesObject): boolean {
  return isDeleting(object) && hasFinalizer(object, foregroundFinalizer);
}

/** Returns whether an object waits for its dependents to be orphaned. */
export function isOrphaning(object: KubernetesObject): boolean {
  return isDeleting(object) && hasFinalizer(object, orphanFinalizer);
}

/** Returns whether an object has a finalizer. */
export function hasFinalizer({ metadata }: KubernetesObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true;
}

/** Returns the dependents that block the foreground deletion of an owner. */
export function blockersOf(graph: OwnerGraph, owner: string): GraphNode[] {
  return dependentsOf(graph, owner).filter(({ object }) =>
    ownersOf(object).some(({ uid, blockOwnerDeletion }) => uid === owner && blockOwnerDeletion === true),
  );
}
