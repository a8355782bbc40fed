/** The stages of a sync of pods and claims, and the data of each. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import type { ClaimCache, ResourceClaim } from './cache.ts';

export type ClaimSelf = ControllerSelf<ClaimCache>;

/** The claims that a pod has got from templates, by the name of the reference. */
export type MadeClaims = Readonly<Record<string, string>>;

/** The stages of a pod's sync. */
export interface PodStages {
  /** Creates the claim for a reference of a pod. */
  making: { readonly pod: Pod; readonly made: MadeClaims; readonly reference: string; readonly claim: ResourceClaim };
  /** Writes the names of new claims into the status of the pod. */
  recording: { readonly pod: Pod; readonly made: MadeClaims };
  /** Reserves claims for a pod that somebody has put on a node without the scheduler. */
  reserving: { readonly pod: Pod; readonly claims: readonly ResourceClaim[] };
}

/** The stages of a claim's sync. */
export interface ClaimStages {
  /** Reads pods that are not in the cache. They may be new. */
  checking: { readonly claim: ResourceClaim; readonly unknown: readonly resourcev1.ResourceClaimConsumerReference[] };
  /** Removes pods from a claim, and its devices with the last one. */
  releasing: { readonly claim: ResourceClaim; readonly status: resourcev1.ResourceClaimStatus };
  /** Removes the finalizer. */
  unprotecting: { readonly claim: ResourceClaim };
  /** Deletes a claim that was made for a pod which no longer needs it. */
  deleting: { readonly claim: ResourceClaim };
}
