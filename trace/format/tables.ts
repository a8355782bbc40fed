/** Decodes the tables of a block, and checks their form, since readers use them without looking at each value. */

import { unpack } from './plain-msgpack.ts';
import { MalformedError } from './value-reader.ts';

/** Returns whether a value has the form of a type. */
export type TypeGuard<T> = (value: unknown) => value is T;

export const isText: TypeGuard<string> = (value) => typeof value === 'string';
export const isNumber: TypeGuard<number> = (value) => typeof value === 'number';
export const isMap: TypeGuard<Map<unknown, unknown>> = (value) => value instanceof Map;

/** Returns the form of a value that may be absent. */
export function optional<T>(hasForm: TypeGuard<T>): TypeGuard<T | undefined> {
  return (value): value is T | undefined => value === undefined || hasForm(value);
}

/** Returns the form of a list whose items have one form. */
export function listOf<T>(isItem: TypeGuard<T>): TypeGuard<T[]> {
  return (value) => Array.isArray(value) && value.every((item) => isItem(item));
}

/** Returns the form of a list that has a value for each form. */
export function tupleOf<T extends readonly unknown[]>(
  ...forms: { readonly [I in keyof T]: TypeGuard<T[I]> }
): TypeGuard<T> {
  return (value): value is T => Array.isArray(value) && forms.every((isPart, i) => isPart(value[i]));
}

/** Returns the form of an object with these fields. */
export function recordOf<T extends object>(fields: { readonly [Name in keyof T]: TypeGuard<T[Name]> }): TypeGuard<T> {
  const forms = Object.entries(fields) as [keyof T, TypeGuard<unknown>][];
  return (value): value is T =>
    typeof value === 'object' && value !== null && forms.every(([name, isField]) => isField((value as T)[name]));
}

/** Decodes tables. @throws MalformedError where they have another form */
export function decodeTables<T>(bytes: Uint8Array, hasForm: TypeGuard<T>): T {
  let tables: unknown;
  try {
    tables = unpack(bytes);
  } catch {
    throw new MalformedError('its tables are not valid MessagePack');
  }
  if (!hasForm(tables)) throw new MalformedError('its tables are malformed');
  return tables;
}

/** Checks the strings that the values of a block refer to. */
export const isTexts = listOf(isText);
/** Checks the shapes that they refer to. */
export const isShapes = listOf(listOf(isNumber));
