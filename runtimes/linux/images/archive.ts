/** Unpacks an image from an archive: a tar file, which may be compressed, or a folder in the OCI layout. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ReadEntrySync } from 'tar';
import { InputError } from '../../../protocol/text/input-error.ts';
import { chooseImage, type Documents } from './archive-index.ts';
import { type Chunks, chunksOfFile, decompressed, visitTar } from './chunks.ts';
import { findLayer, type LayerEntry, storeLayer } from './layer-cache.ts';
import { plainDirectory } from './layered-files.ts';
import { type StoredImage, unpackOnce } from './stored-image.ts';

/** A file of an archive. `docker save` writes a layer that it has already written as a link. */
interface ArchiveFile {
  readonly path: string;
  readonly size: number;
  readonly content: Chunks;
  readonly linksTo?: string;
}

/** As registries limit manifests. */
const maxDocumentBytes = 4 * 2 ** 20;

const entryTypes: Readonly<Record<string, LayerEntry['type']>> = {
  File: 'file',
  OldFile: 'file',
  ContiguousFile: 'file',
  Directory: 'directory',
  SymbolicLink: 'link',
  Link: 'hard-link',
  CharacterDevice: 'special',
  BlockDevice: 'special',
  FIFO: 'special',
};

export function isOciLayout(folder: string): boolean {
  return existsSync(join(folder, 'oci-layout'));
}

/** Returns the image of a name from an archive, which is read only if it has changed. @throws InputError */
export function readArchive(path: string, name: string): StoredImage {
  const { dev, ino, size, mtimeMs, ctimeMs } = statSync(isOciLayout(path) ? join(path, 'index.json') : path);
  return unpackOnce([name, dev, ino, size, mtimeMs, ctimeMs], () => unpackArchive(path, name));
}

/** Unpacks the layers of an image that the cache lacks. Errors name `file`. @throws InputError */
export function unpackArchive(path: string, name: string, file = path): StoredImage {
  try {
    // The documents are usually at the end, so an archive is read twice.
    const { documents, links } = readDocuments(path);
    const { digest, layers, config, layerPaths } = chooseImage(documents, name, file);
    const wanted = new Map(layerPaths.map((one, i) => [links.get(one) ?? one, layers[i] ?? '']));
    const isMissing = (layer?: string): layer is string => layer !== undefined && findLayer(layer) === undefined;
    if (layers.some(isMissing))
      visitFiles(path, ({ path, content }) => {
        const layer = wanted.get(path);
        if (isMissing(layer)) unpackLayer(content, layer);
      });
    const missing = layers.findIndex(isMissing);
    if (missing >= 0) throw new Error(`the layer ${layerPaths[missing]} is missing`);
    return { digest, layers, config };
  } catch (error) {
    if (error instanceof InputError) throw error;
    const what = `cannot be read as an image: ${(error as Error).message}`;
    throw new InputError([{ file, what, fix: 'write it again with docker save, podman save or skopeo copy' }]);
  }
}

function readDocuments(archive: string): { documents: Documents; links: ReadonlyMap<string, string> } {
  const documents = new Map<string, Uint8Array>();
  const links = new Map<string, string>();
  visitFiles(archive, ({ path, size, content, linksTo }) => {
    if (linksTo !== undefined) links.set(path, linksTo);
    else if (size <= maxDocumentBytes) {
      const bytes = Buffer.concat([...content]);
      if (/^\s*[{[]/.test(bytes.toString('latin1', 0, 16))) documents.set(path, bytes);
    }
  });
  return { documents, links };
}

function visitFiles(archive: string, visit: (file: ArchiveFile) => void): void {
  if (isOciLayout(archive)) {
    for (const path of readdirSync(archive, { recursive: true, encoding: 'utf8' })) {
      const stats = statSync(join(archive, path));
      if (stats.isFile()) visit({ path, size: stats.size, content: chunksOfFile(join(archive, path)) });
    }
    return;
  }
  visitTar(decompressed(chunksOfFile(archive)), (entry) => {
    const { size, linkpath = '' } = entry;
    const type = entryTypes[entry.type];
    const path = posix.normalize(entry.path);
    if (type === 'file') visit({ path, size, content: { [Symbol.iterator]: () => entry.body } });
    else if (type === 'link' || type === 'hard-link')
      visit({ path, size, content: [], linksTo: posix.join(type === 'link' ? posix.dirname(path) : '', linkpath) });
  });
}

function unpackLayer(content: Chunks, digest: string): void {
  storeLayer((add) => {
    const found = visitTar(decompressed(content), (entry) => add(layerEntryOf(entry), entry.body));
    if (found !== digest) throw new Error(`the layer ${digest} does not match its digest`);
    return digest;
  });
}

function layerEntryOf(entry: ReadEntrySync): LayerEntry {
  const { path, mode = 0, uid = 0, gid = 0, size, mtime, linkpath: target = '' } = entry;
  const type = entryTypes[entry.type];
  if (type === undefined) throw new Error(`${path} has the type ${entry.type}, which images must not have`);
  const fields = { path, type, mode: mode & 0o7777, uid, gid, modifiedMs: mtime?.getTime() ?? 0 };
  if (type === 'link') return { ...fields, mode: 0o777, size: Buffer.byteLength(target), target };
  if (type === 'hard-link') return { ...fields, size, target };
  return { ...fields, size: type === 'directory' ? plainDirectory.size : size };
}
