/** Documents that clients cache: their bytes, also compressed, and an ETag made from them. */

import type zlib from 'node:zlib';
import { joinBytes } from '../../protocol/byte-text.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { jsonPieces } from '../json/json-pieces.ts';
import { nextTurn } from '../json/next-turn.ts';
import { nodeCrypto, nodeZlib } from './node-modules.ts';

/** Smallest size that is compressed, in bytes (apiserver's `defaultGzipThresholdBytes`). */
const minCompressedBytes = 128 * 1024;

/** One format of a document. In a browser it has no ETag, and is not compressed. */
export class DocumentBytes {
  readonly contentType: string;
  readonly etag: string;
  readonly #plain: Uint8Array;
  #compressed: Promise<Uint8Array> | undefined;

  /** Makes the document. The default `etag` is the SHA-512 of its bytes in capitals, as in apiserver. */
  constructor(contentType: string, content: string | Uint8Array, etag?: string) {
    this.contentType = contentType;
    this.#plain = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    this.etag = etag ?? nodeCrypto?.createHash('sha512').update(this.#plain).digest('hex').toUpperCase() ?? '';
  }

  /** Returns the document, or 304 if the client already has it. */
  async respond(request: HttpRequest, headers: Readonly<Record<string, string>> = {}): Promise<HttpResponse> {
    const common = { ...(this.etag !== '' && { etag: `"${this.etag}"` }), vary: 'Accept', ...headers };
    if (this.etag !== '' && isNotModified(request, this.etag)) return { status: 304, headers: common, body: '' };
    const typed = { ...common, 'content-type': this.contentType };
    const isCompressed = this.#plain.length >= minCompressedBytes && acceptsGzip(request);
    if (!isCompressed || nodeZlib === undefined) return { status: 200, headers: typed, body: this.#plain };
    // The lowest level: most clients are on the same machine, and every change of the kinds makes a new document.
    this.#compressed ??= compress(nodeZlib, this.#plain);
    const encoded = { ...typed, vary: 'Accept, Accept-Encoding', 'content-encoding': 'gzip' };
    return { status: 200, headers: encoded, body: await this.#compressed };
  }
}

/** Writes a large document as JSON. Other requests are served in between. */
export async function writeDocument(document: object): Promise<DocumentBytes> {
  const hash = nodeCrypto?.createHash('sha512');
  const pieces: Uint8Array[] = [];
  for (const piece of jsonPieces(document, 3)) {
    hash?.update(piece);
    pieces.push(piece);
    await nextTurn();
  }
  return new DocumentBytes('application/json', joinBytes(pieces), hash?.digest('hex').toUpperCase() ?? '');
}

function compress({ gzip }: typeof zlib, bytes: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    gzip(bytes, { level: 1 }, (error, compressed) => (error ? reject(error) : resolve(compressed)));
  });
}

function isNotModified({ headers }: HttpRequest, etag: string): boolean {
  const tags = (headers['if-none-match'] ?? '').split(',').map((tag) => tag.trim().replace(/^W\//, ''));
  return tags.includes(`"${etag}"`) || tags.includes('*');
}

function acceptsGzip({ headers }: HttpRequest): boolean {
  return (headers['accept-encoding'] ?? '').split(',').some((coding) => {
    const [name = '', quality = 'q=1'] = coding.split(';').map((part) => part.trim().toLowerCase());
    return name === 'gzip' && quality.startsWith('q=') && Number(quality.slice(2)) > 0;
  });
}
