/**
 * Checks stories against their schema. It reads the schema as it is: compiling one takes longer than all checks of a
 * command, and browsers forbid it.
 */

import type { YamlPath } from '../field-path.ts';
import { storySchema } from './story.ts';

/** The part of JSON Schema that the schema of stories uses. */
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

/** The rules that a value can break. */
type Rule = Exclude<
  keyof SchemaPart,
  '$ref' | 'title' | 'description' | 'examples' | 'items' | 'properties' | 'definitions'
>;

/** A rule that a value breaks. */
export interface Violation {
  readonly path: YamlPath;
  readonly value: unknown;
  readonly rule: Rule;
  /** The schema with the rule. */
  readonly schema: SchemaPart;
  /** The field that is missing or unknown. */
  readonly field?: string;
}

/** The whole schema of stories. */
export const schemaOfStories: SchemaPart = storySchema;

/** Returns everything in a story that its schema does not allow. */
export function violationsIn(story: unknown): readonly Violation[] {
  const found: Violation[] = [];
  visitStory(story, (value, schema, path) => {
    for (const rule of brokenRules(value, schema)) found.push({ path, value, rule, schema });
    if (!hasType(value, 'object')) return;
    for (const field of schema.required ?? [])
      if (!Object.hasOwn(value as object, field)) found.push({ path, value, rule: 'required', schema, field });
    for (const field of Object.keys(value as object))
      if (schemaOfField(schema, field) === false)
        found.push({ path, value, rule: 'additionalProperties', schema, field });
  });
  return found;
}

type ValueVisitor = (value: unknown, schema: SchemaPart, path: YamlPath) => void;

/** Calls a function with each value of a story and each schema that applies to it. */
export function visitStory(story: unknown, visit: ValueVisitor): void {
  visitValue(story, schemaOfStories, [], visit);
}

function visitValue(value: unknown, schema: SchemaPart, path: YamlPath, visit: ValueVisitor): void {
  visit(value, schema, path);
  if (schema.$ref !== undefined) visitValue(value, definitionOf(schema.$ref), path, visit);
  if (typeof value !== 'object' || value === null) return;
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const known = typeof key === 'number' ? schema.items : schemaOfField(schema, key);
    if (typeof known === 'object') visitValue(inner, known, [...path, key], visit);
  }
}

function schemaOfField({ properties = {}, additionalProperties = true }: SchemaPart, field: string) {
  return Object.hasOwn(properties, field) ? properties[field] : additionalProperties;
}

function definitionOf(reference: string): SchemaPart {
  return schemaOfStories.definitions?.[reference.slice('#/definitions/'.length)] ?? {};
}

/** What is not there, as a number: no comparison with it is true. */
const none = Number.NaN;

/** Returns the rules of a schema that a value breaks by itself, whatever is in it. */
function brokenRules(value: unknown, schema: SchemaPart): Rule[] {
  const { type, minimum = none, exclusiveMinimum = none, maximum = none, pattern } = schema;
  const { minLength = none, minItems = none, maxItems = none, minProperties = none } = schema;
  const number = typeof value === 'number' ? value : none;
  const items = Array.isArray(value) ? value.length : none;
  const fields = hasType(value, 'object') ? Object.keys(value as object).length : none;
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
  if (type === 'object') return typeof value === 'object' && value !== null && !Array.isArray(value);
  return typeof value === type;
}

const patterns = new Map<string, RegExp>();

function patternOf(pattern: string): RegExp {
  const known = patterns.get(pattern) ?? new RegExp(pattern, 'u');
  patterns.set(pattern, known);
  return known;
}
