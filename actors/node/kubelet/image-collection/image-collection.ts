/** The deletion of unused images when the disk gets full, every 5 minutes, or at once when pods would be evicted. */

import type { SignalObservations } from '../../../../protocol/messages/cri.ts';
import type { ImageList, ImageListed, ImagesRemove, ImageUse } from '../../runtime/image-list.ts';
import { type KubeletSelf, recordNodeEvent, workerContextOf } from '../state.ts';
import { bytesToFree, chooseImages, collectionPeriodMs, type ImagePolicy, recordImages } from './choose-images.ts';

/** Returns the policy for images. */
export function imagePolicy({ state }: KubeletSelf): ImagePolicy {
  const { config } = state.input;
  return {
    highPercent: config['image-gc-high-threshold'],
    lowPercent: config['image-gc-low-threshold'],
    minAgeMs: config['minimum-image-ttl-duration'],
  };
}

/** Returns the ms until the kubelet looks at its images again. */
export function msUntilCollection(self: KubeletSelf): number {
  return collectionPeriodMs - ((self.monotonic() - self.state.startedMs) % collectionPeriodMs);
}

/** Requests the images with their use. */
export function requestImageUse(self: KubeletSelf): void {
  const options = { deadlineMs: 10_000, note: { about: 'collection' } } as const;
  self.request<ImageList>(workerContextOf(self).runtime, 'image.list', { isForCollection: true }, options);
}

/** Requests what nobody uses any more, after the containers of ended pods were deleted. */
export function requestUnused(self: KubeletSelf): void {
  const options = { deadlineMs: 10_000, note: { about: 'reclaim' } } as const;
  const body = { isForCollection: true, prunesContainers: true } as const;
  self.request<ImageList>(workerContextOf(self).runtime, 'image.list', body, options);
}

/** Deletes all unused images, since pods would be evicted otherwise. */
export function reclaimDisk(self: KubeletSelf, { body }: ImageListed): void {
  removeUnused(self, body.collection?.uses ?? [], Number.POSITIVE_INFINITY);
}

/** Deletes images down to the low threshold. If that is not enough, an event says so. */
export function collectImages(self: KubeletSelf, { body }: ImageListed): void {
  const { collection } = body;
  if (collection?.imagefs === undefined) return;
  const { imagefs } = collection;
  const bytes = bytesToFree(imagePolicy(self), imagefs);
  if (bytes === undefined) return;
  const freed = removeUnused(self, collection.uses, bytes);
  if (freed >= bytes) return;
  const usedPercent = 100 - Math.floor((imagefs.available * 100) / imagefs.capacity);
  recordNodeEvent(
    self,
    'Warning',
    'FreeDiskSpaceFailed',
    `Insufficient free disk space on the node's image filesystem (${usedPercent}% of ${formatSize(imagefs.capacity)} used). ` +
      `Failed to free sufficient space by deleting unused images (freed ${freed} bytes). ` +
      'Investigate disk usage, as it could be used by active images, logs, volumes, or other data.',
  );
}

/** Deletes unused images until `bytes` are free, and returns the sum of their sizes. */
function removeUnused(self: KubeletSelf, uses: readonly ImageUse[], bytes: number): number {
  const { state } = self;
  const now = self.monotonic();
  state.imageRecords = recordImages(uses, state.imageRecords, state.startedMs, now);
  const chosen = chooseImages([...state.imageRecords.values()], bytes, now, imagePolicy(self));
  const ids = chosen.map(({ id }) => id);
  const options = { deadlineMs: 10_000, retries: 2, retryMs: 3000, note: { about: 'reclaim' } } as const;
  self.request<ImagesRemove>(workerContextOf(self).runtime, 'images.remove', { ids }, options);
  state.areImagesKnown = false;
  return chosen.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Notices whether a collection has something to do. */
export function checkImageDisk(self: KubeletSelf, observations: SignalObservations): void {
  const imagefs = observations['imagefs.available'];
  if (imagefs === undefined) return;
  self.raise({ type: bytesToFree(imagePolicy(self), imagefs) === undefined ? 'images.few' : 'images.abundant' });
}

/** Formats a size as the kubelet does: `93.1 GiB`. */
function formatSize(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let size = bytes;
  let unit = 0;
  while (size >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? Math.floor(size) : size.toFixed(1)} ${units[unit]}`;
}
