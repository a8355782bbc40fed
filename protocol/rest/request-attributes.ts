/** Request attributes from method and path, as in apiserver's `RequestInfoFactory`. */

/** The verbs for authorization and the audit log. OPTIONS has none, so only a rule for all verbs allows it. */
export type RequestVerb = '' | 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection';

/** A request about objects. */
export interface ResourceRequest {
  readonly isResource: true;
  readonly verb: RequestVerb;
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly subresource: string;
  /** The path after the subresource, for a proxy to forward. It begins with a slash; empty if there is none. */
  readonly rest: string;
}

/** A request for a path that is no resource: discovery, OpenAPI, health. */
export interface PathRequest {
  readonly isResource: false;
  /** The method in lower case, as used for authorization. */
  readonly verb: string;
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
}

export type RequestInfo = ResourceRequest | PathRequest;

const verbs: Readonly<Record<string, RequestVerb>> = {
  GET: 'get',
  HEAD: 'get',
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
  OPTIONS: '',
};

/** Returns whether the API supports the method of a request. Only a proxy takes OPTIONS. */
export function isKnownMethod(info: RequestInfo): boolean {
  return Boolean(verbs[info.method]) || (info.isResource && info.subresource === 'proxy');
}

/** Subresources of a namespace. Any other word after its name is a resource in the namespace. */
const namespaceSubresources: ReadonlySet<string> = new Set(['status', 'finalize']);

/** Reads the attributes of a request; undefined if the path cannot be decoded. */
export function requestInfo(method: string, url: string): RequestInfo | undefined {
  const queryStart = url.indexOf('?');
  const path = queryStart < 0 ? url : url.slice(0, queryStart);
  const query = new URLSearchParams(queryStart < 0 ? '' : url.slice(queryStart + 1));
  const segments = decode(path);
  if (segments === undefined) return undefined;
  const location = locationOf(segments);
  const verb = verbs[method];
  if (location === undefined || verb === undefined) {
    return { isResource: false, verb: method.toLowerCase(), method, path, query };
  }
  const { group, version, isWatch } = location;
  const { resource, namespace, name, subresource, rest } = namesOf(location.parts);
  const requestVerb = finalVerb(verb, isWatch, name, query);
  return {
    isResource: true,
    verb: requestVerb,
    method,
    path,
    query,
    group,
    version,
    resource,
    namespace,
    name,
    subresource,
    rest,
  };
}

function decode(path: string): string[] | undefined {
  const segments = path.split('/').filter((segment) => segment !== '');
  if (!path.includes('%')) return segments;
  try {
    return segments.map(decodeURIComponent);
  } catch {
    return undefined;
  }
}

/** The group, version and remaining segments of a path. */
interface PathLocation {
  readonly group: string;
  readonly version: string;
  /** Whether the path has the deprecated prefix `watch/`. */
  readonly isWatch: boolean;
  readonly parts: readonly string[];
}

function locationOf(segments: readonly string[]): PathLocation | undefined {
  const [root, first = '', second = ''] = segments;
  const isCore = root === 'api';
  if (!isCore && root !== 'apis') return undefined;
  const rest = segments.slice(isCore ? 2 : 3);
  const isWatch = rest[0] === 'watch' && rest.length > 1;
  const parts = isWatch ? rest.slice(1) : rest;
  if (parts.length === 0) return undefined;
  return { group: isCore ? '' : first, version: isCore ? first : second, isWatch, parts };
}

function namesOf(parts: readonly string[]) {
  const [first = '', second = '', third = ''] = parts;
  const isInside = first === 'namespaces' && third !== '' && !namespaceSubresources.has(third);
  const from = isInside ? 2 : 0;
  const rest = parts.length <= from + 3 ? '' : `/${parts.slice(from + 3).join('/')}`;
  return {
    namespace: isInside ? second : '',
    resource: parts[from] ?? '',
    name: parts[from + 1] ?? '',
    subresource: parts[from + 2] ?? '',
    rest,
  };
}

function finalVerb(verb: RequestVerb, isWatch: boolean, name: string, query: URLSearchParams): RequestVerb {
  if (verb === 'get' && isWatch) return 'watch';
  if (verb === 'get' && name === '') return isTrue(query.get('watch')) ? 'watch' : 'list';
  return verb === 'delete' && name === '' ? 'deletecollection' : verb;
}

/** Reads a boolean of a query as Kubernetes converts it: everything except `false` and `0` is true. */
export function isTrue(value: string | null): boolean {
  return value !== null && value !== '0' && value.toLowerCase() !== 'false';
}
