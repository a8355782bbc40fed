/** Conditions in the status of objects. */

import type { KubernetesObject } from '../objects.ts';

/** The fields of a condition that are used here. */
interface Condition {
  readonly type: string;
  readonly status: string;
}

/** Returns the condition of a type. */
export function conditionOf<C extends { readonly type?: unknown }>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** Returns the status of a condition: `True`, `False` or `Unknown`; undefined if the object has no such condition. */
export function conditionStatus(object: KubernetesObject, type: string): string | undefined {
  const { status } = object as KubernetesObject & { status?: { conditions?: readonly Condition[] } };
  return conditionOf(status?.conditions, type)?.status;
}

/** Returns whether an object has a condition with the status True: `DisruptionTarget`, `ReplicaFailure`. */
export function hasCondition(object: KubernetesObject, type: string): boolean {
  return conditionStatus(object, type) === 'True';
}

/** Returns whether a pod or node has the condition Ready. */
export function isReady(object: KubernetesObject): boolean {
  return hasCondition(object, 'Ready');
}
