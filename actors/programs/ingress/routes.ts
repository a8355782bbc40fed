/** The routes of a proxy: which backend gets a request, by its host and path. */

import type { SocketAddress } from '../../../protocol/messages/network.ts';
import type { RoutePolicy } from './route-policy.ts';

/** A port of a Service, to which a share of the requests goes. */
export interface RouteBackend {
  readonly namespace: string;
  readonly service: string;
  readonly port: number | string;
  readonly weight: number;
  /** The subset of its pods, by its name in a DestinationRule. */
  readonly subset?: string;
  /** The one address that takes the place of the Service's pods. */
  readonly address?: SocketAddress;
  /** Whether it gets its share only while both it and the first backend have ready pods. */
  readonly isCanary?: true;
  /** Whether its share gets the `status` of the route instead. */
  readonly isInvalid?: true;
}

/** A rule for some requests. */
export interface ProxyRoute {
  /** Whether the proxy speaks TLS to the pods. It does not check their certificates. */
  readonly usesTls?: true;
  /** Empty for all hosts. `*.example.com` stands for one more part of the name, and `**.example.com` for any number. */
  readonly host: string;
  readonly path: string;
  /** `prefix` compares whole parts of a path, and `rest` gets what no other path of its host matches. */
  readonly type: 'exact' | 'prefix' | 'rest';
  readonly method?: string;
  readonly headers?: readonly { readonly name: string; readonly value: string }[];
  readonly backends: readonly RouteBackend[];
  /** The listener of a Gateway whose requests it is for. */
  readonly listener?: { readonly port: number; readonly isSecure: boolean };
  /** What takes the place of the part of the path that matched, or of the whole path. */
  readonly rewrite?: string;
  readonly rewritesAll?: boolean;
  /** The status of a redirect, or of a rule that says nobody is there. */
  readonly status?: number;
  /** Where its timeouts, retries and limits differ from those of the proxy. */
  readonly policy?: Partial<RoutePolicy>;
  /** It only takes a share of another route with the same path: by default, and for requests with certain headers. */
  readonly canary?: {
    readonly share: number;
    readonly byHeader: readonly { readonly name: string; readonly value: string; readonly share: number }[];
  };
}

/** The part of a request that routes look at. */
export interface RoutedRequest {
  readonly host: string;
  readonly path: string;
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The routes of a proxy by host, each list in the order in which they count. */
export type RouteTable = Pick<ReadonlyMap<string, readonly ProxyRoute[]>, 'get'>;

/** Sorts routes: an exact path first, then the longest one, then by method and headers, and of equals the first. */
export function makeRouteTable(routes: readonly ProxyRoute[]): RouteTable {
  const table = Map.groupBy(routes, ({ host }) => host.toLowerCase());
  const order = { exact: 0, prefix: 1, rest: 2 };
  const byDetail = (a: ProxyRoute, b: ProxyRoute) =>
    Number(b.method !== undefined) - Number(a.method !== undefined) ||
    (b.headers?.length ?? 0) - (a.headers?.length ?? 0);
  for (const own of table.values()) {
    own.sort((a, b) => order[a.type] - order[b.type] || b.path.length - a.path.length || byDetail(a, b));
  }
  return table;
}

/** Returns the route of a request. A host's own rules count before those for a wildcard, and these before the others. */
export function findRoute(
  table: RouteTable,
  request: RoutedRequest,
  mergesHosts: boolean,
  counts: (route: ProxyRoute) => boolean = () => true,
): ProxyRoute | undefined {
  const host = hostOf(request.host);
  const first = host.indexOf('.');
  const names = first < 0 ? [host] : [host, `*${host.slice(first)}`];
  for (let dot = first; dot >= 0; dot = host.indexOf('.', dot + 1)) names.push(`**${host.slice(dot)}`);
  for (const name of [...names, '']) {
    const routes = table.get(name);
    const found = routes?.find((route) => matches(route, request) && counts(route));
    if (found !== undefined) return found;
    if (!mergesHosts && routes?.some(counts)) return undefined;
  }
  return undefined;
}

/** Returns the name in a Host header, without its port. */
function hostOf(header: string): string {
  const colon = header.lastIndexOf(':');
  return (colon < 0 ? header : header.slice(0, colon)).toLowerCase();
}

function matches({ type, path, method, headers = [] }: ProxyRoute, request: RoutedRequest): boolean {
  if (method !== undefined && method !== request.method) return false;
  if (headers.some(({ name, value }) => request.headers?.[name.toLowerCase()] !== value)) return false;
  const asked = pathOf(request.path);
  return type === 'rest' || (type === 'exact' ? asked === path : isBelow(asked, path));
}

function pathOf(target: string): string {
  const query = target.indexOf('?');
  return query < 0 ? target : target.slice(0, query);
}

/** Returns whether a path begins with the parts of another one: `/foo/bar` with `/foo`, but not `/foobar`. */
function isBelow(path: string, prefix: string): boolean {
  const whole = prefix.endsWith('/') ? prefix.slice(0, -1) : prefix;
  return path.startsWith(whole) && (path.length === whole.length || path[whole.length] === '/');
}

/** Returns the path that the backend of a route gets. */
export function rewrittenPath({ path, rewrite, rewritesAll }: ProxyRoute, target: string): string {
  if (rewrite === undefined) return target;
  if (rewritesAll) return rewrite;
  const rest = target.slice(path.endsWith('/') ? path.length - 1 : path.length);
  return `${rewrite.endsWith('/') ? rewrite.slice(0, -1) : rewrite}${rest}` || '/';
}
