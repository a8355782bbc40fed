/** The detection of duplicates in lists that are sets or maps (apiextensions' `listtype`). */

import { ownField, setField } from '../../../copy-object.ts';
import { isJsonObject, type JsonObject } from '../../../json-object.ts';
import { duplicate, type FieldError, invalid } from '../../field-errors.ts';
import { fieldSchema, hasAnywhere, propertyOf, type StructuralSchema } from '../structural-schema.ts';
import { shownJson } from './shown-json.ts';

const hasUniqueItems = hasAnywhere(({ 'x-kubernetes-list-type': type }) => type === 'set' || type === 'map');

/** Returns an error for each duplicate item that a list may not have. */
export function duplicateErrors(value: unknown, schema: StructuralSchema | undefined, path = ''): FieldError[] {
  if (schema === undefined || !hasUniqueItems(schema)) return [];
  if (Array.isArray(value)) {
    const { items } = schema;
    if (items === undefined || !hasUniqueItems(items)) return ownErrors(value, schema, path);
    const inner = value.flatMap((item, i) => duplicateErrors(item, items, `${path}[${i}]`));
    return [...ownErrors(value, schema, path), ...inner];
  }
  if (!isJsonObject(value)) return [];
  return Object.keys(value).flatMap((name) =>
    duplicateErrors(value[name], fieldSchema(schema, name), below(path, schema, name)),
  );
}

function below(path: string, schema: StructuralSchema, name: string): string {
  if (propertyOf(schema, name) === undefined) return `${path}[${name}]`;
  return path === '' ? name : `${path}.${name}`;
}

function ownErrors(items: readonly unknown[], schema: StructuralSchema, path: string): FieldError[] {
  const type = schema['x-kubernetes-list-type'];
  if (type === 'set')
    return repeatedIndexes(items.map(textOf)).map((i) => duplicate(`${path}[${i}]`, shownJson(items[i])));
  if (type !== 'map') return [];
  const stranger = items.findIndex((item) => item !== null && !isJsonObject(item));
  if (stranger >= 0) {
    return [
      invalid(`${path}[${stranger}]`, shownJson(items[stranger]), 'must be an object for an array of list-type map'),
    ];
  }
  const names = schema['x-kubernetes-list-map-keys'] ?? [];
  const keyTexts = items.map((item) =>
    names.map((name) => textOf(ownField((item ?? undefined) as JsonObject | undefined, name))).join(),
  );
  return repeatedIndexes(keyTexts).map((i) =>
    duplicate(`${path}[${i}]`, shownJson(keyOf(items[i] as JsonObject | null, names))),
  );
}

/** Returns the key fields of an item. */
export function keyOf(item: JsonObject | null, names: readonly string[]): JsonObject {
  const key: Record<string, unknown> = {};
  for (const name of names) if (item !== null && Object.hasOwn(item, name)) setField(key, name, item[name]);
  return key;
}

/** Returns the index at which each text occurs for the second time. */
function repeatedIndexes(texts: readonly string[]): number[] {
  if (new Set(texts).size === texts.length) return [];
  const times = new Map<string, number>();
  return texts.flatMap((text, i) => {
    const count = (times.get(text) ?? 0) + 1;
    times.set(text, count);
    return count === 2 ? [i] : [];
  });
}

/** Returns a text that only equal values have. */
function textOf(value: unknown): string {
  return JSON.stringify(typeof value === 'object' ? withSortedKeys(value) : value) ?? '';
}

/** Returns a value with sorted keys, as Go prints maps. */
function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isJsonObject(value)) return value;
  const names = Object.keys(value).sort();
  return { fields: names.map((name) => [name, withSortedKeys(value[name])]) };
}
