/** The file to import: opened once, unpacked if it is gzip, with its beginning available before it is read. */

import { createReadStream, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { LineSplitter, type TextLine } from '../../cluster/manifests/text-file.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';

/** A file with its first bytes. */
export interface RecordingFile {
  readonly path: string;
  readonly head: Buffer;
  /** The whole content, with the head. It can be read once. */
  readonly chunks: AsyncIterable<Buffer>;
}

/**
 * Returns the files that paths stand for. A folder stands for all YAML and JSON files below it, as
 * `kubectl cluster-info dump --output-directory` writes them. `unread` has its other files, except the logs of pods.
 *
 * @throws InputError for a folder without any
 */
export function filesAt(paths: readonly string[]): { files: string[]; unread: string[] } {
  const unread: string[] = [];
  const files = paths.flatMap((path) => {
    const all = path === '-' ? undefined : filesBelow(path);
    if (all === undefined) return [path];
    if (!all.some(isYamlOrJson))
      throw importError(path, 'is a folder without YAML or JSON files', 'pass the files to read');
    for (const file of all) if (!isYamlOrJson(file) && basename(file) !== 'logs.txt') unread.push(file);
    return all.filter(isYamlOrJson);
  });
  return { files, unread: unread.filter((file) => !paths.some((path) => join(path) === file)) };
}

/** Returns the files below a folder, without hidden ones; undefined where the path is no folder. @throws InputError */
function filesBelow(path: string): string[] | undefined {
  try {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined;
    return readdirSync(path, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith('.'))
      .flatMap((entry) => (entry.isDirectory() && filesBelow(join(path, entry.name))) || join(path, entry.name))
      .sort();
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw importError(path, `cannot be read: ${(error as Error).message}`, 'check the path and its permissions');
  }
}

/** Opens a file; `-` is the standard input. @throws InputError where it cannot be read */
export async function openSource(path: string): Promise<RecordingFile> {
  const plain = (path === '-' ? process.stdin : createReadStream(path))[
    Symbol.asyncIterator
  ]() as AsyncIterator<Buffer>;
  const first = await nextChunk(path, plain);
  const isGzip = first[0] === 0x1f && first[1] === 0x8b;
  if (!isGzip) return { path, head: first, chunks: chunksFrom(path, first, plain) };
  const unpacked = Readable.from(chunksFrom(path, first, plain)).pipe(createGunzip());
  const rest = unpacked[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  const head = await nextChunk(path, rest);
  return { path, head, chunks: chunksFrom(path, head, rest) };
}

/** Makes a file of bytes in memory. */
export function sourceOf(path: string, content: Buffer): RecordingFile {
  const size = 1 << 16;
  const chunks = Array.from({ length: Math.ceil(content.length / size) }, (_, i) =>
    content.subarray(i * size, (i + 1) * size),
  );
  return { path, head: content.subarray(0, size), chunks: Readable.from(chunks) };
}

async function* chunksFrom(path: string, head: Buffer, rest: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  for (let chunk = head; chunk.length > 0; chunk = await nextChunk(path, rest)) yield chunk;
}

/** Returns the next chunk; an empty one at the end. */
async function nextChunk(path: string, chunks: AsyncIterator<Buffer>): Promise<Buffer> {
  try {
    const { value, done } = await chunks.next();
    return done === true ? Buffer.alloc(0) : value;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw importError(path, 'there is no such file', 'check the path');
    if (code === 'Z_BUF_ERROR') throw importError(path, 'the gzip file is truncated', 'copy the complete file again');
    throw importError(path, `cannot be read: ${message}`, 'check that the file is complete and readable');
  }
}

/** Makes the error for a file that cannot be imported, or for a line or field in it. */
export function importError(file: string, what: string, fix: string, place: Pick<Mistake, 'line' | 'field'> = {}) {
  return new InputError([{ file, ...place, what, fix }]);
}

/** Checks that a value is an API object with a kind and a name. @throws InputError */
export function checkObject(
  file: string,
  value: unknown,
  { line, field }: Pick<Mistake, 'line' | 'field'>,
): asserts value is KubernetesObject {
  const { apiVersion, kind, metadata } = (value ?? {}) as Partial<KubernetesObject>;
  const texts = { apiVersion, kind, 'metadata.name': metadata?.name };
  const missing = Object.entries(texts).find(([, text]) => typeof text !== 'string' || text === '')?.[0];
  if (missing === undefined) return;
  const path = field === undefined ? missing : `${field}.${missing}`;
  const place = line === undefined ? { field: path } : { line, field: path };
  throw importError(file, 'is missing: this is not an API object', 'remove the object, or record again', place);
}

/** Returns the lines of a text. @throws InputError where it is none */
export async function* linesOf({ path, chunks }: RecordingFile): AsyncGenerator<TextLine> {
  const splitter = new LineSplitter(path);
  try {
    for await (const chunk of chunks) yield* splitter.split(chunk);
    yield* splitter.end();
  } catch (error) {
    throw error instanceof FileError ? importError(path, error.what, error.fix) : error;
  }
}

/** Tells by its name whether a file in a folder or an archive is read. */
export function isYamlOrJson(file: string): boolean {
  return /\.(ya?ml|json)(\.gz)?$/.test(file);
}
