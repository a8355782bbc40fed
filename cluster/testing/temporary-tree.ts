/** Folders of files and links for tests. */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** The content of each file by its path. `-> TARGET` makes a link. */
export type TreeContents = Readonly<Record<string, string | Uint8Array>>;

/** Makes a folder that lasts until the end of the test. Returns a function that returns the paths in it. */
export function temporaryTree(contents: TreeContents): (path?: string) => string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-tree-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(contents)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof content === 'string' && content.startsWith('-> ')) symlinkSync(content.slice(3), path);
    else writeFileSync(path, content);
  }
  return (path = '') => join(folder, path);
}
