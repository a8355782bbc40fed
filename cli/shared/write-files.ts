/** Writes the files that a command prepares for its user. What the user has changed is not lost. */

import { existsSync, readFileSync } from 'node:fs';
import { checkOutput, writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** A file to write. */
export interface PreparedFile {
  readonly path: string;
  readonly content: Uint8Array;
  /** As in `chmod`. */
  readonly mode: number;
  /** The user and the group that the file belongs to; by default those of this process. */
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
}

/**
 * Writes all files, or none if one is there with another content. `fix` says what to do then.
 *
 * @throws FileError for that file, or one that cannot be written
 */
export function writeFiles(files: readonly PreparedFile[], { overwrites = false, fix = '' }): void {
  const changed = files.find(({ path, content }) => existsSync(path) && !readFileSync(path).equals(content));
  if (changed !== undefined && !overwrites)
    throw new FileError(changed.path, 'already exists with different content', fix);
  const kindOf = (mode: number) => ({ ...outputKinds.edited, mode, makesFolders: true as const });
  for (const { path, mode } of files) checkOutput(path, kindOf(mode));
  for (const { path, content, mode, owner } of files) writeOutput(path, kindOf(mode), content, owner);
}
