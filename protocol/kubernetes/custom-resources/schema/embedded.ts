/**
 * The type and metadata of objects embedded in a custom resource (`x-kubernetes-embedded-resource`, apiextensions'
 * `objectmeta`).
 */

import { isJsonObject, type JsonObject } from '../../../json-object.ts';
import type { ObjectMeta } from '../../../objects.ts';
import { decodeBySchema } from '../../decoding/decode.ts';
import { type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1035Label } from '../../names.ts';
import { schemaOfType } from '../../schema/schema.ts';
import { pathSegmentProblems } from '../../validation/fields.ts';
import { validateMeta } from '../../validation/metadata.ts';
import { fieldSchema, hasAnywhere, propertyOf, type StructuralSchema } from '../structural-schema.ts';
import { mapFields, mapItems } from './fields.ts';
import { isEmbedded } from './prune.ts';
import { shownJson } from './shown-json.ts';

/** The problems found while decoding: unknown fields in metadata, and the first field of a wrong type. */
export interface EmbeddedProblems {
  readonly unknownFields: string[];
  error: FieldError | undefined;
}

const hasEmbedded = hasAnywhere(isEmbedded);

/** Decodes the metadata of all embedded objects and returns the whole value. */
export function readEmbedded(
  value: unknown,
  schema: StructuralSchema | undefined,
  findings: EmbeddedProblems,
  path = '',
): unknown {
  if (schema === undefined || !hasEmbedded(schema)) return value;
  if (Array.isArray(value)) {
    return mapItems(value, (item, i) => readEmbedded(item, schema.items, findings, `${path}[${i}]`));
  }
  if (!isJsonObject(value)) return value;
  return mapFields(value, (field, name) => {
    const fieldPath = below(path, schema, name);
    const read = isEmbedded(schema) ? decodeMetaField(field, name, fieldPath, findings) : field;
    return readEmbedded(read, fieldSchema(schema, name), findings, fieldPath);
  });
}

function below(path: string, schema: StructuralSchema, name: string): string {
  if (propertyOf(schema, name) === undefined && schema.additionalProperties !== undefined) return `${path}[${name}]`;
  return path === '' ? name : `${path}.${name}`;
}

function decodeMetaField(field: unknown, name: string, path: string, findings: EmbeddedProblems): unknown {
  if (name === 'metadata') return readMetadata(field, path, findings);
  if ((name === 'apiVersion' || name === 'kind') && typeof field !== 'string') {
    findings.error ??= invalid(path, shownJson(field), 'must be a string');
  }
  return field;
}

/** Decodes metadata. If that is not possible, it stays as it is, and `findings` has the error. */
function readMetadata(value: unknown, path: string, findings: EmbeddedProblems): unknown {
  const schema = schemaOfType('ObjectMeta');
  if (schema === undefined) return value;
  if (!isJsonObject(value)) {
    const jsonType = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
    const problem = `json: cannot unmarshal ${jsonType} into Go value of type v1.ObjectMeta`;
    findings.error ??= invalid(path, shownJson(value), problem);
    return value;
  }
  const { object, unknownFields, typeError } = decodeBySchema(value, schema);
  for (const complaint of unknownFields) {
    findings.unknownFields.push(complaint.replace(/^unknown field "(.*)"$/, `${path}.$1`));
  }
  if (typeError !== undefined) findings.error ??= invalid(path, shownJson(value), typeError);
  return object;
}

/** Validates type and metadata of embedded objects. `isObject` says that the value itself is an object. */
export function embeddedErrors(
  value: unknown,
  schema: StructuralSchema | undefined,
  path = '',
  isObject = false,
): FieldError[] {
  if (schema === undefined || !(isObject || hasEmbedded(schema))) return [];
  if (Array.isArray(value)) return value.flatMap((item, i) => embeddedErrors(item, schema.items, `${path}[${i}]`));
  if (!isJsonObject(value)) return [];
  const own = isEmbedded(schema) || isObject ? ownErrors(value, path) : [];
  const inner = Object.keys(value).flatMap((name) =>
    embeddedErrors(value[name], fieldSchema(schema, name), below(path, schema, name)),
  );
  return [...own, ...inner];
}

function ownErrors(object: JsonObject, path: string): FieldError[] {
  const field = (name: string) => (path === '' ? name : `${path}.${name}`);
  const errors: FieldError[] = [];
  for (const name of ['apiVersion', 'kind']) {
    const value = object[name];
    if (value === undefined) errors.push(required(field(name)));
    else if (typeof value !== 'string') errors.push(invalid(field(name), shownJson(value), 'must be a string'));
    else if (value === '') errors.push(invalid(field(name), value, 'must not be empty'));
    else errors.push(...missingWordErrors(name, value, field(name)));
  }
  const { metadata } = object;
  if (!isJsonObject(metadata)) return errors;
  const meta = { name: 'fakename', ...metadata } as ObjectMeta;
  const ofMeta = validateMeta(meta, meta.namespace !== undefined && meta.namespace !== '', pathSegmentProblems);
  return [...errors, ...ofMeta.map((error) => ({ ...error, field: field(error.field) }))];
}

function missingWordErrors(name: string, value: string, path: string): FieldError[] {
  if (name === 'apiVersion') {
    const isRight = value.split('/').length <= 2;
    return isRight ? [] : [invalid(path, value, `unexpected GroupVersion string: ${value}`)];
  }
  const wrong = dns1035Label(value.toLowerCase());
  if (wrong.length === 0) return [];
  return [invalid(path, value, `may have mixed case, but should otherwise match: ${wrong.join(',')}`)];
}
