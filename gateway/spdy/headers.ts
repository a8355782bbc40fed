/** SPDY/3 headers: names and values with their lengths, compressed with one state for the whole connection. */

import { constants, createDeflate, createInflate, type Deflate, type Inflate } from 'node:zlib';
import { SpdyError } from './frames.ts';
import { headerDictionary } from './header-dictionary.ts';

export type Headers = Readonly<Record<string, string>>;

/** Largest size of unpacked headers, in bytes. */
const maxUnpackedBytes = 256 * 1024;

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

/** Encodes headers before compression. */
export function writeBlock(headers: Headers): Buffer {
  const entries = Object.entries(headers);
  const texts = entries.flatMap(([name, value]) => [name.toLowerCase(), value]);
  return Buffer.concat([numberBytes(entries.length), ...texts.flatMap((text) => withLength(text))]);
}

function withLength(text: string): Buffer[] {
  const bytes = Buffer.from(text, 'utf8');
  return [numberBytes(bytes.length), bytes];
}

function numberBytes(number: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(number);
  return bytes;
}

/** Decodes decompressed headers, with names in lower case. @throws SpdyError */
export function readBlock(block: Buffer): Headers {
  const headers: Record<string, string> = {};
  let at = 0;
  const number = () => {
    if (at + 4 > block.length) throw new SpdyError('truncated headers');
    at += 4;
    return block.readUInt32BE(at - 4);
  };
  const text = () => {
    const length = number();
    if (at + length > block.length) throw new SpdyError('truncated headers');
    at += length;
    return block.toString('utf8', at - length, at);
  };
  const count = number();
  for (let i = 0; i < count; i++) {
    const name = text().toLowerCase();
    headers[name] = text();
  }
  return headers;
}
