/** Discovery: the documents that tell clients which resources the API serves. */

import { failure } from '../../kubernetes/status.ts';
import type { HttpRequest, HttpResponse } from '../http.ts';
import { isPretty, readRanges } from '../negotiation.ts';
import { textResponse, toText } from '../responses.ts';
import { StatusError } from '../status-error.ts';
import type { ServedGroup, ServedVersion } from './group-priority.ts';
import type { ServedResource } from './served-resource.ts';
import { documentsOf } from './unaggregated.ts';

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
  readonly #responses = new Map<string, HttpResponse>();

  /** Makes the documents. `serverAddress` is the host and port at which clients reach the API server. */
  constructor(groups: readonly ServedGroup[], serverAddress: string) {
    this.#groups = groups;
    this.#documents = documentsOf(groups, serverAddress);
  }

  /** The paths of all documents. */
  get paths(): readonly string[] {
    return [...this.#documents.keys()];
  }

  /**
   * Answers a path without its last slash; undefined if there is no document. Equal requests get the same response.
   * @throws StatusError 406
   */
  respond(path: string, query: URLSearchParams, request: HttpRequest): HttpResponse | undefined {
    const make = this.#documents.get(path);
    if (make === undefined) return undefined;
    const { format, aggregated } = formatOf(request.headers.accept, path === '/api' || path === '/apis');
    const pretty = aggregated === undefined && isPretty(query, request);
    return this.#responses.getOrInsertComputed(`${format} ${aggregated ?? pretty} ${path}`, () => {
      if (aggregated === undefined) return textResponse(200, make(), format, pretty);
      const groups = this.#groups.filter(({ name }) => (name === '') === (path === '/api'));
      const type = `application/${format};g=apidiscovery.k8s.io;v=${aggregated};as=APIGroupDiscoveryList`;
      const body = toText(aggregatedDiscovery(groups, aggregated), format, false);
      return { status: 200, headers: { 'cache-control': 'public', 'content-type': type }, body };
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
