/** The requests about resources that the API serves, as routes for both OpenAPI versions. */

import type { Subresource } from '../../protocol/kubernetes/served-verbs.ts';
import type { GroupVersionKind, JsonSchema } from '../../protocol/rest/discovery/json-schema.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { capitalized } from '../../protocol/texts.ts';
import { nextTurn } from '../json/next-turn.ts';
import type { Definitions } from './definitions.ts';
import { actionParameters, connectionParameters } from './parameters.ts';

/** A method on a path. */
export interface Route {
  readonly path: string;
  readonly method: 'get' | 'put' | 'post' | 'delete' | 'patch' | 'head' | 'options';
  /** `x-kubernetes-action`; absent for a route that is about no object. */
  readonly action?: string;
  readonly operationId: string;
  readonly description: string;
  readonly tag: string;
  /** The kind of the object or subresource. */
  readonly kind?: GroupVersionKind;
  /** The kind whose name is in the path. */
  readonly owner?: string;
  readonly parameters: readonly string[];
  readonly consumes: readonly string[];
  readonly produces: readonly string[];
  readonly body?: { readonly schema: JsonSchema; readonly isRequired: boolean };
  /** The status codes. All except 401 have the same schema. */
  readonly codes: readonly number[];
  readonly responseSchema: JsonSchema;
}

type Method = Route['method'];

const objectTypes = ['application/json', 'application/yaml'];
const anyType = ['*/*'];
const watchTypes = [...objectTypes, 'application/json;stream=watch'];
const patchTypes = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
];

/** The OpenAPI properties of a verb. */
interface VerbFacts {
  readonly method: Method;
  readonly action: string;
  /** The first word of its operation ID and description. */
  readonly word: string;
  readonly says: (kind: string) => string;
  readonly codes: readonly number[];
}
const verbs: Readonly<Record<string, VerbFacts>> = {
  list: {
    method: 'get',
    action: 'list',
    word: 'list',
    says: (kind) => `list or watch objects of kind ${kind}`,
    codes: [200],
  },
  create: {
    method: 'post',
    action: 'post',
    word: 'create',
    says: (kind) => `create ${withArticle(kind)}`,
    codes: [200, 201, 202],
  },
  deletecollection: {
    method: 'delete',
    action: 'deletecollection',
    word: 'delete',
    says: (kind) => `delete collection of ${kind}`,
    codes: [200],
  },
  get: { method: 'get', action: 'get', word: 'read', says: (kind) => `read the specified ${kind}`, codes: [200] },
  update: {
    method: 'put',
    action: 'put',
    word: 'replace',
    says: (kind) => `replace the specified ${kind}`,
    codes: [200, 201],
  },
  patch: {
    method: 'patch',
    action: 'patch',
    word: 'patch',
    says: (kind) => `partially update the specified ${kind}`,
    codes: [200, 201],
  },
  delete: {
    method: 'delete',
    action: 'delete',
    word: 'delete',
    says: (kind) => `delete ${withArticle(kind)}`,
    codes: [200, 202],
  },
};
const collectionVerbs = ['list', 'create', 'deletecollection'];
const objectVerbs = ['get', 'update', 'patch', 'delete'];
/** Kinds whose objects a delete returns. For others it returns a Status. */
const returnedOnDelete: ReadonlySet<string> = new Set([
  'CSIDriver',
  'CSINode',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Pod',
  'PodTemplate',
  'ResourceQuota',
  'Service',
  'ServiceAccount',
  'StorageClass',
  'VolumeAttachment',
]);

/** Returns the routes of several resources. One by one, since the schema of a custom kind may be large. */
export async function routesOfAll(
  resources: readonly ServedResource[],
  definitions: Definitions,
): Promise<readonly Route[]> {
  const routes: Route[] = [];
  for (const resource of resources) {
    routes.push(...routesOf(resource, definitions));
    await nextTurn();
  }
  return routes;
}

/** Returns all routes of a resource, grouped by path. */
function routesOf(resource: ServedResource, definitions: Definitions): readonly Route[] {
  const { group, version, namespaced } = resource;
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const collection = `${root}${namespaced ? '/namespaces/{namespace}' : ''}/${resource.resource}`;
  const servedVerbs = new Set<string>(resource.verbs);
  const routes = [...collectionVerbs, ...objectVerbs]
    .filter((verb) => servedVerbs.has(verb))
    .map((verb) =>
      verbRoute(resource, verb, objectVerbs.includes(verb) ? `${collection}/{name}` : collection, definitions),
    );
  if (namespaced && servedVerbs.has('list'))
    routes.push(allNamespacesRoute(resource, `${root}/${resource.resource}`, definitions));
  const parts = resource.parts.flatMap((part) =>
    subresourceRoutes(resource, part, `${collection}/{name}`, definitions),
  );
  return [...routes, ...parts];
}

function verbRoute(resource: ServedResource, verb: string, path: string, definitions: Definitions): Route {
  const facts = verbs[verb] as VerbFacts;
  const object = definitions.kind(resource);
  const collection = verb === 'deletecollection' ? 'Collection' : '';
  const isWatched = verb === 'list' && resource.verbs.includes('watch');
  return {
    ...commonOf(resource, facts, object, definitions),
    path,
    operationId: operationId(facts.word, resource, `${collection}${scopeOf(resource)}${resource.kind}`),
    description: facts.says(resource.kind).replace('list or watch', isWatched ? 'list or watch' : 'list'),
    produces: isWatched ? watchTypes : objectTypes,
    responseSchema: responseSchemaOf(resource, verb, object, definitions),
  };
}

function responseSchemaOf(
  resource: ServedResource,
  verb: string,
  object: JsonSchema,
  definitions: Definitions,
): JsonSchema {
  if (verb === 'list') return definitions.list(resource);
  const isDelete = verb === 'delete' || verb === 'deletecollection';
  const isGivenBack = verb === 'delete' && returnedOnDelete.has(resource.kind);
  return isDelete && !isGivenBack ? definitions.meta('Status') : object;
}

/** Returns what all routes of a verb have in common, whatever the path. */
function commonOf(resource: ServedResource, facts: VerbFacts, object: JsonSchema, definitions: Definitions) {
  const { method, action, codes } = facts;
  const body = bodyOf(method, object, definitions);
  const { group, version, kind } = resource;
  return {
    method,
    action,
    codes,
    tag: tagOf(resource),
    kind: { group, kind, version },
    owner: resource.kind,
    parameters: actionParameters[action] ?? [],
    consumes: method === 'patch' ? patchTypesOf(resource) : anyType,
    ...(body !== undefined && { body }),
  };
}

/** Returns the patch types. Custom resources have no strategic merge patch. */
function patchTypesOf({ custom }: ServedResource): readonly string[] {
  return custom === undefined ? patchTypes : patchTypes.filter((type) => !type.includes('strategic'));
}

function bodyOf(method: Method, object: JsonSchema, definitions: Definitions): Route['body'] {
  if (method === 'post' || method === 'put') return { schema: object, isRequired: true };
  if (method === 'patch') return { schema: definitions.meta('Patch'), isRequired: true };
  return method === 'delete' ? { schema: definitions.meta('DeleteOptions'), isRequired: false } : undefined;
}

/** Returns the route for the list over all namespaces. */
function allNamespacesRoute(resource: ServedResource, path: string, definitions: Definitions): Route {
  const route = verbRoute(resource, 'list', path, definitions);
  return { ...route, operationId: operationId('list', resource, `${resource.kind}ForAllNamespaces`) };
}

function subresourceRoutes(
  resource: ServedResource,
  part: Subresource,
  object: string,
  definitions: Definitions,
): Route[] {
  const path = `${object}/${part.name}`;
  if (part.connects && part.name !== 'log') return connectRoutes(resource, part, path);
  return part.verbs.map((verb) => subresourceRoute(resource, part, verb, path, definitions));
}

function subresourceRoute(
  resource: ServedResource,
  part: Subresource,
  verb: string,
  path: string,
  definitions: Definitions,
): Route {
  const facts = verbs[verb] as VerbFacts;
  const isLog = part.name === 'log';
  const { group, version, kind } = part;
  const isOwn = kind === resource.kind && group === resource.group;
  const deals = isOwn
    ? definitions.kind(resource)
    : definitions.kind({ group, version, kind, listKind: `${kind}List` });
  return {
    ...commonOf(resource, facts, deals, definitions),
    path,
    kind: { group, kind, version },
    operationId: operationId(facts.word, resource, `${scopeOf(resource)}${resource.kind}${capitalized(part.name)}`),
    description: facts.says(resource.kind).replace(/^(partially update|\w+)/, `$1 ${part.name} of`),
    parameters: isLog ? (connectionParameters.log ?? []) : (actionParameters[facts.action] ?? []),
    produces: isLog ? ['text/plain', ...objectTypes] : objectTypes,
    responseSchema: isLog ? { type: 'string' } : deals,
  };
}

const connectMethods: Readonly<Record<string, readonly Method[]>> = {
  proxy: ['get', 'put', 'post', 'delete', 'options', 'head', 'patch'],
};

function connectRoutes(resource: ServedResource, part: Subresource, path: string): Route[] {
  const methods = connectMethods[part.name] ?? ['get', 'post'];
  const { group, version, kind } = part;
  const paths = part.name === 'proxy' ? [path, `${path}/{path}`] : [path];
  return paths.flatMap((each) =>
    methods.map((method) => ({
      path: each,
      method,
      action: 'connect',
      operationId: operationId(
        'connect',
        resource,
        `${capitalized(method)}${scopeOf(resource)}${resource.kind}${capitalized(part.name)}${each === path ? '' : 'WithPath'}`,
      ),
      description: `connect ${method.toUpperCase()} requests to ${part.name} of ${resource.kind}`,
      tag: tagOf(resource),
      kind: { group, kind, version },
      owner: kind,
      parameters: connectionParameters[part.name] ?? [],
      consumes: anyType,
      produces: anyType,
      codes: [200],
      responseSchema: { type: 'string' },
    })),
  );
}

function operationId(prefix: string, { group, version }: ServedResource, rest: string): string {
  return `${prefix}${groupWord(group)}${capitalized(version)}${rest}`;
}

function scopeOf({ namespaced }: ServedResource): string {
  return namespaced ? 'Namespaced' : '';
}

/** Writes a group as in operation IDs: `RbacAuthorization`, `Core`. */
export function groupWord(group: string): string {
  return group === ''
    ? 'Core'
    : group
        .replace(/\.k8s\.io$/, '')
        .split(/[^A-Za-z0-9_]/)
        .map(capitalized)
        .join('');
}

function tagOf({ group, version }: ServedResource): string {
  return `${groupTag(group)}_${version}`;
}

/** Writes a group as in tags: `rbacAuthorization`. */
export function groupTag(group: string): string {
  const name = groupWord(group);
  return name.charAt(0).toLowerCase() + name.slice(1);
}

/** Adds an article. Endpoints is a plural and gets none. */
function withArticle(kind: string): string {
  if (/[^s]s$/.test(kind)) return kind;
  return `${/^[AEIOU]/.test(kind) ? 'an' : 'a'} ${kind}`;
}
