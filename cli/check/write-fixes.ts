/** Writes the edits of `--fix`: all files or none. */

import { readFileSync } from 'node:fs';
import type { FileEdit } from '../../check/edit/fix-plan.ts';
import { checkOutput, writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** Writes the files, whose modes, owners and links stay. @throws FileError, after which none has changed */
export function writeEdits(edits: readonly FileEdit[]): void {
  const written: [path: string, original: Uint8Array][] = [];
  try {
    for (const { path } of edits) checkOutput(path, outputKinds.edited);
    for (const { path, content } of edits) {
      const original = readFileSync(path);
      writeOutput(path, outputKinds.edited, content);
      written.push([path, original]);
    }
  } catch (error) {
    for (const [path, original] of written) writeOutput(path, outputKinds.edited, original);
    if (!(error instanceof FileError)) throw error;
    const fix = 'make it writable, or make the changes by hand';
    throw new FileError(error.path, `${error.what}, so no file was changed`, fix);
  }
}
