/** The status of a file, in the forms that Node's bindings return. */

import type { InodeStatus } from '../../../../kernel/files/file-status.ts';
import { nativeBinding } from '../internals.ts';
import { typeMask } from './file-calls.ts';

const { fs: constants } = nativeBinding('constants');

/** A file has one time, that of its last change. */
export function statsOf(status: InodeStatus, isBig: boolean): Float64Array | BigInt64Array {
  const { device, mode, links, uid, gid, number, size, blocks, modifiedMs } = status;
  const seconds = Math.floor(modifiedMs / 1000);
  const time = [seconds, Math.round((modifiedMs - seconds * 1000) * 1e6)];
  const all = [
    device,
    mode,
    links,
    uid,
    gid,
    0,
    mode === 0 ? 0 : 4096,
    number,
    size,
    blocks,
    ...time,
    ...time,
    ...time,
    ...time,
  ];
  return isBig ? BigInt64Array.from(all, BigInt) : Float64Array.from(all);
}

/** Returns the type of an entry in a directory. */
export function entryTypeOf(mode: number): number {
  const { S_IFDIR, S_IFREG, S_IFLNK, UV_DIRENT_DIR, UV_DIRENT_FILE, UV_DIRENT_LINK, UV_DIRENT_CHAR } = constants;
  const types = { [S_IFDIR]: UV_DIRENT_DIR, [S_IFREG]: UV_DIRENT_FILE, [S_IFLNK]: UV_DIRENT_LINK };
  return types[mode & typeMask] ?? UV_DIRENT_CHAR;
}
