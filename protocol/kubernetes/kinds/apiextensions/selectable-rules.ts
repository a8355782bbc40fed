/** The validation of the fields by which custom resources can be selected. */

import type { DefinitionVersion } from '../../custom-resources/definition.ts';
import { additionalOf, propertyOf, type StructuralSchema } from '../../custom-resources/structural-schema.ts';
import { duplicate, type FieldError, invalid, required, tooMany } from '../../field-errors.ts';
import { isShared } from './paths.ts';

type SelectableFields = NonNullable<DefinitionVersion['selectableFields']>;

/** With one of these, Kubernetes cannot read the schema to look for the fields. */
const unsupportedFields = ['id', '$ref', 'patternProperties', 'dependencies', 'additionalItems', 'definitions'];
const maxFields = 8;
const types = ['string', 'boolean', 'integer'];

/** Validates selectable fields. Each is in the schema and has a simple value. */
export function selectableErrors(
  fields: SelectableFields,
  versions: readonly DefinitionVersion[],
  path: string,
): FieldError[] {
  if (fields.length === 0) return [];
  // As in Kubernetes, either all versions share both the fields and the schema, or none.
  const areShared = path === 'spec.selectableFields';
  const schema = isShared(versions, 'schema') === areShared ? schemaAt(versions, path) : undefined;
  if (schema === undefined) return [invalid(path, '', areShared ? withoutSharedSchema : withoutSchema)];
  const unsupported = unsupportedFields.find((name) => Object.hasOwn(schema, name));
  if (unsupported === undefined) return fieldErrors(fields, schema, path);
  const here = path.replace(/selectableFields$/, 'schema.openAPIV3Schema');
  return [invalid(here, '', `OpenAPIV3Schema '${unsupported}' is not supported`), ...fieldErrors(fields, {}, path)];
}

function fieldErrors(fields: SelectableFields, schema: StructuralSchema, path: string): FieldError[] {
  const paths = fields.map(({ jsonPath }) => jsonPath);
  const errors = fields.flatMap(({ jsonPath }, i) => {
    const here = `${path}[${i}].jsonPath`;
    if (!jsonPath) return [required(here)];
    const found = findField(jsonPath, schema);
    if (typeof found === 'string') return [invalid(here, jsonPath, `is an invalid path: ${found}`)];
    const isMeta = /^\.metadata(\.|$)/.test(jsonPath);
    return [
      ...(isMeta ? [invalid(here, jsonPath, 'must not point to fields in metadata')] : []),
      ...(types.includes(found.type ?? '') ? [] : [invalid(here, jsonPath, notSimple)]),
      ...(paths.indexOf(jsonPath) < i ? [duplicate(here, jsonPath)] : []),
    ];
  });
  const valid = paths.filter((jsonPath) => jsonPath && typeof findField(jsonPath, schema) !== 'string');
  const count = new Set(valid).size;
  return count > maxFields ? [...errors, tooMany(path, count, maxFields)] : errors;
}

const withoutSharedSchema = 'may only be set when validations.schema is included';
const withoutSchema = 'may only be set when `version.schema.openAPIV3Schema` is not included';
const notSimple =
  'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.';

function schemaAt(versions: readonly DefinitionVersion[], path: string): StructuralSchema | undefined {
  const index = Number(/^spec\.versions\[(\d+)\]/.exec(path)?.[1] ?? 0);
  const schema = versions[index]?.schema;
  return schema?.openAPIV3Schema ?? (schema && path === 'spec.selectableFields' ? {} : undefined);
}

/** Returns the schema of the field at a path such as `.spec.color`, or why there is none. */
function findField(path: string, schema: StructuralSchema): StructuralSchema | string {
  const tokens = path.match(/[.[\]]|[^.[\]]+/g) ?? [];
  let found = schema;
  for (let i = 0; i < tokens.length; i += 2) {
    const [sign, name] = tokens.slice(i, i + 2);
    if (sign === '[') return 'array notation is not allowed';
    if (sign !== '.') return `expected [ or . but got: ${sign}`;
    if (name === undefined) return 'unexpected end of JSON path';
    const additional = additionalOf(found);
    const inner = found.properties !== undefined ? propertyOf(found, name) : additional === true ? {} : additional;
    if (inner === undefined) return 'does not refer to a valid field';
    found = inner;
  }
  return found;
}
