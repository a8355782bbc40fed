/** Responses in JSON or YAML with their headers. */

import { findBuiltInKind } from '../kubernetes/kinds/registry.ts';
import { groupResource, type ResourceKind } from '../kubernetes/resources.ts';
import { writeYaml } from '../kubernetes/write-yaml.ts';
import type { Status } from '../objects.ts';
import { type HttpResponse, protobufType } from './http.ts';
import type { MediaType } from './negotiation.ts';

/** A response whose body is a text. */
export type TextResponse = HttpResponse & { readonly body: string };

/** The media type of each format. */
export const contentTypes: Readonly<Record<MediaType['format'], string>> = {
  json: 'application/json',
  yaml: 'application/yaml',
  protobuf: protobufType,
};

/** The headers of every response. Clients must not cache the state of the cluster. */
export const commonHeaders = { 'cache-control': 'no-cache, private' } as const;

/** Writes a value in a text format. */
export function toText(value: object, format: 'json' | 'yaml', isPretty: boolean): string {
  return format === 'yaml' ? writeYaml(value) : `${JSON.stringify(value, undefined, isPretty ? 2 : undefined)}\n`;
}

/** Encodes a value as a response: in YAML if that is the format, or else in JSON. */
export function textResponse(
  status: number,
  value: object,
  format: MediaType['format'],
  isPretty: boolean,
): TextResponse {
  const textFormat = format === 'yaml' ? 'yaml' : 'json';
  const body = toText(value, textFormat, isPretty);
  return { status, headers: { ...commonHeaders, 'content-type': contentTypes[textFormat] }, body };
}

/** Adds the header `Retry-After` to the response of an error that says when to retry. */
export function withRetryAfter(response: HttpResponse, { details }: Status): HttpResponse {
  const seconds = details?.retryAfterSeconds ?? 0;
  return seconds <= 0 ? response : { ...response, headers: { ...response.headers, 'retry-after': String(seconds) } };
}

/** Encodes an error as JSON, whatever the client accepts. */
export function encodeStatus(status: Status): HttpResponse {
  return withRetryAfter(textResponse(status.code ?? 500, status, 'json', false), status);
}

/** Adds a `Warning` header for each warning. */
export function withWarnings(response: HttpResponse, warnings: readonly string[] | undefined): HttpResponse {
  if (warnings === undefined || warnings.length === 0) return response;
  const warning = [response.headers.warning ?? [], warnings.map((text) => `299 - ${quote(text)}`)].flat();
  return { ...response, headers: { ...response.headers, warning } };
}

/** Quotes a text as in RFC 7230, without characters that are not allowed in a header. */
function quote(text: string): string {
  return `"${text.replaceAll(/[\r\n\p{C}]/gu, ' ').replaceAll(/[\\"]/g, '\\$&')}"`;
}

/** Returns the warnings that each response about a kind carries. */
export function deprecationsOf(kind: ResourceKind): readonly string[] {
  const deprecation = findBuiltInKind(groupResource(kind))?.deprecation;
  return deprecation === undefined ? [] : [deprecation];
}

/** The response for an unknown path, as Go's HTTP server writes it. */
export const notFound: HttpResponse = {
  status: 404,
  headers: { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' },
  body: '404 page not found\n',
};
