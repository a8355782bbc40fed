/** What system calls change in the files of a volume. */

import { ownField, setField } from '../copy-object.ts';
import type { ByteRange, FileContent, PagedFile } from './file-content.ts';
import { pagesOf, withBlocks, withSize, withWrite } from './pages.ts';

/** The files of a volume by their paths, and their attributes by `attributesKey`. */
export type FileTable = Record<string, FileContent>;

/** One change. `attributes` are the type, mode, owner and time that the path has afterwards. */
export type FileChange = { readonly path: string; readonly attributes?: string | undefined } & (
  | /** Makes or replaces something whole. With neither content nor attributes, it removes it. */ {
      readonly do: 'put';
      readonly content?: string | undefined;
    }
  | { readonly do: 'rename'; readonly to: string }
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
  | { readonly do: 'allocate'; readonly range: ByteRange };

/** Returns a file after an edit. */
export function withEdit(file: PagedFile, edit: ContentEdit): PagedFile {
  if (edit.do === 'write') return withWrite(file, edit.at, edit.bytes);
  return edit.do === 'resize' ? withSize(file, edit.size) : withBlocks(file, edit.range);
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
export function movedPaths(paths: Iterable<string>, from: string, to: string): [string, string][] {
  const moved = [...paths].filter((path) => path === from || path.startsWith(`${from}/`));
  return moved.map((path) => [path, to + path.slice(from.length)]);
}

/** Applies a change. One of a file that somebody else has removed does nothing. */
export function applyChange(files: FileTable, change: FileChange): void {
  const { path, attributes } = change;
  const set = (key: string, value?: FileContent) =>
    value === undefined ? delete files[key] : setField(files, key, value);
  if (change.do === 'rename') {
    const moved = movedPaths(Object.keys(files), path, change.to);
    if (moved.length > 0) applyChange(files, { do: 'put', path: change.to });
    for (const [from, to] of moved) {
      set(to, files[from]);
      set(from);
    }
    return;
  }
  const content = ownField(files, path);
  if (change.do === 'put') set(path, change.content);
  else if (change.do === 'write' || change.do === 'resize' || change.do === 'allocate') {
    if (content === undefined) return;
    set(path, withEdit(pagesOf(content), change));
  } else if (change.do !== 'attributes') return;
  set(attributesKey(path), attributes);
}
