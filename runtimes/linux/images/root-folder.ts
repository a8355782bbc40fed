/** Makes an image of one layer from a root folder. It is a copy, so a run does not see later changes of the folder. */

import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { isInside } from '../../../engine/disk/folders.ts';
import type { ImageEntry } from '../../../kernel/files/image-files.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { linuxCache } from '../../modules/program-cache.ts';
import { chunksOfFile } from './chunks.ts';
import { type LayerEntry, storeLayer } from './layer-cache.ts';
import { plainDirectory } from './layered-files.ts';
import { type StoredImage, unpackOnce } from './stored-image.ts';

/** A container has its own, and a root folder may have those of the machine mounted there. */
const mountPoints = ['/dev', '/proc', '/sys'];

/** Returns the entry of a real file, directory or link. */
export function entryOfFile(file: string, stats: Stats): ImageEntry | undefined {
  const { uid, gid, size } = stats;
  // Copies and archives keep only whole seconds.
  const fields = { mode: stats.mode & 0o7777, uid, gid, size, modifiedMs: Math.floor(stats.mtimeMs / 1000) * 1000 };
  if (stats.isFile()) return { type: 'file', ...fields, source: file };
  if (stats.isDirectory()) return { type: 'directory', ...fields, size: plainDirectory.size };
  return stats.isSymbolicLink() ? { type: 'link', ...fields, target: readlinkSync(file) } : undefined;
}

/** Returns the image of a folder, which is copied only if a file in it has changed. @throws InputError */
export function readRootFolder(folder: string): StoredImage {
  const refuse = (what: string, fix: string) => new InputError([{ file: folder, what, fix }]);
  if (isInside(folder, linuxCache.path()))
    throw refuse("contains Troupe's cache", 'name a folder that has only the files of an image');
  try {
    const { entries, versions } = listFolder(folder);
    return unpackOnce([entries, versions], () => copyFolder(folder, entries));
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (path === undefined) throw error;
    throw refuse(`${path} cannot be read (${code})`, 'make all files of the folder readable, or remove that one');
  }
}

function listFolder(folder: string): { entries: LayerEntry[]; versions: number[] } {
  const top = statSync(folder);
  const entries: LayerEntry[] = [];
  const versions: number[] = [];
  const open = ['/'];
  for (const path of open) {
    const file = join(folder, path);
    const stats = path === '/' ? top : lstatSync(file);
    const found = entryOfFile(file, stats);
    if (found === undefined) continue;
    const { source, uid, gid, ...entry } = found;
    // If an ordinary user has unpacked the folder, its files belong to that user instead of root.
    entries.push({ ...entry, path, uid: uid === top.uid ? 0 : uid, gid: gid === top.gid ? 0 : gid });
    versions.push(stats.ino, stats.ctimeMs);
    if (entry.type === 'directory' && !mountPoints.includes(path))
      for (const name of readdirSync(file).sort()) open.push(join(path, name));
  }
  return { entries, versions };
}

function copyFolder(folder: string, entries: readonly LayerEntry[]): StoredImage {
  const hash = createHash('sha256').update(JSON.stringify(entries));
  function* contentAt({ path, size }: LayerEntry) {
    let left = size;
    for (const chunk of chunksOfFile(join(folder, path))) {
      hash.update(chunk);
      left -= chunk.length;
      yield chunk;
    }
    if (left !== 0)
      throw new InputError([{ file: join(folder, path), what: 'has changed while it was read', fix: 'try again' }]);
  }
  const digest = storeLayer((add) => {
    for (const entry of entries) add(entry, contentAt(entry));
    return `sha256:${hash.digest('hex')}`;
  });
  return { digest, layers: [digest], config: {} };
}
