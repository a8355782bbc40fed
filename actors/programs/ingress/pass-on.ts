/** The requests to a proxy: it passes them on to the pods behind their routes, or answers them itself. */

import type { SocketAddress } from '../../../protocol/messages/network.ts';
import { fnv1a } from '../../../protocol/texts.ts';
import { noteRequest, requestKey } from '../../../protocol/trace/request-notes.ts';
import type { CallAddress, RequestPayload, ServedRequest, WholeCallResult } from '../built-in-program.ts';
import { endpointsOf, pickBackend } from './backends.ts';
import { hasListenerOn } from './gateway-listeners.ts';
import { isServedOn } from './gateway-routes.ts';
import { type IngressState, isSynced } from './ingress-state.ts';
import { commandAgent } from './istio/agent.ts';
import { pickHost, releaseHost } from './istio/balancer.ts';
import { findSidecarRoute } from './istio/sidecar.ts';
import { findGatewayRoute } from './istio/virtual-services.ts';
import { type ControllerRules, controllerOf } from './known-controllers.ts';
import type { PassedRequest, ProxyProcess } from './proxy-process.ts';
import { routesOfHost } from './route-index.ts';
import { backoffAfter, findExceeded, isRetried, type TryFailure } from './route-policy.ts';
import { reactsToFailedPoll } from './route-polls.ts';
import { findRoute, type ProxyRoute, type RouteBackend, type RoutedRequest, rewrittenPath } from './routes.ts';
import { openTunnel } from './tunnels.ts';

/** Passes a request on, or answers it where no route or nobody is there. Returns false for one to the program itself. */
export function passOn(process: ProxyProcess, asked: ServedRequest): boolean {
  const ingress = process.state;
  const { known } = ingress;
  const { payload } = asked.packet;
  if (payload.kind !== 'request') return false;
  const isOwn = asked.isProbe || (known.ownPorts.includes(asked.port) && !hasListenerOn(ingress, asked.port));
  // The health of a mesh proxy says nothing of its routes.
  if (isOwn && known.isMesh) return false;
  if (isOwn && commandAgent(process, asked)) return true;
  if (!isSynced(ingress) || ingress.isStuck)
    refuse(process, asked, known.unloadedStatus ?? 503, 'had not loaded its routes');
  else if (!isOwn) routeRequest(process, ingress, asked, payload);
  else if (ingress.isTerminating || reactsToFailedPoll(process, 'fail-probes')) answerItself(process, asked, 503);
  else return false;
  return true;
}

function routeRequest(
  process: ProxyProcess,
  ingress: IngressState,
  asked: ServedRequest,
  request: RoutedRequest,
): void {
  const { mergesHosts, unmatchedStatus = 404 } = ingress.known;
  const hasRoutes = !reactsToFailedPoll(process, 'drop-routes');
  const table = { get: (host: string) => routesOfHost(ingress, host) };
  const route =
    ingress.known.istio === 'sidecar'
      ? findSidecarRoute(process, asked)
      : hasRoutes
        ? (findGatewayRoute(ingress, asked) ??
          findRoute(table, request, mergesHosts, (one) => isServedOn(ingress, one, asked.port)))
        : undefined;
  const backend = route && pickBackend(ingress, route.backends, process.random());
  if (request.path === ingress.known.healthPath && table.get(request.host) === undefined)
    answerItself(process, asked, 200);
  else if (route === undefined) refuse(process, asked, unmatchedStatus, `had no route for ${request.host}`);
  else if (backend === undefined || backend.isInvalid) refuse(process, asked, route.status ?? 503, 'had no backend');
  else {
    const policy = route.policy === undefined ? ingress.known.policy : { ...ingress.known.policy, ...route.policy };
    const sinceMs = process.monotonic();
    const exceeded = findExceeded(ingress.buckets, policy.rateLimits, asked.clientIp, sinceMs);
    const endpoint = exceeded === undefined ? pickEndpoint(process, backend) : undefined;
    if (exceeded !== undefined) refuse(process, asked, exceeded.status, 'enforced its rate limit');
    else if (endpoint === undefined)
      refuse(process, asked, ingress.known.emptyStatus ?? 503, `had no endpoints for ${backend.service}`, backend);
    else startTry(process, { asked, route, backend, policy, sinceMs, tries: 1, endpoint }, 0);
  }
}

/** Returns the pod whose turn it is, or the one after a pod that is to be avoided. */
function pickEndpoint(
  process: ProxyProcess,
  backend: RouteBackend,
  avoided?: SocketAddress,
  tried?: readonly string[],
): SocketAddress | undefined {
  const ingress = process.state;
  if (ingress.known.istio !== undefined) return backend.address ?? pickHost(process, backend, avoided && tried);
  const key = `${backend.namespace}/${backend.service}:${backend.port}`;
  const endpoints = ingress.rings.getOrInsertComputed(key, () => shuffled(endpointsOf(ingress, backend)));
  if (endpoints.length === 0) return undefined;
  const failed = avoided === undefined ? -1 : endpoints.findIndex(({ ip }) => ip === avoided.ip);
  if (failed >= 0) return endpoints[(failed + 1) % endpoints.length];
  const turn = ingress.turns.get(key) ?? 0;
  ingress.turns.set(key, turn + 1);
  return endpoints[turn % endpoints.length];
}

/** In a real round robin, pods of the same age are no neighbours. That decides whether all tries meet pods that are gone. */
function shuffled(endpoints: readonly SocketAddress[]): SocketAddress[] {
  const placeOf = ({ ip }: SocketAddress) => fnv1a(ip, fnv1a(ip));
  return [...endpoints].sort((a, b) => placeOf(a) - placeOf(b));
}

function startTry(process: ProxyProcess, passed: PassedRequest, delayMs: number): void {
  const { asked, route, policy, sinceMs, endpoint } = passed;
  const { payload } = asked.packet;
  if (payload.kind !== 'request') return;
  const path = rewrittenPath(route, payload.path);
  const target: CallAddress = {
    host: endpoint.ip,
    port: endpoint.port,
    method: 'GET',
    path,
    request: upstreamRequest(process.state.known, route, payload, path),
    delayMs,
    connectTimeoutMs: policy.connectTimeoutMs,
    timeoutMs: policy.tryTimeoutMs,
    deadlineMs: sinceMs + policy.requestTimeoutMs,
  };
  const result = process.startCall(target, passed, process.state.known.client, asked);
  if (result !== undefined) passBack(process, passed, result);
}

/** Returns a request as its pod gets it. An ingress ends TLS, and keeps its connection whatever the client does with its own. */
function upstreamRequest(
  known: ControllerRules,
  route: ProxyRoute,
  given: RequestPayload,
  path: string,
): RequestPayload {
  const { tls, patienceMs, ...request } = given;
  const { connection = '', ...headers } = given.headers ?? {};
  const isClosing = /close/i.test(connection);
  if (path === given.path && (tls ?? patienceMs ?? route.usesTls) === undefined && !isClosing) return given;
  const sent = route.usesTls ? { serverName: given.host, isUnchecked: true } : known.istio === 'sidecar' && tls;
  return { ...request, path, ...(isClosing && { headers }), ...(sent && { tls: sent }) };
}

/** Gives up the requests of a client that has closed its connection. nginx logs them with the status 499. */
export function abandonRequests(process: ProxyProcess, flow: string): void {
  const abandoned: PassedRequest[] = [];
  process.cancelCalls((note) => {
    const passed = note as PassedRequest;
    return passed.asked?.packet.flow === flow && abandoned.push(passed) > 0;
  });
  for (const passed of abandoned) {
    releaseHost(process, passed, 499);
    process.sendResponse(passed.asked, 499, { kind: 'reset', reason: 'refused' });
  }
}

/** Handles the end of a try: the proxy tries again if its policy says so, or else answers the client. */
export function passBack(process: ProxyProcess, passed: PassedRequest, result: WholeCallResult): void {
  const { asked, policy, sinceMs } = passed;
  const { response } = result;
  const outcome = outcomeOf(result);
  releaseHost(process, passed, outcome);
  // A timer can fire a little early.
  const isLate = process.monotonic() + 1 >= sinceMs + policy.requestTimeoutMs;
  if (result.accepted !== undefined) openTunnel(process, passed, result.accepted, result.status === 101);
  else if (!isLate && retry(process, passed, outcome)) return;
  if (response?.kind === 'response') process.sendResponse(asked, response.status, response);
  else answerItself(process, asked, isLate ? 504 : statusAfter(process.state.known, outcome));
}

function outcomeOf({ error, status, isUnsent }: WholeCallResult): TryFailure | number {
  if (error === undefined) return status;
  if (error === 'timeout') return isUnsent ? 'connect-timeout' : 'timeout';
  return isUnsent ? 'connect-failure' : 'reset';
}

function statusAfter(known: ControllerRules, outcome: TryFailure | number): number {
  if (outcome === 'timeout') return 504;
  return (outcome === 'connect-timeout' && known.connectTimeoutStatus) || known.brokenStatus;
}

/** Starts another try. Returns false if the policy allows none, or no pod is left. */
function retry(process: ProxyProcess, passed: PassedRequest, outcome: TryFailure | number): boolean {
  const { asked, backend, policy, sinceMs, tries } = passed;
  if (tries > policy.retries || !isRetried(policy, outcome, asked.method)) return false;
  if (process.monotonic() - sinceMs >= policy.retryWithinMs) return false;
  const tried = [...(passed.tried ?? []), passed.endpoint.ip];
  const endpoint = pickEndpoint(process, backend, policy.avoidsFailedPod ? passed.endpoint : undefined, tried);
  if (endpoint === undefined) return false;
  startTry(process, { ...passed, tries: tries + 1, endpoint, tried }, backoffAfter(process, policy, tries));
  return true;
}

const reasons: Readonly<Record<number, string>> = {
  301: 'Moved Permanently',
  302: 'Found',
  404: 'Not Found',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Temporarily Unavailable',
  504: 'Gateway Time-out',
};

function answerItself(process: ProxyProcess, asked: ServedRequest, status: number): void {
  const body = controllerOf(process.workload, process.input.config)?.page(status, reasons[status] ?? '') ?? '';
  const headers = { 'content-type': body.startsWith('<') ? 'text/html' : 'text/plain; charset=utf-8' };
  process.respond(asked, { status, headers, body });
}

/** Answers a request that is not passed on, and notes why. */
function refuse(
  process: ProxyProcess,
  asked: ServedRequest,
  status: number,
  why: string,
  backend?: RouteBackend,
): void {
  const service = backend && `${backend.namespace}/${backend.service}`;
  if (!asked.isProbe)
    noteRequest(process.actor, 'request not passed on', { serves: requestKey(asked.packet), why, service });
  answerItself(process, asked, status);
}
