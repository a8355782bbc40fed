/** `npm run release` refuses each result that a change has outdated, and its edits fit the files of the project. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type PartResult, root } from '../check-all/figures.ts';
import { type Part, parts } from '../check-all/parts.ts';
import { readSource } from '../tidy/sources.ts';
import { fileMatcherOf, findObjection } from './outdated-parts.ts';
import { checkChangelog, releasedEdits, versionEdits } from './version-texts.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');
const passed: PartResult = { isPassed: true, commit: 'abc', figures: {} };
const sources = [
  readSource('test/etcd/main.ts', "import { a } from '../seeded.ts';"),
  readSource('test/seeded.ts', "import { b } from '../engine/testing/actors.ts';"),
];
const some = ['test', 'stories', 'live', 'upgrade', 'conformance', 'etcd', 'bench:start'];

test.each([
  ['engine/engine.ts', some],
  ['package-lock.json', some],
  ['experiments/guestbook.yaml', some],
  ['engine/disk/disk.test.ts', ['test']],
  ['test/rolling-upgrade.live.test.ts', ['test', 'live', 'upgrade']],
  ['docs/guides/lab.md', ['test', 'stories', 'live']],
  ['test/conformance/failing.md', ['test', 'stories', 'live', 'conformance']],
  ['engine/testing/actors.ts', ['test', 'stories', 'live', 'etcd']],
  ['bench/main.ts', ['test', 'stories', 'live', 'bench:start']],
])('a change of %s outdates %j', (file, outdated) => {
  const isOutdated = (name: string) => findObjection(passed, fileMatcherOf(parts[name] as Part, sources), () => [file]);
  expect(some.filter(isOutdated)).toEqual(outdated);
});

test.each([
  [undefined, 'has not run'],
  [{ ...passed, isPassed: false }, 'failed at abc'],
  [{ ...passed, commit: 'abc+' }, 'uncommitted'],
  [{ ...passed, commit: 'gone' }, 'not a commit'],
])('the result %j cannot even be accepted', (result, what) => {
  const objection = findObjection(result, Boolean, (commit) => (commit === 'gone' ? undefined : []));
  expect(objection).toEqual({ what: expect.stringContaining(what) });
});

test('each edit finds its place', () => {
  const edits = {
    ...versionEdits(JSON.parse(read('package.json')).version, '999.0.0'),
    ...releasedEdits('999', '999', 999),
  };
  for (const [path, change] of Object.entries(edits))
    expect(change(path === 'CHANGELOG.md' ? '## Unreleased' : read(path)), path).toContain('999');
});

test('a changelog begins with the version and at most five highlights', () => {
  const withHighlights = (count: number) => `# Changelog\n\n## 1.0.0\n\n### Highlights\n\n${'- one\n'.repeat(count)}`;
  checkChangelog(`${withHighlights(5)}### Security\n### Verdicts\n### New\n`, '1.0.0');
  expect(() => checkChangelog(withHighlights(6), '1.0.0')).toThrow('1 to 5');
  expect(() => checkChangelog(withHighlights(1), '1.1.0')).toThrow('## 1.1.0');
  expect(() => checkChangelog(`${withHighlights(1)}### New\n### Verdicts\n`, '1.0.0')).toThrow('move');
});
