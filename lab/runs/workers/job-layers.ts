/**
 * The layers of a job's real images and Node.js programs. The job lists their entries, and a worker asks the lab for the contents of those
 * that its cache lacks: all files of a layer in a row, part by part. The machine's own programs have no layers.
 */

import { appendFileSync, closeSync, mkdirSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { contentOf, findLayer, type LayerEntry, storeLayer } from '../../../runtimes/linux/images/layer-cache.ts';
import { findStoredImage, type StoredImage, storeImage } from '../../../runtimes/linux/images/stored-image.ts';
import { type AddonModule, digestOf } from '../../../runtimes/modules/addon-module.ts';
import type { LayerRequest } from './lab-messages.ts';

/** What a job says about its images. */
export interface JobImages {
  readonly images: readonly StoredImage[];
  /** By their digests. */
  readonly layers: ReadonlyMap<string, readonly LayerEntry[]>;
}

function imagesOf(modules: readonly AddonModule[]): StoredImage[] {
  return modules.flatMap((module) => findStoredImage(digestOf(module)) ?? []);
}

export function imagesOfJob(modules: readonly AddonModule[] = []): JobImages {
  const images = imagesOf(modules);
  const digests = images.flatMap(({ layers }) => layers);
  return { images, layers: new Map(digests.map((digest) => [digest, findLayer(digest)?.entries ?? []])) };
}

function bytesOf({ type, size }: LayerEntry): number {
  return type === 'file' ? size : 0;
}

function readPart(file: string, position: number, length: number): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const part = Buffer.allocUnsafe(length);
    return part.subarray(0, readSync(descriptor, part, { position }));
  } finally {
    closeSync(descriptor);
  }
}

/** Returns a compressed part of a layer, of at most `maxBytes`. It is empty unless one of `modules` has that layer. */
export function answerLayerRequest(
  { layer: digest, offset }: LayerRequest,
  modules: readonly AddonModule[],
  maxBytes: number,
): Uint8Array {
  const layer = imagesOf(modules).some(({ layers }) => layers.includes(digest)) ? findLayer(digest) : undefined;
  if (layer === undefined) return new Uint8Array();
  // Compression makes some contents a little longer.
  const end = offset + Math.floor(maxBytes / 2);
  const parts: Buffer[] = [];
  let start = 0;
  for (const [i, entry] of layer.entries.entries()) {
    const from = Math.max(offset, start);
    const length = Math.min(end, start + bytesOf(entry)) - from;
    if (length > 0) parts.push(readPart(contentOf(layer, i), from - start, length));
    start += bytesOf(entry);
  }
  return zstdCompressSync(Buffer.concat(parts));
}

/** Puts the images of a job into this machine's cache. Meanwhile it needs room in `folder`. */
export async function fetchImages(
  { images, layers }: JobImages,
  folder: string,
  ask: (request: LayerRequest) => Promise<Uint8Array>,
): Promise<void> {
  const file = join(folder, 'layer');
  for (const [layer, entries] of layers) {
    if (findLayer(layer) !== undefined) continue;
    const bytes = entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, '');
    try {
      for (let offset = 0; offset < bytes;) {
        const part = zstdDecompressSync(await ask({ layer, offset }));
        if (part.length === 0) throw new Error(`the lab has lost the layer ${layer}`);
        appendFileSync(file, part);
        offset += part.length;
      }
      storeContents(layer, entries, file);
    } finally {
      rmSync(file, { force: true });
    }
  }
  for (const image of images) storeImage(image);
}

function storeContents(digest: string, entries: readonly LayerEntry[], file: string): void {
  const chunkBytes = 2 ** 20;
  function* contentAt(start: number, bytes: number) {
    for (let done = 0; done < bytes; done += chunkBytes)
      yield readPart(file, start + done, Math.min(chunkBytes, bytes - done));
  }
  storeLayer((add) => {
    let start = 0;
    for (const entry of entries) {
      add(entry, contentAt(start, entry.size));
      start += bytesOf(entry);
    }
    return digest;
  });
}
