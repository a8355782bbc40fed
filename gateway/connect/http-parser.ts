/** HTTP/1 on a forwarded port, which is read and written as in a pod. */

import { STATUS_CODES } from 'node:http';
import { makeReader, readBytes } from '../../actors/network/http/http-reader.ts';
import { writeHead } from '../../actors/network/http/http-text.ts';

/** A complete request. */
export interface TunnelledRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  /** Whether the client closes the connection after it. */
  readonly isLast: boolean;
}

/** The largest body that is accepted, in bytes. */
const maxBodyBytes = 16 * 1024 * 1024;

/** Splits a stream of bytes into requests. */
export class RequestReader {
  readonly #reader = makeReader('request');
  /** The first bytes of the connection, and how many have come since the last complete request. */
  #opening = '';
  #openBytes = 0;

  /** Returns whether bytes have come that are not HTTP. No request is read after them. */
  get isRefused(): boolean {
    return this.#reader.isInvalid;
  }

  /** Adds bytes and returns the requests that are now complete. */
  push(bytes: Uint8Array): TunnelledRequest[] {
    const reader = this.#reader;
    if (this.#opening.length < 32) this.#opening += Buffer.from(bytes.subarray(0, 32)).toString('latin1');
    // Other protocols may wait for an answer before they send a line.
    reader.isInvalid ||= !/^[\r\n]*(?:[A-Z]{1,16} |[A-Z]{0,16}$)/.test(this.#opening);
    readBytes(reader, bytes);
    this.#openBytes = reader.messages.length > 0 ? 0 : this.#openBytes + bytes.length;
    const announced = Number(reader.partial?.headers['content-length'] ?? this.#openBytes);
    reader.isInvalid ||= announced > maxBodyBytes;
    return reader.messages
      .splice(0)
      .map(({ method, path, headers, body, isLast }) => ({ method, path, headers, body: Buffer.concat(body), isLast }));
  }
}

/** Writes a response as bytes. */
export function writeResponse(
  status: number,
  headers: Readonly<Record<string, string>>,
  body: string | Uint8Array,
  { isHead = false, isLast = false } = {},
): Buffer {
  const bytes = Buffer.from(body);
  const all = { ...headers, 'content-length': String(bytes.length), ...(isLast && { connection: 'close' }) };
  const head = Buffer.from(writeHead(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`, all));
  return isHead ? head : Buffer.concat([head, bytes]);
}
