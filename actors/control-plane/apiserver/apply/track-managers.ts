/**
 * Field management: records after every write which manager owns which fields. Every apply uses these records.
 *
 * This folder implements server-side apply (kubernetes.io/docs/reference/using-api/server-side-apply) and
 * structured-merge-diff on plain JSON. `changes` compares objects, `merge` and `removal` make the applied object,
 * `update-managers` and `server-side-apply` move ownership, `managers` reads and writes `metadata.managedFields`, and
 * `field-set` has sets of fields in their stored form.
 *
 * **Which writes are tracked.** Kubernetes tracks every write. Here the cluster's own components write nearly all
 * objects, and nobody reads their ownership. They name no field manager, which saves the cost of tracking. An object is
 * tracked from the first write that names a manager, as every external client does (the gateway adds the program of its
 * User-Agent). Fields from before that write belong to `before-first-apply`, as in Kubernetes for objects older than
 * tracking. After that all writes are tracked, and components have the names of their programs. For an untracked
 * object, a write without a manager costs only the check at the start of `trackUpdate`.
 */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { componentName } from '../../../../protocol/kubernetes/apply/component-name.ts';
import {
  type FieldManagers,
  isReset,
  type ManagedFieldsEntry,
  noManagers,
  parseManagers,
  writeManagers,
} from '../../../../protocol/kubernetes/apply/managers.ts';
import { scopeOf, type WriteScope } from '../../../../protocol/kubernetes/apply/scope.ts';
import { managersAfterUpdate, managersBefore } from '../../../../protocol/kubernetes/apply/update-managers.ts';
import { convertObject } from '../../../../protocol/kubernetes/conversion.ts';
import { applyFacts } from '../../../../protocol/kubernetes/custom-resources/apply-facts.ts';
import { ConversionFailure } from '../../../../protocol/kubernetes/custom-resources/conversion-failure.ts';
import { isConvertedByWebhook } from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { WriteOptions } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { allInVersion } from '../custom-resources/versions.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import type { DecisionContext } from '../state.ts';

/** Records the managers of a new object, before admission: nobody owns the fields that admission adds. */
export function trackCreation(
  context: DecisionContext,
  request: InFlightRequest,
  object: KubernetesObject,
): KubernetesObject {
  const manager = managerOf(request);
  if (manager === undefined && object.metadata.managedFields === undefined) return object;
  const managers = parseManagers(object.metadata.managedFields) ?? noManagers;
  const name = manager ?? componentName(request.question.from);
  const shown = toRequestedKind(request, object);
  const time = toRfc3339(context.now());
  const after = unlessUnconverted(() => managersAfterUpdate(scopeFor(request), managers, name, {}, shown, time));
  return withManagers(object, after, undefined);
}

/**
 * Records the managers after an update, before the object is validated. Returns the same object if it is not tracked.
 *
 * `isForgotten`: the client wants to remove all managers, which is no longer visible in the decoded object.
 */
export function trackUpdate(
  context: DecisionContext,
  request: InFlightRequest,
  updated: KubernetesObject,
  existing: KubernetesObject,
  isForgotten: boolean,
): KubernetesObject {
  const manager = managerOf(request);
  const old = existing.metadata.managedFields;
  if (manager === undefined && old === undefined && updated.metadata.managedFields === undefined) return updated;
  if (request.subresource === '' && (isForgotten || isReset(updated.metadata.managedFields))) {
    return withManagers(updated, noManagers, old);
  }
  const scope = scopeFor(request);
  const time = toRfc3339(context.now());
  const oldObject = toRequestedKind(request, existing);
  const newObject = toRequestedKind(request, updated);
  const before = managersBeforeUpdate(request, updated, existing) ?? managersBefore(scope, oldObject, time);
  const name = manager ?? componentName(request.question.from);
  const after = unlessUnconverted(() => managersAfterUpdate(scope, before, name, oldObject, newObject, time));
  return withManagers(updated, after, old);
}

/** Returns no managers where the object cannot be converted to the version of one. The write itself succeeds. */
function unlessUnconverted(managersAfter: () => FieldManagers): FieldManagers {
  try {
    return managersAfter();
  } catch (error) {
    if (error instanceof ConversionFailure) return noManagers;
    throw error;
  }
}

/** Returns a stored object in the version of the request. */
export function toRequestedKind({ form }: InFlightRequest, object: KubernetesObject): KubernetesObject {
  return form === undefined ? object : convertObject(form, object);
}

/**
 * Returns the managers that the client sent, if they are valid and for the object itself, or else the existing ones.
 */
function managersBeforeUpdate(
  { subresource }: InFlightRequest,
  updated: KubernetesObject,
  existing: KubernetesObject,
): FieldManagers | undefined {
  const { managedFields } = updated.metadata;
  // A client that changes what it has read sends them back as they are.
  const isOther = subresource === '' && !deepEqual(managedFields, existing.metadata.managedFields);
  const sent = isOther ? parseManagers(managedFields) : undefined;
  if (sent !== undefined && sent.size > 0) return sent;
  return managersOf(existing);
}

/** Returns the managers of an object, or undefined if there are none. */
export function managersOf(object: KubernetesObject): FieldManagers | undefined {
  const managers = parseManagers(object.metadata.managedFields);
  return managers === undefined || managers.size === 0 ? undefined : managers;
}

/** Sets the managers of an object. `old` is reused if it is the same. */
export function withManagers(
  object: KubernetesObject,
  managers: FieldManagers,
  old: readonly unknown[] | undefined,
): KubernetesObject {
  const written = writeManagers(managers);
  const isSame = written?.length === old?.length && (written ?? []).every((entry, i) => entry === old?.[i]);
  const managedFields = isSame ? (old as unknown[] | undefined) : written;
  return object.metadata.managedFields === managedFields ? object : withMeta(object, { managedFields });
}

/** Returns the field manager that a request names. */
export function managerOf({ question }: InFlightRequest): string | undefined {
  return (question.body as WriteOptions).fieldManager;
}

/** Returns the scope of a request. */
export function scopeFor(request: InFlightRequest): WriteScope {
  const { kind, form, custom, subresource } = request;
  if (custom === undefined) return scopeOf(form ?? kind, subresource);
  const facts = applyFacts(custom, kind);
  if (!isConvertedByWebhook(custom)) return scopeOf(kind, subresource, facts);
  const convert: WriteScope['convert'] = (object, from, to) => {
    const version = to.slice(to.indexOf('/') + 1);
    return from === to ? object : allInVersion(request, custom, version, [object as KubernetesObject])[0];
  };
  return scopeOf(kind, subresource, { ...facts, convert });
}

/**
 * Restores the old times of the managers if nothing else has changed, so that the object need not be written
 * (apiserver's `IgnoreManagedFieldsTimestampsTransformer`).
 */
export function keepTimes(object: KubernetesObject, existing: KubernetesObject): KubernetesObject {
  const newEntries = object.metadata.managedFields;
  const oldEntries = existing.metadata.managedFields;
  if (
    newEntries === oldEntries ||
    newEntries === undefined ||
    oldEntries === undefined ||
    newEntries.length !== oldEntries.length
  )
    return object;
  const unchanged = withMeta(object, { managedFields: oldEntries });
  // In most updates the object differs, which shows much sooner than a difference between the managers.
  if (!deepEqual(unchanged, existing)) return object;
  const isSame = newEntries.every((entry, i) => deepEqual(withoutTime(entry), withoutTime(oldEntries[i])));
  return isSame ? unchanged : object;
}

function withoutTime(entry: unknown): unknown {
  const { time, ...rest } = entry as ManagedFieldsEntry;
  return rest;
}
