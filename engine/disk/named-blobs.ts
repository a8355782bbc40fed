/**
 * Blobs that carry the name of their file, one after the other. That is how files travel between folders: each is
 * checked and copied as bytes, a piece at a time, and never decoded.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { FileName } from '../../protocol/actor.ts';
import { type FileOperation, runOperationsNow } from './file-operations.ts';
import { DiskFolder } from './folder.ts';
import { blobName, journalName, numbersOf } from './folder-names.ts';
import {
  blobHeaderAt,
  type CountedRecords,
  encodeBatch,
  type JournalContents,
  JournalDamagedError,
  readJournal,
} from './journal.ts';
import { decodePayload, frameAt, type JournalFrame } from './journal-frames.ts';
import { type FileBytes, readLargeFile } from './large-file.ts';

const pieceBytes = 1 << 20;

/** A blob in its encoded form. */
export interface NamedBlob {
  readonly name: FileName;
  pieces(): Iterable<Uint8Array>;
}

/** A blob in an open file. */
export interface FoundBlob extends NamedBlob {
  /** They are decoded as they are read. */
  readonly records: CountedRecords;
}

/** Returns all blobs of a file, once all their checksums are right. @throws JournalDamagedError */
export function findBlobs(bytes: FileBytes): FoundBlob[] {
  const blobs: FoundBlob[] = [];
  for (let at = 0; at < bytes.length;) {
    const { count, name = '', end: recordsAt } = blobHeaderAt(bytes, at);
    const from = at;
    at = recordsAt;
    for (const frame of framesOf(bytes, recordsAt, count)) at = frame.end;
    const to = at;
    function* decode() {
      for (const { payload } of framesOf(bytes, recordsAt, count)) yield decodePayload(payload);
    }
    blobs.push({
      name,
      pieces: () => piecesOf(bytes, from, to),
      records: { length: count, [Symbol.iterator]: decode },
    });
  }
  return blobs;
}

function* framesOf(bytes: FileBytes, from: number, count: number): Generator<JournalFrame & { payload: Buffer }> {
  for (let at = from, left = count; left > 0; left--) {
    const frame = frameAt(bytes, at);
    if (frame?.payload === undefined) throw new JournalDamagedError(at);
    yield { ...frame, payload: frame.payload };
    at = frame.end;
  }
}

/** Returns the bytes between two offsets, a piece at a time. */
export function* piecesOf(bytes: FileBytes, from = 0, to = bytes.length): Generator<Buffer> {
  for (let at = from; at < to; at += pieceBytes) yield bytes.subarray(at, Math.min(to, at + pieceBytes));
}

/** Returns the operation that writes pieces into a new file. */
export function creationOf(path: string, pieces: Iterable<Uint8Array>): FileOperation {
  return { do: 'create', path, bytes: new Uint8Array(), rest: pieces };
}

/**
 * Makes blobs the files of a folder that is not open, all of them or none. They are durable when this returns.
 *
 * @throws FolderError; the system's error
 */
export function storeBlobs(path: string, blobs: readonly NamedBlob[]): void {
  // Opening it leaves one journal, which ends with a whole batch.
  new DiskFolder(path);
  const names = readdirSync(path);
  const journal = join(path, journalName(Math.max(...numbersOf(names, 'journal'))));
  const { id, batches, end } = readLargeFile(journal, readJournal) as JournalContents;
  const first = Math.max(0, ...numbersOf(names, 'blob')) + 1;
  const changes = blobs.map(({ name }, i) => ({ do: 'blob' as const, name, blob: first + i }));
  runOperationsNow([
    ...blobs.map((blob, i) => creationOf(join(path, blobName(first + i)), blob.pieces())),
    { do: 'sync-folder', path },
    { do: 'write', path: journal, bytes: encodeBatch(id, batches + 1, changes), at: end },
  ]);
}
