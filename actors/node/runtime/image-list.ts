/** The images of a node as the kubelet asks for them: their names and their use. It also has them deleted. */

import type { Message } from '../../../protocol/message.ts';
import type { SignalObservation } from '../../../protocol/messages/cri.ts';
import { forgetContainer } from './container-end.ts';
import { observeDisk, reckonImages } from './file-systems/file-systems.ts';
import { imageOf, imagePrefix } from './images.ts';
import type { RuntimeSelf } from './state.ts';

/**
 * Lists the node's images (CRI's ListImages). For garbage collection it adds their usage and the state of the disk;
 * `prunesContainers` first deletes the containers of terminated pods, whose images count as in use. Reply:
 * `image.listed` or `cri.refused`.
 */
export type ImageList = Message<'image.list', { isForCollection: true; prunesContainers?: boolean } | undefined>;
export type ImageListed = Message<'image.listed', { images: readonly NodeImage[]; collection?: ImageCollection }>;
/** What the kubelet decides by which images to delete. */
export interface ImageCollection {
  uses: readonly ImageUse[];
  /** The file system of the images; undefined while its size is not known. */
  imagefs: SignalObservation | undefined;
}
/** Deletes images, by id (CRI's RemoveImage). Reply: `images.removed` or `cri.refused`. */
export type ImagesRemove = Message<'images.remove', { ids: readonly string[] }>;
export type ImagesRemoved = Message<'images.removed', undefined>;

/** The use of an image: the ms since it was pulled, and since a container last had it. */
export interface ImageUse {
  id: string;
  sizeBytes: number;
  isUsed: boolean;
  pulledMsAgo: number;
  usedMsAgo?: number;
}

/** An image as the status of its node shows it. */
export interface NodeImage {
  /** Its full references, with the one by digest first. */
  names: string[];
  sizeBytes: number;
}

/** Returns an image with a full reference as the status of its node shows it. */
export function nodeImageOf(
  reference: string,
  { imageId, sizeBytes }: { imageId: string; sizeBytes: number },
): NodeImage {
  const [tagged = '', digest] = reference.split('@', 2);
  const byDigest = `${tagged.replace(/:[^:/]+$/, '')}@${imageId}`;
  return { names: digest === undefined ? [byDigest, tagged] : [byDigest], sizeBytes };
}

/** Replies with all images of the node. */
export function listImages(self: RuntimeSelf, event: ImageList): void {
  if (event.body?.prunesContainers) pruneContainers(self);
  const images = [...self.state.images].map(([reference, image]) => nodeImageOf(reference, image));
  const body: ImageListed['body'] = { images };
  if (event.body?.isForCollection)
    body.collection = { uses: usesOf(self), imagefs: observeDisk(self)['imagefs.available'] };
  self.reply<ImageListed>(event, 'image.listed', body);
}

function pruneContainers(self: RuntimeSelf): void {
  const { containers, sandboxes } = self.state;
  for (const container of [...containers.values()]) {
    const { state, sandboxId } = container.record.status;
    const isOver = sandboxes.get(sandboxId)?.phase === 'stopped';
    if (state === 'exited' && !container.isEnding && isOver) forgetContainer(self, container);
  }
}

function usesOf(self: RuntimeSelf): ImageUse[] {
  const { images, containers, storage, input } = self.state;
  const now = self.monotonic();
  const used = new Set<string>();
  // The image of pause containers is pinned.
  const pinned = imageOf(self, input.config['pod-sandbox-image'])?.imageId;
  if (pinned !== undefined) used.add(pinned);
  for (const { record } of containers.values()) {
    used.add(record.status.imageId);
    for (const { image } of Object.values(record.config.imageVolumes ?? {}))
      used.add(imageOf(self, image)?.imageId ?? '');
  }
  const uses = new Map<string, ImageUse>();
  for (const { imageId, sizeBytes } of images.values()) {
    const { pulledMs = 0, usedMs } = storage.imageTimes.get(imageId) ?? {};
    const use: ImageUse = { id: imageId, sizeBytes, isUsed: used.has(imageId), pulledMsAgo: now - pulledMs };
    if (usedMs !== undefined) use.usedMsAgo = now - usedMs;
    uses.set(imageId, use);
  }
  return [...uses.values()];
}

/** Deletes images that the kubelet has chosen. */
export function removeImages(self: RuntimeSelf, event: ImagesRemove): void {
  const { images, storage } = self.state;
  const ids = new Set(event.body.ids);
  for (const [reference, { imageId }] of [...images]) {
    if (!ids.has(imageId)) continue;
    images.delete(reference);
    storage.imageTimes.delete(imageId);
    self.disk.remove(imagePrefix + reference);
  }
  self.disk.sync();
  reckonImages(self);
  self.reply<ImagesRemoved>(event, 'images.removed', undefined);
}
