/** Lays the layers of an image on top of each other, as the OCI image specification says in "Applying Changesets". */

import type { ImageEntry, ImageFiles } from '../../../kernel/files/image-files.ts';
import { contentOf, type Layer, type LayerEntry } from './layer-cache.ts';

interface TreeNode {
  entry: ImageEntry;
  readonly children: Map<string, TreeNode>;
}

const whiteoutPrefix = '.wh.';
const opaqueMark = '.wh..wh..opq';
/** As Linux's `MAXSYMLINKS`. */
const maxLinks = 40;

/** A directory that has no entry of its own. */
export const plainDirectory: ImageEntry = { type: 'directory', mode: 0o755, uid: 0, gid: 0, size: 4096, modifiedMs: 0 };

/** Returns the files of layers, of which the first is the lowest, and a folder that runc would make. @throws Error if one of their links is broken */
export function layeredFiles(layers: readonly Layer[], workingDir = '/'): ImageFiles {
  const root = nodeOf(plainDirectory);
  for (const layer of layers) {
    // A whiteout hides only what lower layers have, wherever it stands in its own.
    for (const entry of layer.entries) if (isWhiteout(entry)) applyWhiteout(root, entry);
    for (const [i, entry] of layer.entries.entries())
      if (!isWhiteout(entry)) addEntry(root, entry, contentOf(layer, i));
  }
  directoryAt(root, partsOf(workingDir));
  const entries = new Map<string, ImageEntry>();
  const names = new Map<string, string[]>();
  const open: [string, TreeNode][] = [['/', root]];
  for (const [path, { entry, children }] of open) {
    entries.set(path, entry);
    if (children.size > 0) names.set(path, [...children.keys()].sort());
    for (const [name, child] of children) open.push([path === '/' ? `/${name}` : `${path}/${name}`, child]);
  }
  return { entryAt: (path) => entries.get(path), namesAt: (directory) => names.get(directory) ?? [] };
}

function nodeOf(entry: ImageEntry): TreeNode {
  return { entry, children: new Map() };
}

/** Returns the names in the path of an entry. As in a container, the parent of the root is the root. */
function partsOf(path: string): string[] {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return parts;
}

function isWhiteout({ path }: LayerEntry): boolean {
  return path.includes(whiteoutPrefix) && partsOf(path).some((name) => name.startsWith(whiteoutPrefix));
}

function applyWhiteout(root: TreeNode, { path }: LayerEntry): void {
  const parts = partsOf(path);
  const name = parts.pop() ?? '';
  // Links are not followed: the layer may replace a link with a directory, and mark that as opaque.
  const directory = parts.reduce<TreeNode | undefined>((node, part) => node?.children.get(part), root);
  if (name === opaqueMark) directory?.children.clear();
  else directory?.children.delete(name.slice(whiteoutPrefix.length));
}

function addEntry(root: TreeNode, { path, type, ...fields }: LayerEntry, source: string): void {
  const parts = partsOf(path);
  const name = parts.pop();
  const { children } = directoryAt(root, parts);
  const present = name === undefined ? root : children.get(name);
  if (type === 'directory' && present?.entry.type === 'directory') present.entry = { ...fields, type };
  else if (name === undefined) throw new Error('its root is not a directory');
  else if (type === 'special') children.delete(name);
  else if (type === 'hard-link') children.set(name, nodeOf(linkedEntry(root, path, fields.target ?? '')));
  else children.set(name, nodeOf(type === 'file' ? { ...fields, type, source } : { ...fields, type }));
}

function linkedEntry(root: TreeNode, path: string, target: string): ImageEntry {
  const parts = partsOf(target);
  const name = parts.pop() ?? '';
  const entry = directoryAt(root, parts).children.get(name)?.entry;
  if (entry !== undefined && entry.type !== 'directory') return entry;
  throw new Error(`${path} is a hard link to ${target}, which is not a file of the image`);
}

/** Returns a directory, and creates what is missing on the way. Links are followed within the image. */
function directoryAt(root: TreeNode, parts: readonly string[]): TreeNode {
  const left = parts.toReversed();
  const way: TreeNode[] = [];
  let links = 0;
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    if (name === '..') way.pop();
    if (name === '..' || name === '.' || name === '') continue;
    const { children } = way.at(-1) ?? root;
    const node = children.getOrInsertComputed(name, () => nodeOf(plainDirectory));
    const { type, target = '' } = node.entry;
    if (type === 'directory') way.push(node);
    else if (type === 'file' || ++links > maxLinks) throw new Error(`${parts.join('/')} is not a directory`);
    else left.push(...target.split('/').reverse());
    if (target.startsWith('/')) way.length = 0;
  }
  return way.at(-1) ?? root;
}

/** Returns the entry that a path leads to, through its links. */
export function followPath(files: ImageFiles, path: string): ImageEntry | undefined {
  const left = path.split('/').reverse();
  let way: string[] = [];
  let links = 0;
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    const next = partsOf(`${way.join('/')}/${name}`);
    const entry = files.entryAt(`/${next.join('/')}`);
    if (entry === undefined || links > maxLinks) return undefined;
    if (entry.target === undefined) way = next;
    else {
      links += 1;
      left.push(...entry.target.split('/').reverse());
      if (entry.target.startsWith('/')) way = [];
    }
  }
  return files.entryAt(`/${way.join('/')}`);
}
