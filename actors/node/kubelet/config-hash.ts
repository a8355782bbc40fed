/** The hash that identifies the configuration of a static pod. */

import { fnv1a } from '../../../protocol/texts.ts';

/** Hashes plain data to 32 hexadecimal digits. The order of an object's fields makes no difference. */
export function configHash(value: unknown): string {
  const text = canonicalText(value);
  // Four FNV-1a hashes with different offsets: 128 bits, the size of the MD5 hash that Kubernetes uses.
  return [0x811c9dc5, 0x01000193, 0x9e3779b9, 0x85ebca6b]
    .map((basis) => fnv1a(text, basis).toString(16).padStart(8, '0'))
    .join('');
}

function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(',')}]`;
  if (typeof value !== 'object' || value === null) return `${typeof value}:${String(value)}`;
  const record = value as Record<string, unknown>;
  const keys = Object.keys(record).filter((key) => record[key] !== undefined);
  return `{${keys
    .sort()
    .map((key) => `${key}=${canonicalText(record[key])}`)
    .join(',')}}`;
}
