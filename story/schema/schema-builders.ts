/** Functions that build the parts of the story's JSON schema. */

import { valuePatterns } from '../value-formats.ts';

/** A JSON schema, or a part of one. */
export type Schema = Readonly<Record<string, unknown>>;

/** The schemas of all fields of a type. The compiler finds a field that only the type or only the schema has. */
export type FieldSchemas<Type> = Readonly<Record<keyof Type, Schema>>;

/** Returns the schema of an object with known fields. */
export function objectSchema(
  description: string,
  properties: Readonly<Record<string, Schema>>,
  required: string[] = [],
) {
  return {
    type: 'object',
    description,
    properties,
    additionalProperties: false,
    ...(required.length > 0 && { required }),
  };
}

/** Returns the schema of an object whose keys the user chooses. */
export function mapSchema(description: string, values: Schema, rest: Schema = {}): Schema {
  return { type: 'object', description, additionalProperties: values, ...rest };
}

/** Returns the schema of a text with a few allowed values. */
export function enumSchema(description: string, ...words: string[]): Schema {
  return { type: 'string', description, enum: words };
}

/** Returns the schema of a field that can only be `true`. */
export function trueSchema(description: string): Schema {
  return { type: 'boolean', enum: [true], description };
}

/** Returns the schema of a text that is not empty. */
export function textSchema(description: string, ...examples: string[]): Schema {
  return { type: 'string', minLength: 1, description, ...(examples.length > 0 && { examples }) };
}

/** Returns the schema of a label selector. */
export function selector(description: string): Schema {
  return textSchema(description, 'tier=frontend', 'app in (a, b),!canary');
}

/** Returns the schema of a whole number. */
export function integerSchema(description: string, minimum = 0): Schema {
  return { type: 'integer', minimum, description };
}

/** Returns the schema of one text or a list of them. */
export function textListSchema(description: string, ...examples: string[]): Schema {
  const one = { type: 'string', minLength: 1 };
  return { type: ['string', 'array'], minLength: 1, items: one, description, examples };
}

/** Returns a function for the schema of a text with a pattern; `kind` describes the pattern in error messages. */
function formed(form: keyof typeof valuePatterns, kind: string, type: string | string[] = 'string') {
  return (description: string): Schema => ({ type, pattern: valuePatterns[form], description, title: kind });
}

/** `90s`, `1m30s`. */
export const duration = formed('duration', 'a duration such as 90s, 500ms or 1m30s');
/** `1m`, `about 1m`. */
export const interval = formed('interval', 'a duration such as 1m, or "about 1m"');
/** `2026-01-01T00:00:00Z`. */
export const instant = formed('instant', 'a time such as 2026-01-01T00:00:00Z');
/** `50/s`. */
export const rate = formed('rate', 'a rate such as 50/s or 300/m');
/** `>= 99.9%`. */
export const percentageComparison = formed('share', 'a share such as ">= 99.9%"');
/** `5%`. */
export const percent = formed('percent', 'a percentage such as 5%');
/** `all`, `2`, `30%`. */
export const pick: Schema = {
  ...formed('pick', 'first, oldest, newest, random, all, a number or a share such as 30%', ['string', 'integer'])(
    'Which of several; by default the `first` by name. A number or a share is chosen at random. A share is rounded up; `at most 30%` is rounded down, but chooses at least one.',
  ),
  minimum: 1,
};
/** `200ppm`. */
export const drift = formed('drift', 'parts per million such as 200ppm, or -200ppm');
/** `3`, `>= 3`. */
export const count = formed('count', 'a number such as 3, or a comparison such as ">= 3"', ['string', 'integer']);
/** `< 100ms`. */
export const latency = formed('latency', 'a comparison with a duration, such as "< 100ms"');
/** `rc/frontend`. */
export const reference = formed('reference', 'kind/name, such as rc/frontend (or namespace/kind/name)');

/** Returns the schema of manifests: a path, an inline object, or a list of both. */
export function manifests(description: string): Schema {
  const written = { minLength: 1, minProperties: 1 };
  return {
    type: ['string', 'object', 'array'],
    ...written,
    items: { type: ['string', 'object'], ...written },
    description,
    examples: ['manifests/guestbook'],
  };
}

/** Returns references to definitions, by their names. */
export function refsTo<Name extends string>(definitions: Readonly<Record<Name, Schema>>): Record<Name, Schema> {
  const refs: Record<string, Schema> = {};
  for (const name of Object.keys(definitions)) refs[name] = { $ref: `#/definitions/${name}` };
  return refs as Record<Name, Schema>;
}

/**
 * Moves parts that many fields share into definitions, so that the schema has each only once. Returns a reference to
 * each part, and the definitions with `of` in their names.
 */
export function withDefinitions<Name extends string>(
  of: string,
  parts: Readonly<Record<Name, Schema>>,
): [refs: Record<Name, Schema>, definitions: Record<string, Schema>] {
  const refs: Record<string, Schema> = {};
  const definitions: Record<string, Schema> = {};
  for (const [name, part] of Object.entries<Schema>(parts)) {
    refs[name] = { $ref: `#/definitions/${of}.${name}` };
    definitions[`${of}.${name}`] = part;
  }
  return [refs as Record<Name, Schema>, definitions];
}
