/**
 * Checks plain data against a JSON Schema. It reads the schema as it is: compiling one takes longer than all checks of a
 * command, and browsers forbid it.
 */

import { ownField } from './copy-object.ts';
import { isJsonObject } from './json-object.ts';

/** The part of JSON Schema that Troupe's schemas use. */
export interface SchemaPart {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly title?: string;
  readonly description?: string;
  readonly examples?: readonly unknown[];
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly exclusiveMinimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly pattern?: string;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly items?: SchemaPart;
  readonly minProperties?: number;
  readonly required?: readonly string[];
  readonly additionalProperties?: SchemaPart | boolean;
  readonly properties?: Readonly<Record<string, SchemaPart>>;
  readonly definitions?: Readonly<Record<string, SchemaPart>>;
}

/** The path of a value: keys and indexes. */
type ValuePath = readonly (string | number)[];

/** The rules that a value can break. */
type Rule = Exclude<
  keyof SchemaPart,
  '$ref' | 'title' | 'description' | 'examples' | 'items' | 'properties' | 'definitions'
>;

/** A rule that a value breaks. */
export interface Violation {
  readonly path: ValuePath;
  readonly value: unknown;
  readonly rule: Rule;
  /** The schema with the rule. */
  readonly schema: SchemaPart;
  /** The field that is missing or unknown. */
  readonly field?: string;
}

/** Returns everything in a value that a schema does not allow, in the order of its fields. */
export function findViolations(root: SchemaPart, data: unknown): Violation[] {
  const found: Violation[] = [];
  const check: ValueVisitor = (value, schema, path) => {
    for (const rule of brokenRules(value, schema)) found.push({ path, value, rule, schema });
    if (!isJsonObject(value)) return;
    for (const field of schema.required ?? [])
      if (!Object.hasOwn(value, field)) found.push({ path, value, rule: 'required', schema, field });
  };
  visitValues(root, data, check, (unknownField) => found.push(unknownField));
  return found;
}

/** Is called with a value, a schema that applies to it, and its path. */
export type ValueVisitor = (value: unknown, schema: SchemaPart, path: ValuePath) => void;

/** Visits each value with each schema that applies to it. `refuse` gets the fields that are not allowed. */
export function visitValues(
  root: SchemaPart,
  data: unknown,
  visit: ValueVisitor,
  refuse?: (field: Violation) => void,
): void {
  const follow: ValueVisitor = (value, schema, path) => {
    visit(value, schema, path);
    if (schema.$ref !== undefined)
      follow(value, root.definitions?.[schema.$ref.slice('#/definitions/'.length)] ?? {}, path);
    if (typeof value !== 'object' || value === null) return;
    for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
      const known =
        typeof key === 'number' ? schema.items : (ownField(schema.properties, key) ?? schema.additionalProperties);
      if (typeof known === 'object') follow(inner, known, [...path, key]);
      else if (known === false) refuse?.({ path, value, rule: 'additionalProperties', schema, field: String(key) });
    }
  };
  follow(data, root, []);
}

/** What is not there, as a number: no comparison with it is true. */
const none = Number.NaN;

/** Returns the rules of a schema that a value breaks by itself, whatever is in it. */
function brokenRules(value: unknown, schema: SchemaPart): Rule[] {
  const { type, minimum = none, exclusiveMinimum = none, maximum = none, pattern } = schema;
  const { minLength = none, minItems = none, maxItems = none, minProperties = none } = schema;
  const number = typeof value === 'number' ? value : none;
  const items = Array.isArray(value) ? value.length : none;
  const fields = isJsonObject(value) ? Object.keys(value).length : none;
  const broken: Partial<Record<Rule, boolean>> = {
    type: type !== undefined && ![type].flat().some((one) => hasType(value, one)),
    enum: schema.enum?.includes(value) === false,
    minimum: number < minimum,
    exclusiveMinimum: number <= exclusiveMinimum,
    maximum: number > maximum,
    minLength: typeof value === 'string' && value.length < minLength,
    pattern: typeof value === 'string' && pattern !== undefined && !patternOf(pattern).test(value),
    minItems: items < minItems,
    maxItems: items > maxItems,
    minProperties: fields < minProperties,
  };
  return (Object.keys(broken) as Rule[]).filter((rule) => broken[rule]);
}

function hasType(value: unknown, type: string): boolean {
  if (type === 'integer') return Number.isInteger(value);
  if (type === 'number') return Number.isFinite(value);
  if (type === 'array') return Array.isArray(value);
  if (type === 'null') return value === null;
  if (type === 'object') return isJsonObject(value);
  return typeof value === type;
}

const patterns = new Map<string, RegExp>();

function patternOf(pattern: string): RegExp {
  return patterns.getOrInsertComputed(pattern, () => new RegExp(pattern, 'u'));
}
