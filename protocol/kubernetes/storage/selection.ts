/** The selection of objects for a list or a watch: a part that an index can find, and conditions that are evaluated. */

import type { KubernetesObject, Status } from '../../objects.ts';
import { conversionOf } from '../conversion.ts';
import type { ResourceKind } from '../resources.ts';
import { FieldSelectorError, type FieldTerm, parseFieldSelector } from '../selectors/field-selectors.ts';
import {
  isEverything,
  matchEverything,
  matchesLabels,
  parseSelector,
  type Selector,
  SelectorError,
} from '../selectors/label-selectors.ts';
import { failure } from '../status.ts';
import { fieldRefusal, hasFields, unsupportedField } from './field-labels.ts';

/** The criteria of a selection. Empty strings select everything. */
export interface Selection {
  readonly kind: ResourceKind;
  readonly namespace: string;
  readonly name: string;
  /** For pods and ResourceSlices: the node they are on. */
  readonly node: string;
  readonly labels: Selector;
  /** The conditions on other fields than these three. */
  readonly terms: readonly FieldTerm[];
  /**
   * The conditions on selectable fields of a custom resource; absent if there are none. They apply to the requested
   * version, so `isSelected` leaves them to `hasServedFields`, which takes the converted object.
   */
  readonly servedTerms?: readonly FieldTerm[];
  /** True if namespace, name and node are the only criteria. */
  readonly isPlain: boolean;
}

/** The fields of a request that select objects. */
export interface SelectionRequest {
  readonly namespace?: string;
  readonly name?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/**
 * Parses the selection of a request, or returns why it is invalid. `requestedKind` is set if it is not the stored one.
 */
export function selectionOf(
  kind: ResourceKind,
  request: SelectionRequest,
  requestedKind?: ResourceKind,
): Selection | Status {
  try {
    const labels = request.labelSelector ? parseSelector(request.labelSelector) : matchEverything;
    const fieldTerms = request.fieldSelector ? parseFieldSelector(request.fieldSelector) : [];
    const fields = requestedKind === undefined ? undefined : conversionOf(requestedKind).fields;
    const terms: FieldTerm[] = [];
    for (const term of fieldTerms) {
      const field = fields === undefined ? term.field : (fields.get(term.field) ?? '');
      const refusal = field === '' ? unsupportedField(term.field) : fieldRefusal(kind, field);
      if (refusal !== undefined) return failure.badRequest(refusal);
      terms.push(field === term.field ? term : { ...term, field });
    }
    return select(kind, request, labels, terms);
  } catch (error) {
    if (error instanceof SelectorError || error instanceof FieldSelectorError) return failure.badRequest(error.message);
    throw error;
  }
}

function select(
  kind: ResourceKind,
  request: SelectionRequest,
  labels: Selector,
  terms: readonly FieldTerm[],
): Selection {
  let { namespace = '', name = '' } = request;
  let node = '';
  const rest: FieldTerm[] = [];
  const servedTerms: FieldTerm[] = [];
  for (const term of terms) {
    const { field, op, value } = term;
    if (kind.selectableFields?.includes(field)) servedTerms.push(term);
    else if (op === '=' && field === 'metadata.name' && (name === '' || name === value)) name = value;
    else if (op === '=' && field === 'metadata.namespace' && (namespace === '' || namespace === value))
      namespace = value;
    else if (op === '=' && field === 'spec.nodeName' && value !== '' && node === '') node = value;
    else rest.push(term);
  }
  if (servedTerms.length > 0) return { kind, namespace, name, node, labels, terms: rest, servedTerms, isPlain: false };
  return { kind, namespace, name, node, labels, terms: rest, isPlain: rest.length === 0 && isEverything(labels) };
}

/** Returns whether a custom object in the requested version has the selected fields. */
export function hasServedFields({ kind, servedTerms }: Selection, object: KubernetesObject): boolean {
  return servedTerms === undefined || hasFields(kind, servedTerms, object);
}

/** Returns whether a stored object matches a selection. */
export function isSelected(selection: Selection, object: KubernetesObject): boolean {
  const { metadata } = object;
  if (selection.namespace !== '' && metadata.namespace !== selection.namespace) return false;
  if (selection.name !== '' && metadata.name !== selection.name) return false;
  if (selection.node !== '' && nodeNameOf(object) !== selection.node) return false;
  return (
    selection.isPlain ||
    (matchesLabels(selection.labels, metadata.labels) && hasFields(selection.kind, selection.terms, object))
  );
}

/** Returns the node that a pod or a ResourceSlice is on; empty for an unbound pod and for other kinds. */
export function nodeNameOf(object: KubernetesObject): string {
  return (object as { spec?: { nodeName?: string } }).spec?.nodeName ?? '';
}
