/**
 * What the annotations and the ConfigMap of ingress-nginx say about routes.
 *
 * Sources: internal/ingress/annotations/{proxy,ratelimit,canary}, controller/template/template.go and lua/balancer.lua.
 */

import { parseDuration } from '../../../protocol/flags.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { type Ingress, ingressRoutes } from './ingress-routes.ts';
import type { ControllerRules } from './known-controllers.ts';
import { never, type RateLimit, type RetryCondition, type RoutePolicy } from './route-policy.ts';
import type { ProxyRoute } from './routes.ts';

/** The data of the ConfigMap, or the annotations of an Ingress without their prefix. */
export type NginxSettings = Readonly<Record<string, string | undefined>>;

const prefix = 'nginx.ingress.kubernetes.io/';

/** The settings that both can have. An annotation comes first. */
const sharedKeys = [
  'proxy-connect-timeout',
  'proxy-read-timeout',
  'proxy-next-upstream',
  'proxy-next-upstream-tries',
  'proxy-next-upstream-timeout',
];

/** The annotations that have an effect. */
export const nginxAnnotations = [
  ...sharedKeys,
  'backend-protocol',
  ...['limit-rps', 'limit-rpm', 'limit-burst-multiplier'],
  ...['canary', 'canary-weight', 'canary-weight-total', 'canary-by-header', 'canary-by-header-value'],
].map((name) => `${prefix}${name}`);

/** The keys of the ConfigMap that have an effect. */
export const nginxConfigKeys = [
  ...sharedKeys,
  ...['retry-non-idempotent', 'limit-req-status-code', 'worker-shutdown-timeout'],
  ...['upstream-keepalive-connections', 'upstream-keepalive-timeout'],
];

/** It takes whole numbers, and ignores any other value, such as `60s`. */
const whole = (text = '') => (/^\d+$/.test(text) ? Number(text) : undefined);
const isTrue = (text = '') => /^(1|t|T|true|True|TRUE)$/.test(text);

const conditions: Readonly<Record<string, readonly RetryCondition[] | undefined>> = {
  error: ['connect-failure', 'reset'],
  timeout: ['connect-timeout', 'timeout'],
};

/** Returns the part of a policy that some settings name. */
function policyOf(settings: NginxSettings, config: NginxSettings): Partial<RoutePolicy> {
  const [connect, read, within, tries] = [
    'connect-timeout',
    'read-timeout',
    'next-upstream-timeout',
    'next-upstream-tries',
  ].map((name) => whole(settings[`proxy-${name}`]));
  const words = settings['proxy-next-upstream']?.split(' ');
  const retryOn = words?.flatMap((word) => conditions[word] ?? whole(/^http_(\d+)$/.exec(word)?.[1]) ?? []);
  const retriesNonIdempotent = isTrue(config['retry-non-idempotent']) || words?.includes('non_idempotent') === true;
  return {
    ...(connect && { connectTimeoutMs: connect * 1000 }),
    ...(read && { tryTimeoutMs: read * 1000 }),
    ...(within !== undefined && { retryWithinMs: within * 1000 || never }),
    ...(tries !== undefined && { retries: (tries || unlimitedTries) - 1 }),
    ...(retryOn && { retryOn: words?.includes('off') ? [] : retryOn }),
    ...((words !== undefined || retriesNonIdempotent) && { retriesNonIdempotent }),
  };
}

/** With 0 tries nginx goes on until its client gives up, which a proxy here does not notice. */
const unlimitedTries = 100;

/** Returns ingress-nginx as its ConfigMap configures it. */
export function withConfigMap(known: ControllerRules, config: NginxSettings): ControllerRules {
  const { policy, client, shutdown } = known;
  const idleSeconds = whole(config['upstream-keepalive-timeout']);
  const drain = config['worker-shutdown-timeout'] ?? '';
  const drainMs = parseDuration(whole(drain) === undefined ? drain : `${drain}s`);
  return {
    ...known,
    policy: { ...policy, ...policyOf(config, config) },
    client: {
      ...client,
      idleConnections: whole(config['upstream-keepalive-connections']) ?? client.idleConnections,
      idleTimeoutMs: idleSeconds === undefined ? client.idleTimeoutMs : idleSeconds * 1000,
    },
    shutdown: { ...shutdown, ...(drainMs !== undefined && { drainMs: drainMs || never }) },
  };
}

/** Returns the routes of an Ingress for ingress-nginx. */
export function nginxRoutes(ingress: Ingress, config: NginxSettings): ProxyRoute[] {
  const own = Object.entries(ingress.metadata.annotations ?? {}).filter(([key]) => key.startsWith(prefix));
  const settings: NginxSettings = Object.fromEntries(own.map(([key, text]) => [key.slice(prefix.length), text]));
  const routes = ingressRoutes(ingress);
  if (own.length === 0) return routes;
  if (isTrue(settings.canary)) return routes.map((route) => ({ ...route, canary: canaryOf(settings) }));
  const policy = { ...policyOf(settings, config), rateLimits: rateLimitsOf(objectKey(ingress), settings, config) };
  const usesTls = /^(https|grpcs)$/i.test(settings['backend-protocol'] ?? '');
  return routes.map((route) => ({ ...route, policy, ...(usesTls && { usesTls }) }));
}

/** `limit_req … burst=N nodelay` lets N requests pass in addition to the first. */
function rateLimitsOf(key: string, settings: NginxSettings, config: NginxSettings): RateLimit[] {
  const multiplier = whole(settings['limit-burst-multiplier']) ?? 5;
  const status = whole(config['limit-req-status-code']) ?? 503;
  return Object.entries({ 'limit-rps': 1, 'limit-rpm': 60 }).flatMap(([name, seconds]) => {
    const limit = whole(settings[name]);
    if (!limit) return [];
    return {
      name: `${key} ${name}`,
      perSecond: limit / seconds,
      burst: limit * multiplier + 1,
      isPerClient: true,
      status,
    };
  });
}

function canaryOf(settings: NginxSettings): NonNullable<ProxyRoute['canary']> {
  const total = Math.max(100, whole(settings['canary-weight-total']) ?? 0);
  const share = Math.min(1, (whole(settings['canary-weight']) ?? 0) / total);
  const { 'canary-by-header': name, 'canary-by-header-value': value } = settings;
  const shares = value ? { [value]: 1 } : { always: 1, never: 0 };
  return { share, byHeader: name ? Object.entries(shares).map(([value, share]) => ({ name, value, share })) : [] };
}

/** Gives the first canary of each path its share of the main route. A canary without a main route gets nothing. */
export function mergeCanaries(routes: readonly ProxyRoute[]): readonly ProxyRoute[] {
  const canaries = routes.filter(({ canary }) => canary !== undefined);
  if (canaries.length === 0) return routes;
  return routes.flatMap((route) => {
    if (route.canary !== undefined) return [];
    const found = canaries.find(
      ({ host, path, type }) => host === route.host && path === route.path && type === route.type,
    );
    const main = route.backends[0];
    const other = found?.backends[0];
    if (found?.canary === undefined || main === undefined || other === undefined) return route;
    const split = (share: number): ProxyRoute => ({
      ...route,
      backends: [
        { ...main, weight: 1 - share },
        { ...other, weight: share, isCanary: true },
      ],
    });
    const { share, byHeader } = found.canary;
    return [...byHeader.map(({ share, ...header }) => ({ ...split(share), headers: [header] })), split(share)];
  });
}
