/** The apply verb: creates the object if it does not exist, and otherwise merges the configuration into it. */

import {
  configRefusal,
  conversionRefusal,
  duplicatesRefusal,
  optionsRefusal,
} from '../../../../protocol/kubernetes/apply/apply-refusals.ts';
import { conversionOf } from '../../../../protocol/kubernetes/conversion.ts';
import { decodeCustom } from '../../../../protocol/kubernetes/custom-resources/coerce.ts';
import { decodeObject } from '../../../../protocol/kubernetes/decoding/decode.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { failure, staleVersion } from '../../../../protocol/kubernetes/status.ts';
import type { ObjectPatch } from '../../../../protocol/messages/api.ts';
import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { applyConfiguration } from '../apply/apply-patch.ts';
import { scopeFor, toRequestedKind } from '../apply/track-managers.ts';
import { creationRefusal } from '../authorization/write-guards.ts';
import { toRequestedVersion } from '../custom-resources/versions.ts';
import {
  type AfterPause,
  GuaranteedUpdate,
  type UndecidedChange,
  type UpdateDecision,
  type UpdateStages,
} from '../request/guaranteed-update.ts';
import { inRequestPlace } from '../request/identity.ts';
import { bodyOf, type InFlightRequest, type RequestEnd, refuseWith, replyWith } from '../request/in-flight-request.ts';
import { isLargeWrite } from '../request/large-write.ts';
import { isRefusal } from '../request/refusal.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import { strategyFor } from '../request/validate.ts';
import type { DecisionContext } from '../state.ts';
import { objectOfKey } from '../watch/watch-cache.ts';
import {
  askToCreate,
  type CreationStages,
  createObject,
  creationStages,
  existingIn,
  type FirstCreationStep,
  firstCreationStages,
  handleCreation,
} from './create.ts';
import { decideOrPause, decidingStage, newUpdate, type ObjectUpdate, storingParts } from './update-object.ts';

/** The data of each stage of an apply. If there is no object, the stages of a creation follow. */
interface ApplyStages extends UpdateStages<ObjectUpdate>, CreationStages {
  begun: undefined;
  merging: AfterPause<ObjectUpdate>;
  decoding: AfterPause<ObjectUpdate>;
  deciding: AfterPause<ObjectUpdate>;
}

/** The stages that follow a pause, in their order. Each handles a large object in part. */
type Pause = 'merging' | 'decoding' | 'deciding';

const update = new GuaranteedUpdate<ObjectUpdate, Pause, FirstCreationStep>(
  { ...storingParts, change, changeMissing },
  'merging',
  'decoding',
  'deciding',
  ...firstCreationStages,
);

const stage = stagesOf<ApplyStages>();

/** The stages of `object.patch` with the patch type `apply`. */
export const applyStages: StageTable<ApplyStages> = {
  begun: stage({
    for: 'seat',
    next: ['reading', 'merging', 'decoding', 'deciding', 'committing'],
    after(context, request) {
      const refusal = optionsRefusal(bodyOf<ObjectPatch>(request));
      return refusal === undefined ? update.begin(context, request, newUpdate) : refuseWith(refusal);
    },
  }),
  reading: update.reading,

  /** Merges the configuration into a large object. */
  merging: stage({
    for: 'pause',
    next: ['reading', 'decoding', 'deciding', 'committing'],
    after(context, request, data) {
      const existing = toRequestedVersion(request, data.undecided.existing);
      return update.decide(context, request, data, merge(context, request, data, existing));
    },
  }),

  /** Decodes a large merged object. */
  decoding: stage({
    for: 'pause',
    next: ['reading', 'deciding', 'committing'],
    after(context, request, data) {
      const existing = toRequestedVersion(request, data.undecided.existing);
      const decoded = decodeMerged(request, data.undecided.object, toRequestedKind(request, existing));
      return update.decide(context, request, data, decideDecoded(context, request, data, decoded, existing));
    },
  }),
  deciding: decidingStage(update),
  committing: update.committing,

  ...creationStages,
  /** Ends a dry run. If another client has created the object meanwhile, the configuration is applied to it. */
  trying: stage({
    for: 'range',
    next: ['merging', 'decoding', 'deciding', 'committing'],
    ask: (_context, _request, { key }) => ({ key }),
    after: (context, request, { object }, { kvs: [rival] }) =>
      rival === undefined ? replyWith(request, 201, object) : applyToRival(context, request, rival),
  }),
  /** Writes the new object, or applies to that of another client. */
  creating: stage({
    for: 'txn',
    next: ['queuing', 'trying', 'creating', 'merging', 'decoding', 'deciding', 'committing'],
    ask: askToCreate,
    after(context, request, data, reply) {
      const rival = existingIn(reply);
      return rival === undefined
        ? handleCreation(context, request, data, reply)
        : applyToRival(context, request, rival);
    },
  }),
};

function applyToRival(context: DecisionContext, request: InFlightRequest, rival: KeyValue) {
  return update.changeCurrent(context, request, newUpdate, objectOfKey(context.state, request.resource, rival));
}

function change(
  context: DecisionContext,
  request: InFlightRequest,
  own: ObjectUpdate,
  existing: KubernetesObject,
): UpdateDecision | UndecidedChange<Pause> {
  const { patch } = bodyOf<ObjectPatch>(request);
  const refusal = configRefusal(scopeFor(request), patch);
  if (refusal !== undefined) return { do: 'refuse', status: refusal };
  return isLargeWrite(request, patch as KubernetesObject)
    ? { do: 'decide', at: 'merging', object: existing }
    : merge(context, request, own, existing);
}

function merge(
  context: DecisionContext,
  request: InFlightRequest,
  own: ObjectUpdate,
  existing: KubernetesObject,
): UpdateDecision | UndecidedChange<'decoding' | 'deciding'> {
  const converted = toRequestedKind(request, existing);
  const merged = applyConfiguration(context, request, scopeFor(request), converted);
  if (isRefusal(merged)) return { do: 'refuse', status: merged };
  return isLargeWrite(request, merged)
    ? { do: 'decide', at: 'decoding', object: merged }
    : decideDecoded(context, request, own, decodeMerged(request, merged, converted), existing);
}

function decideDecoded(
  context: DecisionContext,
  request: InFlightRequest,
  own: ObjectUpdate,
  applied: KubernetesObject | Status,
  existing: KubernetesObject,
): UpdateDecision | UndecidedChange {
  if (isRefusal(applied)) return { do: 'refuse', status: applied };
  const refusal = versionConflict(request, applied, existing);
  return refusal === undefined
    ? decideOrPause(context, request, own, applied, existing)
    : { do: 'refuse', status: refusal };
}

function changeMissing(context: DecisionContext, request: InFlightRequest): FirstCreationStep | RequestEnd {
  // A write to a subresource never creates the object.
  if (request.subresource !== '') return refuseWith(failure.notFound(request.resource, request.name));
  const scope = scopeFor(request);
  const merged =
    configRefusal(scope, bodyOf<ObjectPatch>(request).patch) ?? applyConfiguration(context, request, scope, undefined);
  const applied = isRefusal(merged) ? merged : decodeMerged(request, merged, undefined);
  if (isRefusal(applied)) return refuseWith(applied);
  const { uid } = applied.metadata;
  if (uid) {
    const problem = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    return refuseWith(failure.conflict(request.resource, request.name, problem));
  }
  const forbidden = creationRefusal(context.state, request);
  if (forbidden !== undefined) return refuseWith(forbidden);
  // For an object that does not exist, a version means nothing.
  const { resourceVersion } = applied.metadata;
  return createObject(
    context,
    request,
    resourceVersion === undefined ? applied : withMeta(applied, { resourceVersion: undefined }),
  );
}

/** Decodes the merged object. Returns it with its defaults, after a check of name and namespace. */
function decodeMerged(
  request: InFlightRequest,
  merged: KubernetesObject,
  converted: KubernetesObject | undefined,
): KubernetesObject | Status {
  const { form } = request;
  const { patch, fieldValidation, duplicateFields = [], duplicateLines } = bodyOf<ObjectPatch>(request);
  const { custom } = request;
  const decoded = custom === undefined ? decodeObject(merged, converted) : decodeCustom(custom, merged, converted);
  const { object, typeError } = decoded;
  if (typeError !== undefined) return conversionRefusal(patch as KubernetesObject, typeError);
  if (duplicateFields.length > 0 && fieldValidation !== 'Ignore') {
    const refusal = duplicatesRefusal(duplicateFields, duplicateLines);
    if (fieldValidation !== 'Warn') return refusal;
    request.warnings = [refusal.message ?? ''];
  }
  const checked = inRequestPlace(request, form === undefined ? object : conversionOf(form).toStorage(object));
  return isRefusal(checked) || request.subresource !== '' ? checked : strategyFor(request).applyDefaults(checked);
}

/** Returns the refusal of a change that was made to another version than the current one. */
function versionConflict(
  { resource, name }: InFlightRequest,
  { metadata }: KubernetesObject,
  existing: KubernetesObject,
): Status | undefined {
  const { resourceVersion = '' } = metadata;
  if (resourceVersion === '' || resourceVersion === '0') return undefined;
  return resourceVersion === existing.metadata.resourceVersion
    ? undefined
    : failure.conflict(resource, name, staleVersion);
}
