/**
 * HTTP/1 on a forwarded port. Heads are read and written as in a pod. Bodies of up to 16 MB arrive in many pieces, so they
 * are read as a stream.
 */

import { STATUS_CODES } from 'node:http';
import { readHead, writeHead } from '../../actors/network/http/http-text.ts';

/** A complete request. */
export interface TunnelledRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  /** Whether the client closes the connection after it. */
  readonly isLast: boolean;
}

/** Largest head and body that are accepted, in bytes. */
const maxHeadBytes = 64 * 1024;
const maxBodyBytes = 16 * 1024 * 1024;

/** A request whose body has not arrived completely. */
interface PartialRequest extends Omit<TunnelledRequest, 'body'> {
  readonly pieces: Buffer[];
  bodyBytes: number;
  /** How many bytes of the body, or of its current chunk, are still to come. */
  left: number;
  /** The line of a chunked body that comes after them. */
  nextLine: 'none' | 'size' | 'end of chunk' | 'trailer';
}

class NotHttpError extends Error {}

/** Splits a stream of bytes into requests. Each byte is looked at once, however small the pieces are that arrive. */
export class RequestReader {
  /** Bytes that are not read yet: at most a part of a head or of a line. */
  #rest: Buffer = Buffer.alloc(0);
  #partial: PartialRequest | undefined;
  #isRefused = false;

  /** Returns whether bytes have come that are not HTTP. No request is read after them. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** Adds bytes and returns the requests that are now complete. */
  push(bytes: Uint8Array): TunnelledRequest[] {
    if (this.#isRefused) return [];
    this.#rest = Buffer.concat([this.#rest, bytes]);
    const requests: TunnelledRequest[] = [];
    try {
      for (let request = this.#next(); request !== undefined; request = this.#next()) requests.push(request);
    } catch (error) {
      if (!(error instanceof NotHttpError)) throw error;
      this.#isRefused = true;
      this.#rest = Buffer.alloc(0);
    }
    return requests;
  }

  #next(): TunnelledRequest | undefined {
    this.#partial ??= this.#readHead();
    const partial = this.#partial;
    if (partial === undefined) return undefined;
    while (partial.left > 0 || partial.nextLine !== 'none') {
      if (!(partial.left > 0 ? this.#readBytes(partial) : this.#readLine(partial))) return undefined;
    }
    this.#partial = undefined;
    const { method, path, headers, isLast, pieces } = partial;
    return { method, path, headers, body: Buffer.concat(pieces), isLast };
  }

  #readHead(): PartialRequest | undefined {
    const text = this.#rest.toString('latin1', 0, maxHeadBytes);
    const head = readHead(text, 'request');
    // Other protocols may wait for an answer before they send a line.
    if (head === undefined && text.length < maxHeadBytes && /^[\r\n]*(?:[A-Z]{1,16} |[A-Z]{0,16}$)/.test(text))
      return undefined;
    if (typeof head !== 'object') throw new NotHttpError();
    const { first, headers, isLast, rest, length = 0 } = head;
    const [method = '', path = ''] = first;
    const left = length === 'chunked' ? 0 : length;
    if (left === 'invalid' || left > maxBodyBytes) throw new NotHttpError();
    this.#take(text.length - rest.length);
    const nextLine = length === 'chunked' ? 'size' : 'none';
    return { method, path, headers, isLast, pieces: [], bodyBytes: left, left, nextLine };
  }

  /** Reads bytes of the body. Returns false if none are there. */
  #readBytes(partial: PartialRequest): boolean {
    const piece = this.#take(partial.left);
    partial.pieces.push(piece);
    partial.left -= piece.length;
    return piece.length > 0;
  }

  /** Reads a line of a chunked body. Returns false if it is not complete. */
  #readLine(partial: PartialRequest): boolean {
    const end = this.#rest.indexOf('\r\n');
    if (end < 0 && this.#rest.length > maxHeadBytes) throw new NotHttpError();
    if (end < 0) return false;
    const line = this.#take(end + 2).toString('latin1', 0, end);
    if (partial.nextLine === 'trailer') {
      if (line === '') partial.nextLine = 'none';
    } else if (partial.nextLine === 'end of chunk') {
      if (line !== '') throw new NotHttpError();
      partial.nextLine = 'size';
    } else {
      const [, size = ''] = /^([\da-f]{1,8})[ \t]*(?:;|$)/i.exec(line) ?? [];
      partial.left = Number.parseInt(size, 16);
      partial.bodyBytes += partial.left;
      if (!(partial.bodyBytes <= maxBodyBytes)) throw new NotHttpError();
      partial.nextLine = partial.left === 0 ? 'trailer' : 'end of chunk';
    }
    return true;
  }

  /** Removes up to so many bytes from the rest and returns them. */
  #take(count: number): Buffer {
    const taken = this.#rest.subarray(0, count);
    this.#rest = this.#rest.subarray(count);
    return taken;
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
