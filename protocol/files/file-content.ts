/** The content of a file: text, or pages of bytes. Of a large text only the size is kept, and it reads as zeros. */

/** A file that was written in parts. It never changes: `pages.ts` makes new ones. */
export interface PagedFile {
  readonly size: number;
  /** The size without holes. */
  readonly storedBytes: number;
  /** Runs of pages by their number. A page has a character for each byte, and may lack the zeros at its end. */
  readonly extents: Readonly<Record<number, readonly string[]>>;
  /** In a large file: the extents that have changed lately, which hide those above. So a write copies only a short table. */
  readonly recent?: Readonly<Record<number, readonly string[]>>;
  /** The parts that have got blocks from `fallocate`. They may lie beyond its end. */
  readonly allocated?: readonly ByteRange[];
}

/** The bytes of a file from `start` up to `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export type FileContent = string | PagedFile;

/** The most bytes that a program reads or writes at once, and that a pipe takes until its writer waits. As in Linux. */
export const pieceBytes = 65_536;
/** A piece of zeros. All readers share it. */
export const zeroPiece = '\0'.repeat(pieceBytes);
const sizeMark = '\0size=';

/** Returns the content of a file with only zeros. */
export function zeros(bytes: number): string {
  return bytes <= pieceBytes ? zeroPiece.slice(0, bytes) : `${sizeMark}${bytes}`;
}

/** Returns whether only the size of a file is kept. */
export function isSizeOnly(content: string): boolean {
  // Looking into a long text that was appended to would copy it.
  return content.length < 40 && content.startsWith(sizeMark);
}

/** Returns the size of a file's content. */
export function sizeOfContent(content: FileContent): number {
  if (typeof content !== 'string') return content.size;
  return isSizeOnly(content) ? Number(content.slice(sizeMark.length)) : content.length;
}

/** Returns how much of a file's content is kept. */
export function storedBytesOf(content: FileContent = ''): number {
  return typeof content === 'string' ? content.length : content.storedBytes;
}

/** Returns a file's content with more text at its end. Many zeros in a row are only counted. */
export function appendContent(content: string, text: string): string {
  const areZeros = text === zeroPiece && zeroPiece.startsWith(content);
  return areZeros || isSizeOnly(content) ? zeros(sizeOfContent(content) + text.length) : content + text;
}
