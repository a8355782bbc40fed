/**
 * The coercion of custom objects to their schema, which removes unknown fields and nulls (apiextensions'
 * `schemaCoercer`).
 */

import { copyWith, setField } from '../../copy-object.ts';
import { isJsonObject } from '../../json-object.ts';
import type { KubernetesObject, ObjectMeta } from '../../objects.ts';
import { type DecodedObject, decodeBySchema } from '../decoding/decode.ts';
import { formatFieldError } from '../field-errors.ts';
import { apiVersionOf } from '../resources.ts';
import { schemaOfType } from '../schema/schema.ts';
import { checkVersions } from './conversion-failure.ts';
import { type CustomKind, schemaFor } from './kinds.ts';
import { type EmbeddedProblems, readEmbedded } from './schema/embedded.ts';
import { copyFields, mapFields, mapItems } from './schema/fields.ts';
import { prune, pruneNulls } from './schema/prune.ts';
import { fieldSchema, hasAnywhere, type StructuralSchema } from './structural-schema.ts';

/** Decodes an object from a client by the schema of its version, and fills in the defaults. */
export function decodeCustom(
  custom: CustomKind,
  input: KubernetesObject,
  before?: KubernetesObject,
): DecodedObject<KubernetesObject> {
  const schema = schemaFor(custom, input.apiVersion);
  const meta = decodeMeta(input, before);
  if (meta.typeError !== undefined) return { object: input, unknownFields: [], typeError: meta.typeError };
  const unknown: string[] = [];
  const findings: EmbeddedProblems = { unknownFields: [], error: undefined };
  const object = coerce(custom, schema, meta.object, unknown, findings);
  const unknownFields = [
    ...meta.unknownFields,
    ...[...unknown, ...findings.unknownFields.sort()].map((path) => `unknown field "${path}"`),
  ];
  if (findings.error !== undefined) return { object, unknownFields, typeError: formatFieldError(findings.error) };
  return { object: applyDefaults(object, schema) as KubernetesObject, unknownFields };
}

function decodeMeta(input: KubernetesObject, before: KubernetesObject | undefined): DecodedObject<KubernetesObject> {
  const { metadata } = input;
  const schema = schemaOfType('ObjectMeta');
  if (metadata === before?.metadata || schema === undefined) return { object: input, unknownFields: [] };
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) {
    const jsonType = Array.isArray(metadata) ? 'array' : typeof metadata;
    const typeError = `json: cannot unmarshal ${jsonType} into Go value of type v1.ObjectMeta`;
    return { object: input, unknownFields: [], typeError };
  }
  const { object, unknownFields, ...problem } = decodeBySchema<ObjectMeta>(metadata, schema);
  const complaints = unknownFields.map((text) => text.replace('unknown field "', 'unknown field "metadata.'));
  const read = object === metadata ? input : copyWith(input, { metadata: object });
  return { object: read, unknownFields: complaints, ...problem };
}

function coerce(
  custom: CustomKind,
  schema: StructuralSchema | undefined,
  object: KubernetesObject,
  unknown: string[],
  findings: EmbeddedProblems,
): KubernetesObject {
  if (custom.crd.spec.preserveUnknownFields === true) return readEmbedded(object, schema, findings) as KubernetesObject;
  const pruned = pruneNulls(prune(object, schema, true, unknown), schema);
  return readEmbedded(pruned, schema, findings) as KubernetesObject;
}

/** Coerces an object from etcd, or a converted one, to the schema of its own version. */
export function coerceToSchema(custom: CustomKind, object: KubernetesObject): KubernetesObject {
  const findings: EmbeddedProblems = { unknownFields: [], error: undefined };
  return coerce(custom, schemaFor(custom, object.apiVersion), object, [], findings);
}

/** Converts an object by the strategy `None`: only the `apiVersion` changes. @throws ConversionFailure */
function convert(custom: CustomKind, object: KubernetesObject, version: string): KubernetesObject {
  const apiVersion = apiVersionOf({ group: custom.crd.spec.group, version });
  if (object.apiVersion === apiVersion) return object;
  checkVersions(custom, object.apiVersion, apiVersion);
  return coerceToSchema(custom, copyWith(object, { apiVersion }));
}

/** The objects that have already been converted, by definition and version. */
const convertedObjects = new WeakMap<CustomKind, Map<string, WeakMap<KubernetesObject, KubernetesObject>>>();

/**
 * Returns a stored object in a requested version. Coercion and defaults use the schema of the stored version, before
 * the conversion.
 */
export function toServedVersion(custom: CustomKind, version: string, object: KubernetesObject): KubernetesObject {
  if (object.kind !== custom.stored.kind) return object;
  const cached = convertedObjectsOf(custom, version).get(object);
  if (cached !== undefined) return cached;
  const converted = convert(custom, readStored(custom, object), version);
  convertedObjectsOf(custom, version).set(object, converted);
  return converted;
}

function convertedObjectsOf(custom: CustomKind, version: string): WeakMap<KubernetesObject, KubernetesObject> {
  const byVersion = convertedObjects.get(custom) ?? new Map();
  convertedObjects.set(custom, byVersion);
  return byVersion.getOrInsertComputed(version, () => new WeakMap());
}

/** Returns a stored object as its own version has it: coerced to the schema, with its defaults. */
export function readStored(custom: CustomKind, object: KubernetesObject): KubernetesObject {
  return applyDefaults(coerceToSchema(custom, object), schemaFor(custom, object.apiVersion)) as KubernetesObject;
}

/** Returns an object of any version in the storage version. */
export function toStoredVersion(custom: CustomKind, object: KubernetesObject): KubernetesObject {
  return convert(custom, object, custom.stored.version);
}

const hasDefaults = hasAnywhere((schema) => schema.default !== undefined);

/** Returns a value with the defaults of its schema. Returns the value itself if nothing is missing. */
export function applyDefaults(value: unknown, schema: StructuralSchema | undefined): unknown {
  if (schema === undefined || typeof value !== 'object' || !hasDefaults(schema)) return value;
  if (Array.isArray(value)) return mapItems(value, (item) => withDefaults(item, schema.items));
  if (!isJsonObject(value)) return value;
  const complete = withMissingFields(value, schema);
  return mapFields(complete, (field, name) => withDefaults(field, fieldSchema(schema, name)));
}

/** Replaces a null that is not allowed by the default, as if the value was missing. */
function withDefaults(value: unknown, schema: StructuralSchema | undefined): unknown {
  const isOpen = value === null && schema !== undefined && schema.nullable !== true;
  const base = isOpen && schema.default !== undefined ? schema.default : value;
  return applyDefaults(base, schema);
}

function withMissingFields(fields: Readonly<Record<string, unknown>>, { properties }: StructuralSchema) {
  let complete: Record<string, unknown> | undefined;
  for (const name of Object.keys(properties ?? {})) {
    const value = properties?.[name]?.default;
    if (value === undefined || value === null || Object.hasOwn(fields, name)) continue;
    complete ??= copyFields(fields);
    setField(complete, name, value);
  }
  return complete ?? fields;
}
