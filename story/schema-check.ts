/** Checks a story against its schema, and describes the errors in plain words. */

import { stringify } from 'yaml';
import { suggestFault } from '../faults/commands/suggest-fault.ts';
import { findViolations } from '../protocol/json-schema.ts';
import { closestWord } from '../protocol/spelling.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import type { YamlPath } from './field-path.ts';
import { type SchemaPart, type Violation, violationsIn } from './schema/validator.ts';
import type { YamlSource } from './yaml-source.ts';

/** Returns whether a story matches its schema. */
export function isInShape(story: unknown): boolean {
  return violationsIn(story).length === 0;
}

/** Returns everything in a story that its schema does not allow. A stored story may be older than a maximum. */
export function checkSchema(source: YamlSource, isStored = false): Mistake[] {
  const { value } = source;
  if (value === null || value === undefined) {
    return [source.mistake([], 'the story is empty', 'start with "name: ..." and "manifests: ..."')];
  }
  return violationsIn(value).flatMap((violation) => {
    const mistake = mistakeOf(source, violation);
    return isStored && violation.rule === 'maximum' && mistake.file === source.file ? [] : mistake;
  });
}

/** Returns everything in another file that its schema does not allow. */
export function checkAgainst(schema: SchemaPart, source: YamlSource): Mistake[] {
  return findViolations(schema, source.value).map((violation) => mistakeOf(source, violation));
}

/** What to write where the whole file is no story. */
const wholeFix = 'start with "name: ..." and "cluster: { nodes: 3 }"; docs/reference/stories.md has an example';

function mistakeOf(source: YamlSource, { path, value, rule, schema, field = '' }: Violation): Mistake {
  switch (rule) {
    case 'additionalProperties':
      return unknownField(source, path, field, schema);
    case 'required': {
      const missing = source.mistake(path, `"${field}" is missing`, `add "${field}: ..."${hint(schema, field)}`);
      const { line, column, ...rest } = missing;
      const removal = source.changeOf([...path, field]);
      return removal === undefined ? missing : { ...rest, ...removal, fix: 'set it instead of removing it' };
    }
    case 'enum': {
      const allowed = (schema.enum ?? []).map(String);
      const suggestion = typeof value === 'string' ? closestWord(value, allowed) : undefined;
      const all = `one of ${allowed.join(', ')}`;
      return source.mistake(
        path,
        `${describeValue(value)} is not ${all}`,
        suggestion === undefined ? undefined : `did you mean "${suggestion}"?`,
      );
    }
    case 'pattern':
      return source.mistake(
        path,
        `${describeValue(value)} is not ${schema.title ?? 'of the right form'}`,
        fixOf(schema, value),
      );
    case 'type':
      return source.mistake(
        path,
        `${describeValue(value)} is not ${schema.title ?? describeTypes(schema.type ?? [])}`,
        path.length === 0 ? wholeFix : fixOf(schema, value),
      );
    case 'minProperties':
    case 'minItems':
    case 'minLength':
      return source.mistake(path, 'is empty', `write ${schema.title ?? firstSentence(schema)}`);
    case 'minimum':
    case 'maximum':
      return source.mistake(
        path,
        `${describeValue(value)} is ${rule === 'minimum' ? 'less' : 'more'} than ${schema[rule]}`,
        rule === 'maximum' ? `write at most ${schema[rule]}` : undefined,
      );
    case 'exclusiveMinimum':
      return source.mistake(path, `${describeValue(value)} is not more than ${schema[rule]}`);
    case 'maxItems':
      return source.mistake(path, `has more than ${schema[rule]} entries`);
  }
}

function unknownField(source: YamlSource, path: YamlPath, name: string, schema: SchemaPart): Mistake {
  const fieldNames = Object.keys(schema.properties ?? {});
  const fix = suggestFault(name, fieldNames) ?? `valid fields are ${fieldNames.join(', ')}`;
  return source.mistake([...path, name], 'there is no such field', fix, 'key');
}

function hint(schema: SchemaPart, name: string): string {
  const description = (schema.properties?.[name] as SchemaPart | undefined)?.description;
  return description === undefined ? '' : `  # ${description}`;
}

/** Returns what to write instead: a bare number with its unit, an example, or the description of the field. */
function fixOf(schema: SchemaPart, data: unknown): string | undefined {
  const { pattern } = schema;
  if (pattern !== undefined && /^\d+(\.\d+)?$/.test(String(data))) {
    const withUnit = [`${data}s`, `${data}/s`].find((text) => new RegExp(pattern, 'u').test(text));
    if (withUnit !== undefined && !new RegExp(pattern, 'u').test(String(data))) return `write ${withUnit}`;
  }
  const [example] = schema.examples ?? [];
  if (example !== undefined) return `for example, ${typeof example === 'string' ? example : flowYaml(example)}`;
  return schema.description === undefined || schema.description === '' ? undefined : `expected: ${lowered(schema)}`;
}

/** Writes an example on one line. */
function flowYaml(example: unknown): string {
  return stringify(example, { collectionStyle: 'flow', lineWidth: 0 }).trim();
}

function firstSentence({ description }: SchemaPart): string {
  return description === undefined ? 'something' : lowered({ description });
}

function lowered({ description = '' }: SchemaPart): string {
  const text = description.replace(/\.$/, '');
  return /^[A-Z][a-z ]/.test(text) ? text.charAt(0).toLowerCase() + text.slice(1) : text;
}

function describeTypes(type: string | readonly string[]): string {
  const names: Record<string, string> = {
    string: 'a string',
    object: 'a map',
    array: 'a list',
    integer: 'a whole number',
    number: 'a number',
    boolean: 'true or false',
    null: 'null',
  };
  return [type]
    .flat()
    .map((one) => names[one] ?? one)
    .join(' or ');
}

function describeValue(data: unknown): string {
  if (data === null) return 'nothing';
  if (Array.isArray(data)) return 'a list';
  if (typeof data === 'object') return 'a map';
  return JSON.stringify(data);
}
