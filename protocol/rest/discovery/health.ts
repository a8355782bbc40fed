/** `/healthz`, `/livez` and `/readyz`, as apiserver's `healthz` package answers them. */

import type { HttpResponse } from '../http.ts';

/** A health check and its result. */
export interface HealthCheck {
  readonly name: string;
  /** Why the check fails; undefined if it passes. */
  readonly failure: string | undefined;
  /** Whether `/livez` leaves the check out: a server that is not ready is still live. */
  readonly isReadinessOnly?: boolean;
}

/** The health of an API server. */
export interface ServerHealth {
  /** Why etcd cannot be reached; absent if it can. */
  readonly etcd?: string;
  /** Whether its caches are filled. */
  readonly isSynced: boolean;
  /** Whether it refuses new requests because it shuts down. */
  readonly isDraining: boolean;
}

/** The post-start hooks of a server. Each one is done when the caches are filled. */
const startHooks = [
  'start-apiserver-admission-initializer',
  'generic-apiserver-start-informers',
  'priority-and-fairness-config-consumer',
  'priority-and-fairness-filter',
  'storage-object-count-tracker-hook',
  'start-apiextensions-informers',
  'start-apiextensions-controllers',
  'crd-informer-synced',
  'start-system-namespaces-controller',
  'peer-endpoint-reconciler-controller',
  'start-cluster-authentication-info-controller',
  'start-kube-apiserver-identity-lease-controller',
  'start-kube-apiserver-identity-lease-garbage-collector',
  'storage-readiness',
  'start-legacy-token-tracking-controller',
  'start-service-ip-repair-controllers',
  'rbac/bootstrap-roles',
  'scheduling/bootstrap-system-priority-classes',
  'priority-and-fairness-config-producer',
  'bootstrap-controller',
  'start-kubernetes-service-cidr-controller',
  'aggregator-reload-proxy-client-cert',
  'start-kube-aggregator-informers',
  'apiservice-status-local-available-controller',
  'apiservice-status-remote-available-controller',
  'apiservice-registration-controller',
  'apiservice-discovery-controller',
  'kube-apiserver-autoregistration',
];

/** The hooks after the registration of API groups, which has a check of its own. */
const lastHooks = ['apiservice-openapi-controller', 'apiservice-openapiv3-controller'];

/** Returns the health checks of an API server, with Kubernetes's names and in its order. */
export function healthChecks({ etcd, isSynced, isDraining }: ServerHealth): readonly HealthCheck[] {
  const unsynced = isSynced ? undefined : 'not finished';
  return [
    { name: 'ping', failure: undefined },
    { name: 'log', failure: undefined },
    { name: 'etcd', failure: etcd },
    { name: 'etcd-readiness', failure: etcd, isReadinessOnly: true },
    { name: 'informer-sync', failure: isSynced ? undefined : 'informers not started yet', isReadinessOnly: true },
    ...startHooks.map((hook) => ({ name: `poststarthook/${hook}`, failure: unsynced })),
    { name: 'autoregister-completion', failure: unsynced },
    ...lastHooks.map((hook) => ({ name: `poststarthook/${hook}`, failure: unsynced })),
    { name: 'shutdown', failure: isDraining ? 'process is shutting down' : undefined, isReadinessOnly: true },
  ];
}

/** Answers a health endpoint; undefined if there is no such path or check. */
export function healthResponse(
  path: string,
  query: URLSearchParams,
  checks: readonly HealthCheck[],
): HttpResponse | undefined {
  const match = /^\/(healthz|livez|readyz)(?:\/(.+))?$/.exec(path);
  if (match === null) return undefined;
  const [, endpoint = '', name] = match;
  const included = includedChecks(endpoint, checks);
  if (name === undefined) return answerAll(endpoint, query, included);
  const one = included.find((check) => check.name === name);
  if (one === undefined) return undefined;
  return one.failure === undefined ? text(200, 'ok') : text(500, `internal server error: ${one.failure}\n`);
}

/** Returns the checks that belong to an endpoint. */
export function includedChecks(endpoint: string, checks: readonly HealthCheck[]): readonly HealthCheck[] {
  return endpoint === 'readyz' ? checks : checks.filter(({ isReadinessOnly }) => isReadinessOnly !== true);
}

/** Returns the paths of these checks. */
export function healthPaths(checks: readonly HealthCheck[]): readonly string[] {
  return ['healthz', 'livez', 'readyz'].flatMap((endpoint) => {
    return [`/${endpoint}`, ...includedChecks(endpoint, checks).map(({ name }) => `/${endpoint}/${name}`)];
  });
}

function answerAll(endpoint: string, query: URLSearchParams, checks: readonly HealthCheck[]): HttpResponse {
  const excluded = new Set(query.getAll('exclude'));
  const unknown = [...excluded].filter((name) => !checks.some((check) => check.name === name)).sort();
  const lines = checks.map((check) => lineOf(check, excluded));
  if (unknown.length > 0) {
    const names = unknown.map((name) => JSON.stringify(name)).join(',');
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names}\n`);
  }
  const isFailed = checks.some(({ name, failure }) => failure !== undefined && !excluded.has(name));
  if (isFailed) return text(500, `${lines.join('')}${endpoint} check failed\n`);
  return text(200, query.has('verbose') ? `${lines.join('')}${endpoint} check passed\n` : 'ok');
}

/** Writes a check. The reason of a failure is only shown at the path of the check itself. */
function lineOf({ name, failure }: HealthCheck, excluded: ReadonlySet<string>): string {
  if (excluded.has(name)) return `[+]${name} excluded: ok\n`;
  return failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: reason withheld\n`;
}

function text(status: number, body: string): HttpResponse {
  const headers = {
    'content-type': 'text/plain; charset=utf-8',
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-cache, private',
  };
  return { status, headers, body };
}
