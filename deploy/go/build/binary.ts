/** The mark by which Troupe knows the binaries that it has built: a custom section at the end of the file. */

import { createHash } from 'node:crypto';
import { overlayHash } from './overlay.ts';

/** Raise this when `meterLoops` writes other code. Changes of the overlay are noticed without it. */
const meteringVersion = 2;
const sectionName = 'troupe';
let current: string | undefined;

/** Returns the version of the interface between a binary and its host, which must be the same on both sides. */
export function hostInterface(): string {
  current ??= `${meteringVersion.toString(16).padStart(4, '0')}${overlayHash('library')}`;
  return current;
}

/** Returns the section to append to a binary. */
export function markOf(version = hostInterface()): Buffer {
  const content = Buffer.from(`${String.fromCharCode(sectionName.length)}${sectionName}${version}`);
  return Buffer.concat([Buffer.from([0, content.length]), content]);
}

/** Returns the version of the interface that a binary was built for, or undefined if Troupe has not built it. */
export function interfaceOf(binary: Buffer): string | undefined {
  const version = binary.subarray(-hostInterface().length).toString('latin1');
  const mark = markOf(version);
  return binary.subarray(-mark.length).equals(mark) ? version : undefined;
}

/** Returns the hash by which traces and the cache name a binary: the first digits of its SHA-256. */
export function hashOfBinary(binary: Uint8Array): string {
  return createHash('sha256').update(binary).digest('hex').slice(0, 12);
}
