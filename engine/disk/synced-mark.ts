/**
 * The mark beside a journal: how much of it was synced. It shows later whether the end of the journal is missing.
 *
 * It is written after each sync, before anybody is told of it, and is not synced itself. So a crash of the process keeps
 * it, and after a power loss it is at most too low. Folders of earlier versions have none, and those versions remove it.
 */

import { closeSync, constants, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { decodePayload, encodeFrame, frameAt } from './journal-frames.ts';

/** The name of the mark's file. */
export const markFile = 'synced';
const MARK = 4;

/** How many batches a journal has. The numbers of a folder's journals only grow. */
export interface JournalPosition {
  readonly number: number;
  readonly batches: number;
}

/** Writes the mark of a folder in place, so that it needs no room on a full disk. */
export function writeMark(folder: string, { number, batches }: JournalPosition): void {
  const file = openSync(join(folder, markFile), constants.O_RDWR | constants.O_CREAT, 0o600);
  try {
    writeSync(file, encodeFrame(MARK, { number, batches }), 0, undefined, 0);
  } finally {
    closeSync(file);
  }
}

/** Reads the mark of a folder; undefined where there is none, or a torn one. */
export function readMark(folder: string): JournalPosition | undefined {
  try {
    const frame = frameAt(readFileSync(join(folder, markFile)), 0);
    return frame?.payload && (decodePayload(frame.payload) as JournalPosition);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Describes what is missing of what was synced; undefined where nothing is. */
export function describeLoss(
  synced: JournalPosition | undefined,
  found: JournalPosition | undefined,
): string | undefined {
  if (synced === undefined) return undefined;
  if (found === undefined || found.number < synced.number) return 'has lost its journal, and all the data in it';
  if (found.number > synced.number || found.batches >= synced.batches) return undefined;
  return `has lost the end of its journal: ${found.batches} of ${synced.batches} changes are left`;
}
