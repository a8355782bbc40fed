/** Content negotiation by the `Accept` header, as in apiserver's `NegotiateOutputMediaType`. */

import { failure } from '../kubernetes/status.ts';
import type { Status } from '../objects.ts';
import { type HttpRequest, protobufType } from './http.ts';
import { isTrue } from './request-attributes.ts';

/** One media range of an `Accept` header. */
export interface MediaRange {
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly quality: number;
}

/** The format of a response, and the kind of object it is converted to. */
export interface MediaType {
  readonly format: 'json' | 'yaml' | 'protobuf';
  /** `Table`, `PartialObjectMetadata` or `PartialObjectMetadataList`; empty for the object itself. */
  readonly as: string;
  /** The version of that kind: `v1`, `v1beta1`. */
  readonly asVersion: string;
}

const conversions: ReadonlySet<string> = new Set(['Table', 'PartialObjectMetadata', 'PartialObjectMetadataList']);
const plain: MediaType = { format: 'json', as: '', asVersion: '' };
const formats: ReadonlyMap<string, MediaType['format']> = new Map([
  ['application/json', 'json'],
  ['application/yaml', 'yaml'],
  [protobufType, 'protobuf'],
  ['*/*', 'json'],
  ['application/*', 'json'],
]);
const accepted = `application/json, application/yaml, ${protobufType}`;
const acceptedStreams = `application/json;stream=watch, ${protobufType};stream=watch`;

/** The forms that a kind has besides JSON and YAML. */
export interface KindForms {
  /** Whether protobuf has a message for it. */
  readonly hasMessage: boolean;
  /** Whether it is shown as a table. Objects that are never stored, such as reviews, are not. */
  readonly hasTable: boolean;
}

/** Results by header, for each combination of forms. */
const caches = Array.from({ length: 4 }, () => new Map<string, MediaType | Status>());
/** Clients send few different headers, but hostile ones send many. */
const maxCached = 1_000;

/** Returns the best media type for an object of a kind, or a 406. */
export function negotiate(accept: string | undefined, forms: KindForms): MediaType | Status {
  if (accept === undefined || accept.trim() === '') return plain;
  const before = caches[(forms.hasMessage ? 1 : 0) + (forms.hasTable ? 2 : 0)] as Map<string, MediaType | Status>;
  const cached = before.get(accept);
  if (cached !== undefined) return cached;
  const found = choose(readRanges(accept), forms);
  if (before.size >= maxCached) before.clear();
  before.set(accept, found);
  return found;
}

/** Returns the best media type for a watch. It cannot be YAML, which has no framing. */
export function negotiateStream(accept: string | undefined, forms: KindForms): MediaType | Status {
  const found = negotiate(accept, forms);
  return isMediaType(found) && found.format === 'yaml' ? notAcceptable(acceptedStreams) : found;
}

/**
 * Returns the format of an error, which is never converted.
 * It is JSON if no format is acceptable, so that clients still see the error.
 */
export function statusFormat(accept = ''): MediaType['format'] {
  const range = readRanges(accept).find(({ type, parameters }) => formats.has(type) && !parameters.get('as'));
  return formats.get(range?.type ?? '') ?? 'json';
}

/** Returns whether the result of a negotiation is a media type. */
export function isMediaType(found: MediaType | Status): found is MediaType {
  return 'format' in found;
}

function notAcceptable(types: string): Status {
  return failure.notAcceptable(`only the following media types are accepted: ${types}`);
}

/**
 * Chooses as `RequestScope.AllowsMediaTypeTransform` does:
 * tables have no protobuf message, the metadata of any object has one.
 */
function choose(ranges: readonly MediaRange[], { hasMessage, hasTable }: KindForms): MediaType | Status {
  for (const { type, parameters } of ranges) {
    const format = formats.get(type);
    if (format === undefined) continue;
    const as = parameters.get('as') ?? '';
    if (format === 'protobuf' && (as === 'Table' || (as === '' && !hasMessage))) continue;
    if (as === 'Table' && !hasTable) continue;
    if (as === '') return { format, as: '', asVersion: '' };
    const version = parameters.get('v') ?? '';
    const isKnown =
      conversions.has(as) && parameters.get('g') === 'meta.k8s.io' && (version === 'v1' || version === 'v1beta1');
    if (isKnown) return { format, as, asVersion: version };
  }
  return notAcceptable(accepted);
}

/** Parses all ranges, by descending quality. Those of equal quality keep their order. */
export function readRanges(accept: string): MediaRange[] {
  return accept
    .split(',')
    .map(readRange)
    .filter(({ quality }) => quality > 0)
    .sort((a, b) => b.quality - a.quality);
}

function readRange(text: string): MediaRange {
  const [type = '', ...rest] = text.split(';').map((part) => part.trim());
  const parameters = new Map(
    rest.map((parameter): [string, string] => {
      const [name = '', value = ''] = parameter.split('=', 2);
      return [name.trim().toLowerCase(), value.trim()];
    }),
  );
  const quality = Number(parameters.get('q') ?? 1);
  return { type: type.toLowerCase(), parameters, quality: Number.isNaN(quality) ? 1 : quality };
}

/** Returns whether JSON is indented: by request, or for browsers and command line tools, as in apiserver. */
export function isPretty(query: URLSearchParams, { headers }: Pick<HttpRequest, 'headers'>): boolean {
  const pretty = query.get('pretty');
  if (pretty !== null) return isTrue(pretty);
  return /^(curl|Wget|Mozilla\/5\.0)/.test(headers['user-agent'] ?? '');
}
