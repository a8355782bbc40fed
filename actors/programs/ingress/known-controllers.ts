/** The ingress controllers and mesh proxies that are known: which objects are theirs, and how they differ. */

import type { ContainerProgram, IngressControllerName, MeshProxyName } from '../../../protocol/container-program.ts';
import { type ContainerCommand, istioRoleOf } from '../../../protocol/istio.ts';
import { type HttpClient, knownClients } from '../../network/http/http-client.ts';
import type { HttpRouteField } from './gateway-api.ts';
import { connectFailures, never, plainPolicy, type RoutePolicy } from './route-policy.ts';

/** How late a proxy follows its endpoints. A change waits for the next sync, and then for the next tick. */
export interface EndpointLag {
  /** The time from a change to its sync, and the least time between two syncs. */
  readonly debounceMs?: number;
  readonly throttleMs?: number;
  /** The interval at which the proxy picks up what was synced. */
  readonly tickMs?: number;
  /**
   * What uses up a sync. With `every-change` any EndpointSlice does, even one that the last sync has already seen.
   * With `new-routes`, which is only for proxies without a tick, only other pods behind a route do.
   */
  readonly syncsOn?: 'every-change' | 'new-routes';
}

/** How a controller chooses its objects, and how its proxy behaves. */
export interface KnownController {
  /** The `spec.controller` of its IngressClasses, and the class that its manifests come with. */
  readonly controller: string;
  readonly className: string;
  /** Whether an Ingress that names a class needs the IngressClass. For the others the name is enough. */
  readonly needsClass: boolean;
  /** Whether it also serves Ingresses without a class. */
  readonly servesClassless: boolean;
  /** The `spec.controllerName` of its GatewayClasses, if it knows the Gateway API. */
  readonly gatewayController?: string;
  /**
   * A word in the command line or the variables of its proxy. Other containers of the same image are no ingress
   * controllers. Such a proxy gets its routes from a control plane, so its pod needs no rights.
   */
  readonly proxyMark?: string;
  /** Whether rules without a host also count for hosts that have rules of their own. */
  readonly mergesHosts: boolean;
  /** The timeouts and retries of routes that name none. */
  readonly policy: RoutePolicy;
  /** The fields of HTTPRoutes that it implements, besides weights. */
  readonly httpRouteFields?: readonly HttpRouteField[];
  /** The ports of Traefik's entry points, if its flags name any. Each listener of a Gateway needs one. */
  readonly entryPoints?: readonly number[];
  /** How it keeps its connections to pods. */
  readonly client: HttpClient;
  /** Without it, the proxy uses each change as soon as it learns of it. */
  readonly lag?: EndpointLag;
  /** How long it accepts requests after SIGTERM (0 by default), and how long it then waits for open ones (for ever). */
  readonly shutdown?: { readonly acceptMs?: number; readonly drainMs?: number };
  /** What is not taken from the real product. Each run names it as an assumption. */
  readonly unsourced?: string;
  /** Set if it passes no upgrades by default. Troupe passes them, and the run names that. */
  readonly lacksUpgrades?: true;
  /** The status if a pod refuses or breaks the connection. */
  readonly brokenStatus: 502 | 503;
  /** The status after a connect timeout, if it is another one. */
  readonly connectTimeoutStatus?: 504;
  /** The status before it has routes (503 by default), where none matches (404), and where no pod is ready (503). */
  readonly unloadedStatus?: number;
  readonly unmatchedStatus?: number;
  readonly emptyStatus?: number;
  /** The path on which it answers 200 by itself, for hosts without rules of their own. Load balancers check it. */
  readonly healthPath?: string;
  /** The interval at which it lists all objects, if it does not watch them. */
  readonly pollMs?: number;
  /** Whether it reads no IngressClasses, and writes no status. */
  readonly onlyRoutes?: true;
  /** Whether its routes are the Services of its namespace, by name. It reads no Ingresses. */
  readonly isMesh?: true;
  /** Which of Istio's proxies it is. A sidecar reads no Ingresses. */
  readonly istio?: 'gateway' | 'sidecar';
  /** The ports with its metrics, its health and its webhook. */
  readonly ownPorts: readonly number[];
  /** What it answers by itself, for people. */
  readonly page: (status: number, reason: string) => string;
}

/** Returns whether the words of a command line, or the names of variables, are those of a controller's proxy. */
export function hasProxyMark({ proxyMark = '' }: KnownController, words: readonly string[]): boolean {
  return words.join(' ').toLowerCase().includes(proxyMark);
}

/** What a proxy keeps of that in its state, which is plain data. */
export type ControllerRules = Omit<KnownController, 'page'>;

const htmlPage = (server: string) => (status: number, reason: string) =>
  `<html>\n<head><title>${status} ${reason}</title></head>\n<body>\n<center><h1>${status} ${reason}</h1></center>\n${server}</body>\n</html>\n`;

const minute = 60_000;

/** As nginx keeps them in ingress-nginx (config.go: UpstreamKeepaliveConnections, UpstreamKeepaliveTimeout). */
const pooled: HttpClient = { ...knownClients.go, idleConnections: 320, idleTimeoutMs: minute };

/** nginx's own `proxy_next_upstream error timeout`. Each try asks the balancer again. */
const nginxPolicy: RoutePolicy = {
  ...plainPolicy,
  retryOn: [...connectFailures, 'reset', 'timeout'],
  retriesNonIdempotent: false,
  avoidsFailedPod: false,
};

/** Envoy repeats nothing by itself, and keeps idle connections for an hour (HttpProtocolOptions.idle_timeout). */
const envoyClient: HttpClient = {
  ...knownClients.go,
  idleConnections: never,
  idleTimeoutMs: 60 * minute,
  repeatsBroken: false,
  keepaliveMs: never,
};

/** Envoy's RetryPolicy.retry_back_off. */
const envoyPolicy: RoutePolicy = { ...plainPolicy, backoffMs: 25, maxBackoffMs: 250, hasJitter: true };

/** The controllers by the name that a workload gives them. */
export const knownControllers: Readonly<Record<IngressControllerName | MeshProxyName, KnownController>> = {
  // https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/configmap/
  nginx: {
    controller: 'k8s.io/ingress-nginx',
    className: 'nginx',
    needsClass: true,
    servesClassless: false,
    mergesHosts: false,
    // config.go: ProxyConnectTimeout, ProxyReadTimeout, ProxyNextUpstream, ProxyNextUpstreamTries
    policy: { ...nginxPolicy, connectTimeoutMs: 5000, tryTimeoutMs: minute, retries: 2 },
    // nginx.tmpl does not set proxy_socket_keepalive.
    client: { ...pooled, keepaliveMs: never },
    // --sync-rate-limit is 0.3 a second; internal/task/queue.go; balancer.lua: BACKENDS_SYNC_INTERVAL
    lag: { throttleMs: 1000 / 0.3, tickMs: 1000, syncsOn: 'every-change' },
    // nginx.go: Stop; config.go: WorkerShutdownTimeout
    shutdown: { drainMs: 240_000 },
    brokenStatus: 502,
    connectTimeoutStatus: 504,
    ownPorts: [8443, 10_254],
    // nginx.tmpl, in the default server.
    healthPath: '/healthz',
    page: htmlPage('<hr><center>nginx</center>\n'),
  },
  traefik: {
    controller: 'traefik.io/ingress-controller',
    className: 'traefik',
    needsClass: true,
    servesClassless: true,
    gatewayController: 'traefik.io/gateway-controller',
    mergesHosts: true,
    // static_config.go: ForwardingTimeouts. Only a Middleware retries. httproute.go reads no timeouts and no retry.
    policy: { ...plainPolicy, connectTimeoutMs: 30_000 },
    // cmd/configuration.go: MaxIdleConnsPerHost, IdleConnTimeout; service/transport.go: KeepAlive
    client: { ...knownClients.go, idleConnections: 200, idleTimeoutMs: 90_000, keepaliveMs: 30_000 },
    // cmd/configuration.go: ProvidersThrottleDuration; provider/aggregator
    lag: { throttleMs: 2000, syncsOn: 'new-routes' },
    // static_config.go: DefaultGraceTimeout
    shutdown: { drainMs: 10_000 },
    // httputil/proxy.go: ComputeStatusCode
    brokenStatus: 502,
    connectTimeoutStatus: 504,
    ownPorts: [8080, 9000, 9100],
    page: (status, reason) =>
      status === 404 ? '404 page not found\n' : status === 503 ? 'no available server\n' : reason,
  },
  haproxy: {
    controller: 'haproxy.org/ingress-controller/haproxy',
    className: 'haproxy',
    needsClass: true,
    servesClassless: true,
    mergesHosts: true,
    // haproxytech/kubernetes-ingress: SetDefaults, and --sync-period
    policy: { ...plainPolicy, connectTimeoutMs: 5000, tryTimeoutMs: 50_000, retries: 2, retryOn: connectFailures },
    client: pooled,
    lag: { tickMs: 5000 },
    unsourced: 'its retries, health checks, connection pool and shutdown',
    brokenStatus: 503,
    ownPorts: [1024, 1042, 6060],
    page: htmlPage(''),
  },
  kong: {
    controller: 'ingress-controllers.konghq.com/kong',
    className: 'kong',
    needsClass: false,
    servesClassless: false,
    gatewayController: 'konghq.com/kic-gateway-controller',
    proxyMark: '',
    mergesHosts: true,
    // Kong/kubernetes-ingress-controller: DefaultServiceTimeout, DefaultRetries, DefaultSyncSeconds, subtranslator/httproute.go
    policy: { ...nginxPolicy, connectTimeoutMs: minute, tryTimeoutMs: minute, retries: 5 },
    httpRouteFields: ['backendRequest'],
    client: pooled,
    lag: { tickMs: 3000 },
    unsourced: 'its connection pool, its shutdown and the time that it needs to load a configuration',
    brokenStatus: 502,
    connectTimeoutStatus: 504,
    ownPorts: [8001, 8100, 8444, 10_254, 10_255],
    page: (status, reason) =>
      `${JSON.stringify({ message: status === 404 ? 'no Route matched with those values' : reason })}\n`,
  },
  contour: {
    controller: 'projectcontour.io/ingress-controller',
    className: 'contour',
    needsClass: false,
    servesClassless: true,
    gatewayController: 'projectcontour.io/gateway-controller',
    proxyMark: 'contour',
    mergesHosts: false,
    // internal/envoy/v3/cluster.go: ConnectTimeout; Envoy's RouteAction.timeout; dag: parseHTTPRouteTimeouts
    policy: { ...envoyPolicy, connectTimeoutMs: 2000, requestTimeoutMs: 15_000 },
    httpRouteFields: ['request', 'backendRequest'],
    client: envoyClient,
    // An Ingress needs the annotation projectcontour.io/websocket-routes.
    lacksUpgrades: true,
    unsourced: 'its shutdown and the time that endpoints need to reach it',
    brokenStatus: 503,
    ownPorts: [8001, 8002, 9001],
    page: (status) => (status === 503 ? 'no healthy upstream' : ''),
  },
  istio: {
    controller: 'istio.io/ingress-controller',
    className: 'istio',
    needsClass: true,
    servesClassless: false,
    gatewayController: 'istio.io/gateway-controller',
    proxyMark: 'router',
    istio: 'gateway',
    mergesHosts: false,
    // pkg/config/mesh/mesh.go: ConnectTimeout, TerminationDrainDuration; route/retry/retry.go; PILOT_DEBOUNCE_AFTER
    policy: { ...envoyPolicy, connectTimeoutMs: 10_000, retries: 2, retryOn: connectFailures },
    httpRouteFields: ['request', 'backendRequest', 'retry'],
    client: envoyClient,
    lag: { debounceMs: 100 },
    shutdown: { acceptMs: 5000, drainMs: 0 },
    brokenStatus: 503,
    ownPorts: [15_000, 15_020, 15_021, 15_090],
    page: (status) => (status === 503 ? 'no healthy upstream' : ''),
  },
  // https://github.com/zalando/skipper: config/config.go and dataclients/kubernetes
  skipper: {
    controller: '',
    className: 'skipper',
    needsClass: false,
    servesClassless: true,
    mergesHosts: false,
    // -timeout-backend, -response-header-timeout-backend, -wait-for-healthcheck-interval; proxy.go: retryable
    policy: { ...plainPolicy, connectTimeoutMs: minute, tryTimeoutMs: minute, retries: 1, retryOn: connectFailures },
    client: pooled,
    shutdown: { acceptMs: 45_000 },
    unsourced: 'its connection pool',
    brokenStatus: 502,
    unloadedStatus: 404,
    emptyStatus: 502,
    pollMs: 3000,
    // It needs the flag -experimental-upgrade.
    lacksUpgrades: true,
    onlyRoutes: true,
    ownPorts: [9911],
    page: (_, reason) => `${reason}\n`,
  },
  // Linkerd 1 with the namer io.l5d.k8s. It has no timeout, and repeats requests that it could not send.
  linkerd: {
    controller: '',
    className: '',
    needsClass: false,
    servesClassless: false,
    mergesHosts: false,
    policy: { ...plainPolicy, retries: 2, retryOn: connectFailures },
    client: pooled,
    unsourced: 'its connect timeout, retries, connection pool and shutdown',
    brokenStatus: 502,
    unloadedStatus: 502,
    unmatchedStatus: 502,
    emptyStatus: 502,
    onlyRoutes: true,
    isMesh: true,
    lacksUpgrades: true,
    ownPorts: [9990],
    page: () => 'No hosts are available',
  },
};

const { gatewayController, ...istioProxy } = knownControllers.istio;

/** Istio's proxy in the pod of an application. */
export const istioSidecar: KnownController = { ...istioProxy, istio: 'sidecar', onlyRoutes: true };

/** Returns the kind of proxy that a workload names. Istio's are known by their arguments, whatever the workload says. */
export function controllerOf(
  { ingressController, meshProxy }: ContainerProgram,
  container: ContainerCommand,
): KnownController | undefined {
  const role = istioRoleOf(container);
  if (role === 'sidecar') return istioSidecar;
  const name = role === 'router' ? 'istio' : (ingressController ?? meshProxy);
  return name === undefined ? undefined : knownControllers[name];
}
