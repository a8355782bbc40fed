/** Builds container images from the files of this machine, and only where the content is new. */

import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ImageFile } from './image-files.ts';

/** The content of an image. */
export interface ImageSpec {
  readonly name: string;
  /** The image that it begins with. Without one it has the files below and nothing else, and needs no registry. */
  readonly base?: string | undefined;
  /** Groups of files that change together, the most stable first. A layer is reused until one of its files changes. */
  readonly layers: readonly Layer[];
  /** Lines of the Dockerfile after the files. */
  readonly instructions: readonly string[];
}

/** Files that one COPY instruction adds. */
export interface Layer {
  readonly files: readonly ImageFile[];
  /** The owner, as `chown` takes it; root by default. */
  readonly owner?: string;
}

/** Thrown when an image cannot be built. */
export class ImageError extends Error {
  override readonly name = 'ImageError';
}

/** The label with the fingerprint of an image's content. */
const contentLabel = 'troupe.content';

/**
 * Builds an image, unless it exists with the same content. Returns its name, by default one that no other content has.
 *
 * @throws ImageError with docker's message
 */
export function buildImage(spec: ImageSpec, tag?: string): string {
  const fingerprint = fingerprintOf(spec);
  const image = tag ?? `${spec.name}:${fingerprint}`;
  const labels = ['image', 'inspect', '--format', `{{index .Config.Labels "${contentLabel}"}}`, image];
  // A base image of the same name may have changed.
  if (spec.base === undefined && docker(labels).stdout?.trim() === fingerprint) return image;
  const context = mkdtempSync(join(tmpdir(), `${spec.name}-image-`));
  try {
    for (const [i, layer] of spec.layers.entries()) writeLayer(layer, join(context, String(i)));
    writeFileSync(join(context, 'Dockerfile'), dockerfileOf(spec));
    outputOf(docker(['build', '--quiet', '--label', `${contentLabel}=${fingerprint}`, '--tag', image, context]));
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
  return image;
}

/** Adds a tag to an image. @throws ImageError */
export function tagImage(image: string, tag: string): void {
  outputOf(docker(['tag', image, tag]));
}

/** Returns an image's size in bytes. @throws ImageError */
export function imageSize(image: string): number {
  return Number(outputOf(docker(['image', 'inspect', '--format', '{{.Size}}', image])));
}

function dockerfileOf({ base = 'scratch', layers, instructions }: ImageSpec): string {
  const copies = layers.map(({ owner }, i) => `COPY ${owner === undefined ? '' : `--chown=${owner} `}${i}/ /`);
  return `${[`FROM ${base}`, ...copies, ...instructions].join('\n')}\n`;
}

function fingerprintOf(spec: ImageSpec): string {
  const hash = createHash('sha256').update(dockerfileOf(spec));
  for (const [layer, { files }] of spec.layers.entries()) {
    for (const file of files) {
      const { source, ...description } = file.kind === 'copy' ? file : { ...file, source: undefined };
      hash.update(`\n${layer} ${JSON.stringify(description)}\n`);
      if (source !== undefined) hash.update(readFileSync(source));
    }
  }
  return hash.digest('hex').slice(0, 12);
}

function writeLayer({ files }: Layer, folder: string): void {
  for (const file of files) {
    const path = join(folder, file.path);
    mkdirSync(dirname(path), { recursive: true });
    if (file.kind === 'link') symlinkSync(file.target, path);
    else {
      if (file.kind === 'folder') mkdirSync(path, { recursive: true });
      else if (file.kind === 'text') writeFileSync(path, file.text);
      else copyFileSync(file.source, path);
      chmodSync(path, file.mode);
    }
  }
}

function docker(args: string[]): SpawnSyncReturns<string> {
  return spawnSync('docker', args, { encoding: 'utf8', maxBuffer: 1 << 26 });
}

function outputOf({ status, stdout, stderr, error }: SpawnSyncReturns<string>): string {
  if (status === 0) return stdout.trim();
  throw new ImageError(error === undefined ? stderr.trim() : `cannot run docker: ${error.message}`);
}
