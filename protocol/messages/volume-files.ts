/**
 * The files of volumes. Those of pods are kept by their pause containers, those of node folders by the runtime, and those of
 * disks and shared file systems by the cloud.
 */

import { type Disk, damageOf } from '../actor.ts';
import { ownField, setField } from '../copy-object.ts';
import type { VolumeContents, VolumeWrite } from './container.ts';
import type { ContainerConfig } from './cri.ts';

/** The files of each volume, as their keeper changes them. Others get copies. */
type MutableVolumes = Record<string, Record<string, string>>;

/** The state of an actor that keeps volumes. */
export interface VolumeFiles {
  volumes: MutableVolumes;
  /** The number of the latest write of each file, by sender. Most pods write none. */
  written: Map<string, number> | undefined;
  /** The number of writes on disk after the contents. */
  logged?: number;
}

/** A write on disk, after the contents. */
type LoggedWrite = VolumeWrite['body'];

/** The files in which the cloud and a node's runtime keep their volumes. A data folder stores these two. */
export const [cloudVolumesFile, nodeFoldersFile] = ['volumes', 'folders'];

/** The fewest writes after which the contents are written again. */
const rewriteAfterMin = 100;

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

/** Reads volumes from disk: their contents, and the writes since then. */
export function readVolumes(disk: Disk, file: string): MutableVolumes {
  const [contents = {}, ...writes] = disk.read(file);
  const volumes = copyVolumes(damageOf(contents) === undefined ? (contents as VolumeContents) : {});
  for (const write of writes) if (damageOf(write) === undefined) changeFile(volumes, write as LoggedWrite);
  return volumes;
}

/** Returns a copy that stays as it is. */
export function copyVolumes(volumes: VolumeContents): MutableVolumes {
  return Object.fromEntries(Object.entries(volumes).map(([volume, files]) => [volume, { ...files }]));
}

/**
 * Applies a write in memory and on disk, except for a late copy of an earlier write, which would undo newer changes.
 * Most writes only add a record, so that thousands of files take no longer than their number.
 */
export function applyWrite(files: VolumeFiles, disk: Disk, file: string, { from, request, body }: VolumeWrite): void {
  if (body.isOnlySync) return;
  files.written ??= new Map();
  const key = `${from} ${body.volume}/${body.path}`;
  if (request < (files.written.get(key) ?? 0)) return;
  files.written.set(key, request);
  changeFile(files.volumes, body);
  files.logged = (files.logged ?? Number.POSITIVE_INFINITY) + 1;
  if (files.logged <= Math.max(rewriteAfterMin, files.written.size)) disk.append(file, body);
  else {
    disk.replace(file, [copyVolumes(files.volumes)]);
    files.logged = 0;
  }
  if (!body.isCached) disk.sync();
}

function changeFile(volumes: MutableVolumes, { volume, path, content, attributes }: LoggedWrite): void {
  const files = ownField(volumes, volume) ?? {};
  volumes[volume] = files;
  if (content === undefined) delete files[path];
  else setField(files, path, content);
  if (attributes === undefined) delete files[attributesKey(path)];
  else files[attributesKey(path)] = attributes;
}

/** Returns the key under which the attributes of a path are kept among the files. No file can have that name. */
export function attributesKey(path: string): string {
  return path === '' || path === '/' ? `${path}\0` : `${path}/\0`;
}
