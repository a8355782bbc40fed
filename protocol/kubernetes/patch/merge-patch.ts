/** JSON Merge Patch: the patch replaces the fields that it has, and null removes a field (RFC 7386). */

import { setField, withFields } from '../../copy-object.ts';
import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';

/** Merges a patch into a value. Unchanged parts are shared, and the value itself is returned if nothing changes. */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isJsonObject(patch)) return patch;
  const base: JsonObject = isJsonObject(target) ? target : {};
  let changed: Record<string, unknown> | undefined = isJsonObject(target) ? undefined : {};
  for (const field of keysOf(patch)) {
    const isThere = Object.hasOwn(base, field);
    const patched = patch[field];
    const value = patched === null ? undefined : mergePatch(isThere ? base[field] : undefined, patched);
    if (isThere ? value === base[field] : patched === null) continue;
    changed ??= {};
    setField(changed, field, value);
  }
  return changed === undefined ? base : withFields(base, changed);
}
