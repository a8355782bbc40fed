/** The sync of a pod: it gets a claim for each template that it names. */

import { ownField } from '../../../../protocol/copy-object.ts';
import { claimReferredTo } from '../../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import { isControlledBy, keyOf } from '../../../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { targetOf } from '../../../client-go/api-calls.ts';
import { putObject } from '../../../client-go/store.ts';
import { createCall, replaceCall } from '../controller/patches.ts';
import { recordObjectEvent } from '../controller/reconciler.ts';
import { type PartialTable, stagesOf } from '../controller/stages.ts';
import { endSync, failSync, failureOf, finishSync } from '../controller/sync.ts';
import { type ClaimCache, claimIndexers, claimMadeFor, isToReserve, resources } from './cache.ts';
import { newClaim } from './new-claim.ts';
import type { ClaimSelf, MadeClaims, PodStages } from './stages.ts';

const { stage, enter } = stagesOf<ClaimCache, PodStages>();

/** Begins the sync of a pod, or goes on with it after a claim was made. */
export function beginPod(self: ClaimSelf, pod: Pod, made: MadeClaims = {}) {
  const { known } = self.state;
  const { namespace } = pod.metadata;
  const names = { ...made };
  for (const reference of pod.spec.resourceClaims ?? []) {
    const { name, resourceClaimTemplateName } = reference;
    if (resourceClaimTemplateName === undefined || ownField(names, name) !== undefined) continue;
    const referred = claimReferredTo(pod, reference);
    if (referred !== undefined && referred.name === undefined) continue;
    const claim = known.claims.objects.get(keyOf(namespace, referred?.name ?? ''));
    if (claim !== undefined && isControlledBy(claim, pod)) continue;
    // The controller may have ended before it could tell the pod of the claim.
    const existing = claimMadeFor(known, pod, reference);
    if (existing !== undefined) {
      names[name] = existing.metadata.name;
      continue;
    }
    const template = known.templates.objects.get(keyOf(namespace, resourceClaimTemplateName));
    if (template !== undefined) {
      return enter('making', { pod, made: names, reference: name, claim: newClaim(pod, name, template) });
    }
    const problem = `resourceclaimtemplate.resource.k8s.io "${resourceClaimTemplateName}" not found`;
    return fail(self, pod, name, `resource claim template "${resourceClaimTemplateName}": ${problem}`);
  }
  return Object.keys(names).length > 0 ? enter('recording', { pod, made: names }) : reserveClaims(known, pod);
}

function reserveClaims(known: ClaimCache, pod: Pod) {
  const claims = (pod.spec.resourceClaims ?? []).flatMap((reference) => {
    const name = claimReferredTo(pod, reference)?.name ?? '';
    const claim = known.claims.objects.get(keyOf(pod.metadata.namespace, name));
    return claim !== undefined && isToReserve(pod, reference, claim) ? [claim] : [];
  });
  return claims.length === 0 ? finishSync : enter('reserving', { pod, claims });
}

function fail(self: ClaimSelf, pod: Pod, reference: string, problem: string) {
  const message = `PodResourceClaim ${reference}: ${problem}`;
  recordObjectEvent(self, pod, 'Warning', 'FailedResourceClaimCreation', message);
  return failSync(message);
}

/** The stages of the sync of a pod. */
export const podStages: PartialTable<ClaimCache, PodStages> = {
  making: stage({
    next: ['making', 'recording', 'reserving'],
    calls: (_self, { claim }) => [createCall(resources.claims, claim)],
    after(self, { pod, made, reference }, [answer]) {
      if (answer.refusal !== undefined)
        return fail(self, pod, reference, `create ResourceClaim : ${answer.refusal.message}`);
      // The informer may tell of it later.
      putObject(self.state.known.claims, answer.object, claimIndexers);
      return beginPod(self, pod, { ...made, [reference]: answer.object.metadata.name });
    },
  }),

  recording: stage({
    next: ['reserving'],
    calls(_self, { pod, made }) {
      const resourceClaimStatuses = Object.entries(made).map(([name, resourceClaimName]) => ({
        name,
        resourceClaimName,
      }));
      const { apiVersion, kind, metadata } = pod;
      const { namespace, name } = metadata;
      const patch = { apiVersion, kind, metadata: { namespace, name }, status: { resourceClaimStatuses } };
      const options = { patchType: 'apply' as const, fieldManager: 'ResourceClaimController', force: true };
      return [{ type: 'object.patch', body: { ...targetOf(resources.pods, pod, 'status'), ...options, patch } }];
    },
    after: (self, { pod }, answers) => failureOf(answers) ?? reserveClaims(self.state.known, pod),
  }),

  reserving: stage({
    calls: (_self, { pod, claims }) =>
      claims.map((claim) => {
        const consumer = { resource: 'pods', name: pod.metadata.name, uid: pod.metadata.uid ?? '' };
        const reservedFor = [...(claim.status?.reservedFor ?? []), consumer];
        return replaceCall(resources.claims, { ...claim, status: { ...claim.status, reservedFor } }, 'status');
      }),
    after: (_self, _data, answers) => endSync(answers),
  }),
};
