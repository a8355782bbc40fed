/** Bytes as a sequence of chunks, so that an image of any size is read with little memory, and without waiting. */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { Gunzip, ZstdDecompress } from 'minizlib';
import { entriesSync, type ReadEntrySync } from 'tar';

export type Chunks = Iterable<Uint8Array>;

const chunkBytes = 2 ** 18;
const tarBlockBytes = 512;

/** For many small files, `expectedBytes` saves memory. */
export function* chunksOfFile(path: string, expectedBytes = chunkBytes): Chunks {
  const descriptor = openSync(path, 'r');
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(Math.min(expectedBytes || 1, chunkBytes));
      const length = readSync(descriptor, chunk);
      if (length === 0) return;
      yield chunk.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Passes bytes on with a first chunk that has a whole block of tar, which is enough to tell their format. */
function* withWholeHead(chunks: Chunks): Chunks {
  let head: Uint8Array | undefined = new Uint8Array();
  for (const chunk of chunks) {
    if (head === undefined) yield chunk;
    else head = Buffer.concat([head, chunk]);
    if (head === undefined || head.length < tarBlockBytes) continue;
    yield head;
    head = undefined;
  }
  if (head?.length) yield head;
}

/** Returns plain bytes, whether they come as such, in gzip or in zstd. */
export function* decompressed(chunks: Chunks): Chunks {
  const output: Uint8Array[] = [];
  let codec: Gunzip | ZstdDecompress | 'plain' | undefined;
  for (const chunk of withWholeHead(chunks)) {
    codec ??= codecOf(chunk, output);
    if (codec === 'plain') yield chunk;
    else codec.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
    yield* output.splice(0);
  }
  if (typeof codec === 'object') codec.end();
  yield* output;
}

function codecOf(head: Uint8Array, output: Uint8Array[]): Gunzip | ZstdDecompress | 'plain' {
  const magic = head.subarray(0, 4).toHex();
  const codec = magic.startsWith('1f8b') ? new Gunzip({}) : magic === '28b52ffd' ? new ZstdDecompress({}) : undefined;
  if (codec === undefined) return 'plain';
  codec.on('data', (chunk) => output.push(chunk));
  codec.on('error', (error) => {
    throw error;
  });
  return codec;
}

/** Returns the digest of bytes, as images write it. */
export function digestOfBytes(content: string | Uint8Array): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

/** Calls `visit` with each entry of a tar file. Returns the digest of the file. */
export function visitTar(chunks: Chunks, visit: (entry: ReadEntrySync) => void): string {
  const hash = createHash('sha256');
  const source = Iterator.from(withWholeHead(chunks)).map((chunk) => {
    hash.update(chunk);
    return chunk;
  });
  try {
    const { value: head } = source.next();
    // The parser closes its input at the last entry, but the digest covers the padding after it.
    const input = Iterator.concat([head ?? new Uint8Array()], Iterator.from({ next: () => source.next() }));
    // It also refuses a file without entries, which is a common layer.
    if (head?.subarray(0, tarBlockBytes).some(Boolean))
      for (const entry of entriesSync(input, { strict: true })) visit(entry);
    source.forEach(() => {});
    return `sha256:${hash.digest('hex')}`;
  } finally {
    source.return?.();
  }
}
