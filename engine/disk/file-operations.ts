/** Operations on real files: run synchronously in virtual time, or in the background of a run along the wall clock. */

import { closeSync, fdatasyncSync, fsyncSync, openSync, rmSync, writeSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';

/** One operation. When it has ended, its effect is durable. */
export type FileOperation =
  /** Creates a file with `bytes`, and then the pieces of `rest`. Its name is durable only after a sync of its folder. */
  | { readonly do: 'create'; readonly path: string; readonly bytes: Uint8Array; readonly rest?: Iterable<Uint8Array> }
  /** Writes into an existing file. */
  | { readonly do: 'write'; readonly path: string; readonly bytes: Uint8Array; readonly at: number }
  | { readonly do: 'sync-folder'; readonly path: string };

/** Runs all operations synchronously. @throws the system's error */
export function runOperationsNow(steps: readonly FileOperation[]): void {
  for (const step of steps) {
    if (step.do === 'sync-folder') {
      syncFolder(step.path);
      continue;
    }
    const file = openSync(step.path, step.do === 'create' ? 'w' : 'r+', 0o600);
    try {
      if (step.do === 'write') writeFullyNow(file, step.bytes, step.at);
      else for (const [bytes, at] of piecesOf(step)) writeFullyNow(file, bytes, at);
      fdatasyncSync(file);
    } finally {
      closeSync(file);
    }
  }
}

/** Returns the pieces of a new file, with their offsets. */
function* piecesOf({ bytes, rest = [] }: FileOperation & { do: 'create' }): Generator<[Uint8Array, number]> {
  yield [bytes, 0];
  let at = bytes.length;
  for (const piece of rest) {
    yield [piece, at];
    at += piece.length;
  }
}

function writeFullyNow(file: number, bytes: Uint8Array, at: number): void {
  for (let written = 0; written < bytes.length;)
    written += writeSync(file, bytes, written, bytes.length - written, at + written);
}

/** Makes the names in a folder durable. */
export function syncFolder(path: string): void {
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Runs all operations one after the other, without blocking the process. @throws the system's error */
export async function runOperations(steps: readonly FileOperation[], openFiles: OpenFiles): Promise<void> {
  for (const step of steps) {
    if (step.do === 'write') {
      await openFiles.write(step.path, step.bytes, step.at);
      continue;
    }
    const file = await open(step.path, step.do === 'create' ? 'w' : 'r', 0o600);
    try {
      if (step.do === 'create') for (const [bytes, at] of piecesOf(step)) await writeFully(file, bytes, at);
      await file.sync();
    } finally {
      await file.close();
    }
  }
}

async function writeFully(file: FileHandle, bytes: Uint8Array, at: number): Promise<void> {
  for (let written = 0; written < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, written, bytes.length - written, at + written);
    written += bytesWritten;
  }
}

/** Keeps the one file open that is written to repeatedly. */
export class OpenFiles {
  #path = '';
  #file: FileHandle | undefined;

  /** Writes into a file durably, and leaves it open. */
  async write(path: string, bytes: Uint8Array, at: number): Promise<void> {
    const file = await this.#open(path);
    await writeFully(file, bytes, at);
    await file.datasync();
  }

  /** Returns the open file for a path, and closes any other one. */
  async #open(path: string): Promise<FileHandle> {
    if (this.#file !== undefined && this.#path === path) return this.#file;
    await this.close();
    this.#file = await open(path, 'r+');
    this.#path = path;
    return this.#file;
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }
}

/** Returns whether a system's error says that the disk is full, or what this user may have of it. */
export function isFullDiskError(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** Removes files that are no longer needed. It ignores errors, since a file that remains does no harm. */
export async function removeAll(paths: readonly string[]): Promise<void> {
  for (const path of paths) await rm(path, { force: true }).catch(() => {});
}

/** Removes files as `removeAll` does, but synchronously. */
export function removeAllNow(paths: readonly string[]): void {
  for (const path of paths) {
    try {
      rmSync(path, { force: true });
    } catch {
      // It is removed when the folder is opened the next time.
    }
  }
}
