/** The images of a hollow node. It asks the registry for their manifests, and only waits as long as a download would take. */

import { damageOf } from '../../../protocol/actor.ts';
import { canonicalReference, digestOf } from '../../../protocol/image-reference.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { ImageFetch, ImageFetched, ImageUnavailable } from '../../../protocol/messages/registry.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { largestImages } from '../kubelet/node-images.ts';
import { nextBackOff } from '../pod/container-worker/backoff.ts';
import { type ImagesRemove, type NodeImage, nodeImageOf } from '../runtime/image-list.ts';
import type { HollowImage, HollowNote, HollowSelf } from './state.ts';

const file = 'images';

type PullResult = WithNote<ImageFetched | ImageUnavailable | RequestExpired, HollowNote | undefined>;

/** Returns how far an image of a pod is, and pulls it if it is time for that. */
export function obtainImage(self: HollowSelf, pod: Pod, image: string): HollowImage {
  const { state } = self;
  state.images ??= new Map();
  const known = state.images.get(image);
  if (known !== undefined && (known.pulled !== undefined || known.atMs > self.monotonic())) return known;
  const asked = { ...known, atMs: Number.POSITIVE_INFINITY };
  state.images.set(image, asked);
  const note = { about: 'image', image, hasSecrets: pod.spec.imagePullSecrets !== undefined } as const;
  self.request<ImageFetch>(state.input.registry, 'image.fetch', { image }, { retries: 5, note });
  return asked;
}

/** Stores the result of a pull. */
export function storeImage(self: HollowSelf, event: PullResult): void {
  const { images } = self.state;
  if (event.note?.about !== 'image' || images === undefined) return;
  const { image, hasSecrets } = event.note;
  const nowMs = self.monotonic();
  if (event.type === 'image.fetched') {
    const { digest, sizeBytes, workload, transferMs } = event.body;
    images.set(image, { atMs: nowMs + transferMs, pulled: { imageId: digest, sizeBytes, workload } });
  } else if (event.type === 'image.unavailable' && event.body.code === 'unauthorized' && hasSecrets) {
    // It reads no Secrets, and the run says so. Nothing is known of such an image.
    images.set(image, { atMs: nowMs, pulled: { imageId: digestOf(image), sizeBytes: 1, workload: {} } });
  } else {
    const backOff = nextBackOff(images.get(image)?.backOff, nowMs, nowMs);
    images.set(image, { atMs: nowMs + backOff.durationMs, backOff });
    return;
  }
  saveImages(self);
}

/** Removes images. A pod that still needs one pulls it again. */
export function removeImages(self: HollowSelf, { body: { ids } }: ImagesRemove): void {
  const { images } = self.state;
  for (const [image, { pulled }] of images ?? []) if (pulled && ids.includes(pulled.imageId)) images?.delete(image);
  saveImages(self);
}

function saveImages(self: HollowSelf): void {
  self.disk.replace(file, pulledImages(self));
  self.disk.sync();
  self.raise({ type: 'status.changed' });
}

function pulledImages({ state }: HollowSelf) {
  return [...(state.images ?? [])].flatMap(([image, { pulled }]) => (pulled === undefined ? [] : { image, pulled }));
}

/** Reads the images that the node had before it started again. */
export function restoreImages(self: HollowSelf): void {
  const saved = self.disk.read(file).filter((one) => !damageOf(one)) as ReturnType<typeof pulledImages>;
  if (saved.length > 0) self.state.images = new Map(saved.map(({ image, pulled }) => [image, { atMs: 0, pulled }]));
}

/** Returns the images for the node's status. */
export function listImages(self: HollowSelf): NodeImage[] {
  return largestImages(pulledImages(self).map(({ image, pulled }) => nodeImageOf(canonicalReference(image), pulled)));
}
