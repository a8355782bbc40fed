/**
 * The file of a backup: a list of records with a checksum each, as a blob of a disk has them. The first has the format
 * and the outline of the cluster, and the others are a snapshot of etcd.
 */

import { readMemberFiles } from '../../actors/control-plane/etcd/reset.ts';
import { type RecoveredLog, snapshotFile } from '../../actors/control-plane/etcd/wal.ts';
import { decodeBlob, encodeBlob } from '../../engine/disk/journal.ts';
import { readLargeFile } from '../../engine/disk/large-file.ts';
import { damageOf } from '../../protocol/actor.ts';
import { DataError } from '../live/data-error.ts';
import type { ClusterOutline } from './saved-cluster.ts';

const backupFormat = 1;

interface BackupHeader extends ClusterOutline {
  readonly backupFormat: number;
  /** The version of Troupe that wrote it. */
  readonly version: string;
}

/** The content of a backup. */
export interface Backup extends ClusterOutline {
  readonly etcd: RecoveredLog;
}

/** Encodes a backup, a piece at a time. */
export function encodeBackup(
  outline: ClusterOutline,
  snapshot: readonly unknown[],
  version: string,
): Generator<Buffer, void> {
  // JSON keeps the header readable for any later release, and leaves out what is no data.
  return encodeBlob([JSON.stringify({ backupFormat, version, ...outline } satisfies BackupHeader), ...snapshot]);
}

/** Reads a backup, and checks all of it. @throws DataError */
export function readBackup(path: string): Backup {
  const damaged = (what: string) => new DataError(path, `is damaged: ${what}`, 'use another backup');
  const [first, ...snapshot] = readRecords(path);
  if (damageOf(first) !== undefined) throw damaged('its header has a wrong checksum');
  if (typeof first !== 'string' || !first.startsWith('{"backupFormat":')) throw noBackupError(path);
  const { backupFormat: format, version, ...outline } = JSON.parse(first) as BackupHeader;
  if (format !== backupFormat) {
    const what = `has format ${format}, but this version of Troupe reads format ${backupFormat}`;
    throw new DataError(path, what, `use Troupe ${version}, which wrote it`);
  }
  const isWhole = snapshot.length > 0 && snapshot.every((record) => damageOf(record) === undefined);
  const etcd = readMemberFiles(new Map([[snapshotFile, snapshot]]));
  if (!isWhole || 'corrupt' in etcd) throw damaged('it is cut short, or a part has a wrong checksum');
  return { ...outline, etcd };
}

function readRecords(path: string): unknown[] {
  try {
    return readLargeFile(path, decodeBlob);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw noBackupError(path);
    const what = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
    throw new DataError(path, what, 'name a backup or a data folder that you can read');
  }
}

function noBackupError(path: string): DataError {
  return new DataError(path, 'is not a backup, or its beginning is damaged', 'use a file of troupe cluster backup');
}
