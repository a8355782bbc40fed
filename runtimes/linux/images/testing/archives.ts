/** Writes archives of images for tests, as `docker save` and skopeo do. */

import { createSync, WriteEntry, type WriteEntryData } from 'tar';
import { ownPlatform } from '../archive-index.ts';
import { digestOfBytes } from '../chunks.ts';
import type { ImageConfig } from '../stored-image.ts';

/** The entries of a tar file by their paths: a file's content, or a header. A path with a final slash is a directory. */
export type TarContent = Readonly<
  Record<string, string | Uint8Array | (Partial<WriteEntryData> & { body?: string | Uint8Array })>
>;

export interface TestImage {
  readonly name?: string;
  readonly layers: readonly Uint8Array[];
  readonly config?: ImageConfig;
  readonly architecture?: string;
}

/** As images name them. */
export const ownArchitecture = ownPlatform.replace('linux/', '');
export const otherArchitecture = ownArchitecture === 'amd64' ? 'arm64' : 'amd64';

export function tarOf(content: TarContent): Buffer {
  const entries = Object.entries(content).map(([path, value]) => {
    const isBody = typeof value === 'string' || value instanceof Uint8Array;
    const { body, ...header } = isBody ? { body: value } : value;
    const usual = path.endsWith('/') ? ({ type: 'Directory', mode: 0o755 } as const) : { mode: 0o644 };
    return new WriteEntry({ path, mtime: new Date(0), ...usual, ...header }, body || undefined);
  });
  return Buffer.concat([...createSync({ preservePaths: true }, entries)]);
}

function configOf({ layers, config = {}, architecture = ownArchitecture }: TestImage): string {
  const rootfs = { type: 'layers', diff_ids: layers.map(digestOfBytes) };
  return JSON.stringify({ os: 'linux', architecture, config, rootfs });
}

function hexOf(content: string | Uint8Array): string {
  return digestOfBytes(content).replace('sha256:', '');
}

/** Returns the files of an OCI layout. Images of the same name are the platforms of one index. */
export function ociLayout(images: readonly TestImage[], compress = (layer: Uint8Array) => layer): TarContent {
  const files: Record<string, string | Uint8Array> = {};
  const blob = (content: string | Uint8Array) => {
    files[`blobs/sha256/${hexOf(content)}`] = content;
    return { digest: digestOfBytes(content), size: Buffer.byteLength(content) };
  };
  const manifestOf = (image: TestImage) => {
    const layers = image.layers.map((layer) => blob(compress(layer)));
    return blob(JSON.stringify({ schemaVersion: 2, config: blob(configOf(image)), layers }));
  };
  const manifests = [...Map.groupBy(images, ({ name }) => name)].map(([name, platforms]) => {
    const [only, ...others] = platforms.map(manifestOf);
    const descriptor = others.length === 0 ? only : blob(JSON.stringify({ manifests: [only, ...others] }));
    return { ...descriptor, annotations: { 'org.opencontainers.image.ref.name': name } };
  });
  const index = JSON.stringify({ schemaVersion: 2, manifests });
  return { ...files, 'index.json': index, 'oci-layout': '{"imageLayoutVersion":"1.0.0"}' };
}

/** Returns the files that Podman saves, and Docker before version 25. A layer that is there already is a link. */
export function dockerLayout(images: readonly TestImage[]): TarContent {
  const files: Record<string, TarContent[string]> = {};
  const firstPaths = new Map<string, string>();
  const manifest = images.map((image, i) => {
    const Config = `${hexOf(configOf(image))}.json`;
    files[Config] = configOf(image);
    const Layers = image.layers.map((layer, j) => {
      const path = `${i}-${j}/layer.tar`;
      const first = firstPaths.getOrInsert(hexOf(layer), path);
      files[path] = first === path ? layer : { type: 'SymbolicLink', linkpath: `../${first}` };
      return path;
    });
    return { Config, RepoTags: image.name === undefined ? null : [image.name], Layers };
  });
  return { ...files, 'manifest.json': JSON.stringify(manifest) };
}
