/** Encoding of responses as JSON, YAML or protobuf, with their headers. */

import type { Status } from '../../protocol/objects.ts';
import { type HttpResponse, protobufType } from '../../protocol/rest/http.ts';
import type { MediaType } from '../../protocol/rest/negotiation.ts';
import { commonHeaders, textResponse, withRetryAfter } from '../../protocol/rest/responses.ts';
import { writeEnvelope } from '../protobuf/envelope.ts';

/** Encodes a value as a response. It falls back to JSON if the value has no protobuf message. */
export function encodeResponse(
  status: number,
  value: object,
  format: MediaType['format'] = 'json',
  isPretty = false,
): HttpResponse {
  const message = format === 'protobuf' ? writeEnvelope(value) : undefined;
  if (message !== undefined)
    return { status, headers: { ...commonHeaders, 'content-type': protobufType }, body: message };
  return textResponse(status, value, format, isPretty);
}

/** Encodes an error. */
export function encodeStatus(status: Status, format: MediaType['format'] = 'json', isPretty = false): HttpResponse {
  return withRetryAfter(encodeResponse(status.code ?? 500, status, format, isPretty), status);
}
