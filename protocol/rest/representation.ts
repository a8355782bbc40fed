/** Conversion of responses and watch events to the representation that a client requests. */

import { formatFieldErrors, invalid } from '../kubernetes/field-errors.ts';
import { failure } from '../kubernetes/status.ts';
import type { CustomColumn } from '../kubernetes/tables/custom.ts';
import type { KubernetesList, ObjectChanged } from '../messages/api.ts';
import type { KubernetesObject, Status } from '../objects.ts';
import { asPartialObjectMetadata, asPartialObjectMetadataList, isList } from './metadata.ts';
import { StatusError } from './status-error.ts';
import { asTable, type IncludeObject, type TableKind } from './table.ts';

/** The requested representation of a response, and what the conversion needs to know. */
export interface Representation {
  /** `Table`, `PartialObjectMetadata` or `PartialObjectMetadataList`; empty for the object itself. */
  readonly as: string;
  /** The version of `meta.k8s.io`: `v1` or `v1beta1`. */
  readonly asVersion: string;
  readonly includeObject: IncludeObject;
  readonly kind: TableKind;
  /** The printer columns of a custom resource; undefined for a built-in kind. */
  readonly columns?: readonly CustomColumn[];
}

const policies: readonly string[] = ['Metadata', 'Object', 'None'];

/** Reads the option `includeObject` of a table. @throws StatusError 400 for an unknown value */
export function includeObjectOption(query: URLSearchParams): IncludeObject {
  const policy = query.get('includeObject') || 'Metadata';
  if (policies.includes(policy)) return policy as IncludeObject;
  const problem = invalid('includeObject', policy, "must be 'Metadata', 'Object', 'None', or empty");
  throw new StatusError(failure.badRequest(`Unable to convert to Table as requested: ${formatFieldErrors([problem])}`));
}

/**
 * Converts a response to a representation. A Status is never converted.
 *
 * @param nowMs the time for ages in tables, in ms since the Unix epoch
 * @throws StatusError 406 if the response cannot be converted
 */
export function toRepresentation(
  result: KubernetesObject | KubernetesList | Status,
  representation: Representation,
  nowMs: number,
): object {
  return transformed(result, representation, nowMs, false);
}

function transformed(result: object, representation: Representation, nowMs: number, noHeaders: boolean): object {
  const { as, asVersion, includeObject, kind, columns } = representation;
  const objectOrList = result as KubernetesObject | KubernetesList;
  if (objectOrList.kind === 'Status' && objectOrList.apiVersion === 'v1') return result;
  if (as === '') return columns === undefined && isList(objectOrList) ? withoutItemKinds(objectOrList) : result;
  if (as === 'Table')
    return asTable(objectOrList, kind, { version: asVersion, includeObject, noHeaders }, nowMs, columns);
  const named = { ...kind, isCustom: columns !== undefined };
  return as === 'PartialObjectMetadataList'
    ? asPartialObjectMetadataList(objectOrList, named, asVersion)
    : asPartialObjectMetadata(objectOrList, named, asVersion);
}

/** Returns a list as kube-apiserver sends it: the items of built-in kinds have no kind of their own. */
function withoutItemKinds(list: KubernetesList): object {
  return { ...list, items: list.items.map(({ kind, apiVersion, ...item }) => item) };
}

/** A watch event in the requested representation. */
export interface RepresentedEvent {
  readonly type: ObjectChanged['body']['type'];
  readonly object: object;
}

/**
 * Makes the converter for the events of one watch.
 *
 * Only the first table has columns. An object that cannot be converted stays as it is, since the response has already
 * begun.
 */
export function representEvents(
  representation: Representation,
  isNew = true,
): (event: ObjectChanged['body'], nowMs: number) => RepresentedEvent {
  let isFirst = isNew;
  return ({ type, object }, nowMs) => {
    const noHeaders = !isFirst;
    isFirst = false;
    try {
      return { type, object: transformed(object, representation, nowMs, noHeaders) };
    } catch (error) {
      if (error instanceof StatusError) return { type, object };
      throw error;
    }
  };
}
