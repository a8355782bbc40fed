/** Discovery: the documents that tell clients which resources the API serves. */

import { failure } from '../../protocol/kubernetes/status.ts';
import { writeYaml } from '../../protocol/kubernetes/write-yaml.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { ServedGroup, ServedVersion } from '../../protocol/rest/discovery/group-priority.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { documentsOf } from '../../protocol/rest/discovery/unaggregated.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { isPretty, readRanges } from '../../protocol/rest/negotiation.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { DocumentBytes } from '../http/document-bytes.ts';

/** The format of a discovery document. */
interface DocumentFormat {
  readonly format: 'json' | 'yaml';
  /** The version of the aggregated document; undefined for the unaggregated ones. */
  readonly aggregated: AggregatedVersion | undefined;
}

const formats: ReadonlyMap<string, DocumentFormat['format']> = new Map([
  ['application/json', 'json'],
  ['application/yaml', 'yaml'],
  ['application/*', 'json'],
  ['*/*', 'json'],
]);

/** The discovery documents of one set of kinds. Each is made on the first request. */
export class Discovery {
  readonly #groups: readonly ServedGroup[];
  readonly #documents: ReadonlyMap<string, () => object>;
  readonly #plain = new Map<string, string>();
  readonly #aggregated = new Map<string, DocumentBytes>();

  /** Makes the documents. `serverAddress` is the host and port at which clients reach the API server. */
  constructor(groups: readonly ServedGroup[], serverAddress: string) {
    this.#groups = groups;
    this.#documents = documentsOf(groups, serverAddress);
  }

  /** The paths of all documents. */
  get paths(): readonly string[] {
    return [...this.#documents.keys()];
  }

  /** Answers a path without its last slash; undefined if there is no document. @throws StatusError 406 */
  async respond(path: string, query: URLSearchParams, request: HttpRequest): Promise<HttpResponse | undefined> {
    const make = this.#documents.get(path);
    if (make === undefined) return undefined;
    const { format, aggregated } = formatOf(request.headers.accept, path === '/api' || path === '/apis');
    if (aggregated !== undefined)
      return this.#aggregatedDocument(path, format, aggregated).respond(request, { 'cache-control': 'public' });
    const indent = isPretty(query, request) ? 2 : 0;
    const headers = { 'cache-control': 'no-cache, private', 'content-type': `application/${format}` };
    return {
      status: 200,
      headers,
      body: getOrCreate(this.#plain, `${format} ${indent} ${path}`, () => write(make(), format, indent)),
    };
  }

  #aggregatedDocument(path: string, format: DocumentFormat['format'], version: AggregatedVersion): DocumentBytes {
    return getOrCreate(this.#aggregated, `${format} ${version} ${path}`, () => {
      const groups = this.#groups.filter(({ name }) => (name === '') === (path === '/api'));
      const type = `application/${format};g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
      return new DocumentBytes(type, write(aggregatedDiscovery(groups, version), format));
    });
  }
}

/**
 * Returns the client's preferred format. Aggregated discovery is only served at the two roots, to clients that name it.
 * @throws StatusError 406
 */
function formatOf(accept: string | undefined, isRoot: boolean): DocumentFormat {
  const ranges = readRanges(accept === undefined || accept.trim() === '' ? '*/*' : accept);
  for (const { type, parameters } of ranges) {
    const format = formats.get(type);
    if (format === undefined) continue;
    const as = parameters.get('as');
    if (as === undefined) return { format, aggregated: undefined };
    const version = parameters.get('v');
    const isKnown = as === 'APIGroupDiscoveryList' && parameters.get('g') === 'apidiscovery.k8s.io';
    if (isRoot && isKnown && (version === 'v2' || version === 'v2beta1')) return { format, aggregated: version };
  }
  throw new StatusError(
    failure.notAcceptable('only the following media types are accepted: application/json, application/yaml'),
  );
}

function write(document: object, format: DocumentFormat['format'], indent = 0): string {
  return format === 'json' ? `${JSON.stringify(document, undefined, indent)}\n` : writeYaml(document);
}

/** The versions of the document. They differ only in name. */
type AggregatedVersion = 'v2' | 'v2beta1';

/**
 * Makes the document of aggregated discovery (apidiscovery.k8s.io) for `/api` (the core group) or `/apis` (all other
 * groups).
 */
function aggregatedDiscovery(groups: readonly ServedGroup[], version: AggregatedVersion): object {
  return {
    kind: 'APIGroupDiscoveryList',
    apiVersion: `apidiscovery.k8s.io/${version}`,
    metadata: {},
    items: groups.map(groupItem),
  };
}

function groupItem({ name, versions }: ServedGroup): object {
  return { metadata: name === '' ? {} : { name }, versions: versions.map(versionItem) };
}

function versionItem({ version, resources }: ServedVersion): object {
  return { version, resources: resources.map(resourceItem), freshness: 'Current' };
}

function resourceItem(resource: ServedResource): object {
  const { group, version, kind, shortNames, categories, parts } = resource;
  return {
    resource: resource.resource,
    responseKind: { group, version, kind },
    scope: resource.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: resource.singular,
    verbs: resource.verbs,
    ...(shortNames.length > 0 && { shortNames }),
    ...(categories.length > 0 && { categories }),
    ...(parts.length > 0 && { subresources: parts.map(subresourceItem) }),
  };
}

function subresourceItem({ name, group, version, kind, verbs }: ServedResource['parts'][number]): object {
  return { subresource: name, responseKind: { group, version, kind }, verbs };
}
