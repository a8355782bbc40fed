/** The validation of the schemas in a definition (apiextensions' `ValidateCustomResourceDefinitionOpenAPISchema`). */

import { copyWith } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { DefinitionVersion } from '../../custom-resources/definition.ts';
import { compileNode } from '../../custom-resources/rules/compiled-rules.ts';
import { normalizeFieldPath } from '../../custom-resources/rules/field-path.ts';
import { checkCompiledRules } from '../../custom-resources/rules/rule-errors.ts';
import { type EmbeddedProblems, embeddedErrors, readEmbedded } from '../../custom-resources/schema/embedded.ts';
import { prune } from '../../custom-resources/schema/prune.ts';
import { shownJson } from '../../custom-resources/schema/shown-json.ts';
import { valueErrors } from '../../custom-resources/schema/values.ts';
import type { StructuralSchema, ValidationRule } from '../../custom-resources/structural-schema.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { expressionErrors } from './expression-rules.ts';
import { listErrors } from './list-rules.ts';
import { structuralErrors } from './structural-rules.ts';

/** A schema that may also have fields that a definition does not support. */
type UncheckedSchema = StructuralSchema & Readonly<Record<string, unknown>>;

/** Validates a schema that these versions have. */
export function schemaErrors(
  { openAPIV3Schema }: NonNullable<DefinitionVersion['schema']>,
  versions: readonly DefinitionVersion[],
  path: string,
): FieldError[] {
  if (openAPIV3Schema === undefined) return [];
  const root = `${path}.openAPIV3Schema`;
  const hasStatus = versions.some(({ subresources }) => subresources?.status !== undefined);
  const isStructural = isReadable(openAPIV3Schema);
  const structural = isStructural ? structuralErrors(openAPIV3Schema, root) : [];
  const defaults = structural.length === 0 && isStructural ? rootDefaultErrors(openAPIV3Schema, root) : [];
  const errors = [
    ...(hasStatus ? rootErrors(openAPIV3Schema, root) : []),
    ...(openAPIV3Schema.nullable === true
      ? [forbidden(`${root}.nullable`, 'nullable cannot be true at the root')]
      : []),
    ...structural,
    ...defaults,
    ...nodeErrors(openAPIV3Schema, { path: root, isRoot: true, isMeta: false, noDefaults: undefined }),
  ];
  // If the schema itself is invalid, errors in its expressions would be of no use.
  if (errors.length > 0) return errors;
  // Only `$schema` makes a schema unreadable without an error of its own.
  if (!isStructural) return [invalid(root, '', "OpenAPIV3Schema 'schema' is not supported")];
  return expressionErrors(openAPIV3Schema, root);
}

const rootFields = [
  ...['description', 'type', 'format', 'title', 'maximum', 'exclusiveMaximum', 'minimum', 'exclusiveMinimum'],
  ...['maxLength', 'minLength', 'pattern', 'maxItems', 'minItems', 'uniqueItems', 'multipleOf', 'required', 'items'],
  ...['properties', 'externalDocs', 'example', 'x-kubernetes-preserve-unknown-fields', 'x-kubernetes-validations'],
];

const rootWords =
  '[Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations]';

const ifStatus = 'at the root of the schema if the status subresource is enabled';

/**
 * Validates the root. With the status subresource, the status schema is used on its own, so the root may not restrict
 * the status. Fields with Go's zero values count as absent, also the type.
 */
function rootErrors(schema: StructuralSchema, path: string): FieldError[] {
  if (schema.type && schema.type !== 'object') {
    return [invalid(`${path}.type`, schema.type, `only "object" is allowed as the type ${ifStatus}`)];
  }
  const present = Object.entries(schema).filter(([, value]) => value !== '' && value !== false);
  if (present.every(([name]) => rootFields.includes(name))) return [];
  const detail = `only ${rootWords} fields are allowed ${ifStatus}`;
  return [invalid(path, schema, detail)];
}

/** Returns whether a schema can be read as a structural one. If not, other validation reports the errors. */
function isReadable(schema: StructuralSchema): boolean {
  const { items, properties = {}, allOf = [], anyOf = [], oneOf = [], not, additionalProperties } = schema;
  const unchecked = schema as UncheckedSchema;
  const isUnset = (name: string, value: unknown) =>
    value === undefined || value === '' || (name === 'dependencies' && deepEqual(value, {}));
  const hasUnsupported = ['$schema', ...unsupported].some((name) => !isUnset(name, unchecked[name]));
  if (Array.isArray(items) || hasUnsupported || schema['x-kubernetes-preserve-unknown-fields'] === false) return false;
  const additional = typeof additionalProperties === 'object' ? additionalProperties : undefined;
  const inner = [items, not, additional, ...Object.values(properties), ...allOf, ...anyOf, ...oneOf];
  return inner.every((subschema) => subschema === undefined || isReadable(subschema));
}

/** The position of a schema in the definition. */
interface SchemaPosition {
  readonly path: string;
  readonly isRoot: boolean;
  /** Whether the schema is inside the metadata of an object. */
  readonly isMeta: boolean;
  /** Why a default is not allowed here. Undefined if it is. */
  readonly noDefaults: string | undefined;
}

const types = ['array', 'boolean', 'integer', 'number', 'object', 'string'];

const unsupported = ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'];

const metaFields: readonly string[] = ['metadata', 'kind', 'apiVersion'];

function nodeErrors(schema: StructuralSchema, position: SchemaPosition): FieldError[] {
  return [...ownErrors(schema, position), ...innerErrors(schema, position), ...extensionErrors(schema, position.path)];
}

function ownErrors(schema: StructuralSchema, { path, isMeta, noDefaults }: SchemaPosition): FieldError[] {
  const unchecked = schema as UncheckedSchema;
  const errors: FieldError[] = [];
  const { type, items, uniqueItems, additionalProperties, properties = {} } = schema;
  if (type && !types.includes(type)) errors.push(notSupported(`${path}.type`, type, types));
  if (schema.default !== undefined && noDefaults !== undefined) {
    errors.push(forbidden(`${path}.default`, `must not be set ${noDefaults}`));
  }
  for (const name of unsupported) {
    if (unchecked[name] !== undefined) errors.push(forbidden(`${path}.${name}`, `${name} is not supported`));
  }
  if (type === 'null') {
    errors.push(forbidden(`${path}.type`, 'type cannot be set to null, use nullable as an alternative'));
  }
  if (Array.isArray(items)) errors.push(forbidden(`${path}.items`, 'items must be a schema object and not an array'));
  if (isMeta && schema['x-kubernetes-embedded-resource']) {
    errors.push(forbidden(`${path}.x-kubernetes-embedded-resource`, 'must not be used inside of resource meta'));
  }
  if (uniqueItems === true) {
    const detail = 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic';
    errors.push(forbidden(`${path}.uniqueItems`, detail));
  }
  if (additionalProperties !== undefined && additionalProperties !== true && Object.keys(properties).length > 0) {
    const detail = 'additionalProperties and properties are mutual exclusive';
    errors.push(forbidden(`${path}.additionalProperties`, detail));
  }
  return errors;
}

function innerErrors(schema: StructuralSchema, position: SchemaPosition): FieldError[] {
  const { path } = position;
  const { additionalProperties, properties = {}, not, allOf = [], oneOf = [], anyOf = [], items } = schema;
  const { definitions = {} } = schema as { readonly definitions?: StructuralSchema['properties'] };
  const below = (subschema: StructuralSchema, at: string, more: Partial<SchemaPosition> = {}) =>
    nodeErrors(subschema, { ...position, isRoot: false, path: `${path}.${at}`, ...more });
  const inMeta = 'inside additionalProperties applying to object metadata';
  const isObject = position.isRoot || schema['x-kubernetes-embedded-resource'] === true;
  return [
    ...(typeof additionalProperties === 'object'
      ? below(additionalProperties, 'additionalProperties', position.isMeta ? { noDefaults: inMeta } : {})
      : []),
    ...Object.entries(properties).flatMap(([name, subschema]) => {
      const isMeta = isObject && metaFields.includes(name);
      const more = {
        ...(isMeta && { isMeta }),
        ...(isMeta && position.isRoot && { noDefaults: `in top-level ${name}` }),
      };
      return below(subschema, `properties[${name}]`, more);
    }),
    ...(not === undefined ? [] : below(not, 'not')),
    ...allOf.flatMap((subschema, i) => below(subschema, `allOf[${i}]`)),
    ...oneOf.flatMap((subschema, i) => below(subschema, `oneOf[${i}]`)),
    ...anyOf.flatMap((subschema, i) => below(subschema, `anyOf[${i}]`)),
    ...Object.entries(definitions).flatMap(([name, subschema]) => below(subschema, `definitions[${name}]`)),
    ...(items === undefined || Array.isArray(items) ? [] : below(items, 'items')),
  ];
}

function extensionErrors(schema: StructuralSchema, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const mapType = schema['x-kubernetes-map-type'];
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) {
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, 'must be true or undefined'));
  }
  if (mapType !== undefined && schema.type !== 'object') {
    const detail = 'must be object if x-kubernetes-map-type is specified';
    errors.push(schema.type ? invalid(`${path}.type`, schema.type, detail) : required(`${path}.type`, detail));
  }
  if (mapType !== undefined && mapType !== 'atomic' && mapType !== 'granular') {
    errors.push(notSupported(`${path}.x-kubernetes-map-type`, mapType, ['atomic', 'granular']));
  }
  const rules = schema['x-kubernetes-validations'] ?? [];
  return [
    ...errors,
    ...listErrors(schema, path),
    ...rules.flatMap((rule, i) => ruleErrors(rule, schema, `${path}.x-kubernetes-validations[${i}]`)),
  ];
}

const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];

/** Validates the form of a rule. */
function ruleErrors(validationRule: ValidationRule, schema: StructuralSchema, path: string): FieldError[] {
  const { rule = '', message = '', messageExpression = '', reason, fieldPath = '' } = validationRule;
  const hasBreak = (text: string) => /[\n\r]/.test(text);
  const errors: FieldError[] = [];
  if (rule.trim() === '') errors.push(required(`${path}.rule`, 'rule is not specified'));
  else if (message !== '' && message.trim() === '') {
    errors.push(invalid(`${path}.message`, message, 'must be non-empty if specified'));
  } else if (hasBreak(message.trim())) {
    errors.push(invalid(`${path}.message`, message, 'must not contain line breaks'));
  } else if (hasBreak(rule.trim()) && message.trim() === '') {
    errors.push(required(`${path}.message`, 'message must be specified if rule contains line breaks'));
  }
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(required(`${path}.messageExpression`, 'messageExpression must be non-empty if specified'));
  }
  if (reason !== undefined && !reasons.includes(reason)) {
    errors.push(notSupported(`${path}.reason`, reason, reasons));
  }
  if (fieldPath !== '' && fieldPath.trim() === '') {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be non-empty if specified'));
  }
  if (hasBreak(fieldPath)) {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must not contain line breaks'));
  }
  if (fieldPath !== '' && normalizeFieldPath(fieldPath, schema) === undefined) {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be a valid path'));
  }
  return errors;
}

/** Validates the defaults in the schema of a whole object, which has a type and metadata as an embedded one has. */
function rootDefaultErrors(schema: StructuralSchema, path: string): FieldError[] {
  const isPlain = schema.default === undefined;
  return defaultErrors(isPlain ? schema : copyWith(schema, { 'x-kubernetes-embedded-resource': true }), path);
}

/** Validates the defaults in a schema. */
function defaultErrors(schema: StructuralSchema, path: string): FieldError[] {
  const { items, properties = {} } = schema;
  return [
    ...(schema.default === undefined ? [] : ownDefaultErrors(schema, `${path}.default`)),
    ...(items === undefined ? [] : defaultErrors(items, `${path}.items`)),
    ...Object.entries(properties).flatMap(([name, one]) => defaultErrors(one, `${path}.properties[${name}]`)),
  ];
}

function ownDefaultErrors(schema: StructuralSchema, path: string): FieldError[] {
  const value = schema.default;
  const isObject = schema['x-kubernetes-embedded-resource'] === true;
  const errors = deepEqual(prune(value, schema, isObject), value)
    ? []
    : [invalid(path, shownJson(value), 'must not have unknown fields')];
  const findings: EmbeddedProblems = { unknownFields: [], error: undefined };
  readEmbedded(value, schema, findings, path);
  if (findings.error !== undefined) return [...errors, findings.error];
  const embedded = embeddedErrors(value, schema, path);
  if (embedded.length > 0) return [...errors, ...embedded];
  const wrong = valueErrors(value, schema);
  const rules = wrong.length > 0 ? undefined : compileNode(schema, isObject, undefined);
  const broken = rules === undefined ? [] : checkCompiledRules(rules, value).errors;
  return [...errors, ...[...wrong, ...broken].map((error) => atDefaultPath(error, path))];
}

/** Moves the path in the value into the message. The field of the error becomes the path in the definition. */
function atDefaultPath(error: FieldError, path: string): FieldError {
  return { ...error, field: error.field === '' ? path : `${path}.${error.field}` };
}
