/** The handler of the Kubernetes REST API: it turns an HTTP request into a response and uses no sockets. */

import { apiVersionOf, groupResource, type ResourceKind } from '../protocol/kubernetes/resources.ts';
import { isConnection } from '../protocol/kubernetes/served-verbs.ts';
import { failure } from '../protocol/kubernetes/status.ts';
import type { Message } from '../protocol/message.ts';
import type {
  AccessCheck,
  Authorization,
  DeleteOptions,
  ObjectWatch,
  PathCheck,
  Requester,
  RequestRefused,
  RequestSucceeded,
  WatchOpened,
} from '../protocol/messages/api.ts';
import { type ApiCall, apiCallOf } from '../protocol/rest/api-calls.ts';
import type { HttpRequest, HttpResponse } from '../protocol/rest/http.ts';
import { isPretty, type MediaType, statusFormat } from '../protocol/rest/negotiation.ts';
import { timeoutOption } from '../protocol/rest/options.ts';
import { type Representation, toRepresentation } from '../protocol/rest/representation.ts';
import {
  isKnownMethod,
  type PathRequest,
  type RequestInfo,
  type ResourceRequest,
  requestInfo,
} from '../protocol/rest/request-attributes.ts';
import {
  contentTypes,
  deprecationsOf,
  mediaTypeOf,
  notFound,
  representationOf,
  withWarnings,
} from '../protocol/rest/responses.ts';
import { errorStatusOf, StatusError } from '../protocol/rest/status-error.ts';
import type { AuditedExchange, Auditor } from './audit/auditor.ts';
import type { Authenticate } from './authentication/authentication.ts';
import type { ClusterClient } from './cluster/cluster-client.ts';
import type { ObjectClient } from './cluster/faulty-client.ts';
import { bodyReadersOf, hasMessage } from './http/body-readers.ts';
import type { RestMapper, ServedKind } from './kinds/served-kinds.ts';
import { eventEncoder } from './responses/encode-events.ts';
import { encodeResponse, encodeStatus } from './responses/encoding.ts';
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
  kind: ResourceKind,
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
  readonly handleDocument: DocumentHandler;
  readonly handleConnect: ConnectHandler;
  /** Called after each response, with the seconds it took. */
  readonly onResponse?: (info: RequestInfo, request: HttpRequest, code: number, seconds: number) => void;
}

/** Longest time of a request in ms, unless the request sets a shorter `timeout` (`--request-timeout`). */
const maxRequestMs = 60_000;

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
    const info = requestInfo(request.method, request.url);
    if (info === undefined) return encodeStatus(failure.badRequest(`invalid path: ${JSON.stringify(request.url)}`));
    const began = performance.now();
    const response = await this.#handleRequest(info, request);
    this.#options.onResponse?.(info, request, response.status, (performance.now() - began) / 1000);
    return response;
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
      const status = error instanceof StatusError ? error.status : failure.internalError(String(error));
      exchange?.recordResponseObject(status);
      const encoded = encodeStatus(status, statusFormat(request.headers.accept), isPretty(info.query, request));
      const errorResponse = withWarnings(encoded, error instanceof StatusError ? error.warnings : []);
      return (await exchange?.observeResponse(errorResponse)) ?? errorResponse;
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

  async #handlePath(info: PathRequest, { requester, request, exchange }: AuthenticatedRequest): Promise<HttpResponse> {
    const { client, apiserver, handleDocument } = this.#options;
    const body = { ...requester, verb: info.verb, path: info.path };
    const reply = await client.request<PathCheck>(apiserver, 'path.check', body, { deadlineMs: maxRequestMs });
    exchange?.recordAuthorization(authorizationOf(reply));
    if (reply.type !== 'request.succeeded') throw new StatusError(errorStatusOf(reply));
    return (await handleDocument(info, request)) ?? notFound;
  }

  async #handleResource(info: ResourceRequest, authenticated: AuthenticatedRequest): Promise<HttpResponse> {
    const { requester, request, exchange } = authenticated;
    const kind = this.#options.kinds.find(info.group, info.version, info.resource);
    // The API server also authorizes requests that it does not answer itself.
    const isForeign = kind?.server !== undefined || kind?.forward !== undefined;
    if (kind === undefined || isForeign) await this.#authorize(info, authenticated);
    if (kind === undefined) throw new StatusError(failure.noSuchResource());
    if (kind.forward !== undefined) return kind.forward(requester, request);
    if (isConnection(groupResource(kind), info.subresource))
      return this.#options.handleConnect(info, kind, requester, request, exchange);
    const media = mediaTypeOf(info, kind, request, hasMessage(apiVersionOf(kind), kind.kind));
    const call = apiCallOf(info, kind, requester, request, await bodyReadersOf(request));
    exchange?.recordRequestObject(requestObjectOf(call));
    const representation = representationOf(info, kind, media);
    return info.verb === 'watch'
      ? this.#watch(call, representation, media, authenticated)
      : this.#callApi(call, representation, media, info, authenticated);
  }

  /** Checks that the user may send a request. @throws StatusError 403 */
  async #authorize(info: ResourceRequest, { requester, exchange }: AuthenticatedRequest): Promise<void> {
    const { client, apiserver } = this.#options;
    const { verb, namespace, name, subresource } = info;
    const body = { ...requester, verb, resource: groupResource(info), namespace, name, subresource };
    const reply = await client.request<AccessCheck>(apiserver, 'access.check', body, { deadlineMs: maxRequestMs });
    exchange?.recordAuthorization(authorizationOf(reply));
    if (reply.type !== 'request.succeeded') throw new StatusError(errorStatusOf(reply));
  }

  async #callApi(
    call: ApiCall,
    representation: ServedRepresentation,
    media: MediaType,
    info: ResourceRequest,
    { requester, request, exchange }: AuthenticatedRequest,
  ): Promise<HttpResponse> {
    const { client, clientFor, apiserver, completeReply } = this.#options;
    const link = clientFor?.(requester, request) ?? client;
    const deadlineMs = Math.min(timeoutOption(info.query) ?? maxRequestMs, maxRequestMs);
    const to = representation.kind.server ?? apiserver;
    const reply = await link.request<Message>(to, call.type, call.body, { deadlineMs });
    exchange?.recordAuthorization(authorizationOf(reply));
    const deprecations = deprecationsOf(representation.kind);
    if (reply.type !== 'request.succeeded')
      throw new StatusError(errorStatusOf(reply), [...deprecations, ...warningsOf(reply)]);
    const { body } = reply as RequestSucceeded;
    const { code, object, warnings } = (await completeReply?.(call, body)) ?? body;
    exchange?.recordResponseObject(object);
    const [nowMs, pretty] = [link.now(), isPretty(info.query, request)];
    const response =
      (await encodeLargeList(code, object, representation, nowMs, media.format, pretty)) ??
      encodeResponse(code, toRepresentation(object, representation, nowMs), media.format, pretty);
    return withWarnings(response, [...deprecations, ...(warnings ?? [])]);
  }

  async #watch(
    call: ApiCall,
    representation: ServedRepresentation,
    { format }: MediaType,
    { requester, request, exchange }: AuthenticatedRequest,
  ): Promise<HttpResponse> {
    const { client, clientFor, apiserver } = this.#options;
    const link = clientFor?.(requester, request) ?? client;
    const stream = link.openStream<ObjectWatch>(apiserver, 'object.watch', call.body as ObjectWatch['body']);
    request.signal?.addEventListener('abort', () => stream.close(), { once: true });
    const write = eventEncoder(representation, format, () => link.now());
    // As in kube-apiserver, which adds `stream=watch` to all formats except JSON.
    const type = format === 'json' ? contentTypes.json : `${contentTypes[format]};stream=watch`;
    const response = await watchResponse(stream, write, type, (opened) =>
      exchange?.recordAuthorization((opened.body as WatchOpened['body'])?.authorization),
    );
    return withWarnings(response, deprecationsOf(representation.kind));
  }
}

/** An authenticated request, its user and its record in the audit log. */
interface AuthenticatedRequest {
  readonly requester: Requester;
  readonly request: HttpRequest;
  readonly exchange: AuditedExchange | undefined;
}

/** The representation of a response, with the served kind it is about. */
type ServedRepresentation = Representation & { readonly kind: ServedKind };

function authorizationOf({ body }: Message): Authorization | undefined {
  return (body as { authorization?: Authorization } | undefined)?.authorization;
}

function warningsOf({ body }: Message): readonly string[] {
  return (body as RequestRefused['body'] | undefined)?.warnings ?? [];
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
