/** The bytes of a stream as a Buffer, for the decoders that run only on Node.js. */

import type { ByteStream } from '../byte-stream.ts';

export function bufferOf({ bytes }: ByteStream): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
