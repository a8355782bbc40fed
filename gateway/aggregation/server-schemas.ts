/** The schemas of the kinds that a server behind an APIService serves, from its OpenAPI document. */

import { ownField } from '../../protocol/copy-object.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import type { JsonSchema } from '../../protocol/rest/discovery/json-schema.ts';

/** Requests a path of the server. Returns undefined if that fails. */
type ReadPath = (path: string) => Promise<string | undefined>;

/** The schemas by kind, and the address of their document, which has a hash of it. */
export interface ServerSchemas {
  readonly url: string;
  readonly byKind: ReadonlyMap<string, JsonSchema>;
}

/** Any object, for kinds that contain themselves. */
const open: JsonSchema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const prefix = '#/components/schemas/';

interface Document {
  readonly components?: { readonly schemas?: Readonly<Record<string, JsonSchema>> };
}

/** Reads the schemas, unless `known` are still those of the server. Returns undefined if it describes none. */
export async function readSchemas(
  read: ReadPath,
  { spec = {} }: APIService,
  known: ServerSchemas | undefined,
): Promise<ServerSchemas | undefined> {
  const { group = '', version = '' } = spec;
  const index = parse(await read('/openapi/v3')) as { paths?: Record<string, { serverRelativeURL?: string }> };
  const url = index.paths?.[`apis/${group}/${version}`]?.serverRelativeURL;
  if (url === undefined) return undefined;
  if (url === known?.url) return known;
  return { url, byKind: schemasOf(parse(await read(url)), group, version) };
}

function parse(text = ''): object {
  return Object(tryParseJson(text));
}

/** Returns the schema of each kind of a version, without references. */
function schemasOf({ components = {} }: Document, group: string, version: string): ReadonlyMap<string, JsonSchema> {
  const { schemas = {} } = components;
  const byKind = new Map<string, JsonSchema>();
  for (const [name, schema] of Object.entries(schemas)) {
    const kinds = (schema['x-kubernetes-group-version-kind'] ?? []) as readonly Record<string, string>[];
    const kind = kinds.find((one) => one.group === group && one.version === version)?.kind;
    if (kind !== undefined) byKind.set(kind, resolve(schema, schemas, [name]));
  }
  return byKind;
}

/** Replaces the references in a schema. `inside` has the names of the schemas around it. */
function resolve(
  schema: JsonSchema,
  schemas: Readonly<Record<string, JsonSchema>>,
  inside: readonly string[],
): JsonSchema {
  const { $ref, allOf = [], ...own } = schema;
  const ref = $ref ?? (allOf.length === 1 ? allOf[0]?.$ref : undefined);
  if (ref !== undefined) {
    const name = ref.slice(prefix.length);
    const target = ownField(schemas, name);
    return target === undefined || inside.includes(name)
      ? open
      : { ...resolve(target, schemas, [...inside, name]), ...own };
  }
  const within = (one: JsonSchema) => resolve(one, schemas, inside);
  const { properties, items, additionalProperties } = schema;
  return {
    ...schema,
    ...(properties !== undefined && {
      properties: Object.fromEntries(Object.entries(properties).map(([name, one]) => [name, within(one)])),
    }),
    ...(items !== undefined && { items: within(items) }),
    ...(typeof additionalProperties === 'object' && { additionalProperties: within(additionalProperties) }),
  };
}
