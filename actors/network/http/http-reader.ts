/** Reads HTTP/1 from bytes that arrive in pieces. Its state is plain data, so it can wait in an actor. */

import { HTTPParser } from 'http-parser-js';
import { decodeBytes, joinBytes } from '../../../protocol/byte-text.ts';

/** A request or a response. */
export interface HttpMessage {
  /** Those of a request. */
  readonly method: string;
  readonly path: string;
  /** That of a response. */
  readonly status: number;
  /** With names in lower case. The values of a repeated header are joined with commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the connection ends after it. */
  readonly isLast: boolean;
  readonly body: Uint8Array[];
}

/** One direction of a connection. */
export interface HttpReader {
  /** `head` reads the response to a HEAD request. */
  readonly kind: 'request' | 'response' | 'head';
  /** The complete messages that nobody has taken yet. */
  readonly messages: HttpMessage[];
  /** The one whose body is still arriving. */
  partial: HttpMessage | undefined;
  /** The bytes that have followed an upgrade in the same piece. */
  rest: Uint8Array | undefined;
  /** Set once bytes have come that are not HTTP. Nothing is read after them. */
  isInvalid: boolean;
  /** The fields of the parser. */
  fields: object;
}

type Parser = InstanceType<typeof HTTPParser>;
type Head = Parameters<Parser['onHeadersComplete']>[0];

/** The parser counts a whole piece against its limit for heads. */
const pieceBytesMax = 16 * 1024;

/** As much of Node's `Buffer` as the parser needs. */
class ParsedBytes extends Uint8Array {
  static readonly [Symbol.species] = Uint8Array;

  override toString(_encoding?: string, start?: number, end?: number): string {
    return decodeBytes(this.subarray(start, end));
  }
}

export function makeReader(kind: HttpReader['kind']): HttpReader {
  return { kind, messages: [], partial: undefined, rest: undefined, isInvalid: false, fields: {} };
}

/** Reads the next bytes. With `hasEnded` no more follow, which completes a response without a length. */
export function readBytes(reader: HttpReader, bytes: Uint8Array, hasEnded = false): void {
  if (reader.isInvalid) return;
  const parser = parserOf(reader);
  const all = new ParsedBytes(bytes.buffer as ArrayBuffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at < all.length && !reader.isInvalid; at += pieceBytesMax) {
    const length = Math.min(pieceBytesMax, all.length - at);
    const count = parser.execute(all as unknown as Parameters<Parser['execute']>[0], at, length);
    if (typeof count !== 'number') reader.isInvalid = true;
    else if (count < length) {
      reader.rest = bytes.slice(at + count);
      break;
    }
  }
  if (hasEnded) parser.finish();
  const fields = Object.entries(parser).filter(([name, value]) => typeof value !== 'function' && name !== 'chunk');
  reader.fields = Object.fromEntries(fields);
}

function parserOf(reader: HttpReader): Parser {
  const parser = Object.assign(new HTTPParser(reader.kind === 'request' ? 'REQUEST' : 'RESPONSE'), reader.fields);
  parser.onHeadersComplete = (head) => {
    reader.partial = messageOf(head);
    return reader.kind === 'head' ? 1 : 0;
  };
  parser.onBody = (piece) => void reader.partial?.body.push(piece);
  parser.onMessageComplete = () => {
    reader.messages.push(reader.partial as HttpMessage);
    reader.partial = undefined;
  };
  return parser;
}

function messageOf({ method = 0, url = '', statusCode = 0, headers: list, shouldKeepAlive }: Head): HttpMessage {
  const headers = new Map<string, string>();
  for (let at = 0; at < list.length; at += 2) {
    const name = (list[at] as string).toLowerCase();
    const value = list[at + 1] as string;
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  return {
    // A parser whose handlers are set by name reports the method as a text.
    method: method ? `${method}` : '',
    path: url,
    status: statusCode,
    headers: Object.fromEntries(headers),
    isLast: !shouldKeepAlive,
    body: [],
  };
}

/** Returns the body of a message as the text of `byte-text.ts`. */
export function contentOfMessage({ body }: HttpMessage): string {
  return decodeBytes(joinBytes(body));
}
