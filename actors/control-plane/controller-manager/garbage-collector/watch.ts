/** The choice of the objects that the garbage collector checks after a change (`processGraphChanges`). */

import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import { apiVersionOf } from '../../../../protocol/kubernetes/resources.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject, OwnerReference, Pod } from '../../../../protocol/objects.ts';
import { add, type WorkQueue } from '../../../client-go/work-queue.ts';
import { type ControllerSelf, recordControllerEvent } from '../controller/reconciler.ts';
import { handleDefinition, watchClaimsOf } from './custom-kinds.ts';
import {
  addGraphNode,
  dependentsOf,
  type GraphNode,
  isDeletingDependents,
  isOrphaning,
  kindKey,
  noOwners,
  type OwnerGraph,
  ownerKey,
  ownersOf,
  recordAbsentOwner,
  removeGraphNode,
} from './graph.ts';

/** The prefix of queue keys for objects whose dependents are to be orphaned. Other keys are objects to check. */
export const orphanPrefix = 'orphan:';

type GarbageCollectorSelf = ControllerSelf<OwnerGraph>;

/** Updates the graph with a change, and queues the objects that it concerns. */
export function handleChange(self: GarbageCollectorSelf, resource: string, change: ObjectDelta): void {
  if (resource === crdResource) handleKindChange(self, change);
  if (change.type === 'DELETED') removeFromGraph(self, change.object.metadata.uid ?? '');
  else handleObject(self, resource, change.object, change.old);
}

/** Removes the objects of a kind that is no longer served, and checks those whose owners are of a new one. */
function handleKindChange(self: GarbageCollectorSelf, change: ObjectDelta): void {
  const { custom, isWhole, items } = self.state.known;
  const { name } = change.object.metadata;
  const wasServed = custom.has(name);
  for (const uid of handleDefinition(self, change)) removeFromGraph(self, uid);
  const kind = custom.get(name);
  if (wasServed || kind === undefined || !isWhole) return;
  const key = kindKey({ apiVersion: apiVersionOf(kind), kind: kind.kind });
  for (const item of items.values()) {
    const references = ownersOf(item.object).filter((owner) => kindKey(owner) === key);
    if (references.length > 0) checkOwners(self, item, references);
  }
}

/**
 * Removes an object, and queues its dependents, which have lost an owner, and its owners, which may have waited for it.
 */
export function removeFromGraph({ state: { known, queue } }: GarbageCollectorSelf, uid: string): void {
  const item = removeGraphNode(known, uid);
  const dependents = dependentsOf(known, uid);
  if (item !== undefined && dependents.length > 0) {
    const { apiVersion, kind, metadata } = item.object;
    recordAbsentOwner(known, ownerKey(known, { apiVersion, kind, name: metadata.name, uid }, item.object));
  }
  for (const dependent of dependents) add(queue, dependent.uid);
  for (const owner of item === undefined ? [] : ownersOf(item.object)) queueIfWaiting(known, owner.uid, queue);
}

function handleObject(
  self: GarbageCollectorSelf,
  resource: string,
  object: KubernetesObject,
  old: KubernetesObject | undefined,
): void {
  const { known, queue } = self.state;
  const item = addGraphNode(known, resource, object);
  const { uid } = item;
  if (resource === 'pods' && old === undefined) watchClaimsOf(self, object as Pod);
  if (isOrphaning(object) && !(old !== undefined && isOrphaning(old))) add(queue, orphanPrefix + uid);
  if (isDeletingDependents(object) && !(old !== undefined && isDeletingDependents(old))) {
    // Its dependents are deleted now. Without any, the object itself can be deleted.
    add(queue, uid);
    for (const dependent of dependentsOf(known, uid)) add(queue, dependent.uid);
  }
  if (old === undefined && known.isWhole) checkDependents(self, uid);
  const before = old === undefined ? noOwners : ownersOf(old);
  const now = ownersOf(object);
  if (before === now) return;
  for (const owner of before) {
    const same = now.find((other) => other.uid === owner.uid);
    if (same === undefined || same.blockOwnerDeletion !== owner.blockOwnerDeletion) {
      queueIfWaiting(known, owner.uid, queue);
    }
  }
  const added = now.filter((owner) => !before.some((other) => other.uid === owner.uid));
  if (known.isWhole) checkOwners(self, item, added);
}

/** Checks the objects that were seen before their owner. It may not be the one that they name. */
function checkDependents(self: GarbageCollectorSelf, uid: string): void {
  for (const dependent of dependentsOf(self.state.known, uid)) {
    const references = ownersOf(dependent.object).filter((owner) => owner.uid === uid);
    checkOwners(self, dependent, references);
  }
}

/**
 * Queues an object if one of its owners may be gone, waits for its dependents, or is not the one that the reference
 * names. The API server then tells whether such an owner exists.
 */
function checkOwners(
  self: GarbageCollectorSelf,
  { uid, object }: GraphNode,
  references: readonly OwnerReference[],
): void {
  const { known, queue } = self.state;
  for (const reference of references) {
    const owner = known.items.get(reference.uid)?.object;
    const isStray = owner !== undefined && isInOtherNamespace(owner, object);
    if (isStray) recordWrongNamespace(self, object, reference);
    if (isStray || owner === undefined || isDeletingDependents(owner) || !isNamedBy(owner, reference)) add(queue, uid);
  }
}

/** Checks the owners of all objects, once all caches are synced. */
export function processInitialObjects(self: GarbageCollectorSelf): void {
  const { known } = self.state;
  known.isWhole = true;
  for (const item of known.items.values()) checkOwners(self, item, ownersOf(item.object));
}

function queueIfWaiting({ items }: OwnerGraph, uid: string, queue: WorkQueue): void {
  const owner = items.get(uid);
  if (owner !== undefined && isDeletingDependents(owner.object)) add(queue, uid);
}

/** Returns whether a reference has the owner's version, kind and name. */
function isNamedBy(owner: KubernetesObject, { apiVersion, kind, name }: OwnerReference): boolean {
  return owner.metadata.name === name && owner.kind === kind && owner.apiVersion === apiVersion;
}

/** Returns whether an owner is in another namespace than an object. A cluster-scoped owner can own any object. */
function isInOtherNamespace(owner: KubernetesObject, object: KubernetesObject): boolean {
  const { namespace } = owner.metadata;
  return namespace !== undefined && namespace !== object.metadata.namespace;
}

/** Records an event that an object's owner is in another namespace (`reportInvalidNamespaceOwnerRef`). */
function recordWrongNamespace<Cache>(
  self: ControllerSelf<Cache>,
  { apiVersion, kind, metadata }: KubernetesObject,
  owner: OwnerReference,
): void {
  const { name, namespace = '', uid = '' } = metadata;
  const reference = `[${owner.apiVersion}/${owner.kind}, namespace: ${namespace}, name: ${owner.name}, uid: ${owner.uid}]`;
  recordControllerEvent(self, {
    regarding: { apiVersion, kind, name, uid, ...(namespace !== '' && { namespace }) },
    type: 'Warning',
    reason: 'OwnerRefInvalidNamespace',
    message: `ownerRef ${reference} does not exist in namespace "${namespace}"`,
  });
}
