/** The cache of built programs: `HASH.wasm` for each binary, and `KEY.json` for what a package was last built from. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncFile } from '../../../../engine/disk/durable-files.ts';
import { InputError } from '../../../../protocol/text/input-error.ts';
import { cacheFolder } from '../../../files/cache-folder.ts';
import { hashOfBinary } from './binary.ts';

/** A binary, and the hash of its content. */
export interface GoBinary {
  readonly file: string;
  readonly hash: string;
}

/** An operator takes 60 to 200 MB. */
const maxCacheBytes = 4 * 2 ** 30;

/** Returns the path of a file in the cache. */
export function cachePath(name = ''): string {
  return join(cacheFolder('go'), name);
}

/** Returns the file of a binary, if the cache has it, and marks it as recently used. */
export function cachedBinary(hash: string): string | undefined {
  const file = cachePath(`${hash}.wasm`);
  if (!/^[0-9a-f]+$/.test(hash) || statSync(file, { throwIfNoEntry: false }) === undefined) return undefined;
  try {
    const now = Date.now() / 1000;
    utimesSync(file, now, now);
  } catch {
    // A cache that cannot be written is still of use.
  }
  return file;
}

/** Puts a binary into the cache. */
export function storeBinary(binary: Uint8Array): GoBinary {
  const hash = hashOfBinary(binary);
  if (cachedBinary(hash) === undefined) {
    writeCacheFile(`${hash}.wasm`, binary);
    trimCache(maxCacheBytes);
  }
  return { file: cachePath(`${hash}.wasm`), hash };
}

/** Writes a file at once, so that other processes find the old one or the new one, also after a power cut. */
export function writeCacheFile(name: string, content: string | Uint8Array): void {
  const unfinished = cachePath(`${randomUUID()}.new`);
  try {
    mkdirSync(cachePath(), { recursive: true });
    writeFileSync(unfinished, content);
    syncFile(unfinished);
    renameSync(unfinished, cachePath(name));
  } catch (error) {
    const what = `cannot be written (${(error as NodeJS.ErrnoException).code})`;
    throw new InputError([{ file: cachePath(), what, fix: 'set XDG_CACHE_HOME to another folder' }]);
  }
}

/** Removes the least recently used files until the rest fits. The newest always stays. */
export function trimCache(maxBytes: number): void {
  const files = readdirSync(cachePath()).flatMap((name) => {
    const stats = statSync(cachePath(name), { throwIfNoEntry: false });
    return stats?.isFile() ? [{ name, bytes: stats.size, usedAt: stats.mtimeMs }] : [];
  });
  let total = 0;
  for (const [i, { name, bytes }] of files.sort((one, other) => other.usedAt - one.usedAt).entries()) {
    total += bytes;
    if (i > 0 && total > maxBytes) rmSync(cachePath(name), { force: true });
  }
}
