/** The compression of SPDY/3 headers, with one state for the whole connection. */

import { constants, createDeflate, createInflate, type Deflate, type Inflate } from 'node:zlib';
import { headerDictionary } from '../../protocol/rest/connect/spdy-dictionary.ts';
import { SpdyError } from '../../protocol/rest/connect/spdy-frames.ts';
import { type Headers, maxUnpackedBytes, readBlock, writeBlock } from '../../protocol/rest/connect/spdy-headers.ts';

/** Compresses the headers of one direction. Each block depends on the earlier ones. */
export class HeaderPacker {
  readonly #deflate: Deflate = createDeflate({ dictionary: headerDictionary });

  /** Compresses headers. The next call must wait until this one is done. */
  async pack(headers: Headers): Promise<Buffer> {
    this.#deflate.write(writeBlock(headers));
    await new Promise<void>((resolve) => this.#deflate.flush(constants.Z_SYNC_FLUSH, () => resolve()));
    return readAll(this.#deflate);
  }

  close(): void {
    this.#deflate.destroy();
  }
}

/** Decompresses the headers of one direction. */
export class HeaderUnpacker {
  readonly #inflate: Inflate = createInflate({ dictionary: headerDictionary });
  #failure: Error | undefined;
  #chunks: Buffer[] = [];
  #bytes = 0;

  constructor() {
    this.#inflate.on('error', (error) => {
      this.#failure = error;
    });
    // Chunks are taken as they come: the stream would wait forever for a reader of large headers.
    this.#inflate.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#bytes += chunk.length;
      if (this.#bytes > maxUnpackedBytes) this.#inflate.destroy(new SpdyError('they are too large'));
    });
  }

  /** Decompresses headers, in the order in which they arrived. @throws SpdyError */
  async unpack(packed: Buffer): Promise<Headers> {
    await new Promise<void>((resolve) => {
      this.#inflate.once('error', () => resolve());
      this.#inflate.write(packed, () => resolve());
    });
    if (this.#failure !== undefined) throw new SpdyError(`headers that cannot be unpacked: ${this.#failure.message}`);
    const block = Buffer.concat(this.#chunks);
    this.#chunks = [];
    this.#bytes = 0;
    return readBlock(block);
  }

  close(): void {
    this.#inflate.destroy();
  }
}

function readAll(stream: Deflate): Buffer {
  const chunks: Buffer[] = [];
  for (let chunk = stream.read() as Buffer | null; chunk !== null; chunk = stream.read() as Buffer | null) {
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
