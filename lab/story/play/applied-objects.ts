/** The objects that were applied or created and not deleted since. The condition `ready: all` is about them. */

import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { ObjectName } from '../value-formats.ts';

/** Objects by `resource namespace/name`. */
export type AppliedObjects = Map<string, ObjectName>;

/** Adds an object. */
export function noteApplied(applied: AppliedObjects, reference: ObjectName): void {
  applied.set(keyOf(reference), reference);
}

/** Returns whether an object is among them. */
export function isApplied(applied: AppliedObjects, reference: ObjectName): boolean {
  return applied.has(keyOf(reference));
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
