/**
 * Pruning: removes fields that the schema of a custom resource does not specify (apiextensions' `pruning`), and nulls
 * that it does not allow.
 */

import { isJsonObject, type JsonObject } from '../../../json-object.ts';
import { fieldSchema, propertyOf, type StructuralSchema } from '../structural-schema.ts';
import { mapFields, mapItems } from './fields.ts';

/** The fields that every object has, even if the schema does not specify them. */
const metaFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

const preserves = (schema: StructuralSchema) => schema['x-kubernetes-preserve-unknown-fields'] === true;
export const isEmbedded = (schema: StructuralSchema) => schema['x-kubernetes-embedded-resource'] === true;

/**
 * Returns a value without the fields that its schema does not specify. Returns the value itself if it has no such
 * fields.
 *
 * `isObject` says that the value is a whole object, whose metadata the schema need not specify. `unknown` receives the
 * paths of removed fields.
 */
export function prune(
  value: unknown,
  schema: StructuralSchema | undefined,
  isObject: boolean,
  unknown: string[] = [],
): unknown {
  const pruned = pruneValue(value, { schema, above: undefined, step: '', isObject, isOpen: false, unknown });
  unknown.sort();
  return pruned;
}

/** The position of the value that is being pruned. */
interface PrunePosition {
  readonly schema: StructuralSchema | undefined;
  readonly above: PrunePosition | undefined;
  /** The name of the field or the index of the item. */
  readonly step: string | number;
  readonly isObject: boolean;
  /** Whether a surrounding list preserves unknown fields. */
  readonly isOpen: boolean;
  readonly unknown: string[];
}

function pruneValue(value: unknown, position: PrunePosition): unknown {
  const { schema, unknown } = position;
  const isOpen = position.isOpen || (schema !== undefined && preserves(schema));
  if (Array.isArray(value)) {
    if (isOpen && schema?.items === undefined) return value;
    return mapItems(value, (item, i) =>
      pruneValue(item, { schema: schema?.items, above: position, step: i, isObject: false, isOpen, unknown }),
    );
  }
  if (!isJsonObject(value)) return value;
  return mapFields(value, (field, name) => pruneField(field, name, position, isOpen));
}

function pruneField(field: unknown, name: string, position: PrunePosition, isOpen: boolean): unknown {
  const { schema, unknown } = position;
  if (metaFields.has(name) && (position.isObject || (schema !== undefined && isEmbedded(schema)))) return field;
  if (schema !== undefined && (propertyOf(schema, name) !== undefined || schema.additionalProperties !== undefined)) {
    if (typeof field !== 'object') return field;
    const inner = fieldSchema(schema, name);
    return pruneValue(field, { schema: inner, above: position, step: name, isObject: false, isOpen: false, unknown });
  }
  if (isOpen) return field;
  unknown.push(joined(pathOf(position), name));
  return undefined;
}

function pathOf({ above, step }: PrunePosition): string {
  if (above === undefined) return '';
  return typeof step === 'number' ? `${pathOf(above)}[${step}]` : joined(pathOf(above), step);
}

function joined(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

/** Removes nulls that are neither allowed nor replaced by a default, as if the fields were missing. */
export function pruneNulls(value: unknown, schema: StructuralSchema | undefined): unknown {
  if (schema === undefined) return value;
  if (Array.isArray(value)) return mapItems(value, (item) => pruneNulls(item, schema.items));
  if (!isJsonObject(value)) return value;
  return mapFields(value as JsonObject, (field, name) => {
    const inner = fieldSchema(schema, name);
    const isRefused =
      field === null && inner !== undefined && inner.nullable !== true && (inner.default ?? null) === null;
    return isRefused ? undefined : pruneNulls(field, inner);
  });
}
