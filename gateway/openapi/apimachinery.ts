/** Schemas of types that the generated fields do not include: those of discovery, and types without fields. */

import type { JsonSchema, OpenApiVersion } from '../../protocol/rest/discovery/json-schema.ts';
import { metaPackage } from './definition-names.ts';
import type { TypeDocs } from './field-docs.ts';

const runtime = 'io.k8s.apimachinery.pkg.runtime.RawExtension';

/** Types that hold a simple value, or values of several types. An empty schema allows anything. */
const values: Readonly<Record<string, Readonly<Record<OpenApiVersion, JsonSchema>>>> = {
  'io.k8s.apimachinery.pkg.api.resource.Quantity': {
    v2: { type: 'string' },
    v3: { oneOf: [{ type: 'string' }, { type: 'number' }] },
  },
  'io.k8s.apimachinery.pkg.util.intstr.IntOrString': {
    v2: { format: 'int-or-string', type: 'string' },
    v3: { format: 'int-or-string', oneOf: [{ type: 'integer' }, { type: 'string' }] },
  },
  [`${metaPackage}.Time`]: both({ format: 'date-time', type: 'string' }),
  [`${metaPackage}.MicroTime`]: both({ format: 'date-time', type: 'string' }),
  [`${metaPackage}.FieldsV1`]: both({ type: 'object' }),
  [`${metaPackage}.Patch`]: both({ type: 'object' }),
  [runtime]: both({ type: 'object' }),
};

/**
 * The fields of the other types: `name`, `!` if required, `:type`. `[T]` is an atomic list, `{T}` a list without a list
 * type. A type other than string, boolean and integer is one of the same package.
 */
const fields: Readonly<Record<string, string>> = {
  [`${metaPackage}.APIGroup`]:
    'apiVersion:string kind:string name!:string preferredVersion:GroupVersionForDiscovery serverAddressByClientCIDRs:[ServerAddressByClientCIDR] versions!:[GroupVersionForDiscovery]',
  [`${metaPackage}.APIGroupList`]: 'apiVersion:string groups!:[APIGroup] kind:string',
  [`${metaPackage}.APIResource`]:
    'categories:[string] group:string kind!:string name!:string namespaced!:boolean shortNames:[string] singularName!:string storageVersionHash:string verbs!:{string} version:string',
  [`${metaPackage}.APIResourceList`]: 'apiVersion:string groupVersion!:string kind:string resources!:[APIResource]',
  [`${metaPackage}.APIVersions`]:
    'apiVersion:string kind:string serverAddressByClientCIDRs!:[ServerAddressByClientCIDR] versions!:[string]',
  [`${metaPackage}.GroupVersionForDiscovery`]: 'groupVersion!:string version!:string',
  [`${metaPackage}.ListMeta`]: 'continue:string remainingItemCount:int64 resourceVersion:string selfLink:string',
  [`${metaPackage}.ServerAddressByClientCIDR`]: 'clientCIDR!:string serverAddress!:string',
  [`${metaPackage}.WatchEvent`]: 'object!:RawExtension type!:string',
  'io.k8s.apimachinery.pkg.version.Info':
    'buildDate!:string compiler!:string emulationMajor:string emulationMinor:string gitCommit!:string gitTreeState!:string gitVersion!:string goVersion!:string major!:string minCompatibilityMajor:string minCompatibilityMinor:string minor!:string platform!:string',
};

function both(schema: JsonSchema): Readonly<Record<OpenApiVersion, JsonSchema>> {
  return { v2: schema, v3: schema };
}

/** Returns the schema of such a type. An unknown name gets a schema that allows anything. */
export function apimachineryType(
  definition: string,
  version: OpenApiVersion,
  refTo: (definition: string) => JsonSchema,
  docs: TypeDocs | undefined,
): JsonSchema {
  const text = fields[definition];
  if (text === undefined) return values[definition]?.[version] ?? {};
  const from = definition.slice(0, definition.lastIndexOf('.'));
  const read = text.split(' ').map((field) => readField(field, (name) => refTo(fullName(name, from))));
  const required = read.filter(({ isRequired }) => isRequired).map(({ name }) => name);
  return {
    properties: Object.fromEntries(
      read.map(({ name, schema }) => [name, describe(schema, docs?.fields.get(name), version)]),
    ),
    ...(required.length > 0 && { required }),
    type: 'object',
  };
}

function fullName(name: string, from: string): string {
  return name === 'RawExtension' ? runtime : `${from}.${name}`;
}

function readField(text: string, refTo: (name: string) => JsonSchema) {
  const [head = '', type = ''] = text.split(':');
  return { name: head.replace('!', ''), isRequired: head.endsWith('!'), schema: readType(type, refTo) };
}

function readType(type: string, refTo: (name: string) => JsonSchema): JsonSchema {
  if (type.startsWith('[') || type.startsWith('{')) {
    const list: JsonSchema = { items: readType(type.slice(1, -1), refTo), type: 'array' };
    return type.startsWith('[') ? { ...list, 'x-kubernetes-list-type': 'atomic' } : list;
  }
  if (type === 'int64') return { format: 'int64', type: 'integer' };
  return type === 'string' || type === 'boolean' ? { type } : refTo(type);
}

function describe(schema: JsonSchema, description: string | undefined, version: OpenApiVersion): JsonSchema {
  if (description === undefined) return schema;
  return schema.$ref !== undefined && version === 'v3' ? { allOf: [schema], description } : { description, ...schema };
}
