/** What is at a path of a container: its type, mode and owner, as they were written or as its mount or image has them. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { attributesKey } from '../../protocol/files/changes.ts';
import { type FileContent, sizeOfContent } from '../../protocol/files/file-content.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { folderPath } from '../../protocol/messages/volume-files.ts';
import { toRfc3339 } from '../../protocol/time.ts';
import type { MountedImage } from './image-files.ts';
import { itemAt, joinPath, type MountPoint, mountAt, mountPointsOf, pathBelow, pathsInContainer } from './mounts.ts';

/** Why Linux refuses something with a file. */
export type FileError =
  | 'Permission denied'
  | 'Operation not permitted'
  | 'Read-only file system'
  | 'No such file or directory'
  | 'File exists'
  | 'Is a directory'
  | 'Not a directory'
  | 'Directory not empty'
  | 'Device or resource busy'
  | 'No space left on device'
  | 'Invalid argument'
  | 'File name too long'
  | 'Too many levels of symbolic links';

/** The stored files of a container, without links or permissions. */
export interface FileStore {
  readonly config: ContainerConfig;
  readonly image: ContainerProgram;
  /** With this, nothing about the image is assumed. */
  readonly realImage?: MountedImage;
  /** When the container started, and the time now, in ms since the epoch. */
  readonly startedAt: number;
  now(): number;
  /** Returns the content of a file, or its attributes for an `attributesKey`. */
  read(key: string): FileContent | undefined;
  /** Returns what is at a path that nothing is stored for, such as that of a process; undefined for all others. */
  madeUp?(path: string): Inode | typeof removed | undefined;
  /** Returns the token for which a file stands, if it is one. */
  readToken?(key: string): string | undefined;
  /** Stores or removes both. Returns false if only the size of the content is kept. */
  write(path: string, content: FileContent | undefined, attributes: string | undefined): boolean;
  /** Returns the keys that `read` knows, or at least one for each name in a directory. The kernel's files are among them only for a directory that has some. */
  keys(directory?: string): readonly string[];
  /** Returns whether the image, the kubelet or a volume has put a file below a path. */
  hasBelow(path: string): boolean;
  /** Returns a number that changes when the kubelet updates a file below a path. */
  versionOf(path: string): number;
  /** Whether nobody else changes the files for as long as this store is used. */
  readonly isExclusive?: boolean;
  /** Returns whether a fault has left no free block in the volume of a path. */
  isFull?(path: string): boolean;
}

/** What is at a path. */
export interface FileStatus {
  readonly type: 'file' | 'directory' | 'device';
  /** With the setuid, setgid and sticky bits: `0o1777`. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** When it was last written, in ms since the Unix epoch. */
  readonly modifiedMs: number;
}

/** A file, directory, link, device, or the name of a pipe or a Unix socket. */
export interface Inode extends Omit<FileStatus, 'type'> {
  readonly type: FileStatus['type'] | 'link' | 'socket' | 'pipe';
  /** Where a link leads. */
  readonly target?: string;
  /** The name of the container that has made a pipe or a socket. */
  readonly maker?: string;
  /** The access time that a program has set. Reads do not change it, and by default it is `modifiedMs`. */
  readonly accessedMs?: number;
  /** What the names of a file with hard links have in common: their number, a colon, and an ID. */
  readonly linkage?: string | undefined;
  /** Its real mode and owner are not known, so they deny nothing. */
  readonly isAssumed?: boolean;
  /** The key of its content, where that is not its path. */
  readonly key?: string;
  /** The real file that has its content, as long as it is the image's. */
  readonly source?: string | undefined;
}

export const setgidBit = 0o2000;
export const stickyBit = 0o1000;
/** The attributes of a directory of the image that has been removed. */
export const removed = '-';

/** Returns the attributes of an inode as they are stored. */
export function formatAttributes(inode: Inode): string {
  const { type, mode, uid, gid, modifiedMs, isAssumed, accessedMs, linkage, target = inode.maker ?? '' } = inode;
  const rare = (accessedMs ?? linkage) === undefined ? '' : `,${accessedMs ?? ''},${linkage ?? ''}`;
  return `${type} ${mode} ${uid} ${gid} ${modifiedMs} ${isAssumed ? 1 : 0}${rare} ${target}`;
}

function parseAttributes(text: string, size: number): Inode {
  const fields = text.split(' ');
  const type = fields[0] as Inode['type'];
  const number = (i: number) => Number(fields[i] ?? 0);
  let inode: Inode = {
    type,
    mode: number(1),
    uid: number(2),
    gid: number(3),
    modifiedMs: number(4),
    isAssumed: fields[5]?.[0] === '1',
    size,
  };
  if (fields[5]?.[1] === ',') {
    const [, accessed, linkage] = fields[5].split(',');
    inode = { ...inode, ...(accessed && { accessedMs: Number(accessed) }), ...(linkage && { linkage }) };
  }
  if (type === 'socket' || type === 'pipe') return { ...inode, size: 0, maker: fields[6] ?? '' };
  if (type !== 'link') return inode;
  const target = fields.slice(6).join(' ');
  return { ...inode, target, size: encodeBytes(target).length };
}

/** Returns a type and a mode as `ls` shows them. */
export function formatMode({ type, mode }: Pick<Inode, 'type' | 'mode'>): string {
  const letters = [...'rwxrwxrwx'].map((letter, i) => {
    const isSet = mode & (0o400 >> i);
    if (letter !== 'x' || !(mode & (0o4000 >> (i / 3)))) return isSet ? letter : '-';
    return (i === 8 ? 'Tt' : 'Ss').charAt(isSet ? 1 : 0);
  });
  return { file: '-', directory: 'd', link: 'l', device: 'c', socket: 's', pipe: 'p' }[type] + letters.join('');
}

const directoryBytes = 4096;
/** The directories that every image has, and their modes. */
export const imageDirectories: ReadonlyMap<string, number> = new Map([
  ...'/ /bin /dev /etc /home /lib /proc /sys /usr /usr/bin /var'.split(' ').map((path) => [path, 0o755] as const),
  ...'/tmp /var/tmp /dev/shm'.split(' ').map((path) => [path, 0o1777] as const),
  ['/root', 0o700],
]);
const deviceNames = 'null zero full random urandom tty ptmx stdin stdout stderr'.split(' ');
const device = new RegExp(`^/dev/(${deviceNames.join('|')})$`);
/** The files of the kubelet and the runtime. */
const systemFile = /^\/etc\/(hosts|hostname|resolv\.conf)$/;

function rootOwned(store: FileStore, type: Inode['type'], mode: number, isAssumed = false, size = 0): Inode {
  const modifiedMs = Math.floor(store.startedAt);
  return { type, mode, uid: 0, gid: 0, size: type === 'directory' ? directoryBytes : size, modifiedMs, isAssumed };
}

/** Returns what is at a path in which no directory is a link. */
export function inodeAt(store: FileStore, path: string): Inode | undefined {
  const madeUp = store.madeUp?.(path);
  if (madeUp !== undefined) return madeUp === removed ? undefined : madeUp;
  const mount = mountAt(store.config, path);
  const isKubelets = mount.kind === 'config' || mount.kind === 'secret';
  const inode = isKubelets ? kubeletInode(store, mount, path) : storedInode(store, mount, path);
  const { fsGroup } = mount;
  if (inode === undefined || fsGroup === undefined || inode.type === 'link') return inode;
  // What was made after the mount has the group already, or was given another on purpose.
  const isNew = inode.gid === fsGroup || (!isKubelets && inode.modifiedMs > store.startedAt);
  const bits = (isKubelets ? 0o440 : 0o660) | (inode.type === 'directory' ? 0o110 | setgidBit : 0);
  return isNew ? inode : { ...inode, gid: fsGroup, mode: inode.mode | bits };
}

function storedInode(store: FileStore, mount: MountPoint, path: string): Inode | undefined {
  const content = store.read(path) ?? (path === mount.path ? mount.file : undefined);
  const attributes = store.read(attributesKey(path)) as string | undefined;
  if (attributes === removed) return undefined;
  const size = content === undefined ? directoryBytes : sizeOfContent(content);
  if (attributes !== undefined && attributes.startsWith('file') === (content !== undefined))
    return parseAttributes(attributes, size);
  const isOfImage = mount.volume === undefined && store.image.user !== undefined;
  if (content !== undefined) {
    const isLog = mount.volume === undefined && mount.file !== undefined;
    const isKnown = systemFile.test(path) || (isOfImage && /^\/etc\/(passwd|group)$/.test(path));
    return rootOwned(store, 'file', isLog ? 0o666 : 0o644, !isKnown, size);
  }
  if (store.realImage !== undefined && mount.path === '/') return imageInode(store, store.realImage, path);
  if (path === '/dev/pts') return rootOwned(store, 'directory', 0o755);
  if (device.test(path)) return rootOwned(store, 'device', 0o666);
  if (mount.volume !== undefined) {
    const { volume, subPath, kind, type } = mount;
    // The kubelet makes the directory of a subPath with the mode of its volume.
    const inVolume = joinPath(subPath, pathBelow(mount.path, path));
    if (mount.hasLostFound && inVolume === 'lost+found') return rootOwned(store, 'directory', 0o700);
    const isMade = mountPointsOf(store.config).some(
      (one) => one.volume === volume && pathBelow(inVolume, one.subPath ?? '') !== undefined,
    );
    const isTemporary = type === 'tmpfs' || folderPath(volume) === '/tmp';
    const mode = isTemporary ? 0o1777 : kind === undefined ? 0o777 : 0o755;
    if (isMade) return rootOwned(store, 'directory', mode, kind === 'shared');
  } else if (imageDirectories.has(path)) {
    const isKnown = (isOfImage && path !== '/home') || mount.path !== '/';
    return rootOwned(store, 'directory', imageDirectories.get(path) ?? 0, !isKnown);
  }
  // The runtime makes the working directory.
  const isWorking = pathBelow(path, store.config.workingDir ?? '') !== undefined;
  const isDirectory = isWorking || store.hasBelow(path) || isAboveMount(store, path);
  return isDirectory ? rootOwned(store, 'directory', 0o755, true) : undefined;
}

/** The runtime makes the directories that mounts and the working directory need. */
function imageInode(store: FileStore, image: MountedImage, path: string): Inode | undefined {
  const entry = image.entryAt(path);
  if (entry !== undefined) return entry;
  const isMade =
    pathBelow(path, store.config.workingDir ?? '') !== undefined ||
    isAboveMount(store, path) ||
    image.movedMounts.keys().some((place) => pathBelow(path, place) !== undefined);
  return isMade ? rootOwned(store, 'directory', 0o755) : undefined;
}

function isAboveMount({ config }: FileStore, path: string): boolean {
  return mountPointsOf(config).some((mount) => pathBelow(path, mount.path) !== undefined);
}

/** Returns the name of the directory that has the current files of a ConfigMap or Secret. `..data` leads there. */
function dataDirectory(store: FileStore, { path }: MountPoint): string {
  const time = toRfc3339(store.startedAt).slice(0, 19).replace(/\D/g, '_');
  return `..${time}.${1_000_000_000 + store.versionOf(path)}`;
}

/** Returns an inode of a volume that the kubelet writes. Each name at its top is a link into `..data` (`AtomicWriter`). */
function kubeletInode(store: FileStore, mount: MountPoint, path: string): Inode | undefined {
  let rest = pathBelow(mount.path, path) ?? '';
  if (mount.subPath === undefined && rest !== '') {
    const [name = ''] = rest.split('/', 1);
    const data = dataDirectory(store, mount);
    const link = (target: string) => ({ ...rootOwned(store, 'link', 0o777, false, target.length), target });
    if (rest === '..data') return link(data);
    if (rest === data || isAboveMount(store, path)) return rootOwned(store, 'directory', 0o755);
    if (name !== data)
      return rest === name && (store.hasBelow(path) || store.read(path) !== undefined)
        ? link(`..data/${name}`)
        : undefined;
    rest = rest.slice(name.length + 1);
  }
  const key = joinPath(mount.path, rest);
  const content = store.read(key);
  if (content === undefined) {
    if (rest === '') return rootOwned(store, 'directory', mount.kind === 'secret' ? 0o1777 : 0o777);
    return store.hasBelow(key) ? rootOwned(store, 'directory', 0o755) : undefined;
  }
  const { mode, uid = 0 } = itemAt(mount, key);
  return { ...rootOwned(store, 'file', mode, false, sizeOfContent(content)), uid, key };
}

/** Returns the names in a directory whose path has no link, sorted. */
export function namesAt(store: FileStore, keys: readonly string[], directory: string): string[] {
  const { config } = store;
  const mount = mountAt(config, directory);
  const hasLinks = (mount.kind === 'config' || mount.kind === 'secret') && mount.subPath === undefined;
  const data = hasLinks ? dataDirectory(store, mount) : undefined;
  const from = data === undefined ? directory : directory.replace(`/${data}`, '');
  const names = new Set(data !== undefined && directory === mount.path ? [data, '..data'] : []);
  if (mount.hasLostFound) names.add('lost+found');
  if (directory === '/dev' && store.realImage !== undefined)
    for (const name of [...deviceNames, 'pts']) names.add(name);
  const made = mountPointsOf(config).flatMap(({ path, volume, subPath = '' }) =>
    volume === undefined ? path : pathsInContainer(config, volume, subPath),
  );
  const { realImage } = store;
  for (const name of realImage?.namesAt(directory) ?? []) names.add(name);
  const others = [...(realImage?.movedMounts.keys() ?? []), ...(realImage ? [config.workingDir ?? ''] : [])];
  for (const paths of [keys, made, others, imageDirectories.keys()])
    for (const path of paths) names.add(pathBelow(from, path)?.split('/', 1)[0] ?? '');
  return [...names].filter((name) => !/^\0?$/.test(name) && inodeAt(store, joinPath(directory, name))).sort();
}
