/** Reads what an OTLP receiver answers: how much of a request it has rejected, and how long it wants to be left alone. */

import type { IncomingHttpHeaders } from 'node:http';
import protobuf from 'protobufjs';

/** The `partial_success` of a response. With nothing rejected, the message is a warning. */
export interface PartialSuccess {
  /** The number of spans or data points. */
  readonly rejected: number;
  readonly message: string;
}

const fullSuccess: PartialSuccess = { rejected: 0, message: '' };

/** `ExportTraceServiceResponse` and `ExportMetricsServiceResponse` have the same field numbers. */
const exportResponse = protobuf.Root.fromJSON({
  nested: {
    Response: { fields: { partialSuccess: { id: 1, type: 'PartialSuccess' } } },
    PartialSuccess: { fields: { rejectedSpans: { id: 1, type: 'int64' }, errorMessage: { id: 2, type: 'string' } } },
  },
}).lookupType('Response');

/**
 * Parses the body of a successful response. One that is no OTLP message, such as `OK`, rejects nothing.
 *
 * A receiver should answer JSON with JSON, but some always answer with protobuf.
 */
export function parsePartialSuccess(body: Buffer, contentType = ''): PartialSuccess {
  try {
    const response = contentType.includes('protobuf') ? exportResponse.decode(body) : JSON.parse(body.toString());
    // The JSON of protobuf may also have the field names of the .proto file.
    const partial = response.partialSuccess ?? response.partial_success;
    const count =
      partial?.rejectedSpans ?? partial?.rejectedDataPoints ?? partial?.rejected_spans ?? partial?.rejected_data_points;
    const message = partial?.errorMessage ?? partial?.error_message ?? '';
    return { rejected: Math.max(0, Number.parseInt(String(count), 10) || 0), message: String(message) };
  } catch {
    return fullSuccess;
  }
}

/**
 * Returns the wait that `Retry-After` asks for, in ms: it is a number of seconds or a date (RFC 9110, 10.2.3). A date is
 * compared with the `Date` of the response, since the receiver's clock may differ from ours.
 */
export function parseRetryAfter(headers: IncomingHttpHeaders, nowMs: number): number | undefined {
  const { 'retry-after': text = '', date = '' } = headers;
  const ms = Number.isNaN(Number(text)) ? parseHttpDate(text) - (parseHttpDate(date) || nowMs) : Number(text) * 1000;
  return ms > 0 ? ms : undefined;
}

/** All HTTP dates are in GMT, but the old format of `asctime` does not say so. */
function parseHttpDate(text: string): number {
  return Date.parse(text.endsWith('GMT') ? text : `${text} GMT`);
}
