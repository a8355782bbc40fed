/** What the controller of ResourceClaims knows: the pods that use claims, the claims, and their templates. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import {
  claimNamesOfPod,
  claimReferredTo,
  type PodClaim,
} from '../../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import { controllerOf, isControlledBy, isDeleting, keyOf } from '../../../../protocol/kubernetes/meta.ts';
import type { Pod, StoredObject } from '../../../../protocol/objects.ts';
import { byIndex, type Indexers, makeStore, type Store } from '../../../client-go/store.ts';
import type { ResourceClaim } from '../../scheduler/devices/requested-devices.ts';
import { isEnded } from '../pods/pod-state.ts';

export type { ResourceClaim };
export type ResourceClaimTemplate = StoredObject<resourcev1.ResourceClaimTemplate>;

/** Pods, claims and templates. */
export interface ClaimCache {
  readonly pods: Store<Pod>;
  readonly claims: Store<ResourceClaim>;
  readonly templates: Store<ResourceClaimTemplate>;
  /** The uids of the last pods that were deleted. */
  readonly deleted: Set<string>;
}

export const resources = {
  pods: 'pods',
  claims: 'resourceclaims.resource.k8s.io',
  templates: 'resourceclaimtemplates.resource.k8s.io',
} as const;

/** The annotation of a claim that was made from a template: the name by which its pod refers to it. */
export const claimOfPod = 'resource.kubernetes.io/pod-claim-name';

/** The most deleted pods that are remembered (`maxUIDCacheEntries`). */
const maxDeleted = 500;

export function makeClaimCache(): ClaimCache {
  return { pods: makeStore(), claims: makeStore(), templates: makeStore(), deleted: new Set() };
}

/** The indexes of pods: by the keys of their claims and templates. */
export const podIndexers: Indexers<Pod> = {
  claim: (pod) => [...new Set(claimNamesOfPod(pod))].map((name) => keyOf(pod.metadata.namespace, name)),
  template: ({ metadata, spec }) => {
    const names = (spec.resourceClaims ?? []).flatMap((one) => one.resourceClaimTemplateName ?? []);
    return [...new Set(names)].map((name) => keyOf(metadata.namespace, name));
  },
};

/** The index of claims: by the uid of the pod that owns them. */
export const claimIndexers: Indexers<ResourceClaim> = {
  owner: (claim) => {
    const owner = controllerOf(claim);
    return owner?.apiVersion === 'v1' && owner.kind === 'Pod' ? [owner.uid] : [];
  },
};

/** Remembers a deleted pod, so that nobody has to ask for it. */
export function rememberDeleted({ deleted }: ClaimCache, { metadata }: Pod): void {
  deleted.add(metadata.uid ?? '');
  for (const uid of deleted) if (deleted.size > maxDeleted) deleted.delete(uid);
}

/** Returns whether a pod will not run, or not any more. */
export function isDone(pod: Pod): boolean {
  return isEnded(pod) || (isDeleting(pod) && !pod.spec.nodeName);
}

/** Returns whether there is something to do for a pod: a claim to make, or one to reserve. */
export function needsWork({ claims }: ClaimCache, pod: Pod): boolean {
  if (isDeleting(pod)) return false;
  const { namespace } = pod.metadata;
  return (pod.spec.resourceClaims ?? []).some((reference) => {
    const referred = claimReferredTo(pod, reference);
    if (referred === undefined) return true;
    if (referred.name === undefined) return false;
    const claim = claims.objects.get(keyOf(namespace, referred.name));
    if (claim === undefined) return reference.resourceClaimTemplateName !== undefined;
    return isToReserve(pod, reference, claim);
  });
}

/** Returns whether a pod is on a node with a claim that has devices, and is not reserved for it yet. */
export function isToReserve(pod: Pod, reference: PodClaim, claim: ResourceClaim): boolean {
  const isOwn = reference.resourceClaimName !== undefined || isControlledBy(claim, pod);
  const { allocation, reservedFor = [] } = claim.status ?? {};
  const isReserved = reservedFor.some(({ uid }) => uid === pod.metadata.uid);
  return isOwn && Boolean(pod.spec.nodeName) && allocation !== undefined && !isReserved;
}

/** Returns the claim that was made for a reference of a pod, even if the pod does not say so yet. */
export function claimMadeFor({ claims }: ClaimCache, pod: Pod, reference: PodClaim): ResourceClaim | undefined {
  const own = byIndex(claims, 'owner', pod.metadata.uid ?? '').values();
  return [...own].find(({ metadata }) => metadata.annotations?.[claimOfPod] === reference.name);
}
