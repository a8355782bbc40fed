/** The fields in which two values differ. For API objects, effects of chance, time and order do not count. */

import {
  type FieldComparison,
  type FieldDifference,
  fieldDifferences,
  type ItemPair,
} from '../../protocol/field-differences.ts';
import { isJsonObject } from '../../protocol/json-object.ts';

/** Fields that differ in every run and mean nothing. */
const generatedFields = new Set([
  'uid',
  'resourceVersion',
  'generation',
  'observedGeneration',
  'creationTimestamp',
  'generateName',
  'managedFields',
  'nodePort',
]);

/** The fields that identify items of Kubernetes's lists (`x-kubernetes-list-map-keys`). */
const identityFields = ['type', 'name', 'key'] as const;

/** The suffixes that apimachinery's `util/rand` generates: five characters, or a hash of up to ten. */
const generatedSuffix = '-[bcdfghjklmnpqrstvwxz2456789]{5,10}(?![a-zA-Z0-9])';
const uuidOrHash = '[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|[0-9a-f]{16,}';
const timestamp = '\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?Z';
const ipAddress = '\\d{1,3}(?:\\.\\d{1,3}){3}(?:/\\d+)?';
const generatedText = new RegExp([timestamp, uuidOrHash, generatedSuffix, ipAddress].join('|'), 'g');

/** Rules for comparing two values: which fields are ignored, and how a text is normalized. */
export interface ComparisonRules {
  readonly ignoredFields: ReadonlySet<string>;
  readonly normalize: (text: string) => string;
}

/** Replaces the generated parts of a text: `web-x7k2p` and `web-9c4vd` both become `web-~`. */
export function normalizeText(text: string): string {
  return text.replace(generatedText, (found) => (found.startsWith('-') ? '-~' : '~'));
}

/** Rules for objects of two runs: effects of chance, time and order do not count. */
const semanticComparison: ComparisonRules = { ignoredFields: generatedFields, normalize: normalizeText };
/** Rules by which everything counts. */
export const exactComparison: ComparisonRules = { ignoredFields: new Set(), normalize: (text) => text };

/** Writes a value as text. Values that do not differ have the same text. */
export function normalizeJson(
  value: unknown,
  { ignoredFields, normalize }: ComparisonRules = semanticComparison,
): string {
  return (
    JSON.stringify(value, (key, held: unknown) => {
      if (ignoredFields.has(key)) return undefined;
      return typeof held === 'string' ? normalize(held) : held;
    }) ?? ''
  );
}

/** Returns all fields that differ, in the order of keys. */
export function differingFields(
  one: unknown,
  other: unknown,
  rules = semanticComparison,
  path = '',
): FieldDifference[] {
  const how: FieldComparison = {
    isSame: (a, b) => typeof a === 'string' && typeof b === 'string' && rules.normalize(a) === rules.normalize(b),
    pairItems: (a, b) => pairItems(a, b, rules),
    chooseFields: (names) => names.filter((name) => !rules.ignoredFields.has(name)),
  };
  return fieldDifferences(one, other, how, path);
}

/** Pairs items that have the same identity; items without one are compared in any order. */
function pairItems(one: readonly unknown[], other: readonly unknown[], rules: ComparisonRules): ItemPair[] {
  const identity = identityFields.find((field) => identifies(field, one, rules) && identifies(field, other, rules));
  if (identity === undefined) {
    const rest = itemsMissingFrom(one, other, rules);
    const others = itemsMissingFrom(other, one, rules);
    return (rest.length > others.length ? rest : others).map((_, i) => ['', rest[i], others[i]]);
  }
  const nameOf = (item: unknown) => rules.normalize(String((item as Record<string, unknown>)[identity]));
  const [mine, others] = [one, other].map((items) => new Map(items.map((item) => [nameOf(item), item])));
  const names = new Set([...(mine?.keys() ?? []), ...(others?.keys() ?? [])]);
  return [...names].map((name) => [name, mine?.get(name), others?.get(name)]);
}

/** Returns whether each item has a value of its own in a field. Two metrics can have one type, and two mounts one name. */
function identifies(field: string, items: readonly unknown[], { normalize }: ComparisonRules): boolean {
  const names = items.flatMap((item) => (isJsonObject(item) && field in item ? normalize(String(item[field])) : []));
  return new Set(names).size === items.length;
}

/** Returns the items that another list does not have. An item that occurs more than once counts each time. */
function itemsMissingFrom(items: readonly unknown[], others: readonly unknown[], rules: ComparisonRules): unknown[] {
  const left = new Map<string, number>();
  for (const item of others) {
    const text = normalizeJson(item, rules);
    left.set(text, (left.get(text) ?? 0) + 1);
  }
  return items.filter((item) => {
    const text = normalizeJson(item, rules);
    const count = left.get(text) ?? 0;
    left.set(text, count - 1);
    return count <= 0;
  });
}
