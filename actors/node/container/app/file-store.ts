/** Connects the file system that programs use with the files in the container's state. */

import { FileSystem } from '../../../../kernel/files/file-system.ts';
import { formatAttributes } from '../../../../kernel/files/inodes.ts';
import {
  type MountPoint,
  mountAt,
  mountPointsOf,
  mountTable,
  pathBelow,
  volumePathOf,
} from '../../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { memoizeByObject } from '../../../../protocol/memoize.ts';
import type { ContainerInput, VolumeWrite } from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { folderPath } from '../../../../protocol/messages/volume-files.ts';
import { checkDataDirectory } from '../../../programs/files/data-directories.ts';
import { findWriteError } from '../../../programs/files/required-writes.ts';
import { systemCall } from '../system-call.ts';
import { isFull } from './faults.ts';
import { writeFile } from './file-writes.ts';
import { fileKeys, imageFilesOf, pathsIn, readContainerFile } from './files.ts';
import type { Kernel } from './kernel.ts';
import { procFilePaths, readProcFile } from './proc-files.ts';
import type { AppContainerState } from './state.ts';
import { readToken } from './tokens.ts';

/** Returns the file system of a container. */
export function fileSystemOf(kernel: Kernel, isBatched = false): FileSystem {
  const { self } = kernel;
  const { state } = self;
  const { config, workload } = state.input;
  return new FileSystem({
    config,
    image: workload,
    startedAt: state.startedAt,
    now: () => self.now(),
    read: (key) => readContainerFile(state, key) ?? (key.endsWith('\0') ? undefined : readKernelFile(kernel, key)),
    readToken: (key) => readToken(self, key),
    write: (path, content, attributes) => writeFile(self, path, content, attributes, isBatched),
    keys(directory) {
      // The kubelet's files are listed through its links.
      const isPlain = isBatched && directory !== undefined && !directory.includes('/..');
      return [...(isPlain ? pathsIn(state, directory) : fileKeys(state)), ...kernelPathsAt(kernel, directory ?? '/')];
    },
    hasBelow: (path) => hasBelow(state, path) || kernelPathsAt(kernel, path).some((one) => one.startsWith(`${path}/`)),
    versionOf: (path) => versionOf(state, path),
    isExclusive: isBatched,
    isFull: (path) => isFull(state, path),
  });
}

/** The last file of its image that each container has read. A web server reads the same page for every probe. */
const lastImageFiles = new WeakMap<ContainerInput, { readonly path: string; readonly text: string }>();

/** Returns the content of a file, or undefined if there is none that the container's user may read. */
export function readText(kernel: Kernel, path: string): string | undefined {
  const { input, written, fileChanges } = kernel.self.state;
  if ((written ?? input.config.volumes ?? fileChanges) !== undefined) return fileSystemOf(kernel).read(path);
  const last = lastImageFiles.get(input);
  if (last?.path === path) return last.text;
  const text = fileSystemOf(kernel).read(path);
  if (text !== undefined && text === imageFilesOf(input, path)?.[path]) lastImageFiles.set(input, { path, text });
  return text;
}

/** Returns why a described program cannot write where it has to. */
export function writeErrorOf(kernel: Kernel): string | undefined {
  const { input, plan } = kernel.self.state;
  if (plan === undefined || (input.config.security ?? input.config.mounts) === undefined) return undefined;
  return findWriteError(fileSystemOf(kernel), plan.workload);
}

/** Returns why a database refuses its data directory. */
export function dataErrorOf(kernel: Kernel): string | undefined {
  const { plan } = kernel.self.state;
  const refusal = plan?.workload.stock && checkDataDirectory(fileSystemOf(kernel), plan.workload);
  if (refusal) reportOmission(kernel.self, refusal.omission);
  return refusal?.error;
}

/** Returns the mounts of a part of a volume whose contents are known. */
export function subPathMounts(config: ContainerConfig): readonly MountPoint[] {
  if (config.mounts === undefined) return [];
  return mountPointsOf(config).filter(({ volume, subPath, kind }) => volume && subPath && kind !== 'shared');
}

/** Makes the directories of subPaths that do not exist, as the kubelet does, so that other containers see them. */
export function makeSubPaths(kernel: Kernel): void {
  const { self } = kernel;
  const { input, volumes } = self.state;
  for (const mount of subPathMounts(input.config)) {
    const { volume = '', subPath = '' } = mount;
    const keys = Object.keys(ownField(volumes, volume) ?? {});
    const { inode } = fileSystemOf(kernel).find(mount.path);
    for (let path = subPath; inode && path !== '' && !keys.some((key) => pathBelow(path, key) !== undefined);) {
      const body = { volume, path, attributes: formatAttributes(inode) };
      self.request<VolumeWrite>(input.pause, 'volume.write', body, systemCall);
      path = path.slice(0, Math.max(path.lastIndexOf('/'), 0));
    }
  }
}

function readKernelFile(kernel: Kernel, path: string): string | undefined {
  const isTable = /^\/(proc\/((self|1)\/)?mounts|etc\/mtab)$/.test(path);
  return isTable ? mountTable(kernel.self.state.input.config) : readProcFile(kernel, path);
}

/** Returns the paths of the kernel's files, if a directory can have any. */
function kernelPathsAt(kernel: Kernel, directory: string): string[] {
  const { type, volume = '' } = mountAt(kernel.self.state.input.config, directory);
  const isKernels = /proc|sysfs|cgroup/.test(type) || /^\/(proc|sys)/.test(folderPath(volume) ?? '');
  return isKernels ? [...procFilePaths(kernel), '/proc/mounts'] : [];
}

/** Returns the directories of some files. */
const directoriesOf = memoizeByObject((files: Readonly<Record<string, unknown>>) => {
  const directories = new Set<string>();
  for (const path of Object.keys(files).filter((key) => !key.endsWith('\0')))
    for (let end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) directories.add(path.slice(0, end));
  return directories;
});

function hasBelow({ input, volumes, fileChanges }: AppContainerState, path: string): boolean {
  const has = (files: Readonly<Record<string, unknown>> | undefined, directory = path) =>
    files !== undefined && directoriesOf(files).has(directory);
  if (has(input.config.files) || fileChanges?.some((change) => change.path.startsWith(`${path}/`))) return true;
  const inVolume = volumePathOf(input.config, path);
  return inVolume === undefined
    ? has(imageFilesOf(input, path))
    : has(ownField(volumes, inVolume.volume), inVolume.path);
}

/** Returns a hash of the kubelet's changes below a path. */
function versionOf({ fileChanges = [] }: AppContainerState, directory: string): number {
  let hash = 0;
  for (const { path, content } of fileChanges) {
    if (!path.startsWith(`${directory}/`)) continue;
    for (const character of path + content) hash = (hash * 31 + character.charCodeAt(0)) % 1_000_000_007;
  }
  return hash;
}
