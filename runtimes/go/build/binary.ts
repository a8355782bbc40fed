/** The mark by which Troupe knows the binaries that it has built: a custom section at the end of the file. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { overlayHash } from './overlay.ts';

/** What a binary says about itself. */
export interface BinaryMark {
  /** The version of the interface between the binary and its host. */
  readonly hostInterface: string;
  /** The import path of its main package. */
  readonly main: string;
  /** The files that a build for Linux on amd64 has and this one lacks, for people. */
  readonly leftOut?: string | undefined;
}

/** Raise this when `meterLoops` writes other code. Changes of the overlay are noticed without it. */
const meteringVersion = 2;
/** That of the last release, which `npm run release` sets. Set it to `none` when its binaries no longer run. */
export const releasedInterface = 'none';
/** The section's name, after its length. */
const sectionName = '\x06troupe';
const maxMarkBytes = 4096;
let current: string | undefined;

/** Returns the version of the interface that this Troupe has. */
export function currentInterface(): string {
  current ??= `${overlayHash('library')}.${meteringVersion}`;
  return current;
}

/** Returns whether this Troupe can run a binary. */
export function isRunnable({ hostInterface }: BinaryMark): boolean {
  return hostInterface === currentInterface() || hostInterface === releasedInterface;
}

/** Returns a binary with a mark. */
export function withMark(binary: Uint8Array, mark: BinaryMark): Buffer {
  const content = Buffer.from(`${sectionName}${JSON.stringify(mark)}`);
  // The id of a custom section, and its size in LEB128.
  return Buffer.concat([binary, Buffer.from([0, (content.length & 0x7f) | 0x80, content.length >> 7]), content]);
}

/** Returns the mark of a file, or undefined if Troupe has not built it. */
export function readMark(file: string): BinaryMark | undefined {
  const descriptor = openSync(file, 'r');
  const end = Buffer.alloc(maxMarkBytes);
  try {
    const length = readSync(descriptor, end, { position: Math.max(0, fstatSync(descriptor).size - maxMarkBytes) });
    const mark = JSON.parse(end.toString('utf8', 0, length).split(sectionName).at(-1) ?? '');
    return typeof mark.hostInterface === 'string' && typeof mark.main === 'string' ? mark : undefined;
  } catch {
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}
