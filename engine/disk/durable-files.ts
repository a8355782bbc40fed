/** Writes files and folders that must be found again after a power cut. */

import {
  closeSync,
  constants,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { syncFolder } from './file-operations.ts';

/** The ending of a file that is still being written. A crash may leave one behind. */
export const unfinishedEnding = '.new';

/** Creates a folder with its parents, durably, and by default for its owner alone. @throws the system's error */
export function makeFolder(path: string, mode = 0o700): void {
  const first = mkdirSync(resolve(path), { recursive: true, mode });
  if (first === undefined) return;
  // The name of a new folder is durable only after a sync of its parent.
  for (let made = resolve(path); made.length >= first.length; made = dirname(made)) syncFolder(dirname(made));
}

/**
 * Writes a file under another name and renames it, so that after a crash the old or the new file is complete. `isShared`
 * says that other processes may write it at the same time.
 *
 * @throws the system's error
 */
export function writeAtomically(
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, isShared = false } = {},
): void {
  const unfinished = `${path}${isShared ? `.${process.pid}` : ''}${unfinishedEnding}`;
  try {
    writeFileSync(unfinished, content, { mode });
    syncFile(unfinished);
  } catch (error) {
    rmSync(unfinished, { force: true });
    throw error;
  }
  renameDurably(unfinished, path);
}

/** Renames a file or a folder within its folder, durably. @throws the system's error */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  syncFolder(dirname(to));
}

/** Makes the content of a file durable, but not its name. @throws the system's error */
export function syncFile(path: string): void {
  const file = openSync(path, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Makes a folder durable, with all that is in it. @throws the system's error */
export function syncTree(path: string): void {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) syncTree(join(path, entry.name));
    else if (entry.isFile()) syncFile(join(path, entry.name));
  }
  syncFolder(path);
}

/** Makes files or folders durable without blocking the process. It ignores errors, which the next write reports. */
export async function syncInBackground(paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    // A pipe would keep this waiting for a writer.
    const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined);
    await file?.sync().catch(() => {});
    await file?.close().catch(() => {});
  }
}

/**
 * Returns the complete lines of a text file that is only appended to. A killed process leaves a part of its last line,
 * and after a power cut some file systems have zeros in place of what was not synced.
 */
export function completeLinesOf(text: string): string {
  const [written = ''] = text.split('\0', 1);
  return written.slice(0, written.lastIndexOf('\n') + 1);
}
