/**
 * The synchronous core of the HTTP API: it turns a request into messages, and their replies into a response.
 *
 * The gateway, the tab, the API server and Go programs all use it. They differ only in how they wait for a reply.
 */

import { apiVersionOf, findKind, groupResource, type ResourceKind } from '../kubernetes/resources.ts';
import { isConnection } from '../kubernetes/served-verbs.ts';
import { failure } from '../kubernetes/status.ts';
import type { Message } from '../message.ts';
import type { Requester, RequestRefused, RequestSucceeded } from '../messages/api.ts';
import type { KubernetesObject } from '../objects.ts';
import { readYamlValues } from '../yaml.ts';
import { type ApiCall, apiCallOf } from './api-calls.ts';
import { type HttpRequest, type HttpResponse, protobufType } from './http.ts';
import { isMediaType, isPretty, type MediaType, negotiate, negotiateStream, statusFormat } from './negotiation.ts';
import { timeoutOption } from './options.ts';
import { includeObjectOption, type Representation, toRepresentation } from './representation.ts';
import { type RequestInfo, type ResourceRequest, requestInfo } from './request-attributes.ts';
import { type BodyReaders, readYamlAsJson } from './request-body.ts';
import { commonHeaders, deprecationsOf, textResponse, withRetryAfter, withWarnings } from './responses.ts';
import { errorStatusOf, StatusError } from './status-error.ts';

/** The formats besides JSON. `all-formats.ts` has all of them, but only those who need protobuf load it. */
export interface Formats extends BodyReaders {
  /** Encodes an object in protobuf; undefined if its kind has no message. */
  readonly writeEnvelope?: (value: object) => Uint8Array | undefined;
}

/** JSON and YAML. */
export const textFormats: Omit<Formats, 'readEnvelope'> = {
  readYaml(text) {
    const asJson = readYamlAsJson(text);
    if (asJson !== undefined) return asJson;
    const values = readYamlValues(text);
    return { value: values[0] ?? null, duplicates: [], problem: typeof values === 'string' ? values : undefined };
  },
  hasMessage: (apiVersion, kind) => findKind(apiVersion, kind) !== undefined,
};

/** A kind, with the printer columns of a custom one. */
export type RequestedKind = ResourceKind & Pick<Representation, 'columns'>;

/** How the response to a request about objects is written. It is plain data. */
export interface ResponseForm {
  readonly format: MediaType['format'];
  readonly isPretty: boolean;
  readonly representation: Representation & { readonly kind: RequestedKind };
}

/** The message for a request about objects, with the ms to wait for its reply. */
export interface RequestPlan {
  readonly call: ApiCall;
  readonly deadlineMs: number;
  readonly form: ResponseForm;
}

/** Longest time of a request in ms, unless the request sets a shorter `timeout` (`--request-timeout`). */
export const maxRequestMs = 60_000;

/** Reads the path of a request. @throws StatusError 400 */
export function infoOf({ method, url }: Pick<HttpRequest, 'method' | 'url'>): RequestInfo {
  const info = requestInfo(method, url);
  if (info === undefined) throw new StatusError(failure.badRequest(`invalid path: ${JSON.stringify(url)}`));
  return info;
}

/** Returns whether a request connects to a pod, Service or node: `log`, `exec`, `proxy` and the like. */
export function isConnecting(info: ResourceRequest): boolean {
  return isConnection(groupResource(info), info.subresource);
}

/** Returns the message that only authorizes a request, for one that is no plain call of the API server. */
export function accessCheckOf(info: RequestInfo, requester: Requester): ApiCall {
  if (!info.isResource) return { type: 'path.check', body: { ...requester, verb: info.verb, path: info.path } };
  const { verb, namespace, name, subresource } = info;
  return {
    type: 'access.check',
    body: { ...requester, verb, resource: groupResource(info), namespace, name, subresource },
  };
}

/** Plans a request about objects, or a watch. @throws StatusError where the request is not valid */
export function planRequest(
  info: ResourceRequest,
  kind: RequestedKind,
  requester: Requester,
  request: HttpRequest,
  formats: Formats,
): RequestPlan {
  const form = formOf(info, kind, request, formats);
  const call = apiCallOf(info, kind, requester, request, formats);
  const timeoutMs = info.verb === 'watch' ? undefined : timeoutOption(info.query);
  return { call, deadlineMs: Math.min(timeoutMs ?? maxRequestMs, maxRequestMs), form };
}

/** Negotiates the form of the response. @throws StatusError 400, 406 */
export function formOf(
  info: ResourceRequest,
  kind: RequestedKind,
  request: HttpRequest,
  formats: Formats,
): ResponseForm {
  const { verb, query } = info;
  const hasMessage = formats.writeEnvelope !== undefined && formats.hasMessage(apiVersionOf(kind), kind.kind);
  const choose = verb === 'watch' ? negotiateStream : negotiate;
  const media = choose(request.headers.accept, { hasMessage, hasTable: kind.verbs?.join() !== 'create' });
  if (!isMediaType(media)) throw new StatusError(media);
  const { as, asVersion, format } = media;
  const includeObject = as === 'Table' ? includeObjectOption(query) : 'Metadata';
  const representation = { as, asVersion, includeObject, kind, ...(kind.columns && { columns: kind.columns }) };
  return { format, isPretty: isPretty(query, request), representation };
}

/** Returns the body of a reply that is a success. @throws StatusError for any other */
export function successOf(reply: Message, form?: ResponseForm): RequestSucceeded['body'] {
  if (reply.type === 'request.succeeded') return (reply as RequestSucceeded).body;
  const { warnings = [] } = (reply.body ?? {}) as RequestRefused['body'];
  throw new StatusError(errorStatusOf(reply), form ? warningsOf(form, warnings) : warnings);
}

/** Returns the warnings of a response: those about its kind, and those of the reply. */
export function warningsOf({ representation }: ResponseForm, warnings: readonly string[] = []): readonly string[] {
  return [...deprecationsOf(representation.kind), ...warnings];
}

/** Adds the signed token to the reply to a TokenRequest. */
export function withToken(reply: RequestSucceeded['body'], token: string): RequestSucceeded['body'] {
  const status = { ...(reply.object as { status?: object }).status, token };
  return { ...reply, object: { ...reply.object, status } as KubernetesObject };
}

/** Returns the response to a request that has succeeded. `nowMs` is the time for ages in tables. @throws StatusError 406 */
export function successResponse(
  { code, object, warnings }: RequestSucceeded['body'],
  form: ResponseForm,
  nowMs: number,
  formats: Formats,
): HttpResponse {
  const value = toRepresentation(object, form.representation, nowMs);
  return withWarnings(encodeResponse(code, value, form, formats), warningsOf(form, warnings));
}

/** Returns whatever a step of a request has thrown as the error for its client. */
export function statusErrorOf(error: unknown): StatusError {
  return error instanceof StatusError ? error : new StatusError(failure.internalError(String(error)));
}

/** Returns the response to a request that has failed. */
export function errorResponse(error: unknown, request: Pick<HttpRequest, 'url' | 'headers'>, formats: Formats) {
  const { status, warnings } = statusErrorOf(error);
  const query = new URLSearchParams(request.url.split('?')[1]);
  const form = { format: statusFormat(request.headers.accept), isPretty: isPretty(query, request) };
  return withWarnings(withRetryAfter(encodeResponse(status.code ?? 500, status, form, formats), status), warnings);
}

/** Encodes a value as a response. It falls back to JSON if the value has no protobuf message. */
export function encodeResponse(
  status: number,
  value: object,
  { format, isPretty }: Pick<ResponseForm, 'format' | 'isPretty'>,
  { writeEnvelope }: Formats,
): HttpResponse {
  const body = format === 'protobuf' ? writeEnvelope?.(value) : undefined;
  if (body === undefined) return textResponse(status, value, format, isPretty);
  return { status, headers: { ...commonHeaders, 'content-type': protobufType }, body };
}
