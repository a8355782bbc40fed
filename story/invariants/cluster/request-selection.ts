/** Determines which objects a list or watch request selects, with the API server's own code. */

import { groupResource, storedKinds } from '../../../protocol/kubernetes/resources.ts';
import {
  isSelected,
  type Selection,
  type SelectionRequest,
  selectionOf,
} from '../../../protocol/kubernetes/storage/selection.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

const kinds = new Map(storedKinds.map((kind) => [groupResource(kind), kind]));

/** Returns whether an object is selected. */
export type ObjectPredicate = (object: KubernetesObject) => boolean;

/** Returns the predicate of a request; undefined for custom resources, and for requests that the API server refuses. */
export function selectionPredicate(resource: string, request: SelectionRequest): ObjectPredicate | undefined {
  const kind = kinds.get(resource);
  const selection = kind && selectionOf(kind, request);
  if (selection === undefined || !('labels' in selection)) return undefined;
  return (object) => isSelected(selection as Selection, object);
}
