/** Writes an imported story, and the file of changes that it plays. */

import { closeSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { InputError } from '../../protocol/text/input-error.ts';
import type { ImportResult } from '../../story/import/import.ts';

/** The paths of the two files. */
export interface ImportFiles {
  readonly story: string;
  readonly changes: string;
}

/** The paths of the written files, and the number of changes in them. */
export interface WrittenImport extends ImportFiles {
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
}

const chunkLength = 1 << 16;

/** Writes both files, or neither; without lines, only the story. @throws InputError if a file cannot be written */
export function writeImport(
  { story, lines }: Pick<ImportResult, 'story'> & Partial<ImportResult>,
  files: ImportFiles,
): WrittenImport {
  const written = { ...files, created: 0, changed: 0, deleted: 0 };
  const part = `${files.changes}.part`;
  try {
    mkdirSync(dirname(files.story), { recursive: true });
    if (lines === undefined) {
      writeFileSync(files.story, story);
      return written;
    }
    const file = openSync(part, 'w');
    let text = '';
    for (const line of lines) {
      if (line.create !== undefined) written.created++;
      if (line.patch !== undefined) written.changed++;
      if (line.delete !== undefined) written.deleted++;
      text += `${JSON.stringify(line)}\n`;
      if (text.length < chunkLength) continue;
      writeSync(file, text);
      text = '';
    }
    writeSync(file, text);
    closeSync(file);
    writeFileSync(files.story, story);
    renameSync(part, files.changes);
  } catch (error) {
    rmSync(part, { force: true });
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    const what = `cannot be written: ${(error as Error).message}`;
    throw new InputError([{ file: files.story, what, fix: 'name another place with -o' }]);
  }
  return written;
}
