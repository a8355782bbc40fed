/** The files in `protocol/api-types/`: the TypeScript types of each stable API version, with their documentation. */

import { type DocumentSchema, referenceOf, type TypeSchemas } from '../document/openapi-document.ts';
import { compareTexts, shortName } from '../document/type-names.ts';

/** What the document cannot express: it calls these texts, or gives them no type. */
const aliases: Readonly<Record<string, string>> = {
  IntOrString: 'number | string',
  JSONSchemaPropsOrArray: 'JSONSchemaProps | JSONSchemaProps[]',
  JSONSchemaPropsOrBool: 'JSONSchemaProps | boolean',
  JSONSchemaPropsOrStringArray: 'JSONSchemaProps | string[]',
  RawExtension: 'unknown',
  FieldsV1: 'unknown',
  Patch: 'unknown',
};

/** Makes the files, and returns their texts by path from the root. */
export function typeDeclarations(schemas: TypeSchemas): ReadonlyMap<string, string> {
  const stable = Object.keys(schemas).filter((type) => !/\.v\d+(alpha|beta)\d+\./.test(type));
  const byFile = Map.groupBy(stable.sort(compareTexts), typeFileOf);
  return new Map([...byFile].map(([file, types]) => [`protocol/api-types/${file}.ts`, fileText(schemas, types, file)]));
}

/** Returns `core-v1` for `io.k8s.api.core.v1.Pod`. Types of no API version, such as `Quantity`, share one file. */
function typeFileOf(type: string): string {
  const [group, version = ''] = type.split('.').slice(-3);
  return /^v\d/.test(version) ? `${group}-${version}` : 'apimachinery';
}

function fileText(schemas: TypeSchemas, types: readonly string[], file: string): string {
  const header = `/** Generated types of \`${file}\`, made by \`npm run generate\` from Kubernetes's OpenAPI document (Apache-2.0). */`;
  const used = new Set(types.flatMap((type) => referencesIn(schemas[type] ?? {})));
  const imports = [...Map.groupBy([...used].sort(compareTexts), typeFileOf)]
    .filter(([other]) => other !== file)
    .map(([other, names]) => `import type { ${names.map(shortName).join(', ')} } from './${other}.ts';`);
  const declarations = types.map((type) => declaration(shortName(type), schemas[type] ?? {}));
  return `${[header, imports.join('\n'), ...declarations].join('\n\n')}\n`;
}

function referencesIn(schema: DocumentSchema): readonly string[] {
  const { properties = {}, items, additionalProperties } = schema;
  const reference = referenceOf(schema);
  if (reference !== undefined) return [reference];
  return [...Object.values(properties), items, additionalProperties].flatMap((part) =>
    part ? referencesIn(part) : [],
  );
}

function declaration(name: string, schema: DocumentSchema): string {
  const { description, properties, required = [] } = schema;
  if (properties === undefined)
    return `${comment(description)}export type ${name} = ${aliases[name] ?? typeOf(schema)};`;
  const constants = constantsOf(schema);
  const fields = Object.entries(properties).map(([field, value]) => {
    const key = `'${field}'${required.includes(field) ? '' : '?'}`;
    return `${comment(value.description)}${key}: ${constants.get(field) ?? typeOf(value)};\n`;
  });
  return `${comment(description)}export interface ${name} {\n${fields.join('')}}`;
}

/** Returns the only values of `apiVersion` and `kind`, if the type is that of exactly one kind. */
function constantsOf(schema: DocumentSchema): ReadonlyMap<string, string> {
  const [only, other] = schema['x-kubernetes-group-version-kind'] ?? [];
  if (only === undefined || other !== undefined) return new Map();
  const { group, version, kind } = only;
  return new Map([
    ['apiVersion', `'${group === '' ? '' : `${group}/`}${version}'`],
    ['kind', `'${kind}'`],
  ]);
}

function typeOf(schema: DocumentSchema): string {
  const { items, additionalProperties, type = 'unknown' } = schema;
  const reference = referenceOf(schema);
  if (reference !== undefined) return shortName(reference);
  if (items !== undefined) return `${typeOf(items)}[]`;
  if (additionalProperties !== undefined) return `{ [name: string]: ${typeOf(additionalProperties)} }`;
  return type === 'integer' ? 'number' : type;
}

/** `gateway/openapi/field-docs.ts` reads these comments. */
function comment(description: string | undefined): string {
  if (description === undefined) return '';
  const lines = description.trim().replaceAll('*/', '*\\/').split('\n');
  if (lines.length === 1) return `/** ${lines[0]} */\n`;
  return `/**\n${lines.map((line) => ` * ${line}\n`).join('')} */\n`;
}
