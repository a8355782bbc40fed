/** Files as sparse pages of bytes. A change makes a new file that shares all other pages with the old one. */

import { decodeBytes, encodeBytes } from '../byte-text.ts';
import { memoizeByObject } from '../memoize.ts';
import { type ByteRange, type FileContent, isSizeOnly, type PagedFile, sizeOfContent, zeros } from './file-content.ts';

export const pageBytes = 4096;
const pagesPerExtent = 64;
/** The most extents that a file keeps as `recent`. */
const recentMax = 16;
/** Of a larger file, a program that reads text gets only the size. */
const textBytesMax = 16 * 1024 * 1024;

export const emptyFile: PagedFile = { size: 0, storedBytes: 0, extents: {} };

/** Returns the stored start of a page. The rest of it is zeros. */
export function pageAt(file: PagedFile, page: number): string {
  return extentAt(file, Math.floor(page / pagesPerExtent))?.[page % pagesPerExtent] ?? '';
}

function extentAt({ extents, recent }: PagedFile, number: number): readonly string[] | undefined {
  return recent?.[number] ?? extents[number];
}

/** Cuts a write at the borders of pages. */
export function splitAtPages(at: number, bytes: string): { at: number; bytes: string }[] {
  const pieces = [];
  for (let from = 0, to = pageBytes - (at % pageBytes); from < bytes.length; from = to, to += pageBytes)
    pieces.push({ at: at + from, bytes: bytes.slice(from, to) });
  return pieces;
}

/** Returns a file after a write. `bytes` has a character for each byte. */
export function withWrite(file: PagedFile, start: number, all: string): PagedFile {
  const pages = splitAtPages(start, all).map(({ at, bytes }) => {
    const page = Math.floor(at / pageBytes);
    const offset = at % pageBytes;
    const old = pageAt(file, page);
    return [page, old.slice(0, offset).padEnd(offset, '\0') + bytes + old.slice(offset + bytes.length)] as const;
  });
  return withPages(file, Math.max(file.size, start + all.length), pages);
}

/** Returns a file that is cut off, or has a hole at its end. */
export function withSize(file: PagedFile, size: number): PagedFile {
  if (size === 0) return emptyFile;
  const cut = size < file.size ? changedPages(emptyFile, file).filter((page) => (page + 1) * pageBytes > size) : [];
  const pages = cut.map((page) => [page, pageAt(file, page).slice(0, Math.max(0, size - page * pageBytes))] as const);
  const resized = withPages(file, size, pages);
  if (file.allocated === undefined || size > file.size) return resized;
  const allocated = file.allocated.map(({ start, end }) => ({ start, end: Math.min(end, size) }));
  return { ...resized, allocated: allocated.filter(({ start, end }) => start < end) };
}

/** Returns a file that has blocks for a part, as after `fallocate`. */
export function withBlocks(file: PagedFile, added: ByteRange): PagedFile {
  const { allocated = [] } = file;
  const touching = [added, ...allocated.filter(({ start, end }) => start <= added.end && added.start <= end)];
  const start = Math.min(...touching.map((one) => one.start));
  const end = Math.max(...touching.map((one) => one.end));
  return { ...file, allocated: [...allocated.filter((one) => !touching.includes(one)), { start, end }] };
}

/** Returns a file in which a part reads as zeros, and has no blocks as far as it covers whole pages. */
export function withHole(file: PagedFile, hole: ByteRange): PagedFile {
  const pages: [number, string][] = [];
  for (let page = Math.floor(hole.start / pageBytes); page * pageBytes < Math.min(hole.end, file.size); page++) {
    const old = pageAt(file, page);
    const from = Math.max(0, hole.start - page * pageBytes);
    const rest = old.slice(hole.end - page * pageBytes);
    if (from < old.length)
      pages.push([page, old.slice(0, from).padEnd(rest ? old.length - rest.length : 0, '\0') + rest]);
  }
  const punched = withPages(file, file.size, pages);
  const allocated = file.allocated?.flatMap(({ start, end }) => [
    { start, end: Math.min(end, hole.start) },
    { start: Math.max(start, hole.end), end },
  ]);
  return allocated === undefined
    ? punched
    : { ...punched, allocated: allocated.filter(({ start, end }) => start < end) };
}

/** Returns where the next data or the next hole begins, or else the size of the file. */
export function nextPlaceOf(file: PagedFile, what: 'data' | 'hole', from: number): number {
  const first = Math.floor(from / pageBytes);
  let page = first;
  if (what === 'hole') while (pageAt(file, page) !== '') page++;
  else if (pageAt(file, page) === '')
    page = changedPages(emptyFile, file).find((one) => one > first) ?? Number.POSITIVE_INFINITY;
  return Math.min(file.size, Math.max(from, page * pageBytes));
}

/** Returns whether a range has a byte of a page. */
export function touchesPage({ start, end }: ByteRange, page: number): boolean {
  return start < (page + 1) * pageBytes && page * pageBytes < end;
}

/** Returns how many bytes at the start of a range can be written without a new block. */
export function bytesWithBlocks(file: PagedFile, { start, end }: ByteRange): number {
  for (let page = Math.floor(start / pageBytes); page * pageBytes < end; page++) {
    const hasBlock = pageAt(file, page) !== '' || file.allocated?.some((range) => touchesPage(range, page));
    if (!hasBlock) return Math.max(0, page * pageBytes - start);
  }
  return end - start;
}

function withPages(file: PagedFile, size: number, pages: readonly (readonly [number, string])[]): PagedFile {
  const changed: Record<number, string[]> = {};
  let { storedBytes } = file;
  for (const [page, bytes] of pages) {
    const number = Math.floor(page / pagesPerExtent);
    const extent = changed[number] ?? [...(extentAt(file, number) ?? [])];
    changed[number] = extent;
    while (extent.length < page % pagesPerExtent) extent.push('');
    extent[page % pagesPerExtent] = bytes;
    storedBytes += bytes.length - pageAt(file, page).length;
  }
  const recent = { ...file.recent, ...changed };
  const isKeptApart = size > recentMax * pagesPerExtent * pageBytes && Object.keys(recent).length <= recentMax;
  const next = isKeptApart
    ? { size, storedBytes, extents: file.extents, recent }
    : { size, storedBytes, extents: { ...file.extents, ...recent } };
  const { allocated } = file;
  return allocated === undefined ? next : { ...next, allocated };
}

/** Returns the numbers of the pages in which two files differ. */
export function changedPages(one: PagedFile, other: PagedFile): number[] {
  const pages: number[] = [];
  for (const number of Object.keys({ ...one.extents, ...one.recent, ...other.extents, ...other.recent }).map(Number)) {
    if (extentAt(one, number) === extentAt(other, number)) continue;
    for (let page = number * pagesPerExtent; page < (number + 1) * pagesPerExtent; page++)
      if (pageAt(one, page) !== pageAt(other, page)) pages.push(page);
  }
  return pages;
}

/** Returns where one of a file's stored bytes is. They are counted from 0, without holes. */
export function storedOffset(file: PagedFile, index: number): number {
  let left = index;
  for (const page of changedPages(emptyFile, file)) {
    const { length } = pageAt(file, page);
    if (left < length) return page * pageBytes + left;
    left -= length;
  }
  return file.size;
}

/** Any bytes, or a `Buffer` of Node, which copies text many times faster than a loop. */
type ReadTarget = Uint8Array & { write?(text: string, at: number, encoding: 'latin1'): number };

/** Fills a buffer from a place in a file, with zeros for holes and for what is beyond its end. */
export function readPages(file: PagedFile, start: number, into: ReadTarget): void {
  into.fill(0);
  for (let page = Math.floor(start / pageBytes); page * pageBytes < start + into.length; page++) {
    const shift = page * pageBytes - start;
    const bytes = pageAt(file, page).slice(Math.max(0, -shift), into.length - shift);
    const at = Math.max(0, shift);
    if (into.write) into.write(bytes, at, 'latin1');
    else for (let i = 0; i < bytes.length; i++) into[at + i] = bytes.charCodeAt(i);
  }
}

/** Returns any content as pages. */
export function pagesOf(content: FileContent): PagedFile {
  if (typeof content !== 'string') return content;
  if (isSizeOnly(content)) return withSize(emptyFile, sizeOfContent(content));
  if (!/\P{ASCII}/u.test(content)) return withWrite(emptyFile, 0, content);
  const bytes = encodeBytes(content);
  let all = '';
  for (let at = 0; at < bytes.length; at += pageBytes)
    all += String.fromCharCode(...bytes.subarray(at, at + pageBytes));
  return withWrite(emptyFile, 0, all);
}

const decodePages = memoizeByObject((file: PagedFile) => {
  if (file.size > textBytesMax) return zeros(file.size);
  const bytes = new Uint8Array(file.size);
  readPages(file, 0, bytes);
  return decodeBytes(bytes);
});

/** Returns any content as text. */
export function textOf(content: FileContent | undefined): string | undefined {
  return typeof content === 'object' ? decodePages(content) : content;
}
