/** The folder `.troupe`: the stories that show the findings. Git ignores it. */

import { lstatSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds, privateMode } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';

export const workFolder = '.troupe';
const storyMark = '# Written by troupe check, which replaces or removes it next time. Copy it to keep it.\n';

const entryAt = (path: string) => lstatSync(path, { throwIfNoEntry: false });

/**
 * Writes stories by their keys, and removes those of the last check. Returns the file of each key. The folder is only
 * made when there is something to write. A repository can bring it along, so no link in it is followed.
 *
 * @throws FileError where it is a link or a file
 */
export function writeStories(stories: ReadonlyMap<string, string>, folder = workFolder): Map<string, string> {
  const existing = entryAt(folder);
  if (existing?.isDirectory() === false) throw new FileError(folder, 'is a link or a file', 'remove it');
  for (const entry of existing === undefined ? [] : readdirSync(folder, { withFileTypes: true })) {
    const file = join(folder, entry.name);
    if (entry.isFile() && file.endsWith('.yaml') && readFileSync(file, 'utf8').startsWith(storyMark)) rmSync(file);
  }
  const files = new Map<string, string>();
  if (stories.size === 0) return files;
  if (entryAt(join(folder, '.gitignore')) === undefined)
    writeOutput(join(folder, '.gitignore'), outputKinds.newFile, '*\n');
  // The findings of one run share its story.
  const written = new Map<string, string>();
  for (const [key, text] of stories) {
    const shared = written.get(text);
    if (shared !== undefined) {
      files.set(key, shared);
      continue;
    }
    const stem = join(folder, key.replace(/[^\w.-]/g, '-').slice(0, 200));
    let file = `${stem}.yaml`;
    for (let n = 2; entryAt(file) !== undefined; n++) file = `${stem}-${n}.yaml`;
    writeOutput(file, { ...outputKinds.newFile, mode: privateMode }, storyMark + text);
    files.set(key, file);
    written.set(text, file);
  }
  return files;
}
