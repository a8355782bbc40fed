/** Messages of the image registry: manifests, layers and outages. */

import type { ContainerProgram } from '../container-program.ts';
import type { Message } from '../message.ts';

/**
 * Resolves a reference to a manifest (HEAD and GET of `/v2/<name>/manifests/<tag>`). `credentials` has the digest
 * of each user and password to try. Reply: `image.fetched` or `image.unavailable`.
 */
export type ImageFetch = Message<'image.fetch', { image: string; credentials?: readonly string[] }>;
export type ImageFetched = Message<
  'image.fetched',
  {
    image: string;
    /** `sha256:` and 64 hexadecimal digits. */
    digest: string;
    sizeBytes: number;
    /** Its layers, the newest first. Images with the same base share those of the base. */
    layers?: readonly ImageLayer[];
    /** The time in ms in which a node alone could download all layers. */
    transferMs: number;
    /** The program of the image. */
    workload: ContainerProgram;
    /** Those that were accepted for a private image. */
    credentials?: string;
  }
>;
/** A part of an image. */
export interface ImageLayer {
  readonly digest: string;
  readonly sizeBytes: number;
}
/** The image cannot be pulled. `rate-limited`: the client's address has pulled too many images in the last hour. */
export type ImageUnavailable = Message<
  'image.unavailable',
  { image: string; code: 'not-found' | 'unauthorized' | 'unavailable' | 'rate-limited' }
>;

/**
 * Downloads `bytes` of an image, by default all. `isContinued`: the rest of a download. Reply: `layers.fetched` or
 * `image.unavailable`.
 */
export type LayersFetch = Message<'layers.fetch', { image: string; bytes?: number; isContinued?: boolean }>;
/**
 * Sent when the download is complete, or after 30 s with the bytes that are left, so that the client notices a stalled
 * download.
 */
export type LayersFetched = Message<'layers.fetched', { image: string; leftBytes?: number }>;

/** A fault: the registry responds with 503 (`unavailable`) or not at all (`silent`). Running downloads are aborted. */
export type RegistryFail = Message<'registry.fail', { how: 'unavailable' | 'silent' }>;
/** Ends the fault `registry.fail`. */
export type RegistryRecover = Message<'registry.recover', undefined>;
