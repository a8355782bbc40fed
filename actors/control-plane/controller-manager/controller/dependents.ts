/** The relations between owners and the objects that they may control, looked up in the caches of a controller. */

import { controllerOf, keyOf } from '../../../../protocol/kubernetes/meta.ts';
import {
  isEverything,
  matchesLabels,
  type Selector,
} from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { byIndex, type Indexers, type Store } from '../../../client-go/store.ts';

/**
 * Indexes objects by the uid of their controller (`owner`), and those without a controller by namespace (`orphans`).
 */
export const dependentIndexers: Indexers<KubernetesObject> = {
  owner: (object) => {
    const controller = controllerOf(object);
    return controller === undefined ? [] : [controller.uid];
  },
  orphans: (object) => (controllerOf(object) === undefined ? [object.metadata.namespace ?? ''] : []),
};

/** Returns the objects that an owner may control: its own, and those in its namespace without a controller. */
export function candidatesOf<T extends KubernetesObject>(dependents: Store<T>, { metadata }: KubernetesObject): T[] {
  const owned = byIndex(dependents, 'owner', metadata.uid ?? '');
  const orphans = byIndex(dependents, 'orphans', metadata.namespace ?? '');
  // V8 copies a single map much faster.
  return orphans.size === 0 ? [...owned.values()] : [...owned.values(), ...orphans.values()];
}

/**
 * Finds the owner of this kind that controls an object, but not a later owner of the same name (`resolveControllerRef`).
 */
export function findOwner<Owner extends KubernetesObject>(
  owners: Store<Owner>,
  kind: string,
  object: KubernetesObject,
): Owner | undefined {
  const reference = controllerOf(object);
  if (reference?.kind !== kind) return undefined;
  const owner = owners.objects.get(keyOf(object.metadata.namespace, reference.name));
  return owner?.metadata.uid === reference.uid ? owner : undefined;
}

/**
 * Returns the keys of the owners that may adopt an object: those in its namespace whose selector matches it. An empty
 * selector matches nothing.
 */
export function adoptersOf(
  owners: Store,
  selectors: ReadonlyMap<string, Selector>,
  { metadata }: KubernetesObject,
): string[] {
  return [...byIndex(owners, 'namespace', metadata.namespace ?? '').keys()].filter((key) => {
    const selector = selectors.get(key);
    return selector !== undefined && !isEverything(selector) && matchesLabels(selector, metadata.labels);
  });
}
