/** `/openapi/v2`: one document for the whole API, in Swagger 2.0. */

import type { ServedGroup } from '../../protocol/rest/discovery/group-priority.ts';
import type { JsonSchema } from '../../protocol/rest/discovery/json-schema.ts';
import { Definitions } from './definitions.ts';
import * as documents from './document-routes.ts';
import type { FieldDocs } from './field-docs.ts';
import { optionsKinds } from './options-kinds.ts';
import type { Parameter } from './parameters.ts';
import { type OperationExtensions, type PathItem, pathsOf, responsesOf } from './paths.ts';
import { type Route, routesOfAll } from './routes.ts';

/** A parameter in version 2, or a reference to one. */
export interface ParameterV2 {
  $ref?: string;
  description?: string;
  in?: string;
  name?: string;
  required?: boolean;
  schema?: JsonSchema;
  type?: string;
  uniqueItems?: boolean;
}

/** An operation in version 2. */
export interface OperationV2 extends OperationExtensions {
  readonly consumes: readonly string[];
  readonly description: string;
  readonly operationId: string;
  readonly parameters?: readonly ParameterV2[];
  readonly produces: readonly string[];
  readonly responses: Readonly<Record<string, { readonly description: string; readonly schema?: JsonSchema }>>;
  readonly schemes: readonly string[];
  readonly tags: readonly string[];
}

/** The operations of one path. */
export type PathV2 = PathItem<ParameterV2, OperationV2>;

/** A document in version 2. */
export interface DocumentV2 {
  readonly swagger: '2.0';
  readonly info: { readonly title: string; readonly version: string };
  readonly paths: Readonly<Record<string, PathV2>>;
  readonly definitions: Readonly<Record<string, JsonSchema>>;
  readonly parameters: Readonly<Record<string, ParameterV2>>;
  readonly securityDefinitions: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly security: readonly Readonly<Record<string, readonly string[]>>[];
}

/** Makes the document for all served groups. Other requests are served in between. */
export async function openApiV2(groups: readonly ServedGroup[], version: string, docs: FieldDocs): Promise<DocumentV2> {
  const definitions = new Definitions('v2', docs);
  const shared = new Map<string, ParameterV2>();
  const paths = pathsOf(
    await allRoutes(groups, definitions),
    (parameter) => shareParameter(parameterV2(parameter), shared),
    (route, query) => operation(route, [...bodyOf(route).map((body) => shareParameter(body, shared)), ...query]),
  );
  definitions.meta('DeleteOptions', optionsKinds(groups, 'DeleteOptions'));
  definitions.meta('WatchEvent', optionsKinds(groups, 'WatchEvent'));
  definitions.meta('Status', [{ group: '', kind: 'Status', version: 'v1' }]);
  return {
    swagger: '2.0',
    info: { title: 'Kubernetes', version },
    paths,
    definitions: definitions.all(),
    parameters: Object.fromEntries([...shared].sort(([a], [b]) => (a < b ? -1 : 1))),
    securityDefinitions: {
      BearerToken: { description: 'Bearer Token authentication', type: 'apiKey', name: 'authorization', in: 'header' },
    },
    security: [{ BearerToken: [] }],
  };
}

async function allRoutes(groups: readonly ServedGroup[], definitions: Definitions): Promise<readonly Route[]> {
  const routes = [documents.coreRoute(definitions), documents.groupListRoute(definitions)];
  for (const { name, versions } of groups) {
    if (name !== '') routes.push(documents.groupRoute(name, definitions));
    for (const { version, resources } of versions) {
      routes.push(documents.versionRoute(name, version, definitions));
      routes.push(...(await routesOfAll(resources, definitions)));
    }
  }
  routes.push(documents.serverVersionRoute(definitions));
  routes.push(documents.issuerRoute(definitions), documents.keysRoute(definitions));
  return routes;
}

function operation(route: Route, parameters: readonly ParameterV2[]): OperationV2 {
  return {
    consumes: route.consumes,
    description: route.description,
    operationId: route.operationId,
    ...(parameters.length > 0 && { parameters }),
    produces: route.produces,
    responses: responsesOf(route, { schema: route.responseSchema }),
    schemes: ['https'],
    tags: [route.tag],
  };
}

function parameterV2({ name, in: place, type, description }: Parameter): ParameterV2 {
  return { description, in: place, name, ...(place === 'path' && { required: true }), type, uniqueItems: true };
}

function bodyOf({ body }: Route): ParameterV2[] {
  if (body === undefined) return [];
  return [{ in: 'body', name: 'body', ...(body.isRequired && { required: true }), schema: body.schema }];
}

/**
 * Parameters that are not shared:
 * kubectl before 1.27 looks for them at the operation to learn what the server supports.
 */
const neverShared: ReadonlySet<string> = new Set(['dryRun', 'fieldValidation']);

/** Moves a common parameter to the shared ones, as kube-openapi does, and returns a reference to it. */
function shareParameter(parameter: ParameterV2, shared: Map<string, ParameterV2>): ParameterV2 {
  const { name = '', schema } = parameter;
  const isOfKind =
    name === 'name' || (schema !== undefined && !schema.$ref?.startsWith('#/definitions/io.k8s.apimachinery'));
  if (isOfKind || neverShared.has(name)) return parameter;
  const key = schema === undefined ? `${name}-${parameter.in}` : `${name}-${schema.$ref?.split('.').at(-1)}`;
  shared.set(key, parameter);
  return { $ref: `#/parameters/${key}` };
}
