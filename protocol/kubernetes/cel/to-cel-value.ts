/** The conversion of JSON values to CEL values, by the types of their schema (apiserver's `UnstructuredToVal`). */

import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { type CelField, type CelType, dyn } from './cel-type.ts';
import { findField } from './declared-type.ts';
import { EvaluationError } from './evaluation-error.ts';
import { parseDuration, parseTimestamp } from './timestamps.ts';
import { Bytes, CelMap, List, type ListIdentity, type Value } from './value.ts';

/** Converts a JSON value. The contents of lists and objects are converted only when an expression reads them. */
export function toCelValue(json: unknown, type: CelType): Value {
  if (json === null || json === undefined) return null;
  switch (type.kind) {
    case 'int':
      return toInteger(json);
    case 'double':
      return Number(json);
    case 'bytes':
      return Bytes.fromBase64(String(json)) ?? wrongType(`invalid bytes: ${String(json)}`);
    case 'duration':
      return parseDuration(String(json)) ?? wrongType(`Invalid duration ${String(json)}`);
    case 'timestamp':
      return parseTimestamp(withTime(String(json))) ?? wrongType(`Invalid date formatted string ${String(json)}`);
    case 'list':
      return Array.isArray(json) ? toList(json, type) : toUntypedValue(json);
    case 'map':
      return isJsonObject(json) ? toMap(json, type.value) : toUntypedValue(json);
    case 'object':
      return isJsonObject(json) ? toObject(json, type.fields) : toUntypedValue(json);
    default:
      return toUntypedValue(json);
  }
}

function wrongType(message: string): never {
  throw new EvaluationError(message);
}

function withTime(text: string): string {
  return /^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}T00:00:00Z` : text;
}

function toInteger(json: unknown): Value {
  return typeof json === 'number' && Number.isInteger(json) ? BigInt(json) : toUntypedValue(json);
}

/** Converts a value without a schema by its JSON type. */
function toUntypedValue(json: unknown): Value {
  if (typeof json === 'number') return Number.isInteger(json) ? BigInt(json) : json;
  if (typeof json === 'string' || typeof json === 'boolean') return json;
  if (Array.isArray(json)) return toList(json, { kind: 'list', item: dyn });
  return isJsonObject(json) ? toMap(json, dyn) : null;
}

function toList(items: readonly unknown[], type: CelType & { kind: 'list' }): List {
  const { listType, keys = [], item } = type;
  const facts: ListIdentity | undefined =
    listType === 'set' || listType === 'map' ? { type: listType, keys } : undefined;
  return new List(items.length, (index) => toCelValue(items[index], item), facts);
}

function toMap(json: JsonObject, type: CelType): CelMap {
  const names = Object.keys(json);
  return new CelMap(
    names.length,
    () => names,
    (key) => (typeof key === 'string' && Object.hasOwn(json, key) ? toCelValue(json[key], type) : undefined),
  );
}

function toObject(json: JsonObject, fields: ReadonlyMap<string, CelField>): CelMap {
  const isThere = ({ name }: CelField) => Object.hasOwn(json, name);
  const keys = () => [...fields].filter(([, field]) => isThere(field)).map(([name]) => name);
  const find = (key: Value) => {
    const field = typeof key === 'string' ? findField(fields, key) : undefined;
    return field !== undefined && isThere(field) ? toCelValue(json[field.name], field.type) : undefined;
  };
  return new CelMap(Object.keys(json).length, keys, find, true);
}
