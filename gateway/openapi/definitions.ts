/** OpenAPI definitions of types, made from their fields and documentation. */

import { enums } from '../../protocol/kubernetes/schema/enums.ts';
import { type SchemaNode, schemaOf, schemaOfType } from '../../protocol/kubernetes/schema/schema.ts';
import type { GroupVersionKind, JsonSchema, OpenApiVersion } from '../../protocol/rest/discovery/json-schema.ts';
import { apimachineryType } from './apimachinery.ts';
import { customDefinition } from './custom-definition.ts';
import { customDefinitionName, metaPackage, packageOf, packageOfType } from './definition-names.ts';
import type { FieldDocs, TypeDocs } from './field-docs.ts';

/** A kind to define. */
export interface DefinedKind extends GroupVersionKind {
  readonly listKind: string;
  readonly custom?: { readonly schema: JsonSchema | undefined };
}

/** Types without fields, by their name in the field table. Their schemas are in `apimachinery.ts`. */
const scalarDefinitions: Readonly<Record<string, string>> = {
  quantity: 'io.k8s.apimachinery.pkg.api.resource.Quantity',
  intOrString: 'io.k8s.apimachinery.pkg.util.intstr.IntOrString',
  time: `${metaPackage}.Time`,
};
const rawExtension = 'io.k8s.apimachinery.pkg.runtime.RawExtension';
/** Fields that hold any value but are not an embedded object, by name. */
const looseFields: Readonly<Record<string, string>> = {
  fieldsV1: `${metaPackage}.FieldsV1`,
  default: 'JSON',
  example: 'JSON',
  enum: 'JSON',
  items: 'JSONSchemaPropsOrArray',
  additionalItems: 'JSONSchemaPropsOrBool',
  additionalProperties: 'JSONSchemaPropsOrBool',
  dependencies: 'JSONSchemaPropsOrStringArray',
};

/**
 * Returns whether a definition is a schema or something else in its place. Such a definition has no type in OpenAPI.
 */
function isOfSeveralTypes(definition: string): boolean {
  return definition.includes('.apiextensions.') && /\.JSONSchemaPropsOr\w+$/.test(definition);
}

/** Collects the definitions that a document refers to. */
export class Definitions {
  readonly version: OpenApiVersion;
  readonly #docs: FieldDocs;
  readonly #definitions = new Map<string, JsonSchema>();

  constructor(version: OpenApiVersion, docs: FieldDocs) {
    this.version = version;
    this.#docs = docs;
  }

  /** Returns all definitions so far, by name, with those they refer to. */
  all(): Readonly<Record<string, JsonSchema>> {
    return Object.fromEntries([...this.#definitions].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Defines a kind and returns a reference to it. */
  kind(kind: DefinedKind): JsonSchema {
    const { group, version } = kind;
    if (kind.custom !== undefined) return this.#defineCustom(kind, kind.custom.schema);
    const node = schemaOf(group === '' ? version : `${group}/${version}`, kind.kind);
    const name = `${packageOf(group, version)}.${kind.kind}`;
    if (!this.#definitions.has(name)) {
      const schema = node === undefined ? { type: 'object' } : this.#object(name, node);
      this.#definitions.set(name, { ...schema, 'x-kubernetes-group-version-kind': [gvk(kind)] });
    }
    return this.#refTo(name);
  }

  /** Defines the list of a kind and returns a reference to it. */
  list(kind: DefinedKind): JsonSchema {
    const { group, version, listKind } = kind;
    const item = this.kind(kind);
    const name =
      kind.custom === undefined
        ? `${packageOf(group, version)}.${listKind}`
        : customDefinitionName(group, version, listKind);
    if (!this.#definitions.has(name)) {
      const docs = this.#docs.of(name);
      this.#definitions.set(name, {
        description: docs?.description ?? `${listKind} is a list of ${kind.kind}`,
        properties: this.#listFields(item, docs, kind),
        required: ['items'],
        type: 'object',
        'x-kubernetes-group-version-kind': [gvk({ ...kind, kind: listKind })],
      });
    }
    return this.#refTo(name);
  }

  /** Defines a type of apimachinery, such as `Status`, and returns a reference to it. */
  meta(name: string, kinds: readonly GroupVersionKind[] = []): JsonSchema {
    const node = schemaOfType(name);
    const definition = `${metaPackage}.${name}`;
    if (node === undefined) return this.#plain(definition, kinds);
    if (!this.#definitions.has(definition)) this.#define(definition, node);
    const schema = this.#definitions.get(definition);
    if (kinds.length > 0 && schema !== undefined) schema['x-kubernetes-group-version-kind'] = kinds;
    return this.#refTo(definition);
  }

  /** Defines a type by its full name if it has no field table, and returns a reference to it. */
  plain(definition: string): JsonSchema {
    return this.#plain(definition, []);
  }

  #defineCustom(kind: DefinedKind, schema: JsonSchema | undefined): JsonSchema {
    const name = customDefinitionName(kind.group, kind.version, kind.kind);
    if (!this.#definitions.has(name)) {
      // The fields of every kind have the same documentation.
      const docs = this.#docs.of('io.k8s.api.core.v1.ConfigMap')?.fields;
      const metadata = this.#beside(this.meta('ObjectMeta'), docs?.get('metadata'));
      const definition = customDefinition(schema, this.version, { ...this.#typeFields(), metadata });
      this.#definitions.set(name, { ...definition, 'x-kubernetes-group-version-kind': [gvk(kind)] });
    }
    return this.#refTo(name);
  }

  #listFields(item: JsonSchema, docs: TypeDocs | undefined, kind: DefinedKind): Record<string, JsonSchema> {
    const typeFields = this.#typeFields();
    const items = docs?.fields.get('items') ?? `List of ${kind.kind}.`;
    return {
      apiVersion: typeFields.apiVersion,
      items: { description: items, items: item, type: 'array' },
      kind: typeFields.kind,
      metadata: this.#beside(this.meta('ListMeta'), docs?.fields.get('metadata')),
    };
  }

  /** Returns the fields `apiVersion` and `kind`, which have the same documentation everywhere. */
  #typeFields(): { apiVersion: JsonSchema; kind: JsonSchema } {
    const docs = this.#docs.of(`${metaPackage}.Status`)?.fields;
    return {
      apiVersion: described({ type: 'string' }, docs?.get('apiVersion')),
      kind: described({ type: 'string' }, docs?.get('kind')),
    };
  }

  #define(definition: string, node: SchemaNode): void {
    // Registered before its fields are made, since types can contain themselves.
    const schema: JsonSchema = node.mapType === undefined ? {} : { 'x-kubernetes-map-type': node.mapType };
    this.#definitions.set(definition, schema);
    Object.assign(schema, this.#object(definition, node));
  }

  #object(definition: string, node: SchemaNode): JsonSchema {
    const docs = this.#docs.of(definition);
    const fields = Object.entries(node.fields ?? {});
    const required = node.required ?? [];
    return {
      ...(docs?.description !== undefined && { description: docs.description }),
      ...(fields.length > 0 && {
        properties: Object.fromEntries(
          fields.map(([name, field]) => [name, this.#field(definition, name, field, docs?.fields.get(name))]),
        ),
      }),
      ...(required.length > 0 && { required }),
      type: 'object',
      ...(node.mapType !== undefined && { 'x-kubernetes-map-type': node.mapType }),
    };
  }

  #field(definition: string, name: string, node: SchemaNode, description: string | undefined): JsonSchema {
    const enumValues = enumOf(definition, name);
    const value = this.#value(definition, name, node, enumValues);
    const text = enumValues === undefined ? description : withEnumValues(description, enumValues);
    return { ...this.#beside(value, text), ...this.#extensions(node, value) };
  }

  #value(definition: string, name: string, node: SchemaNode, enumValues: readonly string[] | undefined): JsonSchema {
    const from = definition.slice(0, definition.lastIndexOf('.'));
    switch (node.type) {
      case 'array':
        return { items: this.#value(definition, name, node.items ?? anything, enumValues), type: 'array' };
      case 'map':
        return {
          additionalProperties: this.#value(definition, name, node.items ?? anything, enumValues),
          type: 'object',
        };
      case 'object':
        return this.#type(node, from);
      case 'any':
        return this.#anything(name, from);
      case 'time':
      case 'quantity':
      case 'intOrString':
        return this.#plain(
          node.format === 'micro' ? `${metaPackage}.MicroTime` : (scalarDefinitions[node.type] ?? ''),
          [],
        );
      default:
        return scalar(node, enumValues);
    }
  }

  #type(node: SchemaNode, from: string): JsonSchema {
    const name = node.name ?? '';
    const definition = `${packageOfType(name, from)}.${name}`;
    if (isOfSeveralTypes(definition)) return this.#plain(definition, []);
    if (!this.#definitions.has(definition)) this.#define(definition, node);
    return this.#refTo(definition);
  }

  #anything(field: string, from: string): JsonSchema {
    const loose = looseFields[field];
    if (field === 'fieldsV1' && loose !== undefined) return this.#plain(loose, []);
    return this.#plain(loose !== undefined && from.includes('.apiextensions.') ? `${from}.${loose}` : rawExtension, []);
  }

  #plain(definition: string, kinds: readonly GroupVersionKind[]): JsonSchema {
    if (!this.#definitions.has(definition)) {
      const schema: JsonSchema = {};
      this.#definitions.set(definition, schema);
      const docs = this.#docs.of(definition);
      Object.assign(schema, docs?.description !== undefined && { description: docs.description });
      Object.assign(
        schema,
        apimachineryType(definition, this.version, (other) => this.#plain(other, []), docs),
      );
      if (kinds.length > 0) schema['x-kubernetes-group-version-kind'] = kinds;
    }
    return this.#refTo(definition);
  }

  #refTo(definition: string): JsonSchema {
    return { $ref: `${this.version === 'v2' ? '#/definitions/' : '#/components/schemas/'}${definition}` };
  }

  /** Adds a description to a schema. Version 3 allows none beside a reference, so the reference moves into `allOf`. */
  #beside(schema: JsonSchema, description: string | undefined): JsonSchema {
    if (description === undefined) return schema;
    if (schema.$ref !== undefined && this.version === 'v3') return { allOf: [schema], description };
    return { ...schema, description };
  }

  #extensions(node: SchemaNode, value: JsonSchema): JsonSchema {
    const definition = this.#definitions.get(value.$ref?.split('/').at(-1) ?? '');
    const ownMapType = definition?.['x-kubernetes-map-type'] === node.mapType;
    return {
      ...(node.listMapKeys !== undefined && { 'x-kubernetes-list-map-keys': node.listMapKeys }),
      ...(node.listType !== undefined && { 'x-kubernetes-list-type': node.listType }),
      ...(node.mapType !== undefined && !ownMapType && { 'x-kubernetes-map-type': node.mapType }),
      ...(node.mergeKey !== undefined && { 'x-kubernetes-patch-merge-key': node.mergeKey }),
      ...(node.patchStrategy !== undefined && { 'x-kubernetes-patch-strategy': node.patchStrategy }),
    };
  }
}

const anything: SchemaNode = { type: 'any', goType: 'runtime.RawExtension' };

function scalar({ type, format }: SchemaNode, enumValues: readonly string[] | undefined): JsonSchema {
  if (type === 'number') return { format: 'double', type };
  if (format === 'bytes') return { format: 'byte', type: 'string' };
  return { ...(enumValues !== undefined && { enum: enumValues }), ...(format !== undefined && { format }), type };
}

function described(schema: JsonSchema, description: string | undefined): JsonSchema {
  return description === undefined ? schema : { description, ...schema };
}

/** Adds the values of an enum to a description, as kube-openapi does. */
function withEnumValues(description: string | undefined, enumValues: readonly string[]): string {
  const list = enumValues.map((value) => ` - \`${JSON.stringify(value)}\``).join('\n');
  return `${description === undefined ? '' : `${description}\n\n`}Possible enum values:\n${list}`;
}

/** Returns the three fields of a kind as documents have them, without other fields of the object. */
export function gvk({ group, version, kind }: GroupVersionKind): GroupVersionKind {
  return { group, kind, version };
}

const byType = new Map<string, ReadonlyMap<string, readonly string[]>>();
for (const line of enums.trim().split('\n')) {
  const blank = line.indexOf(' ');
  const fields = line.slice(blank + 1).split('; ');
  byType.set(line.slice(0, blank), new Map(fields.map(readField)));
}

function readField(field: string): [string, readonly string[]] {
  const [name = '', values = ''] = field.split('=');
  return [name, values.split(',')];
}

/** Returns the allowed values (`enums.ts`) of a field or of the items of a list; undefined if any text is allowed. */
function enumOf(definition: string, field: string): readonly string[] | undefined {
  return byType.get(definition)?.get(field);
}
