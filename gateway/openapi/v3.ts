/** `/openapi/v3`: one document for each version of each group. */

import type { ServedGroup } from '../../protocol/rest/discovery/group-priority.ts';
import type { GroupVersionKind, JsonSchema } from '../../protocol/rest/discovery/json-schema.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { Definitions } from './definitions.ts';
import * as documents from './document-routes.ts';
import type { FieldDocs } from './field-docs.ts';
import { isBuiltIn, optionsKinds } from './options-kinds.ts';
import type { Parameter } from './parameters.ts';
import { type OperationExtensions, type PathItem, pathsOf, responsesOf } from './paths.ts';
import { type Route, routesOfAll } from './routes.ts';

/** A parameter in version 3. */
export interface ParameterV3 {
  readonly description: string;
  readonly in: string;
  readonly name: string;
  readonly required?: boolean;
  readonly schema: { readonly type: string; readonly uniqueItems: true };
}

/** The body of a request or response, by media type. */
export type ContentV3 = Readonly<Record<string, { readonly schema: JsonSchema }>>;

/** An operation in version 3. */
export interface OperationV3 extends OperationExtensions {
  readonly tags: readonly string[];
  readonly description: string;
  readonly operationId: string;
  readonly parameters?: readonly ParameterV3[];
  readonly requestBody?: { readonly content: ContentV3; readonly required?: boolean };
  readonly responses: Readonly<Record<string, { readonly description: string; readonly content?: ContentV3 }>>;
}

/** The operations of one path. */
export type PathV3 = PathItem<ParameterV3, OperationV3>;

/** A document in version 3. */
export interface DocumentV3 {
  readonly openapi: '3.0.0';
  readonly info: { readonly title: string; readonly version: string };
  readonly paths: Readonly<Record<string, PathV3>>;
  readonly components: {
    readonly schemas?: Readonly<Record<string, JsonSchema>>;
    readonly securitySchemes: Readonly<Record<string, Readonly<Record<string, string>>>>;
  };
}

/** What one document is about, and the function that makes it. */
export interface DocumentSource {
  /** The document stays the same as long as these are the same objects. */
  readonly resources: readonly ServedResource[];
  readonly make: () => Promise<DocumentV3>;
}

/** Returns the source of each document, by its path under `/openapi/v3`: `api/v1`, `apis/apps/v1`, `version`. */
export function openApiV3(
  groups: readonly ServedGroup[],
  version: string,
  docs: FieldDocs,
): ReadonlyMap<string, DocumentSource> {
  const sources = new Map<string, DocumentSource>();
  const add = (path: string, route: (definitions: Definitions) => Route, resources: readonly ServedResource[] = []) => {
    const kindsOf = (kind: string) => (resources.every(isBuiltIn) ? optionsKinds(groups, kind) : []);
    const make = async () => {
      const definitions = new Definitions('v3', docs);
      const routes = [route(definitions), ...(await routesOfAll(resources, definitions))];
      return documentOf(version, definitions, routes, kindsOf);
    };
    sources.set(path, { resources, make });
  };
  add('.well-known/openid-configuration', documents.issuerRoute);
  add('api', documents.coreRoute);
  add('apis', documents.groupListRoute);
  for (const { name, versions } of groups) {
    if (name !== '') add(`apis/${name}`, (definitions) => documents.groupRoute(name, definitions));
    for (const one of versions) {
      const path = name === '' ? `api/${one.version}` : `apis/${name}/${one.version}`;
      add(path, (definitions) => documents.versionRoute(name, one.version, definitions), one.resources);
    }
  }
  add('openid/v1/jwks', documents.keysRoute);
  add('version', documents.serverVersionRoute);
  return sources;
}

function documentOf(
  version: string,
  definitions: Definitions,
  routes: readonly Route[],
  optionsKindsOf: (kind: string) => readonly GroupVersionKind[],
): DocumentV3 {
  const paths = pathsOf(routes, parameterV3, operation);
  if ('io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions' in definitions.all()) {
    definitions.meta('DeleteOptions', optionsKindsOf('DeleteOptions'));
    definitions.meta('Status', [{ group: '', kind: 'Status', version: 'v1' }]);
    definitions.meta('WatchEvent', optionsKindsOf('WatchEvent'));
  }
  const schemas = definitions.all();
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes', version },
    paths,
    components: {
      ...(Object.keys(schemas).length > 0 && { schemas }),
      securitySchemes: {
        BearerToken: {
          type: 'apiKey',
          description: 'Bearer Token authentication',
          name: 'authorization',
          in: 'header',
        },
      },
    },
  };
}

function operation(route: Route, parameters: readonly ParameterV3[]): OperationV3 {
  const { body } = route;
  return {
    tags: [route.tag],
    description: route.description,
    operationId: route.operationId,
    ...(parameters.length > 0 && { parameters }),
    ...(body !== undefined && {
      requestBody: { content: contentOf(route.consumes, body.schema), ...(body.isRequired && { required: true }) },
    }),
    responses: responsesOf(route, { content: contentOf(route.produces, route.responseSchema) }),
  };
}

function contentOf(types: readonly string[], schema: JsonSchema): ContentV3 {
  return Object.fromEntries(types.map((type) => [type, { schema }]));
}

function parameterV3({ name, in: place, type, description }: Parameter): ParameterV3 {
  return {
    name,
    in: place,
    description,
    ...(place === 'path' && { required: true }),
    schema: { type, uniqueItems: true },
  };
}
