/** Tests that shipped experiments are found by name. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadStory } from './load-story.ts';
import { packageFolder } from './shipped-experiments.ts';

const folderBefore = process.cwd();
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-names-')));
beforeAll(() => process.chdir(folder));
afterAll(() => {
  process.chdir(folderBefore);
  rmSync(folder, { recursive: true });
});

test('a shipped experiment is loaded by its name from any folder, with a command that repeats it', () => {
  const path = join(packageFolder, 'experiments', 'no-room.yaml');
  expect(loadStory(['no-room'])).toMatchObject({
    file: path,
    story: { name: 'a pod fits on no node' },
    command: `troupe run ${path}`,
  });
});

test('a file of the current folder comes first, with or without its ending', () => {
  writeFileSync('guestbook.yaml', 'name: our own\n');
  expect(loadStory(['guestbook'])).toMatchObject({ file: 'guestbook.yaml', story: { name: 'our own' } });
  writeFileSync('jobs', '{ apiVersion: v1, kind: Namespace, metadata: { name: a } }');
  expect(loadStory(['jobs'])).toMatchObject({ file: 'jobs', story: { manifests: ['jobs'] } });
});

test('the path of an experiment that is not in this folder gets its name', () => {
  // The README names it as in a checkout.
  expect(() => loadStory(['experiments/guestbook.yaml'])).toThrow(
    /^experiments\/guestbook\.yaml: .*\n.*use "guestbook"/,
  );
});

test('a wrong name gets the nearest one and the list', () => {
  expect(() => loadStory(['no-rom'])).toThrow(
    /^no-rom: there is no such file, folder or experiment\n {4}fix: did you mean "no-room"\? pass a file, .*: api-restart, .*, zone-outage$/,
  );
});
