/** Functions that read fields of unvalidated objects, so that any stored object can be shown in a table. */

import type { JsonObject } from '../../json-object.ts';

const noFields: JsonObject = {};
const noItems: readonly unknown[] = [];

/** Returns the fields of an object; none for any other value. */
export function fieldsOf(value: unknown): JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : noFields;
}

/** Returns the items of a list; none for any other value. */
export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : noItems;
}

/** Returns the objects of a list, in order. An item that is no object has no fields. */
export function objectsOf(value: unknown): JsonObject[] {
  return listOf(value).map(fieldsOf);
}

/** Returns a text; empty for any other value. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Returns the texts of a list, in order. */
export function textsOf(value: unknown): string[] {
  return listOf(value).filter((item) => typeof item === 'string');
}

/** Returns a number; 0 for any other value. */
export function countOf(value: unknown): number {
  return typeof value === 'number' ? value : 0;
}

/** Returns whether an optional field is set. */
export function isSet(value: unknown): boolean {
  return value !== undefined && value !== null;
}

/** Returns the number of fields of an object or items of a list. */
export function sizeOf(value: unknown): number {
  return Array.isArray(value) ? value.length : Object.keys(fieldsOf(value)).length;
}

/** Returns whether an object is being deleted. */
export function isBeingDeleted(metadata: JsonObject): boolean {
  return isSet(metadata.deletionTimestamp);
}
