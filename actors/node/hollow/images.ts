/** The images of a hollow node. It asks the registry for their manifests, and only waits as long as a download would take. */

import { damageOf } from '../../../protocol/actor.ts';
import { canonicalReference, digestOf } from '../../../protocol/image-reference.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { ImageFetch, ImageFetched, ImageUnavailable } from '../../../protocol/messages/registry.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { largestImages } from '../kubelet/node-images.ts';
import { nextBackOff } from '../pod/container-worker/backoff.ts';
import { imageActionOf } from '../pod/container-worker/pull-policy.ts';
import { findInvalidName, imageMessages, neverPulled } from '../pod/container-worker/start-messages.ts';
import type { WaitingReason } from '../pod/status/container-status.ts';
import { pullMessage } from '../runtime/error-messages.ts';
import { type ImagesRemove, type NodeImage, nodeImageOf } from '../runtime/image-list.ts';
import { recordPodEvent } from './events.ts';
import {
  type HollowContainer,
  type HollowImage,
  type HollowNote,
  type HollowSelf,
  type PulledImage,
  retryMs,
} from './state.ts';

const file = 'images';

type PullResult = WithNote<ImageFetched | ImageUnavailable | RequestExpired, HollowNote | undefined>;

/** How far the image of a container is: there, on its way until a time, or not to be had before a time. */
export type ImageProgress = PulledImage | { readonly untilMs: number; readonly waiting?: WaitingReason };

const never = Number.POSITIVE_INFINITY;

/** Gets the image of a container by its pull policy. Containers that need the same image share a pull. */
export function obtainImage(self: HollowSelf, pod: Pod, container: HollowContainer): ImageProgress {
  if (container.pullMs !== undefined) return continuePull(self, pod, container);
  const { image = '', imagePullPolicy } = container.spec;
  const about = { pod, container };
  const invalid = findInvalidName(image);
  if (invalid !== undefined) {
    recordPodEvent(self, about, 'Warning', 'InspectFailed', invalid.message);
    return { untilMs: never, waiting: invalid };
  }
  const nowMs = self.monotonic();
  const known = findImage(self, image);
  const present = known !== undefined && known.atMs <= nowMs ? known.pulled : undefined;
  const action = imageActionOf(image, imagePullPolicy, present !== undefined);
  if (action === 'never') {
    const waiting = neverPulled(image);
    recordPodEvent(self, about, 'Warning', waiting.reason, waiting.message);
    return { untilMs: nowMs + retryMs, waiting };
  }
  if (action === 'present' && present !== undefined) {
    recordPodEvent(self, about, 'Normal', 'Pulled', imageMessages.present(image));
    return present;
  }
  recordPodEvent(self, about, 'Normal', 'Pulling', imageMessages.pulling(image));
  container.pullMs = nowMs;
  return askRegistry(self, pod, image);
}

/** Returns what the node knows of an image. */
export function findImage({ state }: HollowSelf, image: string): HollowImage | undefined {
  return state.images?.get(canonicalReference(image));
}

function askRegistry(self: HollowSelf, pod: Pod, image: string): ImageProgress {
  const { state } = self;
  const known = findImage(self, image);
  if (known?.isAsked) return { untilMs: never };
  state.images ??= new Map();
  state.images.set(canonicalReference(image), { atMs: 0, ...known, isAsked: true });
  const note = { about: 'image', image, hasSecrets: pod.spec.imagePullSecrets !== undefined } as const;
  self.request<ImageFetch>(state.input.registry, 'image.fetch', { image }, { retries: 5, note });
  return { untilMs: never };
}

function continuePull(self: HollowSelf, pod: Pod, container: HollowContainer): ImageProgress {
  const { image = '' } = container.spec;
  const about = { pod, container };
  const nowMs = self.monotonic();
  const known = findImage(self, image);
  if (known === undefined || known.isAsked) return askRegistry(self, pod, image);
  const { atMs, transferMs = 0, pulled, error = '' } = known;
  if (error === '' && atMs > nowMs) return { untilMs: atMs };
  const waitedMs = nowMs - (container.pullMs ?? nowMs);
  container.pullMs = undefined;
  if (error === '' && pulled !== undefined) {
    const message = imageMessages.pulled(image, Math.min(transferMs, waitedMs), waitedMs, pulled.sizeBytes);
    recordPodEvent(self, about, 'Normal', 'Pulled', message);
    return pulled;
  }
  recordPodEvent(self, about, 'Warning', 'Failed', imageMessages.failed(image, error));
  recordPodEvent(self, about, 'Normal', 'BackOff', imageMessages.backOff(image));
  container.pullBackOff = nextBackOff(container.pullBackOff, nowMs, nowMs);
  const waiting = { reason: 'ImagePullBackOff', message: `${imageMessages.backOff(image)}: ErrImagePull: ${error}` };
  return { untilMs: nowMs + container.pullBackOff.durationMs, waiting };
}

/** Stores the result of a pull. */
export function storeImage(self: HollowSelf, event: PullResult): void {
  const { images } = self.state;
  if (event.note?.about !== 'image' || images === undefined) return;
  const { image, hasSecrets } = event.note;
  const reference = canonicalReference(image);
  const { isAsked, error, ...known } = images.get(reference) ?? { atMs: 0 };
  if (event.type === 'image.fetched') {
    const { digest, sizeBytes, workload, transferMs } = event.body;
    if (known.pulled?.imageId === digest) {
      images.set(reference, known);
      return;
    }
    const atMs = nextDownloadMs(self) + transferMs;
    images.set(reference, { atMs, transferMs, pulled: { imageId: digest, sizeBytes, workload } });
  } else if (event.type === 'image.unavailable' && event.body.code === 'unauthorized' && hasSecrets) {
    // It reads no Secrets, and the run says so. Nothing is known of such an image.
    images.set(reference, { atMs: 0, pulled: { imageId: digestOf(image), sizeBytes: 1, workload: {} } });
  } else {
    const failure = event.type === 'image.unavailable' ? event.body.code : 'timeout';
    images.set(reference, { ...known, error: pullMessage(image, failure) });
    return;
  }
  saveImages(self);
}

/** Returns when a download can begin. By default a kubelet pulls one image at a time. */
function nextDownloadMs(self: HollowSelf): number {
  const { input, images } = self.state;
  const earlier = input.config['serialize-image-pulls']
    ? [...(images?.values() ?? [])].filter(({ pulled }) => pulled)
    : [];
  return earlier.reduce((latestMs, { atMs }) => Math.max(latestMs, atMs), self.monotonic());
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
  if (saved.length > 0)
    self.state.images = new Map(saved.map(({ image, pulled }) => [canonicalReference(image), { atMs: 0, pulled }]));
}

/** Returns the images for the node's status. */
export function listImages(self: HollowSelf): NodeImage[] {
  return largestImages(
    pulledImages(self).map(({ image, pulled }) => nodeImageOf(image, pulled)),
    self.state.input.node.images,
  );
}
