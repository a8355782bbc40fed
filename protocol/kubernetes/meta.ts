/** Functions for the metadata that all API objects have. */

import { copyWith, withFields } from '../copy-object.ts';
import type { KubernetesObject, ObjectMeta, OwnerReference } from '../objects.ts';

/** Returns the key of an object within its resource: `namespace/name`, or `name` for a cluster-scoped object. */
export function objectKey(object: { metadata: { namespace?: string; name: string } }): string {
  return keyOf(object.metadata.namespace, object.metadata.name);
}

/** Returns the key for a namespace and name. */
export function keyOf(namespace: string | undefined, name: string): string {
  if (namespace === undefined || namespace === '') return name;
  // An object that was not validated may have no name.
  const text = `${name}`;
  const place = (text.charCodeAt(text.length - 1) * 37 + text.charCodeAt(text.length - 2)) & (recentKeys.length - 1);
  const recent = recentKeys[place];
  if (recent !== undefined && recent.name === name && recent.namespace === namespace) return recent.key;
  const key = `${namespace}/${name}`;
  recentKeys[place] = { namespace, name, key };
  return key;
}

/** Recent keys by the end of their names. Many actors look up the same few changed objects, and a new text is hashed anew. */
const recentKeys = new Array<{ namespace: string; name: string; key: string } | undefined>(256).fill(undefined);

/** Splits a key. The namespace is empty for a cluster-scoped object. */
export function splitKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf('/');
  return { namespace: slash < 0 ? '' : key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Returns the owner that controls an object, if any. */
export function controllerOf(object: KubernetesObject): OwnerReference | undefined {
  return object.metadata.ownerReferences?.find(isController);
}

function isController(owner: OwnerReference): boolean {
  return owner.controller === true;
}

/** Returns whether an object is controlled by this owner, and not by an earlier one with the same name. */
export function isControlledBy(object: KubernetesObject, owner: KubernetesObject): boolean {
  return controllerOf(object)?.uid === owner.metadata.uid;
}

/** Makes the owner reference of a controller. In a foreground deletion the owner waits for the object. */
export function controllerReference(owner: KubernetesObject): OwnerReference {
  return {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  };
}

/** Returns whether an object is being deleted. */
export function isDeleting(object: KubernetesObject): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** Changes of metadata. Fields given as undefined are removed. */
export type MetaChange = { [Field in keyof ObjectMeta]?: ObjectMeta[Field] | undefined };

/** Copies an object with changed metadata. */
export function withMeta<T extends KubernetesObject>(object: T, change: MetaChange): T {
  const metadata: unknown = withFields(object.metadata, change);
  return copyWith(object, { metadata: metadata as ObjectMeta });
}

/** Adds a finalizer to an object. Returns the same object if it already has it. */
export function withFinalizer<T extends KubernetesObject>(object: T, finalizer: string): T {
  const finalizers = object.metadata.finalizers ?? [];
  return finalizers.includes(finalizer) ? object : withMeta(object, { finalizers: [...finalizers, finalizer] });
}

/** Removes a finalizer from an object. Returns the same object if it does not have it. */
export function withoutFinalizer<T extends KubernetesObject>(object: T, finalizer: string): T {
  const finalizers = object.metadata.finalizers ?? [];
  if (!finalizers.includes(finalizer)) return object;
  const remaining = finalizers.filter((name) => name !== finalizer);
  return withMeta(object, { finalizers: remaining.length > 0 ? remaining : undefined });
}
