/** Pipes. As on Linux, one holds 16 pages, and a small write joins the last of them only if it fits there whole. */

import { joinBytes } from '../protocol/byte-text.ts';
import { pageBytes } from '../protocol/files/pages.ts';
import { fail } from './calls/errors.ts';
import { announce, anyEvent, type Description, newDescription, pollEvents, type SetAccess } from './calls/readiness.ts';
import type { WaitState } from './calls/waits.ts';
import type { KnownInode } from './files/file-state.ts';
import { openFlags, readOnly, writeOnly } from './files/open-flags.ts';

const usualPages = 16;
export const usualPipeBytes = usualPages * pageBytes;
/** fs.pipe-max-size */
const pipeBytesMax = 1024 * 1024;

interface PipePage {
  unread: Uint8Array;
  /** How many bytes were written to it. */
  usedBytes: number;
}

export interface Pipe {
  readonly number: number;
  readonly pages: PipePage[];
  pagesMax: number;
  access?: SetAccess;
  /** Its open ends. One that is open for both is in both. */
  readonly readers: Set<PipeEnd>;
  readonly writers: Set<PipeEnd>;
  /** How many of each it has had. */
  readerCount: number;
  writerCount: number;
}

export interface PipeEnd extends Description {
  readonly kind: 'pipe';
  readonly pipe: Pipe;
  /** Its inode in the file system, if it has a name. */
  readonly inode: KnownInode | undefined;
  /** If no other end was open when this one was opened: how many of those the pipe had had by then. */
  readonly partnersBefore: number | undefined;
}

function newPipe(number: number): Pipe {
  return {
    number,
    pages: [],
    pagesMax: usualPages,
    readers: new Set(),
    writers: new Set(),
    readerCount: 0,
    writerCount: 0,
  };
}

/** Returns the two ends of a new pipe, whose inode has a number. */
export function makePipe(number: number, flags: number): [reader: PipeEnd, writer: PipeEnd] {
  const pipe = newPipe(number);
  return [addEnd(pipe, flags | readOnly, undefined), addEnd(pipe, flags | writeOnly, undefined)];
}

function addEnd(pipe: Pipe, flags: number, inode: KnownInode | undefined): PipeEnd {
  const access = flags & openFlags.access;
  const [partners, count] = access === readOnly ? [pipe.writers, pipe.writerCount] : [pipe.readers, pipe.readerCount];
  const isAlone = inode !== undefined && access <= writeOnly && partners.size === 0;
  const end: PipeEnd = {
    kind: 'pipe',
    ...newDescription(flags),
    pipe,
    inode,
    partnersBefore: isAlone ? count : undefined,
  };
  if (access !== writeOnly) {
    pipe.readers.add(end);
    pipe.readerCount++;
  }
  if (access !== readOnly) {
    pipe.writers.add(end);
    pipe.writerCount++;
  }
  return end;
}

/** Opens a pipe once more, as its link in `/proc` does. That never waits. */
export function reopenPipe({ pipe, inode }: PipeEnd, flags: number): PipeEnd {
  return addEnd(pipe, (flags & (openFlags.access | openFlags.nonBlocking | openFlags.append)) | openFlags.large, inode);
}

/** Opens a named pipe. Unless the new end does not block, its opener has to wait until it `hasMetPartner`. */
export function openNamedPipe(waits: WaitState, pipes: Map<number, Pipe>, inode: KnownInode, flags: number): PipeEnd {
  const pipe = pipes.getOrInsertComputed(inode.number, newPipe);
  if ((flags & openFlags.access) === writeOnly && flags & openFlags.nonBlocking && pipe.readers.size === 0)
    fail('No such device or address');
  const end = addEnd(pipe, flags, inode);
  for (const other of [...pipe.readers, ...pipe.writers]) announce(waits, other, 0);
  return end;
}

/** Returns whether the other end has been open at some time since this one was opened. */
export function hasMetPartner(end: PipeEnd): boolean {
  const { readers, readerCount, writerCount } = end.pipe;
  return end.partnersBefore !== (readers.has(end) ? writerCount : readerCount);
}

export function pipeReadiness(end: PipeEnd): number {
  const { pages, pagesMax, readers, writers } = end.pipe;
  let events = 0;
  if (readers.has(end))
    events |=
      (pages.length > 0 ? pollEvents.in : 0) | (writers.size === 0 && hasMetPartner(end) ? pollEvents.hangUp : 0);
  if (writers.has(end))
    events |= (pages.length < pagesMax ? pollEvents.out : 0) | (readers.size === 0 ? pollEvents.error : 0);
  return events;
}

/** Gives a pipe room for at least so many bytes, and returns for how many. */
export function resizePipe(waits: WaitState, { pipe }: PipeEnd, bytes: number): number {
  if (bytes > 2 ** 31) fail('Invalid argument');
  if (bytes > pipeBytesMax) fail('Operation not permitted');
  const pagesMax = 2 ** Math.ceil(Math.log2(Math.max(1, bytes / pageBytes)));
  if (pagesMax < pipe.pages.length) fail('Device or resource busy');
  pipe.pagesMax = pagesMax;
  for (const writer of pipe.writers) announce(waits, writer, pollEvents.out);
  return pagesMax * pageBytes;
}

export function unreadInPipe({ pipe }: PipeEnd): number {
  return pipe.pages.reduce((sum, { unread }) => sum + unread.length, 0);
}

/** Returns the number of bytes that it has read, or undefined if the reader has to wait. */
export function readPipe(waits: WaitState, end: PipeEnd, into: Uint8Array, peeks = false): number | undefined {
  const { pagesMax, readers, writers } = end.pipe;
  const pages = peeks ? end.pipe.pages.map((page) => ({ ...page })) : end.pipe.pages;
  if (!readers.has(end)) fail('Bad file descriptor');
  if (pages.length === 0 && into.length > 0) return writers.size === 0 ? 0 : undefined;
  const wasFull = !peeks && pages.length === pagesMax;
  let count = 0;
  for (let page = pages[0]; page !== undefined && count < into.length; page = pages[0]) {
    const part = page.unread.subarray(0, into.length - count);
    into.set(part, count);
    count += part.length;
    page.unread = page.unread.subarray(part.length);
    if (page.unread.length === 0) pages.shift();
  }
  if (wasFull && pages.length < pagesMax) for (const writer of writers) announce(waits, writer, pollEvents.out);
  return count;
}

/** Returns the number of bytes that have fitted, or undefined if the writer has to wait. */
export function writePipe(waits: WaitState, end: PipeEnd, bytes: Uint8Array): number | undefined {
  const { pages, pagesMax, readers, writers } = end.pipe;
  if (!writers.has(end)) fail('Bad file descriptor');
  if (bytes.length === 0) return 0;
  if (readers.size === 0) fail('Broken pipe');
  const last = pages.at(-1);
  const oddBytes = bytes.length % pageBytes;
  let count = 0;
  if (last !== undefined && last.usedBytes + oddBytes <= pageBytes) {
    last.unread = joinBytes([last.unread, bytes.subarray(0, oddBytes)]);
    last.usedBytes += oddBytes;
    count = oddBytes;
  }
  while (count < bytes.length && pages.length < pagesMax) {
    const unread = new Uint8Array(bytes.subarray(count, count + pageBytes));
    pages.push({ unread, usedBytes: unread.length });
    count += unread.length;
  }
  for (const reader of readers) announce(waits, reader, pollEvents.in);
  return count === 0 ? undefined : count;
}

/** What nobody has read ends with the last end. */
export function closePipe(waits: WaitState, end: PipeEnd): void {
  const { pipe } = end;
  const { readers, writers } = pipe;
  readers.delete(end);
  writers.delete(end);
  if (readers.size > 0 && writers.size > 0) return;
  for (const other of [...readers, ...writers]) announce(waits, other, anyEvent);
  if (readers.size + writers.size > 0) return;
  pipe.pages.length = 0;
  pipe.pagesMax = usualPages;
}
