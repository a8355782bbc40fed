/** The decision whether an object is deleted, by the state of its owners (`attemptToDeleteItem`). */

import type { KubernetesObject, OwnerReference } from '../../../../protocol/objects.ts';
import { foregroundFinalizer, hasFinalizer, orphanFinalizer, ownersOf } from './graph.ts';

/** The state of an owner: it exists, it is gone, or it waits for its dependents to be deleted. */
export type OwnerState = 'solid' | 'absent' | 'waiting';

/** The decision on an object. */
export type CollectionDecision =
  | { readonly do: 'keep' }
  /** Another owner still exists, so only the references to the other owners are removed. */
  | { readonly do: 'detach'; readonly owners: readonly string[] }
  | { readonly do: 'delete'; readonly policy: 'Orphan' | 'Background' | 'Foreground'; readonly unblocks: boolean };

/**
 * Decides what to do with an object. `states` are those of its owners, in their order. `dependents` says whether the
 * object has dependents, and whether one of them is itself being deleted in the foreground.
 */
export function decideCollection(
  object: KubernetesObject,
  states: readonly OwnerState[],
  dependents: { readonly hasAny: boolean; readonly isOneWaiting: boolean },
): CollectionDecision {
  const ownersIn = (state: OwnerState): OwnerReference[] => ownersOf(object).filter((_, i) => states[i] === state);
  const solid = ownersIn('solid');
  const absent = ownersIn('absent');
  const waiting = ownersIn('waiting');
  if (solid.length > 0) {
    const lost = [...absent, ...waiting].map(({ uid }) => uid);
    return lost.length === 0 ? { do: 'keep' } : { do: 'detach', owners: lost };
  }
  // The owner waits for this object, so it must also wait for its own dependents, unless they form a circle.
  if (waiting.length > 0 && dependents.hasAny) {
    return { do: 'delete', policy: 'Foreground', unblocks: dependents.isOneWaiting };
  }
  return { do: 'delete', policy: policyOf(object), unblocks: false };
}

/** Returns the policy that an earlier deletion asked for, by the object's finalizers. */
function policyOf(object: KubernetesObject): 'Orphan' | 'Background' | 'Foreground' {
  if (hasFinalizer(object, orphanFinalizer)) return 'Orphan';
  return hasFinalizer(object, foregroundFinalizer) ? 'Foreground' : 'Background';
}
