/**
 * The preamble of a trace file, with its signature and format version; it stays the same in all later versions.
 *
 * The trailer at the end of a closed file has the position of its index.
 */

import { crc32 } from 'node:zlib';
import { formatVersion, oldestVersion } from './layout.ts';
import { TraceError } from './trace-error.ts';

const signature = Buffer.from('TROUPE TRACE\n', 'latin1');
/** The size of the preamble in bytes: the signature, three zero bytes, the version, and a checksum of them. */
export const preambleBytes = 24;
const trailerMagic = Buffer.from('TRPE', 'latin1');
/** The size of the trailer in bytes: a signature, the position of the index, and a checksum of both. */
export const trailerBytes = 16;

/** Returns the preamble of a file. */
export function encodePreamble(version = formatVersion): Buffer {
  const bytes = Buffer.alloc(preambleBytes);
  signature.copy(bytes);
  bytes.writeUInt32LE(version, 16);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 20)), 20);
  return bytes;
}

/** Checks that a file is a trace that this Troupe can read. Returns the version of its format. @throws TraceError */
export function checkPreamble(path: string, bytes: Buffer): number {
  const start = bytes.subarray(0, Math.min(bytes.length, signature.length));
  if (bytes.length < preambleBytes && start.equals(signature.subarray(0, start.length))) {
    throw new TraceError(path, 'is truncated in its first bytes and contains nothing', 'record it again');
  }
  const isSound = bytes.length >= preambleBytes && crc32(bytes.subarray(0, 20)) === bytes.readUInt32LE(20);
  if (!start.equals(signature)) {
    if (isSound) throw new TraceError(path, 'is not a trace', otherFileFix);
    throw new TraceError(path, 'is not a trace, or its first bytes are damaged', otherFileFix);
  }
  if (!isSound) throw new TraceError(path, 'is a trace whose first bytes are damaged', 'restore it from a backup');
  const version = bytes.readUInt32LE(16);
  if (version >= oldestVersion && version <= formatVersion) return version;
  const fix =
    version > formatVersion
      ? 'use the version of Troupe that wrote it, or a newer one'
      : 'use the version of Troupe that wrote it, or an older one';
  const readable = `formats ${oldestVersion} to ${formatVersion}`;
  throw new TraceError(path, `is a trace in format ${version}; this version of Troupe reads ${readable}`, fix);
}

const otherFileFix = 'pass a file written by --record or troupe trace record';

/** Returns the trailer of a closed file. */
export function encodeTrailer(indexAt: number): Buffer {
  const bytes = Buffer.alloc(trailerBytes);
  trailerMagic.copy(bytes);
  bytes.writeDoubleLE(indexAt, 4);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 12)), 12);
  return bytes;
}

/** Returns the position of the index; undefined where these bytes are not the trailer of a closed file. */
export function decodeTrailer(bytes: Buffer): number | undefined {
  if (bytes.length !== trailerBytes || !bytes.subarray(0, 4).equals(trailerMagic)) return undefined;
  if (crc32(bytes.subarray(0, 12)) !== bytes.readUInt32LE(12)) return undefined;
  const indexAt = bytes.readDoubleLE(4);
  return Number.isSafeInteger(indexAt) && indexAt >= preambleBytes ? indexAt : undefined;
}
