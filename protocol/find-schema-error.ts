/** Describes the first error of plain data in one sentence. These texts go into pod statuses, and so into fingerprints. */

import { findViolations, type SchemaPart } from './json-schema.ts';

const kinds: Readonly<Record<string, string>> = {
  number: 'a number',
  integer: 'a whole number',
  string: 'a text',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
};

/** Returns the first error, as `errorRate must be a number from 0 to 1`, or undefined if the data have the right form. */
export function findSchemaError(form: object, value: unknown): string | undefined {
  const [first] = findViolations(form, value);
  if (first === undefined) return undefined;
  const { rule, schema, field } = first;
  const path = first.path.map((key, i) => (typeof key === 'number' ? `[${key}]` : i === 0 ? key : `.${key}`)).join('');
  if (rule === 'required') return `${path && `${path}.`}${field} is missing`;
  if (rule === 'additionalProperties')
    return `${path && `${path} `}has no field "${field}"; there are ${Object.keys(schema.properties ?? {}).join(', ')}`;
  return `${path || 'it'} must be ${rule === 'enum' ? `one of ${schema.enum?.join(', ')}` : describe(schema)}`;
}

function describe({ type = '', minimum, maximum, title }: SchemaPart): string {
  if (title !== undefined) return title;
  const kind = [type]
    .flat()
    .map((one) => kinds[one] ?? one)
    .join(' or ');
  if (minimum === undefined) return kind;
  return maximum === undefined ? `${kind} from ${minimum} on` : `${kind} from ${minimum} to ${maximum}`;
}
