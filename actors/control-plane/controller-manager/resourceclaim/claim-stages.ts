/** The sync of a claim: pods that have ended leave it, and without any pod it has no devices. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { controllerOf, keyOf, withoutFinalizer } from '../../../../protocol/kubernetes/meta.ts';
import { deleteCall, replaceCall } from '../controller/patches.ts';
import { type PartialTable, stagesOf } from '../controller/stages.ts';
import { endSync, failureOf, failWith, finishSync, isRefusedAs } from '../controller/sync.ts';
import { type ClaimCache, isDone, type ResourceClaim, resources } from './cache.ts';
import type { ClaimStages } from './stages.ts';

const { stage, enter } = stagesOf<ClaimCache, ClaimStages>();

type Consumer = resourcev1.ResourceClaimConsumerReference;

/** The finalizer of a claim with devices. */
const finalizer = 'resource.kubernetes.io/delete-protection';

const isProtected = ({ metadata }: ResourceClaim) => metadata.finalizers?.includes(finalizer) === true;

/** Begins the sync of a claim. */
export function beginClaim(known: ClaimCache, claim: ResourceClaim) {
  const consumers = (claim.status?.reservedFor ?? []).filter((one) => !isSurelyGone(known, claim, one));
  const unknown = consumers.filter(
    (one) => isPod(one) && !known.pods.objects.has(keyOf(claim.metadata.namespace, one.name)),
  );
  return unknown.length > 0 ? enter('checking', { claim, unknown }) : updateClaim(known, claim, consumers);
}

const isPod = ({ apiGroup = '', resource }: Consumer) => apiGroup === '' && resource === 'pods';

/** Returns whether a pod will not use a claim any more, as far as the cache tells. */
function isSurelyGone({ pods, deleted }: ClaimCache, { metadata }: ResourceClaim, consumer: Consumer): boolean {
  if (!isPod(consumer)) return false;
  const pod = pods.objects.get(keyOf(metadata.namespace, consumer.name));
  return deleted.has(consumer.uid) || (pod !== undefined && (pod.metadata.uid !== consumer.uid || isDone(pod)));
}

/** Removes what a claim no longer needs: pods, devices, the finalizer, and at last the claim itself. */
function updateClaim(known: ClaimCache, claim: ResourceClaim, consumers: readonly Consumer[]) {
  const { allocation, reservedFor = [], ...rest } = claim.status ?? {};
  const isUnused = consumers.length === 0;
  const isDeleted = claim.metadata.deletionTimestamp !== undefined;
  if (consumers.length < reservedFor.length) {
    const kept = allocation !== undefined && !(isUnused && isProtected(claim)) ? { allocation } : {};
    const status = { ...rest, ...kept, ...(isUnused ? {} : { reservedFor: [...consumers] }) };
    return enter('releasing', { claim, status });
  }
  if (isUnused && isDeleted && isProtected(claim)) {
    return allocation === undefined ? enter('unprotecting', { claim }) : enter('releasing', { claim, status: rest });
  }
  return deleteIfUnneeded(known, claim);
}

/** Deletes an unused claim if the pod that it was made for has ended. Otherwise the garbage collector does it later. */
function deleteIfUnneeded({ pods }: ClaimCache, claim: ResourceClaim) {
  const owner = controllerOf(claim);
  if ((claim.status?.reservedFor ?? []).length > 0 || owner?.kind !== 'Pod' || owner.apiVersion !== 'v1')
    return finishSync;
  const pod = pods.objects.get(keyOf(claim.metadata.namespace, owner.name));
  const isNeeded = pod === undefined || (pod.metadata.uid === owner.uid && !isDone(pod));
  return isNeeded ? finishSync : enter('deleting', { claim });
}

/** The stages of the sync of a claim. */
export const claimStages: PartialTable<ClaimCache, ClaimStages> = {
  checking: stage({
    next: ['releasing', 'unprotecting', 'deleting'],
    calls: (_self, { claim, unknown }) =>
      unknown.map(({ name }) => ({
        type: 'object.get' as const,
        body: { resource: resources.pods, namespace: claim.metadata.namespace ?? '', name },
      })),
    after(self, { claim, unknown }, answers) {
      const problem = failureOf(answers, ['NotFound']);
      if (problem !== undefined) return problem;
      const gone = unknown.filter(
        ({ uid }, i) => isRefusedAs(answers[i], 'NotFound') || answers[i]?.object?.metadata.uid !== uid,
      );
      const { known } = self.state;
      const consumers = (claim.status?.reservedFor ?? []).filter(
        (one) => !gone.includes(one) && !isSurelyGone(known, claim, one),
      );
      return updateClaim(known, claim, consumers);
    },
  }),

  releasing: stage({
    next: ['unprotecting', 'deleting'],
    calls: (_self, { claim, status }) => [replaceCall(resources.claims, { ...claim, status }, 'status')],
    after({ state: { known } }, _data, [answer]) {
      if (answer.refusal !== undefined) return failWith([answer.refusal]);
      const claim = answer.object;
      const isFree = claim.status?.allocation === undefined;
      return isFree && isProtected(claim) ? enter('unprotecting', { claim }) : deleteIfUnneeded(known, claim);
    },
  }),

  unprotecting: stage({
    next: ['deleting'],
    calls: (_self, { claim }) => [replaceCall(resources.claims, withoutFinalizer(claim, finalizer))],
    after: ({ state: { known } }, { claim }, answers) =>
      failureOf(answers) ??
      (claim.metadata.deletionTimestamp === undefined ? deleteIfUnneeded(known, claim) : finishSync),
  }),

  deleting: stage({
    calls: (_self, { claim }) => [deleteCall(resources.claims, claim)],
    after: (_self, _data, answers) => endSync(answers, ['NotFound']),
  }),
};
