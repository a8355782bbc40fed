/** A cache of built programs: a file for each, named by its hash, and records of what was last built from what. */

import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { syncFile } from '../../engine/disk/durable-files.ts';
import { cacheFolder } from '../../engine/disk/folders.ts';
import { privateMode } from '../../engine/disk/output-kinds.ts';
import { InputError } from '../../protocol/text/input-error.ts';

/** A built program, and the hash of its content. */
export interface BuiltFile {
  readonly file: string;
  readonly hash: string;
}

/** An operator in Go takes 60 to 200 MB. */
const maxCacheBytes = 4 * 2 ** 30;

export function hashOfContent(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 12);
}

class ProgramCache {
  readonly #folder: string;
  readonly ending: string;

  constructor(folder: string, ending: string) {
    this.#folder = folder;
    this.ending = ending;
  }

  /** Returns the path of a file in the cache. */
  path(name = ''): string {
    return join(cacheFolder(this.#folder), name);
  }

  /** Returns the file of a program, if the cache has it, and marks it as recently used. */
  find(hash: string): string | undefined {
    const file = this.path(`${hash}${this.ending}`);
    if (!/^[0-9a-f]+$/.test(hash) || statSync(file, { throwIfNoEntry: false }) === undefined) return undefined;
    try {
      const now = Date.now() / 1000;
      utimesSync(file, now, now);
    } catch {
      // A cache that cannot be written is still of use.
    }
    return file;
  }

  /** Puts a program into the cache. @throws InputError */
  store(content: Uint8Array): BuiltFile {
    const hash = hashOfContent(content);
    if (this.find(hash) === undefined) {
      this.write(`${hash}${this.ending}`, content);
      this.trim(maxCacheBytes);
    }
    return { file: this.path(`${hash}${this.ending}`), hash };
  }

  /** Returns a record in JSON, unless it is missing or damaged. */
  read<Record>(name: string): Record | undefined {
    try {
      return JSON.parse(readFileSync(this.path(name), 'utf8'));
    } catch {
      return undefined;
    }
  }

  /** Writes a file at once, so that other processes find the old one or the new one, also after a power cut. */
  write(name: string, content: string | Uint8Array): void {
    const unfinished = this.path(`${randomUUID()}.new`);
    try {
      mkdirSync(this.path(), { recursive: true });
      writeFileSync(unfinished, content, { mode: privateMode });
      syncFile(unfinished);
      renameSync(unfinished, this.path(name));
    } catch (error) {
      if (existsSync(unfinished)) rmSync(unfinished);
      const what = `cannot be written (${(error as NodeJS.ErrnoException).code})`;
      throw new InputError([{ file: this.path(), what, fix: 'set XDG_CACHE_HOME to another folder' }]);
    }
  }

  /** Removes the least recently used files until the rest fits. The newest always stays. */
  trim(maxBytes: number): void {
    const files = readdirSync(this.path()).flatMap((name) => {
      const stats = statSync(this.path(name), { throwIfNoEntry: false });
      return stats?.isFile() ? [{ name, bytes: stats.size, usedAt: stats.mtimeMs }] : [];
    });
    let total = 0;
    for (const [i, { name, bytes }] of files.sort((one, other) => other.usedAt - one.usedAt).entries()) {
      total += bytes;
      if (i > 0 && total > maxBytes) rmSync(this.path(name), { force: true });
    }
  }
}

export const goCache = new ProgramCache('go', '.wasm');
export const nodeCache = new ProgramCache('node', '.cjs');
export const linuxCache = new ProgramCache('linux', '.file');
