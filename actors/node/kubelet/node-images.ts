/** The node's images, which its status lists so that the scheduler prefers nodes that have a pod's images. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { Node } from '../../../protocol/objects.ts';
import type { ImageList, ImageListed, NodeImage } from '../runtime/image-list.ts';
import { type KubeletSelf, type KubeletState, workerContextOf } from './state.ts';

/** kubelet's nodeStatusMaxImages, and its MaxNamesPerImageInNodeStatus. */
const maxImages = 50;
const maxNames = 5;

/** Requests the list of images, unless nothing was pulled since the last one. */
export function requestImages(self: KubeletSelf): void {
  const { state } = self;
  if (state.areImagesKnown || state.runtime.state !== 'up') return;
  state.areImagesKnown = true;
  const options = { deadlineMs: 10_000, note: { about: 'images' } } as const;
  self.request<ImageList>(workerContextOf(self).runtime, 'image.list', undefined, options);
}

/** Stores the images. If the API shows others, the next status update posts them. */
export function handleImages({ state }: KubeletSelf, event: ImageListed): void {
  state.images = largestImages(event.body.images, state.input.node.images);
  if (state.node !== undefined && !showsImages(state, state.node)) state.isPosted = false;
}

/** Makes the kubelet request the list again with the next status update. */
export function forgetImages({ state }: KubeletSelf): void {
  state.areImagesKnown = false;
}

/** Returns whether a node's status lists the known images. */
export function showsImages({ images }: KubeletState, { status }: Node): boolean {
  return images === undefined || deepEqual(status?.images ?? [], images);
}

/** Returns the images that a status lists: the largest that were pulled or declared, each with a few of its names. */
export function largestImages(pulled: readonly NodeImage[], declared: readonly NodeImage[] = []): NodeImage[] {
  const isPulled = (name: string) => pulled.some(({ names }) => names.includes(name));
  const images = [...pulled, ...declared.filter(({ names }) => !names.some(isPulled))];
  const sorted = images.sort((a, b) => b.sizeBytes - a.sizeBytes || (idOf(a) < idOf(b) ? 1 : -1));
  return sorted.slice(0, maxImages).map(({ names, sizeBytes }) => ({ names: names.slice(0, maxNames), sizeBytes }));
}

function idOf({ names: [name = ''] }: NodeImage): string {
  return name.slice(name.indexOf('@'));
}
