/**
 * The unpacked layers in the user's cache: a folder for each digest. Contents have numbers as their names, and paths and
 * links exist only in the folder's index, so nothing in a layer can lead out of it.
 */

import { randomUUID } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { ImageEntry } from '../../../kernel/files/image-files.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { linuxCache } from '../../modules/program-cache.ts';
import type { Chunks } from './chunks.ts';

/** An entry of a layer. A `special` one is a device or a named pipe. */
export interface LayerEntry extends Omit<ImageEntry, 'type' | 'source'> {
  readonly type: ImageEntry['type'] | 'hard-link' | 'special';
  /** As the layer writes it. */
  readonly path: string;
}

export interface Layer {
  readonly folder: string;
  readonly entries: readonly LayerEntry[];
}

/** Adds an entry to a new layer. That of a file has its content. */
export type AddEntry = (entry: LayerEntry, content?: Chunks) => void;

const maxCacheBytes = 20 * 2 ** 30;
const hourMs = 3_600_000;
/** A run opens the files of its layers at any time, so it marks them every hour, and they stay for this long. */
const keptMs = 24 * hourMs;

/** The layers that this process uses, by their folder. */
const used = new Map<string, Layer>();

export function isDigest(text: unknown): text is string {
  return typeof text === 'string' && /^sha256:[0-9a-f]{64}$/.test(text);
}

function pathOf(name = ''): string {
  return linuxCache.path(join('layers', name.replace('sha256:', '')));
}

/** Returns the file with the content of an entry. */
export function contentOf({ folder }: Layer, index: number): string {
  return join(folder, `${index}`);
}

/** Returns a layer if the cache has all of it, and keeps it there while this process runs. */
export function findLayer(digest: string): Layer | undefined {
  if (!isDigest(digest)) return undefined;
  const folder = pathOf(digest);
  const layer = used.get(folder) ?? readLayer(folder);
  if (layer === undefined || used.has(folder)) return layer;
  used.set(folder, layer);
  markAsUsed(folder);
  setInterval(markAsUsed, hourMs, folder).unref();
  return layer;
}

function readIndex(folder: string): LayerEntry[] | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, 'index.json'), 'utf8'));
  } catch {
    return undefined;
  }
}

function readLayer(folder: string): Layer | undefined {
  const entries = readIndex(folder);
  if (entries === undefined) return undefined;
  const layer = { folder, entries };
  // A power cut, or a program that cleans caches, may have emptied or removed some files.
  const isWhole = ({ type, size }: LayerEntry, i: number) =>
    type !== 'file' || statSync(contentOf(layer, i), { throwIfNoEntry: false })?.size === size;
  return entries.every(isWhole) ? layer : undefined;
}

function markAsUsed(folder: string): void {
  try {
    const now = Date.now() / 1000;
    utimesSync(folder, now, now);
  } catch {
    // A cache that cannot be written is still of use.
  }
}

/**
 * Puts a layer into the cache, and returns its digest. `fill` adds the entries, and returns that digest. Other processes
 * find the whole layer or nothing.
 *
 * @throws InputError if the cache cannot be written
 */
export function storeLayer(fill: (add: AddEntry) => string): string {
  const folder = pathOf(`${randomUUID()}.new`);
  const entries: LayerEntry[] = [];
  inCache(() => mkdirSync(folder, { recursive: true, mode: 0o700 }));
  try {
    const digest = fill((entry, content = []) => {
      if (entry.type === 'file') writeContent(contentOf({ folder, entries }, entries.length), content);
      entries.push(entry);
    });
    inCache(() => {
      writeFileSync(join(folder, 'index.json'), JSON.stringify(entries));
      publish(folder, pathOf(digest));
      trimLayers(maxCacheBytes);
    });
    return digest;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function writeContent(file: string, content: Chunks): void {
  const descriptor = inCache(() => openSync(file, 'wx', 0o500));
  try {
    for (const chunk of content) inCache(() => appendFileSync(descriptor, chunk));
  } finally {
    closeSync(descriptor);
  }
}

function publish(unfinished: string, folder: string): void {
  try {
    renameSync(unfinished, folder);
  } catch (error) {
    if (!/^(ENOTEMPTY|EEXIST)$/.test((error as NodeJS.ErrnoException).code ?? '')) throw error;
    // Another process was quicker, or what is there is damaged. Its files may be in use, so each is replaced by itself.
    if (readLayer(folder) === undefined)
      for (const name of readdirSync(unfinished)) renameSync(join(unfinished, name), join(folder, name));
    markAsUsed(folder);
  }
}

function inCache<Result>(write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    const what = `cannot be written (${(error as NodeJS.ErrnoException).code})`;
    throw new InputError([{ file: pathOf(), what, fix: 'make room there, or set XDG_CACHE_HOME to another folder' }]);
  }
}

/** Removes the least recently used layers until the rest fits, and what killed processes have left unfinished. */
export function trimLayers(maxBytes: number): void {
  const layers = readdirSync(pathOf()).map((name) => ({
    folder: pathOf(name),
    usedAt: statSync(pathOf(name), { throwIfNoEntry: false })?.mtimeMs ?? 0,
  }));
  const isIdle = (usedAt: number) => Date.now() - usedAt > keptMs;
  if (!layers.some(({ usedAt }) => isIdle(usedAt))) return;
  let total = 0;
  for (const { folder, usedAt } of layers.sort((one, other) => other.usedAt - one.usedAt)) {
    const entries = readIndex(folder);
    total += entries?.reduce((sum, { size }) => sum + size, 0) ?? 0;
    const isAbandoned = entries === undefined || folder.endsWith('.new');
    if (isIdle(usedAt) && (isAbandoned || total > maxBytes)) rmSync(folder, { recursive: true, force: true });
  }
}
