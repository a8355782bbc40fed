/** The hash of a pod template, which distinguishes the templates of an owner in names and labels. */

import type { PodTemplateSpec } from '../../../../protocol/objects.ts';
import { fnv1a } from '../../../../protocol/texts.ts';

/** The letters of hashes, chosen so that they form no words (apimachinery's `rand.SafeEncodeString`). */
const letters = 'bcdfghjklmnpqrstvwxz2456789';

/** Returns the hash of a template and of the number of earlier name collisions (FNV-1a, 32 bits). */
export function templateHash(template: PodTemplateSpec, collisions: number): string {
  const digits = String(hashValue(collisions, hashValue(template, 0x811c9dc5)) >>> 0);
  return [...digits].map((digit) => letters[(digit.codePointAt(0) ?? 0) % letters.length]).join('');
}

/** Hashes a value. The order of its fields does not matter. */
function hashValue(value: unknown, hash: number): number {
  if (Array.isArray(value)) return value.reduce<number>((sum, part) => hashValue(part, sum), fnv1a('[', hash));
  if (typeof value !== 'object' || value === null) return fnv1a(`${typeof value}:${String(value)}`, hash);
  const fields = value as Record<string, unknown>;
  return Object.keys(fields)
    .filter((key) => fields[key] !== undefined)
    .sort()
    .reduce((sum, key) => hashValue(fields[key], fnv1a(`.${key}`, sum)), fnv1a('{', hash));
}
