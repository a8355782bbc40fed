/**
 * Spans as lines of OTLP JSON: one object per batch, as the OTLP file exporter writes them and HTTP receivers accept
 * them.
 */

import { encodeAttributes, type OtlpAttributes } from '../../../deploy/metrics/otlp/attributes.ts';
import type { Resource } from './resources.ts';

/** Numbers the kinds of spans, as OTLP does. */
export const spanKind = { internal: 1, server: 2, client: 3, producer: 4, consumer: 5 } as const;

/** Describes a span. Times are µs since the Unix epoch. */
export interface Span {
  readonly traceId: string;
  readonly spanId: string;
  /** Empty for the root span of a trace. */
  readonly parentSpanId: string;
  readonly name: string;
  readonly kind: (typeof spanKind)[keyof typeof spanKind];
  readonly fromUs: number;
  readonly toUs: number;
  /** Attributes that are undefined are not written. */
  readonly attributes: OtlpAttributes;
  readonly links?: readonly SpanContext[];
  /** The error message; undefined if the span did not fail. */
  readonly failure?: string | undefined;
}

/** Identifies a span (OpenTelemetry's span context). */
export interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
}

/** The number of spans in a line. This makes some hundred KB, which every receiver accepts. */
const spansMax = 1_000;
/** `STATUS_CODE_ERROR`. */
const errorStatusCode = 2;

/** Collects spans into lines. */
export class SpanLines {
  readonly #scope: string;
  #batches = new Map<string, { readonly resource: Resource; readonly spans: string[] }>();
  #count = 0;

  /** @param version the version of Troupe */
  constructor(version: string) {
    this.#scope = JSON.stringify({ name: 'troupe', version });
  }

  *add(resource: Resource, span: Span): Generator<string> {
    const batch = this.#batches.get(resource.address) ?? { resource, spans: [] };
    this.#batches.set(resource.address, batch);
    batch.spans.push(encodeSpan(span));
    if (++this.#count >= spansMax) yield* this.flush();
  }

  /** Returns the collected spans as a line. */
  *flush(): Generator<string> {
    if (this.#count === 0) return;
    const parts = [...this.#batches.values()].map(({ resource, spans }) => {
      const attributes = JSON.stringify(encodeAttributes(resource.attributes));
      return `{"resource":{"attributes":${attributes}},"scopeSpans":[{"scope":${this.#scope},"spans":[${spans.join(',')}]}]}`;
    });
    this.#batches = new Map();
    this.#count = 0;
    yield `{"resourceSpans":[${parts.join(',')}]}\n`;
  }
}

function encodeSpan({
  traceId,
  spanId,
  parentSpanId,
  name,
  kind,
  fromUs,
  toUs,
  attributes,
  links,
  failure,
}: Span): string {
  return JSON.stringify({
    traceId,
    spanId,
    ...(parentSpanId !== '' && { parentSpanId }),
    name,
    kind,
    // The JSON format of protobuf writes 64-bit integers as strings.
    startTimeUnixNano: `${fromUs}000`,
    // A span may be ended by a record of another host, whose clock is behind.
    endTimeUnixNano: `${Math.max(fromUs, toUs)}000`,
    attributes: encodeAttributes(attributes),
    ...(links !== undefined && { links }),
    ...(failure !== undefined && { status: { code: errorStatusCode, message: failure } }),
  });
}
