/** Conversion of a custom resource's schema to the form of built-in kinds, which server-side apply needs. */

import { type SchemaNode, type SchemaType, schemaOfType } from '../schema/schema.ts';
import { additionalOf, type StructuralSchema } from './structural-schema.ts';

const nodes = new WeakMap<StructuralSchema, SchemaNode>();
const anything: SchemaNode = { type: 'any', goType: 'interface {}' };
const text: SchemaNode = { type: 'string', goType: 'string' };

/**
 * Returns the schema of a custom resource, with the fields that all objects have.
 *
 * Unspecified parts are `any`. An object with named fields that also accepts others has `items`, which are `any`.
 */
export function customSchemaNode(schema: StructuralSchema | undefined): SchemaNode {
  if (schema === undefined) return { ...anything, type: 'object', fields: metaFields(), items: anything };
  return nodes.getOrInsertComputed(schema, () => rootNode(schema));
}

function rootNode(schema: StructuralSchema): SchemaNode {
  const node = nodeOf(schema);
  const fields = fieldTable({ ...node.fields, ...metaFields() });
  return { ...node, type: 'object', fields, ...(isOpen(schema) && { items: anything }) };
}

/** Returns whether an object accepts more fields than those that have a name. */
function isOpen(schema: StructuralSchema): boolean {
  return schema['x-kubernetes-preserve-unknown-fields'] === true || additionalOf(schema) === true;
}

function metaFields(): Record<string, SchemaNode> {
  return { apiVersion: text, kind: text, metadata: schemaOfType('ObjectMeta') ?? anything };
}

/** Makes a table without a prototype, so that any name can be looked up. */
function fieldTable(fields: Readonly<Record<string, SchemaNode>>): Readonly<Record<string, SchemaNode>> {
  return Object.assign(Object.create(null), fields);
}

function nodeOf(schema: StructuralSchema): SchemaNode {
  if (schema['x-kubernetes-int-or-string']) return { type: 'intOrString', goType: 'intstr.IntOrString' };
  switch (schema.type) {
    case 'array':
      return { type: 'array', goType: '[]interface {}', items: itemsOf(schema), ...listFacts(schema) };
    case 'object':
      return objectNode(schema);
    case 'string':
    case 'integer':
    case 'number':
    case 'boolean':
      return scalarNode(schema, schema.type);
    default:
      return schema.properties === undefined ? anything : objectNode(schema);
  }
}

/** Makes the node of a scalar. Its default matters if the field is a map key of a list. */
function scalarNode(schema: StructuralSchema, type: SchemaType): SchemaNode {
  const node = { type, goType: goTypes[type] ?? '' };
  return schema.default === undefined ? node : { ...node, default: schema.default };
}

const goTypes: Readonly<Record<string, string>> = {
  string: 'string',
  integer: 'int64',
  number: 'float64',
  boolean: 'bool',
};

function itemsOf({ items }: StructuralSchema): SchemaNode {
  return items === undefined ? anything : nodeOf(items);
}

function objectNode(schema: StructuralSchema): SchemaNode {
  const mapType = schema['x-kubernetes-map-type'];
  const facts = mapType === 'atomic' || mapType === 'granular' ? { mapType: mapType as 'atomic' } : {};
  const goType = 'map[string]interface {}';
  const additional = additionalOf(schema);
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true;
  if (schema.properties === undefined && !isEmbedded) {
    if (additional === undefined) return { ...anything, ...facts };
    return { type: 'map', goType, items: additional === true ? anything : nodeOf(additional), ...facts };
  }
  const own = Object.entries(schema.properties ?? {}).map(([name, one]) => [name, nodeOf(one)]);
  const fields = fieldTable({ ...Object.fromEntries(own), ...(isEmbedded && metaFields()) });
  return { type: 'object', goType, fields, ...(isOpen(schema) && { items: anything }), ...facts };
}

function listFacts(schema: StructuralSchema): Pick<SchemaNode, 'listType' | 'listMapKeys'> {
  const listType = schema['x-kubernetes-list-type'];
  const keys = schema['x-kubernetes-list-map-keys'];
  if (listType !== 'set' && listType !== 'map') return { listType: 'atomic' };
  return { listType, ...(keys !== undefined && { listMapKeys: keys }) };
}
