/** Server-side apply to one object: returns the merged object with its field managers, or the refusal. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { isJsonObject } from '../../../../protocol/json-object.ts';
import { conflictStatus, withoutConflicts } from '../../../../protocol/kubernetes/apply/conflicts.ts';
import {
  fieldsLastApplied,
  kubectlManager,
  withLastApplied,
} from '../../../../protocol/kubernetes/apply/last-applied.ts';
import { type FieldManagers, noManagers } from '../../../../protocol/kubernetes/apply/managers.ts';
import type { WriteScope } from '../../../../protocol/kubernetes/apply/scope.ts';
import {
  type ApplyRequest,
  applyTo,
  type ServerSideApplyResult,
} from '../../../../protocol/kubernetes/apply/server-side-apply.ts';
import { managersBefore } from '../../../../protocol/kubernetes/apply/update-managers.ts';
import type { ObjectPatch } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, ObjectMeta, Status } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import { isRefusal } from '../request/refusal.ts';
import type { DecisionContext } from '../state.ts';
import { managersOf, withManagers } from './track-managers.ts';

/** The object to apply to if it does not exist yet. */
const noObject = {} as KubernetesObject;
const noMetadata = {} as ObjectMeta;

/**
 * Applies the valid configuration of a request to an object, or creates the object, and records its field managers.
 *
 * The result is only merged: it is not decoded yet and has no defaults.
 */
export function applyConfiguration(
  context: DecisionContext,
  request: InFlightRequest,
  scope: WriteScope,
  existing: KubernetesObject | undefined,
): KubernetesObject | Status {
  const { patch, fieldManager = '', force = false } = request.question.body as ObjectPatch['body'];
  const config = patch as KubernetesObject;
  const time = toRfc3339(context.now());
  const live = existing ?? noObject;
  const managers =
    existing === undefined ? noManagers : (managersOf(existing) ?? managersBefore(scope, existing, time));
  const result = applyForManager(scope, live, managers, { manager: fieldManager, config, force, time });
  if (isRefusal(result)) return result;
  const object = isJsonObject(result.object.metadata)
    ? result.object
    : copyWith(result.object, { metadata: noMetadata });
  const annotated = fieldManager === kubectlManager ? withLastApplied(object, config) : object;
  return withManagers(annotated, result.managers, existing?.metadata.managedFields);
}

/** Refuses an apply with conflicts. kubectl may change the fields that it applied earlier on the client side. */
function applyForManager(
  scope: WriteScope,
  live: KubernetesObject,
  managers: FieldManagers,
  application: ApplyRequest,
): Extract<ServerSideApplyResult, { conflicts?: undefined }> | Status {
  const result = applyTo(scope, live, managers, application);
  if (result.conflicts === undefined) return result;
  const lastAppliedFields = application.manager === kubectlManager ? fieldsLastApplied(scope, live) : undefined;
  const conflicts =
    lastAppliedFields === undefined ? result.conflicts : withoutConflicts(result.conflicts, lastAppliedFields);
  if (conflicts.size > 0) return conflictStatus(conflicts);
  return applyForManager(scope, live, managers, { ...application, force: true });
}
