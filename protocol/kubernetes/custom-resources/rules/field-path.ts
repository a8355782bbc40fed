/** The `fieldPath` of a rule (apiextensions' `cel.ValidFieldPath`). */

import { additionalOf, propertyOf, type StructuralSchema } from '../structural-schema.ts';

const stepPattern = /\.([^.[\]']+)|\['((?:[^'\\]|\\.)*)'\]/y;
const escapes: Readonly<Record<string, string>> = { a: '\u0007', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** Returns a path in the form that errors use, or undefined if the schema has no such field. */
export function normalizeFieldPath(path: string, schema: StructuralSchema): string | undefined {
  let at: number = 0;
  let normal: string = '';
  let current: StructuralSchema = schema;
  while (at < path.length) {
    stepPattern.lastIndex = at;
    const found = stepPattern.exec(path);
    if (found === null) return undefined;
    const name = found[1] ?? (found[2] ?? '').replace(/\\(.)/g, (_, sign) => escapes[sign] ?? sign);
    const additional = additionalOf(current);
    const isNamed = current.properties !== undefined;
    const inner = isNamed ? propertyOf(current, name) : additional === true ? undefined : additional;
    if (inner === undefined) return undefined;
    normal += isNamed ? `${normal === '' ? '' : '.'}${name}` : `[${name}]`;
    current = inner;
    at += found[0].length;
  }
  return normal;
}
