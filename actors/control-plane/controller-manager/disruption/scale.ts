/** The total number of replicas of the controllers of some pods. Percentages in a budget refer to it. */

import { ownField } from '../../../../protocol/copy-object.ts';
import { controllerOf, keyOf } from '../../../../protocol/kubernetes/meta.ts';
import { groupResource, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, OwnerReference, Pod } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import { type CustomKinds, findReferencedKind } from '../controller/custom-kinds.ts';

/** An object with a number of replicas that controls pods directly or through another object. */
export type ScalableOwner = KubernetesObject & { readonly spec: { readonly replicas?: number } };

/** The objects that can control pods. */
export interface Controllers {
  /** The objects of the built-in kinds, whose replicas are in the cache. */
  readonly followed: Readonly<Record<string, Store<ScalableOwner>>>;
  /** The custom kinds, whose replicas must be read from the API server. */
  readonly custom: CustomKinds;
}

/** The numbers of replicas that were read from the API server, by the uid of the owner. */
export type KnownScales = ReadonlyMap<string, number>;

/** The total number of replicas and the pods without a controller, or the reason why the number is unknown. */
export type ExpectedScale =
  { readonly wanted: number; readonly unmanaged: readonly Pod[] } | { readonly failure: string };

/** Returns the controllers whose scale must be read from the API server, each once. */
export function unknownOwners(controllers: Controllers, pods: readonly Pod[]) {
  const owners = new Map<string, { reference: OwnerReference; kind: ResourceKind }>();
  for (const pod of pods) {
    const reference = controllerOf(pod);
    if (reference === undefined || Object.hasOwn(controllers.followed, reference.kind)) continue;
    const kind = findReferencedKind(controllers.custom, reference);
    if (kind?.subresources.includes('scale')) owners.set(reference.uid, { reference, kind });
  }
  return [...owners.values()];
}

/** Adds up the replicas of the controllers of some pods. Each controller counts once. */
export function scaleOf(controllers: Controllers, scales: KnownScales, pods: readonly Pod[]): ExpectedScale {
  const replicas = new Map<string, number>();
  const unmanaged: Pod[] = [];
  for (const pod of pods) {
    const reference = controllerOf(pod);
    if (reference === undefined) {
      unmanaged.push(pod);
      continue;
    }
    const top = findScaledOwner(controllers, pod.metadata.namespace, reference);
    const count = top === undefined ? scales.get(reference.uid) : (top.spec.replicas ?? 1);
    if (count === undefined) return { failure: describeUnknownScale(controllers, pod, reference) };
    replicas.set(top?.metadata.uid ?? reference.uid, count);
  }
  return { wanted: [...replicas.values()].reduce((sum, one) => sum + one, 0), unmanaged };
}

/** Finds the object that sets the number of pods. For a ReplicaSet of a Deployment, that is the Deployment. */
function findScaledOwner(
  controllers: Controllers,
  namespace: string | undefined,
  reference: OwnerReference,
): ScalableOwner | undefined {
  const found = ownField(controllers.followed, reference.kind)?.objects.get(keyOf(namespace, reference.name));
  if (found === undefined || found.metadata.uid !== reference.uid) return undefined;
  const parent = controllerOf(found);
  return parent?.kind === 'Deployment' ? findScaledOwner(controllers, namespace, parent) : found;
}

function describeUnknownScale({ followed, custom }: Controllers, pod: Pod, reference: OwnerReference): string {
  const kind = findReferencedKind(custom, reference);
  if (kind === undefined) return `no matches for kind "${reference.kind}" in version "${reference.apiVersion}"`;
  return Object.hasOwn(followed, reference.kind) || kind.subresources.includes('scale')
    ? `found no controllers for pod "${pod.metadata.name}"`
    : `${groupResource(kind)} does not implement the scale subresource`;
}
