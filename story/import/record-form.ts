/** The form of the records of other tools. It is checked before their fields are used. */

import { findSchemaError } from '../../protocol/find-schema-error.ts';

/** A part of a form, in words of JSON Schema. */
type Form = Readonly<Record<string, unknown>>;

export const text: Form = { type: 'string' };
export const number: Form = { type: 'number' };
export const anyValue: Form = {};
export const anyMap: Form = { type: 'object' };

/** Returns the form of a list. */
export function listOf(items: Form): Form {
  return { type: 'array', items };
}

/** Returns the form of a map with any keys. */
export function mapOf(values: Form): Form {
  return { type: 'object', additionalProperties: values };
}

/** Returns the form of an object with these fields. It may have others, and may lack all but the required ones. */
export function fieldsOf(properties: Readonly<Record<string, Form>>, ...required: string[]): Form {
  return { type: 'object', properties, required };
}

/** Returns the names of the fields that a form does not have. */
export function unknownFields(form: Form, record: object): string[] {
  const { properties = {} } = form as { properties?: object };
  return Object.keys(record).filter((name) => !Object.hasOwn(properties, name));
}

/** Returns the first error of a record: `spec.duration must be a text`; undefined if it has the right form. */
export function findFormError(form: Form, record: unknown): string | undefined {
  return findSchemaError(form, record);
}

/** Returns a value without nulls, since the API reads them as fields that are not set; the value itself if it has none. */
export function withoutNulls(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.filter((item) => item !== null).map(withoutNulls);
    return items.length === value.length && items.every((item, i) => item === value[i]) ? value : items;
  }
  const entries = Object.entries(value);
  const kept = entries
    .filter(([, inner]) => inner !== null)
    .map(([name, inner]) => [name, withoutNulls(inner)] as const);
  const isSame = kept.length === entries.length && kept.every(([, inner], i) => inner === entries[i]?.[1]);
  return isSame ? value : Object.fromEntries(kept);
}
