/** The objects that were applied or created and not deleted since. The condition `ready: all` is about them. */

import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { ObjectName } from '../value-formats.ts';

/** `release` is that of Helm whose next upgrade deletes the object, unless its chart still has it. */
type AppliedObject = ObjectName & { readonly release?: string };

/** Objects by `resource namespace/name`. */
export type AppliedObjects = Map<string, AppliedObject>;

/** Adds an object. */
export function noteApplied(applied: AppliedObjects, reference: AppliedObject): void {
  applied.set(keyOf(reference), reference);
}

/** Returns whether an object is among them. */
export function isApplied(applied: AppliedObjects, reference: ObjectName): boolean {
  return applied.has(keyOf(reference));
}

/** Returns the objects of a release, except some. */
export function othersOfRelease(applied: AppliedObjects, release: string, some: readonly ObjectName[]): ObjectName[] {
  const keys = new Set(some.map(keyOf));
  return [...applied].flatMap(([key, one]) => (one.release === release && !keys.has(key) ? one : []));
}

/** Removes a deleted object, and with a namespace everything in it. */
export function forgetApplied(applied: AppliedObjects, deletedObject: ObjectName): void {
  applied.delete(keyOf(deletedObject));
  if (deletedObject.kind.kind !== 'Namespace') return;
  for (const [key, { namespace }] of applied) if (namespace === deletedObject.name) applied.delete(key);
}

function keyOf({ kind, namespace, name }: ObjectName): string {
  return `${groupResource(kind)} ${namespace}/${name}`;
}
