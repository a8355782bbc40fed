/** Memory that processes share, and how that of a mapped file keeps in step with the file. */

import type { ByteRange, PagedFile } from '../../protocol/files/file-content.ts';
import { changedPages, emptyFile, pageAt, pageBytes } from '../../protocol/files/pages.ts';
import type { KnownInode } from '../files/file-state.ts';
import type { FileTree } from '../files/file-tree.ts';

/** The real pages of shared memory. Each piece has a number. */
export interface SharedPages {
  /** Returns a new piece without any bytes. With `isCounted`, what is touched of it counts as the container's memory. */
  make(isCounted: boolean): number;
  resize(piece: number, size: number): void;
  /** Both have a character for each byte. */
  write(piece: number, at: number, bytes: string): void;
  read(piece: number, range: ByteRange): string;
  /** Returns the parts that may have anything but zeros. */
  touchedRanges(piece: number): ByteRange[];
  /** Turns a part into zeros. */
  erase(piece: number, range: ByteRange): void;
  free(piece: number): void;
}

export interface SharedMemory {
  readonly piece: number;
  /** How many mappings have it. A segment of System V has one more until it is removed. */
  references: number;
  /** The file that it shows, and the content that was last copied from or to that. */
  readonly inode: KnownInode | undefined;
  shown: PagedFile;
  /** Whether a mapping has allowed writing to it. */
  isWritten: boolean;
}

/** A large file is compared in parts of this size. */
const partBytes = 256 * pageBytes;

export function makeSharedMemory(pages: SharedPages, isCounted: boolean, inode?: KnownInode): SharedMemory {
  return { piece: pages.make(isCounted), references: 0, inode, shown: emptyFile, isWritten: false };
}

/** Copies what has changed in a file to its memory. */
export function showFile(pages: SharedPages, shared: SharedMemory, content: PagedFile): void {
  const { piece, shown } = shared;
  if (content === shown) return;
  if (content.size !== shown.size) pages.resize(piece, content.size);
  for (const page of changedPages(shown, content)) {
    const at = page * pageBytes;
    if (at < content.size)
      pages.write(piece, at, pageAt(content, page).padEnd(Math.min(pageBytes, content.size - at), '\0'));
  }
  shared.shown = content;
}

/** Writes to a file what programs have changed in its memory, which then shows the whole file. @throws CallFailure if the disk is full */
export function collectWrites(pages: SharedPages, tree: FileTree, shared: SharedMemory): void {
  const { piece, inode, shown } = shared;
  if (inode === undefined) return;
  for (const range of shared.isWritten ? pages.touchedRanges(piece) : [])
    for (let start = range.start; start < range.end; start += partBytes) {
      const part = pages.read(piece, { start, end: Math.min(start + partBytes, range.end) });
      for (let at = 0; at < part.length; at += pageBytes) {
        const size = Math.min(pageBytes, part.length - at);
        if (part.startsWith(pageAt(shown, (start + at) / pageBytes).padEnd(size, '\0'), at)) continue;
        // A slice of the part would keep all of that alive.
        const bytes = pages.read(piece, { start: start + at, end: start + at + size });
        tree.edit(inode, { do: 'write', at: start + at, bytes });
      }
    }
  showFile(pages, shared, inode.content);
}
