/** The changes of `kubectl label` and `kubectl annotate`: keys that are set, kept or removed. */

import { ownField } from '../../protocol/copy-object.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { KubectlError } from './kubectl-error.ts';

/** Values by key; null removes the key. */
export type KeyChanges = Readonly<Record<string, string | null>>;

/**
 * Returns the merge patch that changes labels or annotations; undefined where nothing would change.
 *
 * @throws KubectlError when a key has another value already and `overwrite` is off
 */
export function planChange(
  { metadata }: KubernetesObject,
  field: 'labels' | 'annotations',
  changes: KeyChanges,
  overwrite: boolean,
): object | undefined {
  const before = metadata[field] ?? {};
  const changed = Object.entries(changes).filter(([key, value]) => (ownField(before, key) ?? null) !== value);
  const overwritten = changed.filter(([key, value]) => value !== null && Object.hasOwn(before, key));
  if (overwritten.length > 0 && !overwrite) {
    throw new KubectlError(
      refusalFor(
        field,
        overwritten.map(([key]) => `'${key}' already has a value (${before[key]})`),
      ),
    );
  }
  return changed.length === 0 ? undefined : { metadata: { [field]: Object.fromEntries(changed) } };
}

/** Returns the refusal, which kubectl words differently for the two commands. */
function refusalFor(field: 'labels' | 'annotations', conflicts: readonly string[]): string {
  if (field === 'labels') return `error: ${conflicts[0]}, and --overwrite is false`;
  return `error: --overwrite is false but found the following declared annotation(s): ${conflicts.join('; ')}`;
}
