/** Finds an image among the documents of an archive, in the OCI layout or in that of `docker save`. */

import { posix } from 'node:path';
import { canonicalReference, parseReference, repositoryOf, withoutVersion } from '../../../protocol/image-reference.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { architecture } from '../processors/own-architecture.ts';
import { digestOfBytes } from './chunks.ts';
import { isDigest } from './layer-cache.ts';
import type { ImageConfig, StoredImage } from './stored-image.ts';

/** The files of an archive that may be JSON, by their paths. */
export type Documents = ReadonlyMap<string, Uint8Array>;

/** An image of an archive, and the paths of its layers there. */
export interface ListedImage extends StoredImage {
  readonly names: readonly string[];
  readonly platform: string;
  readonly layerPaths: readonly string[];
}

interface Descriptor {
  readonly digest: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** An index or a manifest. */
interface OciDocument {
  readonly manifests?: readonly Descriptor[];
  readonly config?: Descriptor;
  readonly layers?: readonly Descriptor[];
}

interface DockerManifest {
  readonly Config: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Layers: readonly string[];
}

interface ConfigDocument {
  readonly os?: string;
  readonly architecture?: string;
  readonly config?: ImageConfig | null;
  readonly rootfs?: { readonly diff_ids?: readonly string[] | null };
}

export const ownPlatform = architecture.platform;

/** Returns the only image of an archive, or else that of a name. @throws InputError, or Error if the archive is damaged */
export function chooseImage(documents: Documents, name: string, file: string): ListedImage {
  const refuse = (what: string, fix: string) => new InputError([{ file, what, fix }]);
  // Attestations are listed like images, for the platform unknown/unknown.
  const all = listImages(documents).filter(({ platform }) => !platform.includes('unknown'));
  if (all.length === 0)
    throw refuse('has no image', 'write the archive with docker save, or unpack a root file system into a folder');
  const areAlike = new Set(all.map(({ names }) => `${names}`)).size === 1;
  const named = areAlike ? all : all.filter(({ names }) => names.some((one) => isNameOf(name, one)));
  const [image, ...others] = named.filter(({ platform }) => platform === ownPlatform);
  if (image === undefined && named.length > 0) {
    const what = `the image ${name} is for ${named.map(({ platform }) => platform).join(', ')}, and this machine runs only ${ownPlatform}`;
    throw refuse(what, `build or pull it with --platform ${ownPlatform}, or use a machine of its architecture`);
  }
  if (image !== undefined && others.every(({ digest }) => digest === image.digest)) return image;
  const names = [...new Set(all.flatMap(({ names }) => names))].join(', ') || 'images without names';
  const what = `has ${image === undefined ? 'no image' : 'several images'} for ${name}; it has ${names}`;
  throw refuse(what, 'write one of these names in "image", or save only one image');
}

/** As in stories, a name without a tag stands for all tags. The OCI layout may have only a tag. */
function isNameOf(wanted: string, name: string): boolean {
  const reference = parseReference(wanted);
  if (withoutVersion(wanted) === wanted) return repositoryOf(reference) === repositoryOf(parseReference(name));
  return canonicalReference(wanted) === canonicalReference(name) || name === reference.tag || name === reference.digest;
}

function listImages(documents: Documents): ListedImage[] {
  if (documents.has('index.json')) return imagesOfIndex(documents, parse(documents, 'index.json'));
  if (!documents.has('manifest.json')) return [];
  return parse<DockerManifest[]>(documents, 'manifest.json').map(({ Config, RepoTags, Layers }) =>
    imageOf(documents, posix.normalize(Config), RepoTags ?? [], Layers.map(posix.normalize)),
  );
}

function imagesOfIndex(documents: Documents, { manifests = [] }: OciDocument, outer?: string[]): ListedImage[] {
  // Docker lists all platforms of an image, but saves only those that it has pulled.
  const present = manifests.filter((one) => outer === undefined || documents.has(blobPath(one)));
  return present.flatMap((descriptor) => {
    const { digest, annotations = {} } = descriptor;
    const name = annotations['io.containerd.image.name'] ?? annotations['org.opencontainers.image.ref.name'];
    const names = outer ?? [name ?? digest];
    const document = parse<OciDocument>(documents, blobPath(descriptor));
    if (document.config === undefined) return imagesOfIndex(documents, document, names);
    if (outer !== undefined && !documents.has(blobPath(document.config))) return [];
    return imageOf(documents, blobPath(document.config), names, (document.layers ?? []).map(blobPath));
  });
}

function blobPath({ digest }: Descriptor): string {
  if (!isDigest(digest)) throw new Error(`${digest} is not a SHA-256 digest`);
  return `blobs/${digest.replace(':', '/')}`;
}

function imageOf(documents: Documents, path: string, names: readonly string[], layerPaths: string[]): ListedImage {
  const { os = 'unknown', architecture = 'unknown', config, rootfs } = parse<ConfigDocument>(documents, path);
  const layers = rootfs?.diff_ids ?? [];
  if (os === 'linux' && (layers.length !== layerPaths.length || !layers.every(isDigest)))
    throw new Error(`${path} does not have a digest for each layer`);
  const digest = digestOfBytes(documents.get(path) ?? '');
  return { digest, layers, config: config ?? {}, names, platform: `${os}/${architecture}`, layerPaths };
}

/** Reads a document. One that is named after a digest must have it. */
function parse<Document>(documents: Documents, path: string): Document {
  const content = documents.get(path);
  if (content === undefined) throw new Error(`${path} is missing, or is not JSON`);
  const named = `sha256:${posix.basename(path, '.json')}`;
  if (isDigest(named) && digestOfBytes(content) !== named) throw new Error(`${path} does not match its digest`);
  return JSON.parse(new TextDecoder().decode(content));
}
