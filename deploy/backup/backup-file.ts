/**
 * The file of a backup: blobs as a disk has them, with a checksum for each record.
 *
 *   the header    the format and the outline of the cluster, in JSON, which any later release can read
 *   `etcd`        a snapshot with the newest version of each key
 *   any number    the files of volumes and add-ons, named as in the folder `volumes`
 *   `end`         no record; it shows that the file is whole
 *
 * Format 1 is one blob: the header, and a snapshot with its history.
 */

import { readMemberFiles, snapshotOfLog } from '../../actors/control-plane/etcd/reset.ts';
import { snapshotFile } from '../../actors/control-plane/etcd/wal.ts';
import { blobHeaderAt, decodeBlob, encodeBlob, JournalDamagedError } from '../../engine/disk/journal.ts';
import { decodePayload, frameAt } from '../../engine/disk/journal-frames.ts';
import { type FileBytes, openLargeFile } from '../../engine/disk/large-file.ts';
import { findBlobs } from '../../engine/disk/named-blobs.ts';
import { damageOf } from '../../protocol/actor.ts';
import { DataError } from '../live/data-error.ts';
import type { ClusterOutline, SavedCluster } from './saved-cluster.ts';

const backupFormat = 2;

interface BackupHeader extends ClusterOutline {
  readonly backupFormat: number;
  /** The version of Troupe that wrote it. */
  readonly version: string;
}

/** What a backup is made of. */
export interface BackupContent {
  readonly outline: ClusterOutline;
  readonly snapshot: readonly unknown[];
  /** The encoded blobs of each host. */
  readonly volumes: readonly (Iterable<Uint8Array> | AsyncIterable<Uint8Array>)[];
}

/** Encodes a backup, a piece at a time. */
export async function* encodeBackup(
  { outline, snapshot, volumes }: BackupContent,
  version: string,
): AsyncGenerator<Uint8Array> {
  yield* encodeBlob([JSON.stringify({ backupFormat, version, ...outline } satisfies BackupHeader)]);
  yield* encodeBlob(snapshot, 'etcd');
  for (const pieces of volumes) yield* pieces;
  yield* encodeBlob([], 'end');
}

/** Opens a backup, and checks all of it. @throws DataError */
export function openBackup(path: string): SavedCluster {
  let file: ReturnType<typeof openLargeFile> | undefined;
  try {
    file = openLargeFile(path);
    const { backupFormat: format, version, ...outline } = readHeader(path, file);
    if (format !== 1 && format !== backupFormat) {
      const what = `has format ${format}, but this version of Troupe reads format ${backupFormat}`;
      throw new DataError(path, what, `use Troupe ${version}, which wrote it`);
    }
    return { outline, ...(format === 1 ? readFirstFormat(file) : readContent(file)), close: file.close };
  } catch (error) {
    file?.close();
    throw explainReadError(path, error);
  }
}

function readHeader(path: string, file: FileBytes): BackupHeader {
  const payload = frameAt(file, 0)?.payload && frameAt(file, blobHeaderAt(file, 0).end)?.payload;
  const text = payload && decodePayload(payload);
  if (typeof text === 'string' && text.startsWith('{"backupFormat":')) return JSON.parse(text);
  throw new DataError(path, 'is not a backup, or its beginning is damaged', 'use a file of troupe cluster backup');
}

function readContent(file: FileBytes): Pick<SavedCluster, 'snapshot' | 'volumes'> {
  const [, etcd, ...volumes] = findBlobs(file);
  if (etcd?.name !== 'etcd' || volumes.pop()?.name !== 'end') throw new JournalDamagedError(file.length);
  return { snapshot: etcd.records, volumes };
}

function readFirstFormat(file: FileBytes): Pick<SavedCluster, 'snapshot' | 'volumes'> {
  const [, ...records] = decodeBlob(file);
  const isWhole = records.length > 0 && records.every((record) => damageOf(record) === undefined);
  const etcd = readMemberFiles(new Map([[snapshotFile, records]]));
  if (!isWhole || 'corrupt' in etcd) throw new JournalDamagedError(0);
  return { snapshot: snapshotOfLog(etcd), volumes: [] };
}

function explainReadError(path: string, error: unknown): unknown {
  if (error instanceof JournalDamagedError)
    return new DataError(path, 'is damaged: it is cut short, or a part has a wrong checksum', 'use another backup');
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined) return error;
  const what = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
  return new DataError(path, what, 'name a backup or a data folder that you can read');
}
