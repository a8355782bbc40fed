/**
 * Files with several names. Each name is stored by itself, with the same content and the same `linkage`, so whoever reads a
 * volume needs to know nothing of links. The kernel writes every change to all of them.
 */

import { attributesKey } from '../../protocol/files/changes.ts';
import type { FileHost } from './file-host.ts';
import type { FileState, KnownInode } from './file-state.ts';
import type { FileSystem } from './file-system.ts';
import { inodeAt } from './inodes.ts';
import type { MountPoint } from './mounts.ts';

/** What links need of the `FileTree`. */
interface LinkedTree {
  readonly host: FileHost;
  readonly state: FileState;
  readonly system: FileSystem;
  mountOf(path: string): MountPoint;
  linkedPaths(): Map<string, string[]>;
}

/** Returns all paths that lead to an inode. */
export function pathsOf({ path, otherPaths = [], isLinked }: KnownInode): string[] {
  return isLinked ? [path, ...otherPaths] : [];
}

/** Returns the fields of a change that say which file it is about. */
export function namingOf({ path, otherPaths }: KnownInode): { path: string; otherPaths?: readonly string[] } {
  return otherPaths === undefined ? { path } : { path, otherPaths };
}

/** Sets the paths that lead to an inode. */
export function setPaths(inode: KnownInode, [path, ...others]: readonly string[]): void {
  inode.isLinked = path !== undefined;
  inode.path = path ?? inode.path;
  inode.otherPaths = others.length === 0 ? undefined : others;
}

/** Gives an inode the `linkage` for the number of its names, and stores it under each. `from` has its content. */
export function storeLinkage(tree: LinkedTree, inode: KnownInode, from = inode.path): void {
  const paths = pathsOf(inode);
  const id = inode.linkage?.split(':')[1] ?? `${Math.floor(tree.host.random() * 2 ** 32)}.${inode.number}`;
  inode.linkage = paths.length > 1 ? `${paths.length}:${id}` : undefined;
  inode.status = { ...inode.status, linkage: inode.linkage };
  for (const path of paths) tree.system.copy(from, path, inode.status);
}

/** Finds the names of an inode that an earlier container, or another one, has linked. */
export function collectNames(tree: LinkedTree, inode: KnownInode): void {
  const { linkage } = inode.status;
  const { inodes } = tree.state;
  const mount = tree.mountOf(inode.path);
  const others = (tree.linkedPaths().get(linkage ?? '') ?? []).filter(
    (path) =>
      path !== inode.path && tree.mountOf(path) === mount && inodeAt(tree.system.store, path)?.linkage === linkage,
  );
  for (const path of inode.otherPaths ?? []) inodes.delete(path);
  for (const path of others) inodes.set(path, inode);
  setPaths(inode, [inode.path, ...others]);
  inode.linkage = linkage;
}

/** Returns the stored paths of all files with hard links, by their `linkage`. */
export function findLinkedPaths({ system: { store } }: LinkedTree): Map<string, string[]> {
  const suffix = attributesKey('a').slice(1);
  const keys = store.keys().filter((key) => key.endsWith(suffix) && (store.read(key) as string).includes(':'));
  const paths = keys.map((key) => key.slice(0, -suffix.length));
  const all = Map.groupBy(paths, (path) => inodeAt(store, path)?.linkage ?? '');
  all.delete('');
  return all;
}
