/** The mounts of a container: its root file system, those of the runtime, and its volumes. */

import { ownField } from '../../protocol/copy-object.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import { type ContainerConfig, type Mount, tokenFolder } from '../../protocol/messages/cri.ts';

/** A mounted file system. */
export interface MountStatus {
  readonly path: string;
  /** As `mount` shows it: `overlay`, `ext4`, `tmpfs`. */
  readonly type: string;
  readonly isReadOnly: boolean;
}

/** A mount with all that the container knows of it. */
export interface MountPoint extends MountStatus, Omit<Mount, 'isReadOnly'> {
  /** The name of its volume, if programs can write to that. */
  readonly volume?: string;
  /** The size of a volume in memory. */
  readonly sizeBytes?: number;
}

/** Returns the mounts of a container. One that is inside another comes after it. */
export const mountPointsOf = memoizeByObject((config: ContainerConfig): readonly MountPoint[] => {
  const { security = {}, volumes = {}, mounts = {} } = config;
  const { isRootReadOnly = false, isPrivileged } = security;
  const points = new Map<string, MountPoint>();
  const add = (path: string, type: string, isReadOnly: boolean, more?: Partial<MountPoint>) =>
    points.set(path, { ...more, path, type, isReadOnly });
  add('/', 'overlay', isRootReadOnly);
  add('/proc', 'proc', false);
  if (!isPrivileged) add('/proc/sys', 'proc', true);
  add('/dev', 'tmpfs', false, { sizeBytes: 2 ** 26 });
  add('/dev/shm', 'tmpfs', false, { sizeBytes: 2 ** 26 });
  add('/sys', 'sysfs', !isPrivileged);
  add('/sys/fs/cgroup', 'cgroup2', !isPrivileged);
  add(config.terminationMessagePath ?? '/dev/termination-log', 'ext4', false, { file: '' });
  add('/etc/hosts', 'ext4', false);
  add('/etc/hostname', 'ext4', isRootReadOnly);
  add('/etc/resolv.conf', 'ext4', isRootReadOnly);
  if (config.files?.[`${tokenFolder}/token`] !== undefined) add(tokenFolder, 'tmpfs', true, { kind: 'secret' });
  for (const path of Object.keys({ ...volumes, ...mounts })) {
    const volume = volumes[path];
    const mount = mounts[path] ?? {};
    const sizeBytes = ownField(config.storage?.memoryVolumes, volume ?? '');
    const type = mount.kind === 'secret' || sizeBytes !== undefined ? 'tmpfs' : 'ext4';
    const more = { ...mount, ...(volume !== undefined && { volume }), ...(sizeBytes !== undefined && { sizeBytes }) };
    add(path.replace(/(.)\/$/, '$1'), type, mount.isReadOnly ?? volume === undefined, more);
  }
  return [...points.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
});

/** Returns the path below a directory, which is empty for the directory itself; undefined if it is elsewhere. */
export function pathBelow(directory: string, path: string): string | undefined {
  if (directory === '/' || directory === '') return path.replace(/^\//, '');
  const { length } = directory;
  if (path.length <= length) return path === directory ? '' : undefined;
  return path[length] === '/' && path.startsWith(directory) ? path.slice(length + 1) : undefined;
}

/** Joins two parts of a path, of which either may be empty. */
export function joinPath(directory = '', name = ''): string {
  return directory === '' || name === '' || directory === '/' ? directory + name : `${directory}/${name}`;
}

/** Returns the mount that has a path. */
export function mountAt(config: ContainerConfig, path: string): MountPoint {
  const mounts = mountPointsOf(config);
  // Each call on a file asks this many times. The first mount is the root.
  for (let i = mounts.length - 1; i > 0; i--) {
    const mount = mounts[i] as MountPoint;
    const { length } = mount.path;
    if (path.length === length ? path === mount.path : path[length] === '/' && path.startsWith(mount.path))
      return mount;
  }
  return mounts[0] as MountPoint;
}

/** A path in one of the pod's volumes. */
export interface VolumePath {
  volume: string;
  path: string;
}

/** Returns the volume of a path, found by the longest mount path, or undefined for the container's own file system. */
export function volumePathOf(config: ContainerConfig, path: string): VolumePath | undefined {
  if (config.volumes === undefined || !path.startsWith('/')) return undefined;
  const mount = mountAt(config, path);
  const { volume, subPath } = mount;
  return volume === undefined ? undefined : { volume, path: joinPath(subPath, pathBelow(mount.path, path)) };
}

/** Returns whether a path is on a file system that takes memory: `/dev/shm`, or an `emptyDir` with `medium: Memory`. */
export function isInMemory(config: ContainerConfig, path: string): boolean {
  return mountAt(config, path).sizeBytes !== undefined;
}

/** Returns the paths at which a container sees a path of a volume. It may mount the volume several times, or in part. */
export function pathsInContainer(config: ContainerConfig, volume: string, path: string): string[] {
  return mountPointsOf(config).flatMap((mount) => {
    const rest = mount.volume === volume ? pathBelow(mount.subPath ?? '', path) : undefined;
    const whole = joinPath(mount.path, rest);
    return rest !== undefined && mountAt(config, whole) === mount ? whole : [];
  });
}

/** Returns the mode and the owner of a file that the kubelet has written, before `fsGroup` applies. */
export function itemAt(mount: MountPoint, path: string): { mode: number; uid?: number } {
  return (
    ownField(mount.items, joinPath(mount.subPath, pathBelow(mount.path, path))) ?? { mode: mount.defaultMode ?? 0o644 }
  );
}

/** Returns whether a path is a file of a ConfigMap or Secret that nobody may run. */
export function lacksExecuteBit(config: ContainerConfig, path: string): boolean {
  if (ownField(config.files, path) === undefined) return false;
  const mount = mountAt(config, path);
  return (mount.kind === 'config' || mount.kind === 'secret') && !(itemAt(mount, path).mode & 0o111);
}

/** Returns the device of a mount, as `mount` and `df` show it. */
export function deviceOf({ type, kind }: MountPoint): string {
  return type !== 'ext4' ? type.replace('2', '') : kind === 'disk' ? '/dev/sdb' : '/dev/sda1';
}

/** Returns the lines of `/proc/self/mountinfo`, in which programs look for their cgroup. */
export function mountInfo(config: ContainerConfig): string[] {
  return mountPointsOf(config).map((mount, i) => {
    const access = mount.isReadOnly ? 'ro' : 'rw';
    return `${i + 1} 1 0:${i + 1} / ${mount.path} ${access},relatime - ${mount.type} ${deviceOf(mount)} ${access}`;
  });
}

/** Returns the text of `/proc/mounts`. */
export function mountTable(config: ContainerConfig): string {
  return mountPointsOf(config)
    .map((mount) => {
      const { path, type, isReadOnly, sizeBytes = Number.MAX_SAFE_INTEGER } = mount;
      const size = sizeBytes < Number.MAX_SAFE_INTEGER ? `,size=${Math.ceil(sizeBytes / 1024)}k` : '';
      return `${deviceOf(mount)} ${path} ${type} ${isReadOnly ? 'ro' : 'rw'},relatime${size} 0 0\n`;
    })
    .join('');
}

/** Returns whether a path is in /proc or /sys. Programs read those for their metrics, and go on if a file is missing. */
export function isKernelFile(path: string): boolean {
  return /^\/(proc|sys)\//.test(path) && !oftenAbsent.test(path);
}

/** Most real nodes lack these too. Every tool of coreutils looks for the first, and Node.js for the others. */
const oftenAbsent =
  /^\/(sys\/fs\/selinux$|proc\/version_signature$|sys\/devices\/system\/cpu\/cpu\d+\/(tsc_freq|cpufreq))/;

/** Returns the directory of a path. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}
