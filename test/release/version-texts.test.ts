/** The edits of `npm run release` fit the files of the project, and it refuses a changelog that is out of order. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../check-all/figures.ts';
import { checkChangelog, releasedEdits, versionEdits } from './version-texts.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');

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
  checkChangelog(`${withHighlights(1)}### Verdicts\n`, '1.0.0');
  expect(() => checkChangelog(withHighlights(0), '1.0.0')).toThrow('1 to 5');
  expect(() => checkChangelog(withHighlights(1).replace('Highlights', 'New'), '1.0.0')).toThrow('1 to 5');
  expect(() => checkChangelog(withHighlights(6), '1.0.0')).toThrow('1 to 5');
  expect(() => checkChangelog(withHighlights(1), '1.1.0')).toThrow('## 1.1.0');
  expect(() => checkChangelog(`${withHighlights(1)}### New\n### Verdicts\n`, '1.0.0')).toThrow('move');
});
