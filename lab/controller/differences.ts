/** The differences between the final objects of two runs, field by field. */

import { type FieldComparison, type FieldDifference, fieldDifferences } from '../../protocol/field-differences.ts';
import { type JsonValue, type StableObjects, withoutNumber } from './stable-objects.ts';

/** A field with different values; undefined where it is missing. */
export interface FieldMismatch {
  /** `spec.resources.requests.storage`; empty for the object itself. */
  readonly path: string;
  readonly expected: JsonValue | undefined;
  readonly actual: JsonValue | undefined;
}

/** An object that differs. */
export interface ObjectMismatch {
  readonly key: string;
  readonly fields: readonly FieldMismatch[];
}

/** Returns the objects that differ. `masked` has the fields that differ by themselves: see `maskOf`. */
export function compareObjects(
  expected: StableObjects,
  actual: StableObjects,
  masked: ReadonlySet<string> = new Set(),
): ObjectMismatch[] {
  const keys = [...new Set([...Object.keys(expected), ...Object.keys(actual)])].sort();
  return keys.flatMap((key) => {
    if (jsonOf(expected[key]) === jsonOf(actual[key])) return [];
    const fields = compareValues(expected[key], actual[key]).filter((field) => !mayDiffer(masked, key, field));
    return fields.length === 0 ? [] : [{ key, fields }];
  });
}

/** Returns the fields in which two versions of an object differ, without those that are masked. */
export function changedFields(
  key: string,
  before: JsonValue,
  now: JsonValue,
  masked?: ReadonlySet<string>,
): readonly string[] {
  const [mismatch] = compareObjects({ [key]: before }, { [key]: now }, masked);
  return (mismatch?.fields ?? []).map(({ path }) => path);
}

/** The JSON of objects that were compared. They never change, and most are compared often. */
const knownJson = new WeakMap<object, string>();

function jsonOf(object: JsonValue | undefined): string | undefined {
  if (typeof object !== 'object' || object === null) return JSON.stringify(object);
  return knownJson.getOrInsertComputed(object, () => JSON.stringify(object));
}

/**
 * Names a field of all objects that are alike: of one kind, and with names that differ only in their numbers. The key `*`
 * means all objects.
 */
export function maskOf(key: string, path: string): string {
  return `${withoutNumber(key).replace(/\d+/g, '#')} ${path.replace(/\[\d+\]/g, '[]')}`;
}

/** Returns whether a field differs by itself, or is only there because of parts that do. */
function mayDiffer(masked: ReadonlySet<string>, key: string, { path, expected, actual }: FieldMismatch): boolean {
  if (masked.size === 0) return false;
  if (isMasked(masked, key, path)) return true;
  const part = expected === undefined ? actual : actual === undefined ? expected : undefined;
  if (part === undefined || !isRecord(part)) return false;
  const inner = Object.entries(part);
  return (
    inner.length > 0 &&
    inner.every(([name, value]) =>
      mayDiffer(masked, key, { path: path === '' ? name : `${path}.${name}`, expected: undefined, actual: value }),
    )
  );
}

/** Returns whether a field, or anything that it is in, differs by itself. */
function isMasked(masked: ReadonlySet<string>, key: string, path: string): boolean {
  for (let part = path; ; part = part.replace(/(?:\[\d+\]|(?:^|\.)[^.[]*)$/, '')) {
    if (masked.has(maskOf(key, part)) || masked.has(maskOf('*', part))) return true;
    if (part === '') return false;
  }
}

const inAnyOrder: FieldComparison = {
  pairItems(expected: readonly JsonValue[], actual: readonly JsonValue[]) {
    if (expected.length !== actual.length) return undefined;
    return alignItems(expected, actual).map((item, i) => [i, expected[i], item] as const);
  },
  chooseFields: (names) => names.sort(),
};

function compareValues(expected: JsonValue | undefined, actual: JsonValue | undefined): FieldMismatch[] {
  const found = fieldDifferences(expected, actual, inAnyOrder) as FieldDifference<JsonValue>[];
  return found.map(({ path, one, other }) => ({ path, expected: one, actual: other }));
}

/**
 * Returns the items of a list in the order of the expected ones. Many controllers write lists in the random order of a
 * map, so the order says nothing.
 */
function alignItems(expected: readonly JsonValue[], actual: readonly JsonValue[]): readonly JsonValue[] {
  const wanted = expected.map(identityOf);
  const left = new Map<string, JsonValue[]>();
  for (const item of actual) left.set(identityOf(item), [...(left.get(identityOf(item)) ?? []), item]);
  const matches = wanted.map((identity) => left.get(identity)?.shift());
  const others = [...left.values()].flat();
  return matches.map((item) => (item === undefined ? (others.shift() as JsonValue) : item));
}

/** Returns what tells an item from the others in its list: its name, or whatever stands for that. */
function identityOf(item: JsonValue): string {
  if (!isRecord(item)) return JSON.stringify(item);
  const name = item.name ?? item.type ?? item.key ?? item.kind;
  return typeof name === 'string' ? name : JSON.stringify(item);
}

function isRecord(value: JsonValue | undefined): value is { readonly [field: string]: JsonValue } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Characters that are shown of a value. */
export const shownCharacters = 60;

/** Describes a value in a few characters. */
export function describeValue(value: unknown): string {
  const text = value === undefined ? 'nothing' : typeof value === 'string' ? value : JSON.stringify(value);
  return text.length <= shownCharacters ? text : `${text.slice(0, shownCharacters)}…`;
}
