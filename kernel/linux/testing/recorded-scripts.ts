/** The transcripts that Linux has given. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseScripts } from './scripts.ts';

export const transcriptFolder = join(import.meta.dirname, 'transcripts');

/** Returns the transcripts of each file, by its name and their titles. */
export function recordedScripts(): [file: string, scripts: Map<string, string[]>][] {
  const files = readdirSync(transcriptFolder).sort();
  return files.map((file) => [file, parseScripts(readFileSync(join(transcriptFolder, file), 'utf8'))]);
}
