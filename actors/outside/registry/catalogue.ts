/** The registry's images: those of its configuration, well-known ones that only run a shell, and all others. */

import { userOfImage } from '../../../kernel/files/image-users.ts';
import type { RegistryImage } from '../../../protocol/container-program.ts';
import {
  canonicalReference,
  digestOf,
  parseReference,
  repositoryOf,
  withoutVersion,
} from '../../../protocol/image-reference.ts';
import type { ImageLayer } from '../../../protocol/messages/registry.ts';
import { matchesPattern } from '../../../protocol/star-pattern.ts';
import { wellKnownImages } from '../../programs/catalogue.ts';
import { describingRepository } from '../../programs/mirrors.ts';

/**
 * The catalogue as nodes get it. The kubelet knows the usual ports of these images, and gives each to one container of a
 * pod, since two cannot listen on the same one.
 */
const catalogue: readonly RegistryImage[] = wellKnownImages.map((entry) => {
  const { defaultPorts, ...workload } = entry.workload ?? {};
  const user = workload.user ?? userOfImage(entry.image);
  if (user !== undefined) workload.user = user;
  return entry.workload === undefined && user === undefined ? entry : { ...entry, workload };
});

/** Returns an image. A reference without an entry exists too, and serves on the container's declared ports. */
export function findImage(images: readonly RegistryImage[], image: string): RegistryImage {
  const repository = describingRepository(image);
  const known = findEntry(catalogue, repository);
  // Bitnami's builds behave like the originals, but do not run as root.
  const isRebuilt = known !== undefined && /(^|\/)bitnami\w*\//.test(image);
  return (
    findDescription(images, image) ??
    (isRebuilt ? { ...known, workload: { ...known.workload, user: '1001' } } : known) ?? { image }
  );
}

/** Returns the entry that describes an image. One that has only `credentials` describes nothing. */
export function findDescription(images: readonly RegistryImage[], image: string): RegistryImage | undefined {
  return findEntry(
    images.filter(({ image, about, credentials, ...rest }) => !credentials || Object.keys(rest).length > 0),
    image,
  );
}

/** Returns the digest of the credentials that an image needs. They may be set for its whole registry. */
export function findCredentials(images: readonly RegistryImage[], image: string): string | undefined {
  const found = findEntry(
    images.filter(({ credentials }) => credentials),
    image,
  )?.credentials;
  return found && digestOf(found);
}

/** Returns the most exact entry: a full reference, then a repository, then a pattern. Among equals the first wins. */
export function findEntry(images: readonly RegistryImage[], image: string): RegistryImage | undefined {
  const reference = canonicalReference(image);
  const repository = repositoryOf(parseReference(image));
  // A pattern without a tag matches every tag, as a repository does.
  const names = [image, reference, withoutVersion(image), repository];
  return (
    images.find(
      (entry) => entry.image === image || (hasVersion(entry.image) && canonicalReference(entry.image) === reference),
    ) ??
    images.find((entry) => isRepository(entry.image) && repositoryOf(parseReference(entry.image)) === repository) ??
    images.find((entry) => entry.image.includes('*') && names.some((name) => matchesPattern(entry.image, name)))
  );
}

/**
 * Returns the layers of an image: what it adds to its base, then those of the base. An image without a base has one.
 * Images with the same base share its layers.
 */
export function layersOf(
  image: string,
  baseOf: (image: string) => string | undefined,
  sizeOf: (image: string) => number,
): ImageLayer[] {
  const layers: ImageLayer[] = [];
  for (let current: string | undefined = image; current !== undefined; current = baseOf(current)) {
    const digest = digestOf(`layer ${canonicalReference(current)}`);
    // A base that is built on itself is a mistake of the user.
    if (layers.some((layer) => layer.digest === digest)) break;
    const base = baseOf(current);
    layers.push({ digest, sizeBytes: Math.max(0, sizeOf(current) - (base === undefined ? 0 : sizeOf(base))) });
  }
  return layers;
}

function hasVersion(pattern: string): boolean {
  return !pattern.includes('*') && !isRepository(pattern);
}

function isRepository(pattern: string): boolean {
  return !/[*@]/.test(pattern) && pattern.lastIndexOf(':') <= pattern.lastIndexOf('/');
}
