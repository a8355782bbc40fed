/** Writes an imported story, and the file of changes that it plays. */

import { join, parse } from 'node:path';
import { chunksOf, type OutputFile, streamOutput, writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import type { ImportResult } from '../../story/import/import.ts';

/** The paths of the written files, and the number of changes in them. */
export interface WrittenImport {
  readonly story: string;
  readonly changes: string;
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
}

/** Returns the files of an import, given the path of its story. */
export function filesOfImport(story: string): OutputFile[] {
  return [
    { path: story, kind: outputKinds.importedStory },
    { path: changesBeside(story), kind: outputKinds.importedChanges },
  ];
}

function changesBeside(story: string): string {
  const { dir, name } = parse(story);
  return join(dir, `${name}.changes.jsonl`);
}

/** Writes the changes, if there are any, and then the story that plays them. @throws FileError */
export async function writeImport(
  { story, lines }: Pick<ImportResult, 'story'> & Partial<ImportResult>,
  path: string,
): Promise<WrittenImport> {
  const written = { story: path, changes: changesBeside(path), created: 0, changed: 0, deleted: 0 };
  function* formatLines() {
    for (const line of lines ?? []) {
      if (line.create !== undefined) written.created++;
      if (line.patch !== undefined) written.changed++;
      if (line.delete !== undefined) written.deleted++;
      yield `${JSON.stringify(line)}\n`;
    }
  }
  if (lines !== undefined) await streamOutput(written.changes, outputKinds.importedChanges, chunksOf(formatLines()));
  writeOutput(path, outputKinds.importedStory, story);
  return written;
}
