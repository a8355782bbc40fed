/** Pipes. As on Linux, one holds 16 pages, and a small write joins the last of them only if it fits there whole. */

import { joinBytes } from '../protocol/byte-text.ts';
import { pageBytes } from '../protocol/files/pages.ts';
import { fail } from './calls/errors.ts';
import { announce, anyEvent, type Description, newDescription, pollEvents } from './calls/readiness.ts';
import type { WaitState } from './calls/waits.ts';
import { readOnly, writeOnly } from './files/open-flags.ts';

const pagesMax = 16;
export const pipeBytesMax = pagesMax * pageBytes;

interface PipePage {
  unread: Uint8Array;
  /** How many bytes were written to it. */
  usedBytes: number;
}

interface Pipe {
  readonly number: number;
  readonly pages: PipePage[];
  /** Each is undefined once it is closed. */
  reader: PipeEnd | undefined;
  writer: PipeEnd | undefined;
}

export interface PipeEnd extends Description {
  readonly kind: 'pipe';
  readonly pipe: Pipe;
}

/** Returns the two ends of a new pipe, whose inode has a number. */
export function makePipe(number: number, flags: number): [reader: PipeEnd, writer: PipeEnd] {
  const pipe: Pipe = { number, pages: [], reader: undefined, writer: undefined };
  pipe.reader = { kind: 'pipe', ...newDescription(flags | readOnly), pipe };
  pipe.writer = { kind: 'pipe', ...newDescription(flags | writeOnly), pipe };
  return [pipe.reader, pipe.writer];
}

export function pipeReadiness(end: PipeEnd): number {
  const { pages, reader, writer } = end.pipe;
  if (end === reader) return (pages.length > 0 ? pollEvents.in : 0) | (writer ? 0 : pollEvents.hangUp);
  return (pages.length < pagesMax ? pollEvents.out : 0) | (reader ? 0 : pollEvents.error);
}

export function unreadInPipe({ pipe }: PipeEnd): number {
  return pipe.pages.reduce((sum, { unread }) => sum + unread.length, 0);
}

/** Returns the number of bytes that it has read, or undefined if the reader has to wait. */
export function readPipe(waits: WaitState, end: PipeEnd, into: Uint8Array): number | undefined {
  const { pages, reader, writer } = end.pipe;
  if (end !== reader) fail('Bad file descriptor');
  if (pages.length === 0 && into.length > 0) return writer === undefined ? 0 : undefined;
  const wasFull = pages.length === pagesMax;
  let count = 0;
  for (let page = pages[0]; page !== undefined && count < into.length; page = pages[0]) {
    const part = page.unread.subarray(0, into.length - count);
    into.set(part, count);
    count += part.length;
    page.unread = page.unread.subarray(part.length);
    if (page.unread.length === 0) pages.shift();
  }
  if (wasFull && pages.length < pagesMax && writer !== undefined) announce(waits, writer, pollEvents.out);
  return count;
}

/** Returns the number of bytes that have fitted, or undefined if the writer has to wait. */
export function writePipe(waits: WaitState, end: PipeEnd, bytes: Uint8Array): number | undefined {
  const { pages, reader, writer } = end.pipe;
  if (end !== writer) fail('Bad file descriptor');
  if (bytes.length === 0) return 0;
  if (reader === undefined) fail('Broken pipe');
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
  announce(waits, reader, pollEvents.in);
  return count === 0 ? undefined : count;
}

export function closePipe(waits: WaitState, end: PipeEnd): void {
  const { pipe } = end;
  if (end === pipe.reader) pipe.reader = undefined;
  else pipe.writer = undefined;
  const other = pipe.reader ?? pipe.writer;
  if (other !== undefined) announce(waits, other, anyEvent);
}
