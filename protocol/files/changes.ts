/** What system calls change in the files of a volume. */

import { ownField, setField } from '../copy-object.ts';
import type { ByteRange, FileContent, PagedFile } from './file-content.ts';
import { pagesOf, withBlocks, withHole, withSize, withWrite } from './pages.ts';

/** The files of a volume by their paths, and their attributes by `attributesKey`. */
export type FileTable = Record<string, FileContent>;

/** One change. `attributes` are the type, mode, owner and time that the path has afterwards. */
export type FileChange = {
  readonly path: string;
  readonly attributes?: string | undefined;
  /** The other names of a file that has hard links. Each has the same content and attributes. */
  readonly otherPaths?: readonly string[];
} & (
  | /** Makes or replaces something whole. With neither content nor attributes, it removes it. */ {
      readonly do: 'put';
      readonly content?: FileContent | undefined;
    }
  /** `exchange` swaps two names, and `link` gives a file one more. */
  | { readonly do: 'rename' | 'exchange' | 'link'; readonly to: string }
  | ContentEdit
  /** With a range it saves only the pages there, as `O_SYNC` and `msync` do. */
  | { readonly do: 'sync'; readonly range?: ByteRange }
  /** After `flush`, the file's data reaches the disk before any later change of a name. Nobody waits for that. */
  | { readonly do: 'attributes' | 'flush' | 'syncAll' }
);

/** A change of a file's content. */
export type ContentEdit =
  | { readonly do: 'write'; readonly at: number; readonly bytes: string }
  | { readonly do: 'resize'; readonly size: number }
  | { readonly do: 'allocate' | 'punch'; readonly range: ByteRange };

/** Returns a file after an edit. */
export function withEdit(file: PagedFile, edit: ContentEdit): PagedFile {
  if (edit.do === 'write') return withWrite(file, edit.at, edit.bytes);
  if (edit.do === 'resize') return withSize(file, edit.size);
  return edit.do === 'punch' ? withHole(file, edit.range) : withBlocks(file, edit.range);
}

/** Returns the key under which the attributes of a path are kept among the files. No file can have that name. */
export function attributesKey(path: string): string {
  return path === '' || path === '/' ? `${path}\0` : `${path}/\0`;
}

/** Returns whether the program waits until a change has reached the disk. */
export function isSync(change: FileChange): boolean {
  return change.do === 'sync' || change.do === 'syncAll';
}

const calls = {
  write: 'write',
  rename: 'rename',
  exchange: 'rename',
  link: 'create',
  punch: 'fallocate',
  resize: 'truncate',
  allocate: 'fallocate',
  attributes: 'setattr',
  sync: 'fsync',
  syncAll: 'syncfs',
  flush: undefined,
} as const;

/** Returns the call that a change stands for. `afterFileCalls` counts the changes that have one: all but `flush`. */
export function fileCallOf(change: FileChange): string | undefined {
  if (change.do !== 'put') return calls[change.do];
  return (change.content ?? change.attributes) === undefined ? 'remove' : 'create';
}

/** Returns the paths that a rename moves, each with its new one. */
function movedPaths(paths: readonly string[], from: string, to: string): [string, string][] {
  const below = `${from}/`;
  const moved = paths.filter((path) => path === from || path.startsWith(below));
  return moved.map((path) => [path, to + path.slice(from.length)]);
}

/** Returns the paths that a rename or an exchange moves, each with its new one. */
export function movesOf(paths: readonly string[], change: FileChange): [string, string][] {
  if (change.do !== 'rename' && change.do !== 'exchange') return [];
  const back = change.do === 'exchange' ? movedPaths(paths, change.to, change.path) : [];
  return [...movedPaths(paths, change.path, change.to), ...back];
}

/** Gives entries of a table their new keys, all at once. */
export function moveEntries<Value>(table: Map<string, Value>, moves: readonly [string, string][]): void {
  const moved = moves.map(([from, to]) => [to, table.get(from) as Value] as const);
  for (const [from] of moves) table.delete(from);
  for (const [to, value] of moved) table.set(to, value);
}

/** Returns all names of the file that a change is about. */
export function namesOf({ path, otherPaths = [] }: FileChange): string[] {
  return [path, ...otherPaths];
}

/** Applies a change. One of a file that somebody else has removed does nothing. */
export function applyChange(files: FileTable, change: FileChange): void {
  const { path, attributes } = change;
  const set = (key: string, value?: FileContent) =>
    value === undefined ? delete files[key] : setField(files, key, value);
  let content = ownField(files, path);
  if (change.do === 'rename' || change.do === 'exchange') {
    // Only a directory has more below it.
    const isFile = change.do === 'rename' && content !== undefined;
    const keys = isFile ? [path, attributesKey(path)].filter((key) => Object.hasOwn(files, key)) : Object.keys(files);
    const moved = movesOf(keys, change).map(([from, to]) => ({ from, to, value: files[from] }));
    if (moved.length > 0) applyChange(files, { do: 'put', path: change.to });
    for (const { from } of moved) set(from);
    for (const { to, value } of moved) set(to, value);
    return;
  }
  if (change.do === 'put') content = change.content;
  else if (change.do === 'write' || change.do === 'resize' || change.do === 'allocate' || change.do === 'punch') {
    if (content === undefined) return;
    content = withEdit(pagesOf(content), change);
  } else if (change.do !== 'attributes' && change.do !== 'link') return;
  for (const name of change.do === 'link' ? [...namesOf(change), change.to] : namesOf(change)) {
    set(name, content);
    set(attributesKey(name), attributes);
  }
}
