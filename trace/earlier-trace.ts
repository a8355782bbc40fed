/** Keeps the trace of a command's previous run. After a crash and a restart, that trace is the one that matters. */

import { existsSync, lstatSync, renameSync } from 'node:fs';
import { extname } from 'node:path';
import { checkOutput } from '../cluster/files/output-file.ts';
import { outputKinds } from '../engine/disk/output-kinds.ts';

/** A trace that has made room for a new one. */
export interface EarlierTrace {
  /** Tells the user where it is now. */
  readonly notice: string;
  /** Moves it back, in place of the new trace. */
  restore(): void;
}

/**
 * Renames the file at a path, with the time of its last write before the extension: `b.2026-03-01T12-00-00Z.troupe`.
 * A link stays, and the file behind it is renamed. Returns undefined where there is nothing to keep.
 *
 * @throws FileError for a file that is no trace, Error of the system
 */
export function keepEarlierTrace(path: string): EarlierTrace | undefined {
  const { real, isStream } = checkOutput(path, outputKinds.trace);
  if (isStream || !existsSync(path)) return undefined;
  const file = lstatSync(path).isSymbolicLink() ? real : path;
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size === 0) return undefined;
  const extension = extname(file);
  const time = `${stats.mtime.toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
  const stem = `${file.slice(0, file.length - extension.length)}.${time}`;
  let kept = stem + extension;
  for (let count = 2; existsSync(kept); count++) kept = `${stem}-${count}${extension}`;
  renameSync(file, kept);
  return { notice: `the previous trace in ${path} was moved to ${kept}`, restore: () => renameSync(kept, file) };
}
