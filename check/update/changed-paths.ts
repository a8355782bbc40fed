/** The fields in which two versions of an object differ. */

import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isJsonObject } from '../../protocol/json-object.ts';

/** Returns the paths of the innermost values that differ. A list whose length has changed is one value. */
export function changedPaths(before: unknown, after: unknown, path: FieldPath = []): FieldPath[] {
  if (deepEqual(before, after)) return [];
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((item, i) => changedPaths(item, after[i], [...path, i]));
  const old = before ?? {};
  const next = after ?? {};
  if (!isJsonObject(old) || !isJsonObject(next)) return [path];
  const ownField = (map: typeof old, key: string) => (Object.hasOwn(map, key) ? map[key] : undefined);
  const inner = Object.keys({ ...old, ...next }).flatMap((key) =>
    changedPaths(ownField(old, key), ownField(next, key), [...path, key]),
  );
  // An empty map can mean something else than none: as a selector, it selects all pods.
  const isAddedOrRemoved = (before === undefined) !== (after === undefined);
  return inner.length === 0 && isAddedOrRemoved ? [path] : inner;
}

/** Returns a path as Kubernetes writes it: `spec.ports[0].port`, `metadata.labels[app.kubernetes.io/name]`. */
export function formatPath(path: FieldPath): string {
  const steps = path.map((step) => (typeof step === 'number' || step.includes('.') ? `[${step}]` : `.${step}`));
  return steps.join('').replace(/^\./, '');
}
