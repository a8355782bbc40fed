/** Writes the files that a command prepares for its user. What the user has changed is not lost. */

import { chmodSync, chownSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeBelow } from '../../deploy/live/data-error.ts';
import { makeFolder, syncFile } from '../../engine/disk/durable-files.ts';
import { syncFolder } from '../../engine/disk/file-operations.ts';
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
  for (const { path, content, mode, owner } of files) {
    writeBelow(path, () => {
      makeFolder(dirname(path), 0o777);
      // Nobody else can read it before it has its content and its owner.
      writeFileSync(path, '', { mode });
      chmodSync(path, mode);
      if (owner !== undefined) chownSync(path, owner.uid, owner.gid);
      writeFileSync(path, content);
      syncFile(path);
      syncFolder(dirname(path));
    });
  }
}
