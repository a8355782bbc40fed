/** HTTP/1 as bytes: the requests and responses that programs read from sockets and write to them. */

import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import type { Payload } from '../../../protocol/messages/network.ts';
import { toRfc1123 } from '../../../protocol/time.ts';

/** The head of a request or a response, and the bytes after it. */
interface HttpHead {
  /** The method and the path, or the status. */
  readonly first: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  readonly rest: string;
  /** Whether the connection ends after this message. */
  readonly isLast: boolean;
  /** The length of the body; undefined where no header has it. */
  readonly length: number | 'chunked' | 'invalid' | undefined;
}

/** A request or a response, and the bytes after it. */
export interface HttpText extends Omit<HttpHead, 'length'> {
  readonly content: string;
}

/** `head` is the response to a HEAD request. */
type HttpKind = 'request' | 'response' | 'head';

/** The longest head that is accepted, as with Go's server. */
const headLengthMax = 1 << 20;

/**
 * Reads the head at the beginning of some bytes. Returns undefined if it is not complete yet. As most servers and clients
 * do, it accepts lines that end without a carriage return.
 */
export function readHead(bytes: string, kind: HttpKind, hasEnded = false): HttpHead | 'invalid' | undefined {
  const text = bytes.replace(/^[\r\n]+/, '');
  const pattern = kind === 'request' ? /^([A-Z]+) (\S+) HTTP\/1\.[01]\r?\n/ : /^HTTP\/1\.[01] +(\d{3})\b/;
  const [line, ...first] = pattern.exec(text) ?? [];
  if (line === undefined && (text.includes('\n') || (hasEnded && text !== ''))) return 'invalid';
  const end = /\n\r?\n/.exec(text);
  if (line === undefined || end === null) return text.length > headLengthMax ? 'invalid' : undefined;
  const fields = [...text.slice(0, end.index).matchAll(/\n([^:\s]+):(.*)/g)];
  const headers = Object.fromEntries(fields.map(([, name = '', value = '']) => [name.toLowerCase(), value.trim()]));
  const { connection = '' } = headers;
  const isLast = /close/i.test(connection) || (line.includes('HTTP/1.0') && !/keep-alive/i.test(connection));
  return { first, headers, isLast, length: lengthOf(headers), rest: text.slice(end.index + end[0].length) };
}

function lengthOf(headers: HttpHead['headers']): HttpHead['length'] {
  const length = headers['content-length'];
  if (/chunked/i.test(headers['transfer-encoding'] ?? '')) return 'chunked';
  if (length === undefined) return undefined;
  return /^\d+$/.test(length) ? Number(length) : 'invalid';
}

/** Reads the first message of some bytes. Returns undefined if it is not complete yet. */
export function readHttp(bytes: string, kind: HttpKind, hasEnded = false): HttpText | 'invalid' | undefined {
  const head = readHead(bytes, kind, hasEnded);
  if (typeof head !== 'object') return head;
  const { first, headers, isLast, length, rest } = head;
  const hasNoBody = kind === 'head' || (kind === 'response' && /^(1..|204|304)$/.test(first[0] ?? ''));
  let body: ReturnType<typeof readChunks>;
  if (hasNoBody || (length === undefined && kind === 'request')) body = ['', rest];
  else if (length === undefined) body = hasEnded ? [rest, ''] : undefined;
  else if (length === 'chunked') body = readChunks(rest);
  else body = length === 'invalid' ? length : splitBytes(rest, length);
  return typeof body === 'object' ? { first, headers, content: body[0], rest: body[1], isLast } : body;
}

/** Splits a text after so many bytes, if it has them. */
function splitBytes(text: string, count: number): [string, string] | undefined {
  const bytes = encodeBytes(text);
  return bytes.length < count ? undefined : [decodeBytes(bytes.subarray(0, count)), decodeBytes(bytes.subarray(count))];
}

function readChunks(text: string): [string, string] | 'invalid' | undefined {
  for (let content = '', rest = text; ;) {
    const [line, size = ''] = /^(?:\r?\n)?([^\r\n]+)\r?\n/.exec(rest) ?? [];
    if (line === undefined) return undefined;
    const count = Number.parseInt(size, 16);
    if (!(count >= 0)) return 'invalid';
    const chunk = splitBytes(rest.slice(line.length), count);
    if (chunk === undefined) return undefined;
    if (count === 0) return [content, chunk[1]];
    content = content + chunk[0];
    rest = chunk[1];
  }
}

/** Returns the bytes of a head. The body that follows is never chunked. */
export function writeHead(first: string, headers: Readonly<Record<string, string>>): string {
  const lines = Object.entries(headers)
    .filter(([name]) => name !== 'transfer-encoding')
    .map(([name, value]) => `${name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase())}: ${value}\r\n`);
  return `${first}\r\n${lines.join('')}\r\n`;
}

/** Returns the content of a message as the text of its bytes, and its header. */
function bodyOf(content: string, isBase64 = false): [string, Record<string, string>] {
  const text = isBase64 ? decodeBytes(Uint8Array.fromBase64(content)) : content;
  return [text, { 'content-length': `${encodeBytes(text).length}` }];
}

/** Returns the bytes of a request. */
export function writeRequest({
  method,
  path,
  host,
  headers,
  content = '',
  isBase64,
}: Payload & { kind: 'request' }): string {
  const [body, length] = bodyOf(content, isBase64);
  return writeHead(`${method} ${path} HTTP/1.1`, { host, ...headers, ...(body !== '' && length) }) + body;
}

/** Returns the bytes of the response to a request with a method, at a time in ms since the epoch. */
export function writeResponse(
  response: Payload & { kind: 'response' },
  method: string,
  isLast: boolean,
  nowMs: number,
): string {
  const { status, headers, content = `${response.body ?? ''}\n`, isBase64 } = response;
  const [body, length] = bodyOf(content, isBase64);
  const all = {
    date: toRfc1123(nowMs).replace('+0000', 'GMT'),
    ...headers,
    ...length,
    ...(isLast && { connection: 'close' }),
  };
  return writeHead(statusLine(status), all) + (method === 'HEAD' ? '' : body);
}

const statusTexts: Readonly<Record<number, string>> = {
  200: 'OK',
  201: 'Created',
  204: 'No Content',
  301: 'Moved Permanently',
  302: 'Found',
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
};

/** Returns the first line of a response. */
export function statusLine(status: number): string {
  return `HTTP/1.1 ${status} ${statusTexts[status] ?? ''}`;
}
