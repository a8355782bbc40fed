/**
 * The corrections of a StatefulSet's pods: the labels of their identity, and the owners of their claims. With these, the
 * garbage collector deletes the claims that should not be kept.
 *
 * https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#persistentvolumeclaim-retention
 */

import { controllerReference, withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type {
  KubernetesObject,
  OwnerReference,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
} from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import { patchCall, replaceCall } from '../controller/patches.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import type { ApiCall } from '../controller/sync.ts';
import { claimKeysOf, identityLabels, ordinalOf } from './identity.ts';
import type { OrdinalPods } from './ordinal-pods.ts';
import type { StatefulSetPlan } from './plan.ts';
import { recordConflict, recordPodEvent } from './record-events.ts';

/** The group-resource of PersistentVolumeClaims. */
export const claimResource = 'persistentvolumeclaims';

type ClaimsSelf = ControllerSelf<{ readonly claims: Store<PersistentVolumeClaim> }>;

/** Returns the calls that correct the pods, and records events about them. */
export function correctPods(
  self: ClaimsSelf,
  set: StatefulSet,
  plan: StatefulSetPlan,
  members: OrdinalPods,
): ApiCall[] {
  const calls: ApiCall[] = [];
  for (const { pod } of [...plan.create, ...plan.pending]) calls.push(...ownerCalls(self, set, pod, 'new'));
  const condemned = new Set(members.condemned);
  for (const pod of plan.settled) {
    const isCondemned = condemned.has(pod);
    const own = [
      ...ownerCalls(self, set, pod, isCondemned ? 'condemned' : 'replica'),
      ...(isCondemned ? [] : labelCalls(set, pod)),
    ];
    if (own.length > 0 && !isCondemned) recordPodEvent(self, set, 'Update', pod, undefined);
    calls.push(...own);
  }
  return calls;
}

function labelCalls(set: StatefulSet, pod: Pod): ApiCall[] {
  const labels = identityLabels(pod.metadata.name, ordinalOf(set, pod) ?? 0);
  const isSame = Object.entries(labels).every(([name, value]) => pod.metadata.labels?.[name] === value);
  return isSame ? [] : [patchCall('pods', pod, { metadata: { labels } })];
}

function ownerCalls(self: ClaimsSelf, set: StatefulSet, pod: Pod, role: 'new' | 'replica' | 'condemned'): ApiCall[] {
  const { objects } = self.state.known.claims;
  return claimKeysOf(set, ordinalOf(set, pod) ?? 0).flatMap((key) => {
    const stored = objects.get(key);
    const ownerReferences = stored && ownersOf(set, stored, pod, role === 'condemned');
    if (stored === undefined || !(role === 'new' || ownerReferences)) return [];
    if (hasOtherController(set, stored, pod)) recordConflict(self, set, stored);
    return ownerReferences ? [replaceCall(claimResource, withMeta(stored, { ownerReferences }))] : [];
  });
}

/**
 * Returns the new owners of the claim of a pod, or undefined if they stay the same (`isClaimOwnerUpToDate`). With a
 * policy, either the pod or the set controls the claim. A claim of an earlier pod or set is left alone.
 */
function ownersOf(
  set: StatefulSet,
  claim: PersistentVolumeClaim,
  pod: Pod,
  isCondemned: boolean,
): OwnerReference[] | undefined {
  const owners = claim.metadata.ownerReferences ?? [];
  if (isOfPredecessor(claim, set) || isOfPredecessor(claim, pod)) return undefined;
  const isOwn = (owner: OwnerReference) => owner.uid === set.metadata.uid || owner.uid === pod.metadata.uid;
  const own = owners.filter(isOwn);
  const others = owners.filter((owner) => !isOwn(owner));
  if (hasOtherController(set, claim, pod)) return own.length > 0 ? others : undefined;
  const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  const owner = whenScaled === 'Delete' && isCondemned ? pod : whenDeleted === 'Delete' ? set : undefined;
  const isCurrent =
    own.length === (owner === undefined ? 0 : 1) &&
    own.every(({ uid, controller }) => uid === owner?.metadata.uid && controller === true);
  if (isCurrent) return undefined;
  return owner === undefined ? others : [...others, controllerReference(owner)];
}

/**
 * Returns whether something else controls the claim, so that the policy cannot (`hasUnexpectedController`). That may be
 * an earlier set or pod of the same name.
 */
function hasOtherController(set: StatefulSet, claim: PersistentVolumeClaim, pod: Pod): boolean {
  const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  if (whenDeleted !== 'Delete' && whenScaled !== 'Delete') return false;
  if (isOfPredecessor(claim, set) || isOfPredecessor(claim, pod)) return true;
  const isOwn = ({ uid }: OwnerReference) => uid === set.metadata.uid || uid === pod.metadata.uid;
  return claim.metadata.ownerReferences?.some((owner) => owner.controller === true && !isOwn(owner)) === true;
}

/** Returns whether a claim belongs to an earlier object of the same name, and will be deleted with it. */
export function isOfPredecessor(claim: PersistentVolumeClaim, { kind, metadata }: KubernetesObject): boolean {
  const owner = claim.metadata.ownerReferences?.find((one) => one.kind === kind && one.name === metadata.name);
  return owner !== undefined && owner.uid !== metadata.uid;
}
