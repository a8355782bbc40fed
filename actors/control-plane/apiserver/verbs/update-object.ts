/** The stages of an update, whichever verb makes it: field managers, validation, admission, quotas and the reply. */

import { isReset } from '../../../../protocol/kubernetes/apply/managers.ts';
import {
  certificateRequestResource,
  type CertificateSigningRequest as SigningRequest,
  withConditionTimes,
} from '../../../../protocol/kubernetes/kinds/certificates/certificate-signing-request.ts';
import { withPhaseTime } from '../../../../protocol/kubernetes/kinds/core/persistent-volume.ts';
import {
  type ResourceSlice,
  resourceSliceResource,
  withTaintTimes,
} from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { AdditionalWrites } from '../../../../protocol/kubernetes/storage/additional-writes.ts';
import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject, ObjectMeta, PersistentVolume, Service, Status } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { changeByAdmission, dynamicRefusal } from '../admission/dynamic/admit-objects.ts';
import { chargeQuotas, hasQuotas, isQuotaKey, recordQuotas } from '../admission/quota.ts';
import { allocationWrites, releaseAllocations } from '../allocation/allocation-keys.ts';
import { allocateService, avoidHeldValues, nothingTaken } from '../allocation/service-allocation.ts';
import { keepTimes, trackUpdate } from '../apply/track-managers.ts';
import { writeRefusal } from '../authorization/write-guards.ts';
import { toRequestedVersion } from '../custom-resources/versions.ts';
import { admissionRefusal, admitUpdate } from '../request/admit.ts';
import type {
  AfterPause,
  FirstStep,
  GuaranteedUpdate,
  UndecidedChange,
  UpdateDecision,
  UpdateVerdict,
  WriteResult,
} from '../request/guaranteed-update.ts';
import { type InFlightRequest, replyWith } from '../request/in-flight-request.ts';
import { isLargeWrite } from '../request/large-write.ts';
import { withoutRepeatedOwners } from '../request/owner-references.ts';
import { isRefusal } from '../request/refusal.ts';
import type { AnyStep, Stage } from '../request/stages.ts';
import { prepareUpdate } from '../request/validate.ts';
import { combineWrites } from '../request/write.ts';
import type { DecisionContext } from '../state.ts';
import { endsDeletion } from './deletion.ts';

/** What an update keeps between its stages: the addresses and ports that other Services hold, by their keys. */
export interface ObjectUpdate {
  readonly avoid: ReadonlySet<string>;
}

/** The data of an update that has not begun yet. */
export const newUpdate: ObjectUpdate = { avoid: nothingTaken };

/** The parts that all updates have in common, whichever verb makes them. */
export const storingParts = {
  /** Replies with the object. If the update removed it, replies with the object as the update would have stored it. */
  finish: (_context: DecisionContext, request: InFlightRequest, _own: ObjectUpdate, { verdict, object }: WriteResult) =>
    replyWith(request, 200, verdict.do === 'remove' ? (verdict.prepared ?? object) : object),

  /** Tries again after a quota has changed, or after another Service has got the address or port. */
  retryBlocked<Own extends ObjectUpdate>(
    context: DecisionContext,
    _request: InFlightRequest,
    own: Own,
    verdict: UpdateVerdict,
    found: readonly KeyValue[],
  ): Own | Status {
    recordQuotas(context.state, found);
    if (verdict.do !== 'put') return own;
    const held = found.filter(({ key }) => !isQuotaKey(key));
    const avoid = avoidHeldValues({ avoid: own.avoid, picked: verdict.picked ?? [] }, verdict.object as Service, held);
    return isRefusal(avoid) ? avoid : { ...own, avoid };
  },
};

/** Returns the stage that decides on a large object, after other requests have had their turn. */
export function decidingStage<Own extends ObjectUpdate, Pause extends string, Exit extends AnyStep>(
  update: GuaranteedUpdate<Own, Pause, Exit>,
): Stage<AfterPause<Own>, 'pause', 'reading' | 'committing', FirstStep<Own, never>> {
  return {
    for: 'pause',
    next: ['reading', 'committing'],
    after(context, request, data) {
      const existing = toRequestedVersion(request, data.undecided.existing);
      const decision = decideTrackedUpdate(context, request, data, data.undecided.object, existing);
      return update.decide(context, request, data, decision);
    },
  };
}

/**
 * Records the field managers after the update, and decides on the update.
 *
 * `sentMetadata` is the metadata as the client sent it, which shows whether all managers are to be removed.
 */
export function decideUpdate(
  context: DecisionContext,
  request: InFlightRequest,
  own: ObjectUpdate,
  updated: KubernetesObject,
  existing: KubernetesObject,
  sentMetadata: Partial<ObjectMeta> = updated.metadata,
): UpdateDecision | UndecidedChange {
  const tracked = trackUpdate(context, request, updated, existing, isReset(sentMetadata?.managedFields));
  return decideOrPause(context, request, own, tracked, existing);
}

/** Decides on an update, unless the object is so large that other requests come first. */
export function decideOrPause(
  context: DecisionContext,
  request: InFlightRequest,
  own: ObjectUpdate,
  tracked: KubernetesObject,
  existing: KubernetesObject,
): UpdateDecision | UndecidedChange {
  return isLargeWrite(request, tracked)
    ? { do: 'decide', at: 'deciding', object: tracked }
    : decideTrackedUpdate(context, request, own, tracked, existing);
}

/**
 * Prepares an update and decides on it. If it removes the last finalizer of a deleted object, the object is removed.
 */
export function decideTrackedUpdate(
  context: DecisionContext,
  request: InFlightRequest,
  { avoid }: ObjectUpdate,
  given: KubernetesObject,
  existing: KubernetesObject,
): UpdateDecision {
  // The Scale of an object is admitted by itself.
  const isScale = request.verb === 'replace-scale' || request.verb === 'patch-scale';
  const object = request.subresource === '' ? admitUpdate(context.state, given, existing) : given;
  const objects = { operation: 'UPDATE', object, oldObject: existing } as const;
  const changed = isScale ? given : changeByAdmission(context, request, objects);
  if (isRefusal(changed)) return { do: 'refuse', status: changed };
  const updated = withoutRepeatedOwners(request, changed, ' after mutating admission happens');
  const isService = request.resource === 'services' && request.subresource === '';
  const forbidden = writeRefusal(context.state, request, updated, existing);
  if (forbidden !== undefined) return { do: 'refuse', status: forbidden };
  let picked: readonly string[] | undefined;
  const complete = (prepared: KubernetesObject) => {
    if (!isService) return withTimes(context, request, prepared, existing);
    const allocated = allocateService(context, prepared as Service, avoid);
    if (isRefusal(allocated)) return allocated;
    picked = allocated.picked;
    return allocated.service;
  };
  const validated = prepareUpdate(request, updated, existing, complete);
  if (isRefusal(validated)) return { do: 'refuse', status: validated };
  const prepared = keepTimes(validated, existing);
  const isEnd = endsDeletion(prepared, existing);
  const refusal =
    (isEnd ? undefined : admissionRefusal(context.state, request, prepared, existing)) ??
    (isScale ? undefined : dynamicRefusal(context, request, { ...objects, object: prepared }));
  if (refusal !== undefined) return { do: 'refuse', status: refusal };
  // The controller of load balancers removes its finalizer by way of the status.
  if (isEnd)
    return request.resource === 'services'
      ? { do: 'remove', prepared, with: releaseAllocations(existing as Service) }
      : { do: 'remove', prepared };
  const charged = canUseMoreQuota(request) ? chargeMore(context, request, prepared, existing) : undefined;
  if (charged !== undefined && isRefusal(charged)) return { do: 'refuse', status: charged };
  if (!isService)
    return charged === undefined ? { do: 'put', object: prepared } : { do: 'put', object: prepared, with: charged };
  const claims = allocationWrites(context.state, prepared as Service, existing as Service);
  if (isRefusal(claims)) return { do: 'refuse', status: claims };
  return { do: 'put', object: prepared, with: combineWrites(claims, charged) ?? claims, picked };
}

/** Returns whether an update can increase an object's use of its namespace's quotas. */
function canUseMoreQuota({ resource, subresource }: InFlightRequest): boolean {
  if (subresource === 'resize') return true;
  return subresource === '' && (resource === 'services' || resource === 'persistentvolumeclaims');
}

function chargeMore(
  context: DecisionContext,
  { resource }: InFlightRequest,
  prepared: KubernetesObject,
  existing: KubernetesObject,
): AdditionalWrites | Status | undefined {
  const { state } = context;
  const { deletionTimestamp, namespace = '' } = existing.metadata;
  if (deletionTimestamp !== undefined || !hasQuotas(state, namespace)) return undefined;
  return chargeQuotas(state, context.now(), resource, prepared, existing);
}

function withTimes(
  context: DecisionContext,
  { resource, subresource }: InFlightRequest,
  object: KubernetesObject,
  existing: KubernetesObject,
): KubernetesObject {
  if (resource === certificateRequestResource)
    return withConditionTimes(object as SigningRequest, existing as SigningRequest, context.now());
  if (resource === resourceSliceResource) return withTaintTimes(object as ResourceSlice, toRfc3339(context.now()));
  if (resource !== 'persistentvolumes' || subresource !== 'status') return object;
  return withPhaseTime(object as PersistentVolume, existing as PersistentVolume, context.now());
}
