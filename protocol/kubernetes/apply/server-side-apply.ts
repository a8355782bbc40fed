/** Server-side apply: a manager sends all fields it wants, and owns exactly these (field management's `Apply`). */

import type { KubernetesObject } from '../../objects.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { changesByVersion } from './changes.ts';
import type { ApplyConflicts } from './conflicts.ts';
import {
  difference,
  type FieldSet,
  intersection,
  isSubset,
  noFields,
  recursiveDifference,
  union,
} from './field-set.ts';
import { fieldSetOf } from './fields-of-object.ts';
import { type FieldManager, type FieldManagers, idOf, type ManagedFields } from './managers.ts';
import { mergeApplied } from './merge.ts';
import { reconcileOwnership } from './reconcile-ownership.ts';
import { withNamedFields, withoutItems } from './removal.ts';
import type { WriteScope } from './scope.ts';
import { conflictsOf, withoutChanged, withoutUntracked } from './update-managers.ts';

/** The result of an apply. */
export type ServerSideApplyResult =
  | { readonly object: KubernetesObject; readonly managers: FieldManagers; readonly conflicts?: undefined }
  | { readonly conflicts: ApplyConflicts };

/** The applied configuration and its manager. */
export interface ApplyRequest {
  readonly manager: string;
  readonly config: object;
  /** Takes over fields of other managers. */
  readonly force: boolean;
  /** RFC 3339. */
  readonly time: string;
}

/** Applies a configuration to an object, or returns the conflicts with other managers. */
export function applyTo(
  scope: WriteScope,
  live: object,
  before: FieldManagers,
  application: ApplyRequest,
): ServerSideApplyResult {
  const { manager, config, force, time } = application;
  const { apiVersion, subresource, schema } = scope;
  const applier: FieldManager = { manager, operation: 'Apply', apiVersion, subresource };
  const id = idOf(applier);
  const reconciled = reconcileOwnership(scope, live, before);
  const last = reconciled.get(id);
  const fields = recursiveDifference(fieldSetOf(config, schema), scope.reset);
  const own: ManagedFields = { ...applier, time: last?.time, fields, entry: undefined };
  const managers = new Map(reconciled).set(id, own);
  const merged = mergeApplied(live, config, schema);
  const isWithdrawing = last !== undefined && (last.apiVersion !== apiVersion || !isSubset(last.fields, fields));
  const object = isWithdrawing ? withoutWithdrawn(scope, merged, managers, last) : merged;
  const changes = changesByVersion(scope, live, object);
  const conflicts = force ? new Map<string, FieldSet>() : conflictsOf(managers, changes, id);
  if (conflicts.size > 0) return { conflicts };
  const after = new Map(withoutChanged(managers, changes, id));
  // An apply without changes keeps the old time. A new manager whose apply changes nothing has no time.
  const at = object === live ? last?.time : time;
  const remaining = after.get(id);
  if (remaining !== undefined) {
    const owned = withoutUntracked(remaining.fields);
    const isSame = last !== undefined && isSubset(owned, last.fields) && isSubset(last.fields, owned);
    setOrRemove(after, id, { ...remaining, time: at, fields: isSame ? last.fields : owned });
  }
  return { object: object as KubernetesObject, managers: after };
}

function setOrRemove(managers: Map<string, ManagedFields>, id: string, own: ManagedFields): void {
  if (own.fields.size === 0) managers.delete(id);
  else managers.set(id, own);
}

/**
 * Removes the fields that the manager applied last time and no longer applies, unless another manager has them.
 *
 * A map or list is removed only if no manager has a field in it. All this is done in the version of the last apply.
 */
function withoutWithdrawn(scope: WriteScope, merged: object, managers: FieldManagers, last: ManagedFields): object {
  const { apiVersion } = last;
  const before = scope.convert(merged, scope.apiVersion, apiVersion);
  if (before === undefined || last.fields.size === 0) return merged;
  const schema = schemaAt(scope, apiVersion);
  const withdrawn = withNamedFields(last.fields, schema);
  const owned = restoreManaged(scope, before, withoutItems(before, withdrawn, schema), apiVersion, managers);
  // Fields that the manager did not have are restored too.
  const removed = difference(allFields(before, schema), allFields(owned, schema));
  const after = withoutItems(before, intersection(removed, withdrawn), schema);
  return after === before ? merged : (scope.convert(after, apiVersion, scope.apiVersion) ?? merged);
}

/** Restores removed fields that another manager has, in each version in which there are managers. */
function restoreManaged(
  scope: WriteScope,
  before: object,
  bare: object,
  version: string,
  managers: FieldManagers,
): object {
  const managed = managedByVersion(managers);
  const others = [...managed.keys()].filter((one) => one !== version);
  let restored = bare;
  for (const other of [version, ...others]) {
    const full = scope.convert(before, version, other);
    const reduced = scope.convert(restored, version, other);
    if (full === undefined || reduced === undefined) continue;
    const schema = schemaAt(scope, other);
    const kept = union(allFields(reduced, schema), withNamedFields(managed.get(other) ?? noFields, schema));
    const next = withoutItems(full, difference(allFields(full, schema), kept), schema);
    restored = scope.convert(next, other, version) ?? restored;
  }
  return restored;
}

function managedByVersion(managers: FieldManagers): Map<string, FieldSet> {
  const managed = new Map<string, FieldSet>();
  for (const { apiVersion, fields } of managers.values()) {
    managed.set(apiVersion, union(managed.get(apiVersion) ?? noFields, fields));
  }
  return managed;
}

function schemaAt(scope: WriteScope, version: string): SchemaNode | undefined {
  return version === scope.apiVersion ? scope.schema : scope.schemaIn(version);
}

function allFields(object: object, schema: SchemaNode | undefined): FieldSet {
  return withNamedFields(fieldSetOf(object, schema), schema);
}
