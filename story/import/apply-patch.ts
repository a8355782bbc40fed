/** Applies a recorded patch of any type to the object as it was before. */

import { applyJsonPatch } from '../../protocol/kubernetes/patch/json-patch.ts';
import { PatchError, strategicMerge } from '../../protocol/kubernetes/patch/strategic-merge.ts';
import { schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';

/** Returns the object after the patch; undefined where the patch does not fit. A list of operations is a JSON patch. */
export function applyRecordedPatch(before: KubernetesObject, patch: unknown): KubernetesObject | undefined {
  if (typeof patch !== 'object' || patch === null) return undefined;
  try {
    if (Array.isArray(patch)) return applyJsonPatch(before, patch) as KubernetesObject;
    const shape = schemaOf(before.apiVersion, before.kind);
    return strategicMerge(before as never, patch as never, shape) as unknown as KubernetesObject;
  } catch (error) {
    if (error instanceof PatchError) return undefined;
    throw error;
  }
}
