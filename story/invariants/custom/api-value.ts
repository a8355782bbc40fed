/**
 * Converts API objects into CEL values. Types come from the schema of their kind, and missing fields have zero values
 * as in Go.
 */

import { ownField } from '../../../protocol/copy-object.ts';
import { type CelType, simpleType } from '../../../protocol/kubernetes/cel/cel-type.ts';
import { escapeName } from '../../../protocol/kubernetes/cel/declared-type.ts';
import { parseTimestamp } from '../../../protocol/kubernetes/cel/timestamps.ts';
import { toCelValue } from '../../../protocol/kubernetes/cel/to-cel-value.ts';
import { SchemaTypes } from '../../../protocol/kubernetes/cel/type-from-schema.ts';
import { CelMap, List, type Value } from '../../../protocol/kubernetes/cel/value.ts';
import type { SchemaNode } from '../../../protocol/kubernetes/schema/schema.ts';

const anything = simpleType('dyn');

/** A field has its own name, and the escaped one of Kubernetes's rules where the name is not a CEL identifier. */
const types = new SchemaTypes({ bytes: 'string', namesOf: (name) => [name, escapeName(name) ?? name] });

/** Returns the CEL type of a schema. */
export function apiType(node: SchemaNode): CelType {
  return types.typeOf(node);
}

/** Converts a value of an object. A missing value becomes the zero value of Go: 0, an empty text, an empty list. */
export function apiValue(value: unknown, node: SchemaNode): Value {
  if (value === undefined || value === null) return zeroOf(node);
  switch (node.type) {
    case 'string':
    case 'quantity':
      return String(value);
    case 'number':
      return Number(value);
    case 'time':
      return parseTimestamp(String(value)) ?? null;
    case 'array':
      return listOf(value as readonly unknown[], node.items);
    case 'map':
      return fieldsValue(value, node, () => node.items);
    case 'object':
      return fieldsValue(value, node, (name) => node.fields?.[name] ?? node.items);
    default:
      return toCelValue(value, anything);
  }
}

function listOf(items: readonly unknown[], node: SchemaNode | undefined): List {
  return new List(items.length, (place) => itemValue(items[place], node));
}

function itemValue(value: unknown, node: SchemaNode | undefined): Value {
  return node === undefined ? toCelValue(value, anything) : apiValue(value, node);
}

/** Cached by object, since API objects never change. */
const valuesByObject = new WeakMap<object, CelMap>();

function fieldsValue(value: unknown, { type }: SchemaNode, nodeOf: (name: string) => SchemaNode | undefined): CelMap {
  const object = value as Readonly<Record<string, unknown>>;
  const cached = valuesByObject.get(object);
  if (cached !== undefined) return cached;
  const fields = new CelMap(
    Object.keys(object).length,
    () => Object.keys(object),
    (key) => {
      const name = nameOf(key, object);
      return name === undefined ? undefined : itemValue(ownField(object, name), nodeOf(name));
    },
    type === 'object',
    (key) => {
      const node = nodeOf(unescaped(String(key)));
      return node === undefined ? null : zeroOf(node);
    },
  );
  valuesByObject.set(object, fields);
  return fields;
}

function nameOf(key: Value, object: object): string | undefined {
  if (typeof key !== 'string') return undefined;
  if (Object.hasOwn(object, key)) return key;
  const name = unescaped(key);
  return Object.hasOwn(object, name) ? name : undefined;
}

/** Reverses Kubernetes's escaping: `__namespace__` is `namespace`, `max__dash__size` is `max-size`. */
function unescaped(name: string): string {
  if (!name.includes('__')) return name;
  const signs: Readonly<Record<string, string>> = { dash: '-', dot: '.', slash: '/', underscores: '__' };
  const plain = name.replace(/__(dash|dot|slash|underscores)__/g, (_, sign: string) => signs[sign] ?? '');
  return /^__(\w+)__$/.exec(plain)?.[1] ?? plain;
}

const emptyObject = Object.freeze({});
const zeroValues = new WeakMap<SchemaNode, Value>();

function zeroOf(node: SchemaNode): Value {
  switch (node.type) {
    case 'string':
    case 'quantity':
      return '';
    case 'integer':
      return 0n;
    case 'number':
      return 0;
    case 'boolean':
      return false;
    case 'array':
      return List.of([]);
    case 'map':
    case 'object': {
      const zeroValue =
        zeroValues.get(node) ?? fieldsValue({ ...emptyObject }, node, (name) => node.fields?.[name] ?? node.items);
      zeroValues.set(node, zeroValue);
      return zeroValue;
    }
    default:
      return null;
  }
}
