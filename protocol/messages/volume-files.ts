/**
 * The files of volumes. Those of pods are kept by their pause containers, those of node folders by the runtime, and those of
 * disks and shared file systems by the cloud.
 */

import type { FileTable } from '../files/changes.ts';
import type { VolumeWrite } from './container.ts';
import type { ContainerConfig } from './cri.ts';

/** The files of each volume, as their keeper changes them. Others get copies. */
export type MutableVolumes = Record<string, FileTable>;

/** The state of an actor that keeps volumes. */
export interface VolumeFiles {
  volumes: MutableVolumes;
  /** The number of the latest write of each file by sender, and of the latest batch of each writer. Most pods write none. */
  written: Map<string, number> | undefined;
  /** The number of writes on disk since the contents were written, and after how many that is done again. */
  logged?: number;
  loggedMax?: number;
  /** The batches that have overtaken the one before them, by their writer and the number of that one. */
  early?: Map<string, VolumeWrite>;
  /** The batches whose sync is under way or has failed. A request that is repeated must not change that result. */
  syncs?: Map<string, 'running' | 'failed'>;
}

/** The file in which the cloud keeps its volumes. A data folder stores it. */
export const cloudVolumesFile = 'volumes';
/** The file in which a node's runtime keeps its volumes. A data folder stores it too. */
export const nodeFoldersFile = 'folders';
/** The file in which a pause container keeps its pod's volumes. They outlive the sandbox, as an emptyDir does. */
export const podVolumesFile = 'volumes';

/** The prefix of volumes that are folders of the node. They exist before and after the pod. */
const folderPrefix = 'node:';

/** Returns the name of the volume for a folder of the node. */
export function folderVolume(path: string): string {
  return folderPrefix + path;
}

/** The prefix of volumes that the cloud keeps. All nodes see the same files. */
const cloudPrefix = 'cloud:';

/** Returns the name of a volume that the cloud keeps. */
export function cloudVolume(name: string): string {
  return cloudPrefix + name;
}

/** Returns whether the cloud keeps a volume. */
export function isInCloud(volume: string): boolean {
  return volume.startsWith(cloudPrefix);
}

/** Returns whether a volume exists before and after the pod: a folder of the node, or one that the cloud keeps. */
export function isFolder(volume: string): boolean {
  return volume.startsWith(folderPrefix) || isInCloud(volume);
}

/** Returns the path of a folder of the node, or the name of a claimed volume; undefined for a volume of the pod. */
export function folderPath(volume: string): string | undefined {
  return isFolder(volume) ? volume.slice(volume.indexOf(':') + 1) : undefined;
}

/** Returns the volumes of a container that exist before and after its pod, or undefined if there are none, as in most containers. */
export function foldersOf({ volumes }: ContainerConfig): { folders: string[] } | undefined {
  const folders = Object.values(volumes ?? {}).filter(isFolder);
  return folders.length === 0 ? undefined : { folders };
}
