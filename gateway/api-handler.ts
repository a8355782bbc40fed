/** The handler of the Kubernetes REST API: it takes a request through `api-core.ts`, and waits for the cluster's replies. */

import { failure } from '../protocol/kubernetes/status.ts';
import type { Message } from '../protocol/message.ts';
import type {
  Authorization,
  DeleteOptions,
  ObjectWatch,
  Requester,
  RequestSucceeded,
} from '../protocol/messages/api.ts';
import { allFormats } from '../protocol/rest/all-formats.ts';
import type { ApiCall } from '../protocol/rest/api-calls.ts';
import {
  accessCheckOf,
  errorResponse,
  infoOf,
  isConnecting,
  maxRequestMs,
  planRequest,
  type RequestPlan,
  statusErrorOf,
  successOf,
  successResponse,
  warningsOf,
} from '../protocol/rest/api-core.ts';
import type { HttpRequest, HttpResponse } from '../protocol/rest/http.ts';
import {
  isKnownMethod,
  type PathRequest,
  type RequestInfo,
  type ResourceRequest,
} from '../protocol/rest/request-attributes.ts';
import { notFound, withWarnings } from '../protocol/rest/responses.ts';
import { StatusError } from '../protocol/rest/status-error.ts';
import { eventEncoder } from '../protocol/rest/watch-events.ts';
import type { AuditedExchange, Auditor } from './audit/auditor.ts';
import type { Authenticate } from './authentication/authentication.ts';
import type { ClusterClient } from './cluster/cluster-client.ts';
import type { ObjectClient } from './cluster/faulty-client.ts';
import { formatsOf } from './http/body-readers.ts';
import type { RestMapper } from './kinds/served-kinds.ts';
import { encodeLargeList } from './responses/large-list.ts';
import { watchResponse } from './watch-response.ts';

/** Answers a request for a path that is no resource. Returns undefined if nothing is served there. */
export type DocumentHandler = (
  info: PathRequest,
  request: HttpRequest,
) => HttpResponse | undefined | Promise<HttpResponse | undefined>;
/** Answers a request that connects to a pod, Service or node: `log`, `exec`, `proxy` and the like. */
export type ConnectHandler = (
  info: ResourceRequest,
  requester: Requester,
  request: HttpRequest,
  exchange: AuditedExchange | undefined,
) => HttpResponse | Promise<HttpResponse>;

/** Completes the reply to an API call with what only the gateway can make, such as a signed token. */
export type CompleteReply = (question: ApiCall, answer: RequestSucceeded['body']) => Promise<RequestSucceeded['body']>;

/** Options of an `ApiHandler`. */
export interface ApiHandlerOptions {
  readonly client: ClusterClient;
  /** The address of the API servers. */
  readonly apiserver: string;
  readonly kinds: RestMapper;
  readonly authenticate: Authenticate;
  readonly completeReply?: CompleteReply;
  /** Writes the audit log. There is none by default. */
  readonly auditor?: Auditor;
  /** Returns the client for a request about objects, with the faults of its sender; `client` by default. */
  readonly clientFor?: (requester: Requester, request: HttpRequest) => ObjectClient;
  /** Whether large lists have a streamed body. */
  readonly streamsLists?: boolean;
  /** Returns by how many ms of real time the cluster is behind its clock. */
  readonly lagMs?: () => number;
  readonly handleDocument: DocumentHandler;
  readonly handleConnect: ConnectHandler;
  /** Called after each response, with the seconds it took. */
  readonly onResponse?: (info: RequestInfo, request: HttpRequest, code: number, seconds: number) => void;
}

/** Handles API requests. One instance serves as all API servers of a cluster. */
export class ApiHandler {
  readonly #options: ApiHandlerOptions;

  constructor(options: ApiHandlerOptions) {
    this.#options = options;
  }

  /** Makes a handler whose requests all go to one API server. */
  forServer(apiserver: string): ApiHandler {
    return new ApiHandler({ ...this.#options, apiserver });
  }

  /** Handles a request. Never rejects: every error becomes a Status. */
  async handle(request: HttpRequest): Promise<HttpResponse> {
    let info: RequestInfo;
    try {
      info = infoOf(request);
    } catch (error) {
      return errorResponse(error, request, allFormats);
    }
    const began = performance.now();
    const response = await this.#handleRequest(info, request);
    this.#options.onResponse?.(info, request, response.status, (performance.now() - began) / 1000);
    return withWarnings(response, lagWarnings(this.#options.lagMs?.() ?? 0));
  }

  async #handleRequest(info: RequestInfo, request: HttpRequest): Promise<HttpResponse> {
    let exchange: AuditedExchange | undefined;
    try {
      const requester = await this.#authenticate(info, request);
      exchange = this.#options.auditor?.begin(request, info, requester);
      if (!isKnownMethod(info)) throw new StatusError(failure.noSuchMethod());
      const authenticated = { requester, request, exchange };
      const response = await (info.isResource
        ? this.#handleResource(info, authenticated)
        : this.#handlePath(info, authenticated));
      return (await exchange?.observeResponse(response)) ?? response;
    } catch (error) {
      exchange?.recordResponseObject(statusErrorOf(error).status);
      const response = errorResponse(error, request, allFormats);
      return (await exchange?.observeResponse(response)) ?? response;
    }
  }

  async #authenticate(info: RequestInfo, request: HttpRequest): Promise<Requester> {
    try {
      return await this.#options.authenticate(request);
    } catch (error) {
      if (error instanceof StatusError && error.status.code === 401) {
        this.#options.auditor?.recordUnauthenticated(request, info, error.status);
      }
      throw error;
    }
  }

  async #handlePath(info: PathRequest, authenticated: AuthenticatedRequest): Promise<HttpResponse> {
    await this.#authorize(info, authenticated);
    return (await this.#options.handleDocument(info, authenticated.request)) ?? notFound;
  }

  async #handleResource(info: ResourceRequest, authenticated: AuthenticatedRequest): Promise<HttpResponse> {
    const { requester, request, exchange } = authenticated;
    const { kinds, client, clientFor, apiserver } = this.#options;
    const kind = kinds.find(info.group, info.version, info.resource);
    // The API server also authorizes requests that it does not answer itself.
    const isForeign = kind?.server !== undefined || kind?.forward !== undefined;
    if (kind === undefined || isForeign) await this.#authorize(info, authenticated);
    if (kind === undefined) throw new StatusError(failure.noSuchResource());
    if (kind.forward !== undefined) return kind.forward(requester, request);
    if (isConnecting(info)) return this.#options.handleConnect(info, requester, request, exchange);
    const plan = planRequest(info, kind, requester, request, await formatsOf(request));
    exchange?.recordRequestObject(requestObjectOf(plan.call));
    const link = clientFor?.(requester, request) ?? client;
    if (info.verb !== 'watch') return this.#callApi(link, kind.server ?? apiserver, plan, exchange);
    const stream = link.openStream<ObjectWatch>(apiserver, 'object.watch', plan.call.body as ObjectWatch['body']);
    request.signal?.addEventListener('abort', () => stream.close(), { once: true });
    const write = eventEncoder(plan.form.representation, plan.form.format, () => link.now());
    return watchResponse(stream, plan.form, write, (opened) => exchange?.recordAuthorization(authorizationOf(opened)));
  }

  /** Checks that the user may send a request. @throws StatusError 403 */
  async #authorize(info: RequestInfo, { requester, exchange }: AuthenticatedRequest): Promise<void> {
    const { client, apiserver } = this.#options;
    const { type, body } = accessCheckOf(info, requester);
    const reply = await client.request<Message>(apiserver, type, body, { deadlineMs: maxRequestMs });
    exchange?.recordAuthorization(authorizationOf(reply));
    successOf(reply);
  }

  async #callApi(
    link: ObjectClient,
    server: string,
    { call, deadlineMs, form }: RequestPlan,
    exchange: AuditedExchange | undefined,
  ): Promise<HttpResponse> {
    const reply = await link.request<Message>(server, call.type, call.body, { deadlineMs });
    exchange?.recordAuthorization(authorizationOf(reply));
    const body = successOf(reply, form);
    const result = (await this.#options.completeReply?.(call, body)) ?? body;
    const { code, object, warnings } = result;
    exchange?.recordResponseObject(object);
    const nowMs = link.now();
    const large = await encodeLargeList(code, object, { ...form, nowMs, mayStream: this.#options.streamsLists });
    return large ? withWarnings(large, warningsOf(form, warnings)) : successResponse(result, form, nowMs, allFormats);
  }
}

/** Warns of a lag that shows in timestamps, which have whole seconds. */
function lagWarnings(lagMs: number): string[] | undefined {
  if (lagMs < 2000) return undefined;
  const seconds = Math.round(lagMs / 1000);
  return [`Troupe is ${seconds} s behind the clock: timestamps are that old, and durations between them are too short`];
}

/** An authenticated request, its user and its record in the audit log. */
interface AuthenticatedRequest {
  readonly requester: Requester;
  readonly request: HttpRequest;
  readonly exchange: AuditedExchange | undefined;
}

function authorizationOf({ body }: Message): Authorization | undefined {
  return (body as { authorization?: Authorization } | undefined)?.authorization;
}

/** Returns the object that a request carries, for the audit log. */
function requestObjectOf({ body }: ApiCall): unknown {
  const { object, patch, options } = body as { object?: unknown; patch?: unknown; options?: DeleteOptions };
  return object ?? patch ?? (options && sentDeleteOptions(options));
}

/** Returns the options of a deletion as the client wrote them. */
function sentDeleteOptions({ dryRun, ...options }: DeleteOptions): object {
  return {
    kind: 'DeleteOptions',
    apiVersion: 'meta.k8s.io/v1',
    ...options,
    ...(dryRun === true && { dryRun: ['All'] }),
  };
}
