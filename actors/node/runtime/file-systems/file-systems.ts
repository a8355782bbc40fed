/**
 * The file systems of a node. Volumes and logs are on `nodefs`, images and the containers' own files on `imagefs`. On most
 * nodes both are on one disk.
 */

import type {
  DiskThresholds,
  FileSystem,
  FileUsage,
  SignalObservation,
  SignalObservations,
} from '../../../../protocol/messages/cri.ts';
import type { ImageLayer } from '../../../../protocol/messages/registry.ts';
import { fileBytesAt } from '../../container/app/growth.ts';
import type { LocalImage, RuntimeSelf, StoredFiles } from '../state.ts';

/** Stores the size of the disk, and when the kubelet wants to know of it. */
export function configureStorage(self: RuntimeSelf, { capacityBytes, available, logs }: DiskThresholds): void {
  const { storage } = self.state;
  storage.capacityBytes = capacityBytes;
  storage.available = available;
  storage.log = logs;
  storage.reported = '';
  self.raise({ type: 'disk.reckoned' });
}

/** Computes the size of all images again, after one has come or gone. */
export function reckonImages(self: RuntimeSelf): void {
  const { storage, images } = self.state;
  storage.imageBytes = bytesOfImages(images.values());
  if (storage.capacityBytes > 0) self.raise({ type: 'disk.reckoned' });
}

/** Returns the layers of an image. One that an earlier release stored has a single one. */
export function layersOf({ imageId, sizeBytes, layers }: LocalImage): readonly ImageLayer[] {
  return layers ?? [{ digest: imageId, sizeBytes }];
}

/** Returns the size of images on disk. */
export function bytesOfImages(images: Iterable<LocalImage>): number {
  const layers = new Map<string, number>();
  for (const image of images) for (const { digest, sizeBytes } of layersOf(image)) layers.set(digest, sizeBytes);
  let bytes = 0;
  for (const sizeBytes of layers.values()) bytes += sizeBytes;
  return bytes;
}

/** Returns whether the size of the disk is known, so that it can be full. */
export function hasKnownDisk({ state }: RuntimeSelf): boolean {
  return state.storage.capacityBytes > 0;
}

/** Returns whether images have a disk of their own. */
export function hasImageDisk({ state }: RuntimeSelf): boolean {
  return state.input.config['image-disk-bytes'] > 0;
}

/** Returns the file system of a place (`WrittenFiles`). */
export function fileSystemOf(place: string): FileSystem {
  return place === 'layer' ? 'imagefs' : 'nodefs';
}

/** Returns the files on the disk that has a file system. */
export function filesOn(self: RuntimeSelf, fileSystem: FileSystem): StoredFiles[] {
  const all = [...self.state.storage.files.values()];
  return hasImageDisk(self) ? all.filter(({ place }) => fileSystemOf(place) === fileSystem) : all;
}

/** Returns the size of a file system, without its images. */
export function capacityOf(self: RuntimeSelf, fileSystem: FileSystem): number {
  const { storage, input } = self.state;
  if (!hasImageDisk(self)) return storage.capacityBytes - storage.imageBytes;
  return fileSystem === 'nodefs' ? storage.capacityBytes : input.config['image-disk-bytes'] - storage.imageBytes;
}

/** Returns what is used and available on a file system. */
export function usageOf(self: RuntimeSelf, fileSystem: FileSystem): SignalObservation {
  const { storage, input } = self.state;
  const now = self.monotonic();
  const usedBytes = filesOn(self, fileSystem).reduce((sum, files) => sum + fileBytesAt(files, now), 0);
  const isOwn = fileSystem === 'imagefs' && hasImageDisk(self);
  return {
    capacity: isOwn ? input.config['image-disk-bytes'] : storage.capacityBytes,
    available: Math.max(0, Math.floor(capacityOf(self, fileSystem) - usedBytes)),
  };
}

/** Returns whether nothing can be written to a file system. */
export function isDiskFull(self: RuntimeSelf, fileSystem: FileSystem): boolean {
  return hasKnownDisk(self) && usageOf(self, fileSystem).available === 0;
}

/** Returns what is left on the file systems; nothing while the size of the disk is not known. */
export function observeDisk(self: RuntimeSelf): SignalObservations {
  if (!hasKnownDisk(self)) return {};
  return { 'nodefs.available': usageOf(self, 'nodefs'), 'imagefs.available': usageOf(self, 'imagefs') };
}

/** Returns what a container has on disk, with what earlier ones of its name left in the volumes of the pod. */
export function filesOf(self: RuntimeSelf, podUid: string, containerId: string, name: string): FileUsage[] | undefined {
  const { files } = self.state.storage;
  if (files.size === 0) return undefined;
  const now = self.monotonic();
  const own = [...files.values()].filter(
    (one) => one.containerId === containerId || (isInVolume(one) && one.podUid === podUid && one.container === name),
  );
  return own.map((one) => ({
    place: one.place,
    bytes: Math.round(fileBytesAt(one, now)),
    fileSystems: hasImageDisk(self) ? [fileSystemOf(one.place)] : ['nodefs', 'imagefs'],
  }));
}

function isInVolume({ place }: StoredFiles): boolean {
  return place.startsWith('volume/');
}
