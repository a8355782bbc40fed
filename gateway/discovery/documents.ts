/** All responses that are about no object: discovery, OpenAPI, version, health and metrics. */

import type { MetricFamily, MetricLabels } from '../../deploy/metrics/metric-family.ts';
import { formatMetrics, prometheusContentType } from '../../deploy/metrics/prometheus-text.ts';
import type { ResourceKind } from '../../protocol/kubernetes/resources.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import { Discovery } from '../../protocol/rest/discovery/discovery.ts';
import { groupResources } from '../../protocol/rest/discovery/group-priority.ts';
import {
  type HealthCheck,
  healthChecks,
  healthPaths,
  healthResponse,
  includedChecks,
  type ServerHealth,
} from '../../protocol/rest/discovery/health.ts';
import { servedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { gitVersion, serverVersion } from '../../protocol/rest/discovery/server-version.ts';
import { issuerPaths, issuerResponse, type TokenIssuer } from '../../protocol/rest/discovery/token-issuer.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { DocumentBytes } from '../http/document-bytes.ts';
import { FieldDocs, type ReadDocs } from '../openapi/field-docs.ts';
import { OpenApi } from '../openapi/open-api.ts';
import { flagzResponse, statuszResponse } from './component-pages.ts';
import type { RequestMetrics } from './request-metrics.ts';

/** Options of `Documents`. */
export interface DocumentOptions {
  /**
   * The kinds that are served now; custom ones as `customResources` returns them. `generation` grows with each change.
   */
  readonly kinds: { readonly generation: number; readonly all: readonly ResourceKind[] };
  /** The host and port at which clients reach the API server: `10.0.0.1:6443`. */
  readonly serverAddress: () => string;
  /** The version of the API server; by default the newest. */
  readonly version?: () => string;
  readonly health: () => ServerHealth;
  readonly issuer: () => TokenIssuer;
  readonly metrics: RequestMetrics;
  /** Returns the metrics of the process. */
  readonly processMetrics: () => readonly MetricFamily[];
  /** The start of the process in seconds since the Unix epoch. */
  readonly startTimeSeconds: number;
  /** The flags of kube-apiserver, as they would be on its command line. */
  readonly flags: Readonly<Record<string, string>>;
  readonly nowSeconds: () => number;
  /** Reads the documentation of fields, for OpenAPI. */
  readonly readDocs: ReadDocs;
}

const endpoints = ['healthz', 'livez', 'readyz'] as const;

/** Counts the results of health checks, for `/metrics/slis`. */
class HealthMetrics {
  /** Whether a check passed the last time. */
  readonly #results = new Map<string, readonly [MetricLabels, number]>();
  /** How often a check passed or failed. */
  readonly #totals = new Map<string, readonly [MetricLabels, number]>();

  /** Counts the result of each check. In a real cluster, kubelets probe these endpoints all the time. */
  observe(checks: readonly HealthCheck[]): void {
    for (const type of endpoints) {
      for (const { name, failure } of includedChecks(type, checks)) {
        const status = failure === undefined ? 'success' : 'error';
        const [, total] = this.#totals.get(`${type} ${name} ${status}`) ?? [];
        this.#results.set(`${type} ${name}`, [{ name, type }, failure === undefined ? 1 : 0]);
        this.#totals.set(`${type} ${name} ${status}`, [{ name, status, type }, (total ?? 0) + 1]);
      }
    }
  }

  /** Writes all metrics. */
  text(): string {
    return formatMetrics([
      {
        name: 'kubernetes_healthcheck',
        type: 'gauge',
        help: '[STABLE] The last result of each health check.',
        series: [...this.#results.values()],
      },
      {
        name: 'kubernetes_healthchecks_total',
        type: 'counter',
        help: '[STABLE] The results of each health check.',
        series: [...this.#totals.values()],
      },
    ]);
  }
}

/** Answers requests that are about no object. Documents are made anew when the kinds change. */
export class Documents {
  readonly #options: DocumentOptions;
  #generation = -1;
  #discovery = new Discovery([], '');
  readonly #healthMetrics = new HealthMetrics();
  readonly #openApi: OpenApi;

  constructor(options: DocumentOptions) {
    this.#options = options;
    this.#openApi = new OpenApi(gitVersion, new FieldDocs(options.readDocs));
  }

  /** Answers a GET or HEAD request; undefined if there is nothing at the path. @throws StatusError 406 */
  async respond(url: string, query: URLSearchParams, request: HttpRequest): Promise<HttpResponse | undefined> {
    const found = await this.#find(withoutLastSlash(url), query, request);
    if (found === undefined || request.method === 'GET' || request.method === 'HEAD') return found;
    return methodNotAllowed;
  }

  async #find(path: string, query: URLSearchParams, request: HttpRequest): Promise<HttpResponse | undefined> {
    const { health, issuer, flags, processMetrics, startTimeSeconds, nowSeconds } = this.#options;
    if (path === '/version') return json(serverVersion(this.#options.version?.(), globalThis.process));
    if (path === '/metrics') return metrics(formatMetrics([...this.#options.metrics.families(), ...processMetrics()]));
    if (path === '/metrics/slis') return this.#healthMetricsResponse();
    if (path === '/flagz') return flagzResponse(request, flags);
    if (path.startsWith('/.well-known/') || path.startsWith('/openid/')) return issuerResponse(path, issuer());
    if (/^\/(healthz|livez|readyz)/.test(path)) return healthResponse(path, query, healthChecks(health()));
    this.#refresh();
    if (path === '/') return json({ paths: this.#paths() });
    if (path === '/statusz')
      return statuszResponse(request, startTimeSeconds, nowSeconds(), this.#paths(), this.#options.version?.());
    if (path.startsWith('/openapi/')) return this.#openApi.respond(path, query, request);
    const found = this.#discovery.respond(path, query, request);
    const isCached = found?.headers['cache-control'] === 'public';
    return isCached ? withEtag(found).respond(request, { 'cache-control': 'public' }) : found;
  }

  #refresh(): void {
    const { kinds, serverAddress } = this.#options;
    if (kinds.generation === this.#generation) return;
    this.#generation = kinds.generation;
    const groups = groupResources(kinds.all.map(servedResource));
    this.#discovery = new Discovery(groups, serverAddress());
    this.#openApi.setGroups(groups);
  }

  #healthMetricsResponse(): HttpResponse {
    this.#healthMetrics.observe(healthChecks(this.#options.health()));
    return metrics(this.#healthMetrics.text());
  }

  #paths(): readonly string[] {
    const health = healthPaths(healthChecks(this.#options.health()));
    const documents = [
      '/flagz',
      '/metrics',
      '/metrics/slis',
      '/openapi/v2',
      '/openapi/v3',
      '/openapi/v3/',
      '/statusz',
      '/version',
    ];
    return [...this.#discovery.paths, ...issuerPaths, ...health, ...documents].sort();
  }
}

const withEtag = memoizeByObject(
  ({ headers, body }: HttpResponse) => new DocumentBytes(headers['content-type'] as string, body as string),
);

function withoutLastSlash(path: string): string {
  return path.length > 1 && path.endsWith('/') ? path.slice(0, -1) : path;
}

function json(document: object): HttpResponse {
  const headers = { 'content-type': 'application/json', 'cache-control': 'no-cache, private' };
  return { status: 200, headers, body: JSON.stringify(document, undefined, 2) };
}

function metrics(body: string): HttpResponse {
  const headers = { 'content-type': prometheusContentType, 'cache-control': 'no-cache, private' };
  return { status: 200, headers, body };
}

const methodNotAllowed: HttpResponse = {
  status: 405,
  headers: { 'content-type': 'text/plain; charset=utf-8', allow: 'GET, HEAD' },
  body: '405: Method Not Allowed',
};
