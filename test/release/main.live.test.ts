/** The command `npm run release` can read this checkout. It runs only once in a release, so nothing else would notice. */

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { root } from '../check-all/figures.ts';

test('it refuses a version whose files are kept', { timeout: 120_000 }, () => {
  const { stdout, stderr } = spawnSync('npm', ['run', 'release', '--', '0.8.0'], { cwd: root, encoding: 'utf8' });
  expect(stdout + stderr).toContain('0.8.0 is already released');
});
