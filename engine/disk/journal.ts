/**
 * The journal of a folder: batches of changes to an actor's files, each of which takes effect completely or not at all.
 */

import type { DamagedRecord, FileName } from '../../protocol/actor.ts';
import { decodePayload, encodeFrame, frameAt, headerBytes, nextFrame } from './journal-frames.ts';
import type { FileBytes } from './large-file.ts';

/** The kinds of frames in a journal or a blob. */
const HEADER = 1;
const BATCH_HEADER = 2;
const RECORD = 3;

const decayedRecord: DamagedRecord = Object.freeze({ damage: 'decayed' });

/**
 * One change of a batch. A large replacement is stored in a blob: a file of its own that is durable before the batch
 * is.
 */
export type JournalChange =
  | { readonly do: 'append' | 'replace'; readonly name: FileName; readonly records: readonly unknown[] }
  | { readonly do: 'blob'; readonly name: FileName; readonly blob: number }
  | { readonly do: 'remove'; readonly name: FileName };

interface BatchHeader {
  /** The journal's own random id, so that no record can imitate a batch. */
  id: string;
  /** The number of the batch in the journal, from 1. */
  batch: number;
  changes: { do: JournalChange['do']; name: FileName; count?: number; blob?: number }[];
}

/** The contents of a journal that was read. */
export interface JournalContents {
  readonly id: string;
  /** How many batches are complete. */
  readonly batches: number;
  /** The offset after the last of them; what follows was never durable. */
  readonly end: number;
  readonly files: ReadonlyMap<FileName, JournalFile>;
}

/** A file according to the journal: its records follow those of its blob, if it has one. */
export interface JournalFile {
  readonly blob: number | undefined;
  readonly records: unknown[];
}

/** The error for a file that is so damaged that its contents are unknown. */
export class JournalDamagedError extends Error {
  override readonly name = 'JournalDamage';
  /** The byte offset of the damage. */
  readonly at: number;

  constructor(at: number) {
    super(`is damaged at byte ${at}`);
    this.at = at;
  }
}

/** A new file, in pieces: together they may be more than a Buffer holds. */
export interface EncodedJournal {
  readonly bytes: Buffer;
  readonly rest: readonly Buffer[];
  readonly length: number;
}

/** Encodes a new journal with its first batch. */
export function encodeJournal(id: string, changes: readonly JournalChange[]): EncodedJournal {
  const bytes = encodeFrame(HEADER, { format: 1, id });
  const rest = [...inPieces(batchFrames(id, 1, changes))];
  return { bytes, rest, length: rest.reduce((sum, piece) => sum + piece.length, bytes.length) };
}

/** Encodes a batch. */
export function encodeBatch(id: string, batch: number, changes: readonly JournalChange[]): Buffer {
  return Buffer.concat([...batchFrames(id, batch, changes)]);
}

function* batchFrames(id: string, batch: number, changes: readonly JournalChange[]): Generator<Buffer, void> {
  const header: BatchHeader = { id, batch, changes: changes.map(describeChange) };
  yield encodeFrame(BATCH_HEADER, header);
  for (const change of changes) {
    if ('records' in change) for (const record of change.records) yield encodeFrame(RECORD, record);
  }
}

function describeChange(change: JournalChange): BatchHeader['changes'][number] {
  const { name } = change;
  const verb = change.do;
  if ('records' in change) return { do: verb, name, count: change.records.length };
  return 'blob' in change ? { do: verb, name, blob: change.blob } : { do: verb, name };
}

/** The size from which a piece of a file is complete. Encoding one takes some tens of ms. */
const pieceBytes = 1 << 20;

/** Records whose number is known before they are made. */
export type CountedRecords = Iterable<unknown> & { readonly length: number };

/**
 * Encodes a blob, a piece at a time. Encoding a large snapshot at once would make this host look frozen. Outside its
 * folder, a blob needs the `name` of its file.
 */
export function encodeBlob(records: CountedRecords, name?: FileName): Generator<Buffer, void> {
  return inPieces(blobFrames(records, name));
}

function* blobFrames(records: CountedRecords, name: FileName | undefined): Generator<Buffer, void> {
  yield encodeFrame(HEADER, { count: records.length, ...(name !== undefined && { name }) });
  for (const record of records) yield encodeFrame(RECORD, record);
}

/** Joins frames into pieces. */
function* inPieces(frames: Iterable<Buffer>): Generator<Buffer, void> {
  const waiting: Buffer[] = [];
  let bytes = 0;
  for (const frame of frames) {
    waiting.push(frame);
    bytes += frame.length;
    if (bytes < pieceBytes) continue;
    yield Buffer.concat(waiting.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(waiting);
}

/**
 * Decodes a blob; a decayed record reads as damaged.
 *
 * @throws JournalDamagedError when the number of records is unreadable
 */
export function decodeBlob(bytes: FileBytes): unknown[] {
  const { count, end } = blobHeaderAt(bytes, 0);
  return readRecords(bytes, end, count).records;
}

/** Reads the header of a blob. Its records begin at `end`. @throws JournalDamagedError */
export function blobHeaderAt(bytes: FileBytes, at: number): { count: number; name?: FileName; end: number } {
  const frame = frameAt(bytes, at);
  if (frame?.payload === undefined || frame.kind !== HEADER) throw new JournalDamagedError(at);
  return { ...(decodePayload(frame.payload) as { count: number; name?: FileName }), end: frame.end };
}

/** Reads a journal; undefined when its header was never completed. @throws JournalDamagedError */
export function readJournal(bytes: FileBytes): JournalContents | undefined {
  const first = frameAt(bytes, 0);
  if (first?.payload === undefined || first.kind !== HEADER) {
    if (nextFrame(bytes, 1) >= 0) throw new JournalDamagedError(0);
    return undefined;
  }
  const { id } = decodePayload(first.payload) as { id: string };
  const files = new Map<FileName, JournalFile>();
  let batches = 0;
  let end = first.end;
  while (end < bytes.length) {
    const read = readBatch(bytes, end, id, batches + 1);
    if (read === undefined || !read.isWhole) {
      if (!hasLaterBatch(bytes, end + 1, id, batches + 1)) break;
      if (read === undefined) throw new JournalDamagedError(end);
    }
    for (const change of read.changes) applyChange(files, change);
    batches++;
    end = read.end;
  }
  return { id, batches, end, files };
}

function applyChange(files: Map<FileName, JournalFile>, change: JournalChange): void {
  if (change.do === 'remove') files.delete(change.name);
  else if (change.do === 'blob') files.set(change.name, { blob: change.blob, records: [] });
  else if (change.do === 'replace') files.set(change.name, { blob: undefined, records: [...change.records] });
  else {
    const file = files.get(change.name) ?? { blob: undefined, records: [] };
    for (const record of change.records) file.records.push(record);
    files.set(change.name, file);
  }
}

interface ReadBatch {
  readonly changes: JournalChange[];
  readonly end: number;
  readonly isWhole: boolean;
}

function readBatch(bytes: FileBytes, at: number, id: string, batch: number): ReadBatch | undefined {
  const found = batchHeaderAt(bytes, at);
  if (found === undefined || found.head.id !== id || found.head.batch !== batch) return undefined;
  let { end } = found;
  let isWhole = true;
  const changes = found.head.changes.map((change): JournalChange => {
    const { name, count = 0, blob = 0 } = change;
    const verb = change.do;
    if (verb === 'remove') return { do: verb, name };
    if (verb === 'blob') return { do: verb, name, blob };
    const read = readRecords(bytes, end, count);
    end = read.end;
    isWhole &&= read.isWhole;
    return { do: verb, name, records: read.records };
  });
  return { changes, end, isWhole };
}

function batchHeaderAt(bytes: FileBytes, at: number): { head: BatchHeader; end: number } | undefined {
  const frame = frameAt(bytes, at);
  if (frame?.payload === undefined || frame.kind !== BATCH_HEADER) return undefined;
  return { head: decodePayload(frame.payload) as BatchHeader, end: frame.end };
}

/**
 * Reads a number of records. One that is unreadable or missing reads as damaged; of more than there is room for, only the
 * first.
 */
function readRecords(
  bytes: FileBytes,
  from: number,
  expected: number,
): { records: unknown[]; end: number; isWhole: boolean } {
  const count = Math.min(expected, Math.floor((bytes.length - from) / headerBytes) + 1);
  const records: unknown[] = [];
  let at = from;
  let isWhole = true;
  while (records.length < count) {
    const frame = frameAt(bytes, at);
    if (frame?.kind === RECORD) {
      records.push(frame.payload === undefined ? decayedRecord : decodePayload(frame.payload));
      isWhole &&= frame.payload !== undefined;
      at = frame.end;
      continue;
    }
    isWhole = false;
    const next = frame === undefined ? nextFrame(bytes, at + 1) : at;
    const isRecord = next >= 0 && frameAt(bytes, next)?.kind === RECORD;
    records.push(decayedRecord);
    if (isRecord) at = next;
    else {
      while (records.length < count) records.push(decayedRecord);
      at = next < 0 ? bytes.length : next;
    }
  }
  return { records, end: at, isWhole };
}

/** Returns whether a later batch exists: then this one was durable once, and has decayed. */
function hasLaterBatch(bytes: FileBytes, from: number, id: string, batch: number): boolean {
  for (let at = nextFrame(bytes, from); at >= 0; at = nextFrame(bytes, at + 1)) {
    const found = batchHeaderAt(bytes, at);
    if (found !== undefined && found.head.id === id && found.head.batch > batch) return true;
  }
  return false;
}
