/** The decision of `kubectl apply`: create an object, patch what differs, or leave it as it is. */

import type { JsonObject } from '../../json-object.ts';
import type { KubernetesObject } from '../../objects.ts';
import { goJson } from '../apply/go-json.ts';
import { lastAppliedAnnotation } from '../apply/last-applied.ts';
import { withMeta } from '../meta.ts';
import { schemaOf } from '../schema/schema.ts';
import { validateAnnotations } from '../validation/metadata.ts';
import { threeWayPatch } from './three-way-patch.ts';

/** What `kubectl apply` has to do for one object. */
export type ApplyPlan<T extends KubernetesObject> =
  | { readonly do: 'create'; readonly object: T }
  /** A strategic merge patch. */
  | { readonly do: 'patch'; readonly patch: JsonObject }
  | { readonly do: 'nothing' };

/**
 * Decides how to apply a manifest to the live object, if there is one.
 *
 * The decision compares three sides. A field is set where the manifest and the live object differ. A field is removed
 * where it was applied last time and the manifest no longer has it. Fields that others have set, and nobody ever
 * applied, stay.
 */
export function planApply<T extends KubernetesObject>(manifest: T, live: T | undefined): ApplyPlan<T> {
  return planChange(withLastApplied(manifest), live);
}

/**
 * Decides as `planApply`, for the manifests that Troupe installs. One that is too large for the annotation, as the CRDs
 * of many operators are, goes without it, as with `kubectl apply --server-side` or Helm.
 */
export function planInstall<T extends KubernetesObject>(manifest: T, live: T | undefined): ApplyPlan<T> {
  const modified = withLastApplied(manifest);
  const isTooLong = validateAnnotations(modified.metadata.annotations, '').some(({ type }) => type === 'TooLong');
  return planChange(isTooLong ? manifest : modified, live);
}

function planChange<T extends KubernetesObject>(modified: T, live: T | undefined): ApplyPlan<T> {
  if (live === undefined) return { do: 'create', object: modified };
  const shape = schemaOf(modified.apiVersion, modified.kind);
  const patch = threeWayPatch(lastAppliedOf(live), fieldsOf(modified), fieldsOf(live), shape);
  return Object.keys(patch).length === 0 ? { do: 'nothing' } : { do: 'patch', patch };
}

/** Returns a manifest with itself in its last-applied annotation, as kubectl writes it. */
export function withLastApplied<T extends KubernetesObject>(manifest: T): T {
  const { [lastAppliedAnnotation]: _, ...annotations } = manifest.metadata.annotations ?? {};
  const text = `${goJson(withMeta(manifest, { annotations }))}\n`;
  return withMeta(manifest, { annotations: { ...annotations, [lastAppliedAnnotation]: text } });
}

/** Returns what was applied last; an empty object where nobody has applied the object yet. */
function lastAppliedOf(live: KubernetesObject): JsonObject {
  const text = live.metadata.annotations?.[lastAppliedAnnotation];
  return text === undefined ? {} : (JSON.parse(text) as JsonObject);
}

function fieldsOf(object: KubernetesObject): JsonObject {
  return object as unknown as JsonObject;
}
