/** The changes of `kubectl label`: keys that are set, kept or removed. */

import { ownField } from '../../protocol/copy-object.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { KubectlError } from './kubectl-error.ts';

/** Values by key; null removes the key. */
export type KeyChanges = Readonly<Record<string, string | null>>;

/**
 * Returns the merge patch that changes labels; undefined where nothing would change.
 *
 * @throws KubectlError when a key has another value already and `overwrite` is off
 */
export function labelPatch(
  { metadata }: KubernetesObject,
  changes: KeyChanges,
  overwrite: boolean,
): object | undefined {
  const before = metadata.labels ?? {};
  const changed = Object.entries(changes).filter(([key, value]) => (ownField(before, key) ?? null) !== value);
  const [taken] = changed.find(([key, value]) => value !== null && Object.hasOwn(before, key)) ?? [];
  if (taken !== undefined && !overwrite)
    throw new KubectlError(`error: '${taken}' already has a value (${before[taken]}), and --overwrite is false`);
  return changed.length === 0 ? undefined : { metadata: { labels: Object.fromEntries(changed) } };
}
