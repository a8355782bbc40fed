/** The validation of a value by its schema, with the messages of Kubernetes's validator (kube-openapi's `validate`). */

import { deepEqual } from '../../../deep-equal.ts';
import { isJsonObject, type JsonObject } from '../../../json-object.ts';
import { keysOf } from '../../../large-maps.ts';
import { type FieldError, invalid, notSupported, required, tooMany } from '../../field-errors.ts';
import { fieldSchema, propertyOf, type StructuralSchema } from '../structural-schema.ts';
import { combinatorErrors, type ValueCheck } from './combinators.ts';
import { correlateItems } from './correlation.ts';
import { formatCheck } from './formats.ts';
import { compileGoRegExp } from './patterns.ts';
import { shownJson } from './shown-json.ts';

/**
 * Validates a value. `old` is the value before the update, if known. Values that an update leaves unchanged may stay
 * invalid (`CRDValidationRatcheting`).
 */
export function valueErrors(
  value: unknown,
  schema: StructuralSchema | undefined,
  path = '',
  old?: unknown,
): FieldError[] {
  return schema === undefined || isSurelyValid(value, schema) ? [] : checkValue(value, schema, path, old).errors;
}

/**
 * Returns whether a value is valid, or false if only the full check can tell. Nearly all values are, and this check
 * makes no paths and messages for them.
 */
function isSurelyValid(value: unknown, schema: StructuralSchema): boolean {
  if (hasCombinators(schema) || typeErrors(value, schema, '').length > 0) return false;
  if (schema.enum !== undefined && enumErrors(value, schema, '').length > 0) return false;
  if (typeof value === 'string')
    return stringErrors(value, schema, '').length === 0 && formatErrors(value, schema, '').length === 0;
  if (typeof value === 'number') return numberErrors(value, schema, '').length === 0;
  if (Array.isArray(value)) {
    const { items, minItems = 0, maxItems = value.length } = schema;
    if (value.length < minItems || value.length > maxItems) return false;
    return items === undefined || value.every((item) => isSurelyValid(item, items));
  }
  return !isJsonObject(value) || hasSurelyValidFields(value, schema);
}

function hasSurelyValidFields(fields: JsonObject, schema: StructuralSchema): boolean {
  const { minProperties, maxProperties, required = [], additionalProperties } = schema;
  if (minProperties !== undefined || maxProperties !== undefined || additionalProperties === false) return false;
  for (const name of required) if (!Object.hasOwn(fields, name)) return false;
  for (const name of keysOf(fields)) {
    const inner = fieldSchema(schema, name);
    if (inner !== undefined && !isSurelyValid(fields[name], inner)) return false;
  }
  return true;
}

/** Validates a value and counts the passed checks. */
function checkValue(value: unknown, schema: StructuralSchema, path: string, old?: unknown): ValueCheck {
  const result: ValueCheck = { errors: [], matches: 1 };
  if (old !== undefined && deepEqual(value, old)) return result;
  addErrors(result, typeErrors(value, schema, path), hasType(schema));
  if (value === null || value === undefined) {
    addErrors(result, enumErrors(value, schema, path), schema.enum !== undefined);
    return result;
  }
  if (hasCombinators(schema)) addResult(result, combinatorErrors(value, schema, path, checkValue));
  else result.matches += 1;
  if (typeof value === 'string') {
    addErrors(result, stringErrors(value, schema, path), true);
    addErrors(result, formatErrors(value, schema, path), schema.format !== undefined);
  }
  if (typeof value === 'number') addErrors(result, numberErrors(value, schema, path), true);
  if (Array.isArray(value)) checkItems(value, schema, path, old, result);
  addErrors(result, enumErrors(value, schema, path), true);
  if (isJsonObject(value)) checkFields(value, schema, path, isJsonObject(old) ? old : undefined, result);
  return result;
}

function hasCombinators({ anyOf, oneOf, allOf, not }: StructuralSchema): boolean {
  return anyOf !== undefined || oneOf !== undefined || allOf !== undefined || not !== undefined;
}

function addErrors(result: ValueCheck, errors: readonly FieldError[], applies: boolean): void {
  result.errors.push(...errors);
  if (applies) result.matches += 1;
}

function addResult(result: ValueCheck, inner: ValueCheck): void {
  result.errors.push(...inner.errors);
  result.matches += inner.matches;
}

const bodyProblem = (path: string, problem: string) => `${path} in body ${problem}`;
/** Paths in a value without a name begin with a dot. */
const fieldOf = (path: string) => (path.startsWith('.') ? path.slice(1) : path);
const invalidValue = (path: string, value: unknown, problem: string) =>
  invalid(fieldOf(path), shownJson(value), bodyProblem(path, problem));

function hasType({ type, format, 'x-kubernetes-int-or-string': either }: StructuralSchema): boolean {
  return type !== undefined || either === true || formatCheck(format) !== undefined;
}

function typesOf(schema: StructuralSchema): readonly string[] {
  if (schema['x-kubernetes-int-or-string'] === true) return ['integer', 'string'];
  return schema.type === undefined ? [] : [schema.type];
}

function typeErrors(value: unknown, schema: StructuralSchema, path: string): FieldError[] {
  const types = typesOf(schema);
  if (value === null || value === undefined) {
    return types.length === 0 || schema.nullable === true ? [] : [wrongType(path, types.join(','), 'null')];
  }
  const isFormatted = formatCheck(schema.format) !== undefined;
  if (types.length === 0 && !isFormatted) return [];
  const [jsonType, format] = typeOf(value);
  const fits = types.includes(jsonType) || (jsonType === 'integer' && types.includes('number'));
  if (jsonType !== 'string' && jsonType !== 'array' && isFormatted && !fits) {
    return [wrongType(path, schema.format ?? '', format)];
  }
  const isChecked = isFormatted && !types.includes('number') && !types.includes('integer');
  if (fits || (isChecked && (jsonType === 'string' || jsonType === 'array'))) return [];
  return [wrongType(path, types.join(','), jsonType)];
}

function wrongType(path: string, expectedType: string, actualType: string): FieldError {
  const detail = `${bodyProblem(path, `must be of type ${expectedType}`)}: "${actualType}"`;
  return { type: 'TypeInvalid', field: fieldOf(path), value: actualType, detail };
}

/** Returns the JSON type of a value, and the format of the Go type. */
function typeOf(value: unknown): readonly [type: string, format: string] {
  if (Array.isArray(value)) return ['array', ''];
  if (typeof value === 'number') return Number.isInteger(value) ? ['integer', 'int64'] : ['number', 'float64'];
  return [typeof value, ''];
}

/** Returns an error for the first broken rule only. */
function stringErrors(text: string, schema: StructuralSchema, path: string): FieldError[] {
  const { maxLength, minLength, pattern } = schema;
  const length = maxLength === undefined && minLength === undefined ? 0 : [...text].length;
  if (maxLength !== undefined && length > maxLength) {
    return [{ type: 'TooLong', field: fieldOf(path), detail: `may not be longer than ${maxLength}` }];
  }
  if (minLength !== undefined && length < minLength) {
    return [invalidValue(path, text, `should be at least ${minLength} chars long`)];
  }
  if (pattern === undefined || pattern === '') return [];
  const expression = compileGoRegExp(pattern);
  if (typeof expression === 'string') {
    return [invalidValue(path, text, `should match '${pattern}, but pattern is invalid: ${expression}'`)];
  }
  return expression.test(text) ? [] : [invalidValue(path, text, `should match '${pattern}'`)];
}

function formatErrors(text: string, { format }: StructuralSchema, path: string): FieldError[] {
  const check = formatCheck(format);
  if (check === undefined || check(text)) return [];
  const detail = `${bodyProblem(path, `must be of type ${format}`)}: ${JSON.stringify(text)}`;
  return [{ type: 'TypeInvalid', field: fieldOf(path), value: text, detail }];
}

function numberErrors(number: number, schema: StructuralSchema, path: string): FieldError[] {
  const { multipleOf, maximum, exclusiveMaximum, minimum, exclusiveMinimum } = schema;
  const errors: FieldError[] = [];
  if (multipleOf !== undefined) {
    if (multipleOf <= 0) {
      const detail = `factor MultipleOf declared for ${path} must be positive: ${multipleOf}`;
      errors.push(invalid(fieldOf(path), multipleOf, detail));
    } else if (!Number.isInteger(multipleOf < 1 ? (1 / multipleOf) * number : number / multipleOf)) {
      errors.push(invalidValue(path, number, `should be a multiple of ${multipleOf}`));
    }
  }
  if (maximum !== undefined && (exclusiveMaximum ? number >= maximum : number > maximum)) {
    errors.push(invalidValue(path, number, `should be less than ${exclusiveMaximum ? '' : 'or equal to '}${maximum}`));
  }
  if (minimum !== undefined && (exclusiveMinimum ? number <= minimum : number < minimum)) {
    errors.push(
      invalidValue(path, number, `should be greater than ${exclusiveMinimum ? '' : 'or equal to '}${minimum}`),
    );
  }
  return errors;
}

function enumErrors(value: unknown, schema: StructuralSchema, path: string): FieldError[] {
  const allowed = schema.enum;
  if (allowed === undefined || allowed.length === 0) return [];
  if (allowed.some((one) => one !== null && deepEqual(one, value))) return [];
  const allowedTexts = allowed.map((one) => (typeof one === 'string' ? one : JSON.stringify(one)));
  return [notSupported(fieldOf(path), shownJson(value), allowedTexts)];
}

function checkItems(
  items: readonly unknown[],
  schema: StructuralSchema,
  path: string,
  old: unknown,
  result: ValueCheck,
): void {
  const inner = schema.items;
  if (inner !== undefined) {
    const before = Array.isArray(old) ? correlateItems(schema, old) : undefined;
    items.forEach((item, i) => {
      addResult(result, checkValue(item, inner, `${path}[${i}]`, before?.(item)));
    });
  }
  const { minItems, maxItems } = schema;
  if (minItems !== undefined && items.length < minItems) {
    result.errors.push(invalidValue(path, items.length, `should have at least ${minItems} items`));
  }
  if (maxItems !== undefined && items.length > maxItems) {
    result.errors.push(tooMany(fieldOf(path), items.length, maxItems));
  }
  result.matches += 1;
}

function checkFields(
  fields: JsonObject,
  schema: StructuralSchema,
  path: string,
  old: JsonObject | undefined,
  result: ValueCheck,
): void {
  const { errors } = result;
  const names = Object.keys(fields);
  const { minProperties, maxProperties, properties = {} } = schema;
  if (minProperties !== undefined && names.length < minProperties) {
    errors.push(invalidValue(path, names.length, `should have at least ${minProperties} properties`));
  }
  if (maxProperties !== undefined && names.length > maxProperties) {
    errors.push(tooMany(fieldOf(path), names.length, maxProperties));
  }
  const before = (name: string) => (old !== undefined && Object.hasOwn(old, name) ? old[name] : undefined);
  for (const name of names) {
    if (propertyOf(schema, name) !== undefined) continue;
    if (schema.additionalProperties === false) {
      errors.push(invalid(fieldOf(path), name, `${path}.${name} in body is a forbidden property`));
      continue;
    }
    const additional = fieldSchema(schema, name);
    if (additional !== undefined)
      addResult(result, checkValue(fields[name], additional, `${path}.${name}`, before(name)));
  }
  for (const [name, inner] of Object.entries(properties)) {
    if (!Object.hasOwn(fields, name)) continue;
    addResult(result, checkValue(fields[name], inner, path === '' ? name : `${path}.${name}`, before(name)));
  }
  for (const name of schema.required ?? []) {
    if (!Object.hasOwn(fields, name)) errors.push(required(fieldOf(`${path}.${name}`)));
  }
  result.matches += 1;
}
