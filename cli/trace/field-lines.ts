/** Describes the first field in which two objects differ. */

import { isDeepStrictEqual } from 'node:util';
import { type FieldComparison, fieldDifferences } from '../../protocol/field-differences.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import { formatShortValue } from '../shared/values.ts';
import type { TraceMask } from './secrets.ts';

/** Characters of a value that are shown. */
const valueMax = 300;

const inOrder: FieldComparison = {
  isSame: isDeepStrictEqual,
  pairItems: (one, other) => (one.length > other.length ? one : other).map((_, i) => [i, one[i], other[i]] as const),
};

/** Returns lines with the first field that differs and both values; none if the objects are the same. */
export function printField(
  one: object,
  other: object,
  nameOfOne: string,
  nameOfOther: string,
  mask: TraceMask,
): string[] {
  if (isDeepStrictEqual(one, other)) return [];
  // Where no field differs, a key exists with the value undefined.
  const [found = { path: '', one, other }] = fieldDifferences(one, other, inOrder);
  // The mask learns the values of a Secret that only one of them has.
  mask.hide([one, other]);
  const width = Math.max(nameOfOne.length, nameOfOther.length);
  return [
    `they differ${found.path && ` in ${found.path}`}:`,
    `  ${nameOfOne.padEnd(width)}  ${formatJsonValue(mask.hideLoose(found.one))}`,
    `  ${nameOfOther.padEnd(width)}  ${formatJsonValue(mask.hideLoose(found.other))}`,
  ];
}

/** Formats a value as JSON, as `"5"` and `5` differ. */
function formatJsonValue(value: unknown): string {
  return formatShortValue(value === undefined ? undefined : asJson(value), valueMax);
}
