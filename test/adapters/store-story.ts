/** Writes the story of `troupe init --adapter` for the store of these tests. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesForAdapter } from '../../cli/init/story-for-adapter.ts';

/** Returns the path of the story, in a new folder below `parent`. The store shows a write before its sync has ended. */
export function writeStoreStory(
  parent: string,
  mistake = 'none',
  more = '',
  adapter = 'adapter',
  store = 'store.ts',
): string {
  const module = join(import.meta.dirname, store);
  const folder = mkdtempSync(join(parent, 'store-'));
  const files = filesForAdapter({ server: module, adapter: `${module}#${adapter}` }, folder);
  const story = files['story.yaml']?.replace('clients:\n', 'clients:\n          dirtyReads: true\n');
  writeFileSync(join(folder, 'story.yaml'), story?.replace('end: 40s', 'end: 25s') + more);
  const manifests = files['manifests.yaml']?.replace('env: [', `env: [{ name: MISTAKE, value: ${mistake} }, `);
  writeFileSync(join(folder, 'manifests.yaml'), manifests ?? '');
  return join(folder, 'story.yaml');
}
