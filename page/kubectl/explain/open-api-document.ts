/** The parts of an OpenAPI document (version 3) that `explain` reads. */

import type { GroupVersionKind } from '../../../protocol/rest/discovery/json-schema.ts';

/** The schema of an object or field. */
export interface ApiSchema {
  readonly $ref?: string;
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, ApiSchema>>;
  readonly required?: readonly string[];
  readonly items?: ApiSchema;
  readonly additionalProperties?: ApiSchema | boolean;
  readonly allOf?: readonly ApiSchema[];
  readonly enum?: readonly unknown[];
  readonly 'x-kubernetes-group-version-kind'?: readonly GroupVersionKind[];
}

/** A document for one version of a group. */
export interface ApiDocument {
  readonly info?: { readonly version?: string };
  readonly components?: { readonly schemas?: Readonly<Record<string, ApiSchema>> };
}

/** Returns the name of the schema that a reference leads to: `io.k8s.api.core.v1.PodSpec`. */
export function schemaNameOf({ $ref = '' }: ApiSchema): string {
  return $ref.slice($ref.lastIndexOf('/') + 1);
}

/** Follows the reference of a schema, if it has one that leads somewhere. */
export function resolve(document: ApiDocument, schema: ApiSchema): ApiSchema {
  return document.components?.schemas?.[schemaNameOf(schema)] ?? schema;
}

/** Returns the schema of what a list or map holds. */
export function contentOf({ items, additionalProperties }: ApiSchema): ApiSchema | undefined {
  return items ?? (typeof additionalProperties === 'object' ? additionalProperties : undefined);
}

/** Finds the schema of a kind. */
export function findKind(document: ApiDocument, { group, version, kind }: GroupVersionKind): ApiSchema | undefined {
  const isKind = (one: GroupVersionKind) => one.group === group && one.version === version && one.kind === kind;
  return Object.values(document.components?.schemas ?? {}).find((schema) =>
    schema['x-kubernetes-group-version-kind']?.some(isKind),
  );
}
