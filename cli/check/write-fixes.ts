/** Writes the edits of `--fix`: all files or none. */

import { accessSync, constants, readFileSync, statSync, writeFileSync } from 'node:fs';
import type { FileEdit } from '../../check/edit/fix-plan.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** Writes the files in place, so that their modes, owners and links stay. @throws FileError, after which none has changed */
export function writeEdits(edits: readonly FileEdit[]): void {
  for (const { path } of edits) {
    if (!isWritable(path))
      throw new FileError(
        path,
        'is read-only, so no file was changed',
        'make it writable, or make the changes by hand',
      );
  }
  const originals: [path: string, content: Uint8Array][] = [];
  for (const { path, content } of edits) {
    try {
      originals.push([path, readFileSync(path)]);
      writeFileSync(path, content);
    } catch (error) {
      for (const [written, original] of originals)
        if (!readFileSync(written).equals(original)) writeFileSync(written, original);
      throw new FileError(
        path,
        `cannot be written, so no file was changed: ${(error as Error).message}`,
        'check its disk and its permissions',
      );
    }
  }
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    // The system lets root write to any file.
    return (statSync(path).mode & 0o222) !== 0;
  } catch {
    return false;
  }
}
