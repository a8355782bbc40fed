/** The representation of JSON values in errors about custom resources: their keys are sorted, as Go's maps are. */

import { isJsonObject } from '../../../json-object.ts';

/** Returns what an error shows as its value. */
export function shownJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shownJson);
  if (!isJsonObject(value)) return value;
  const fields = Object.keys(value).sort();
  return Object.fromEntries(fields.map((name) => [name, shownJson(value[name])]));
}
