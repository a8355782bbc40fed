/** Tests that a lab runs in a checkout, where its processes have to read TypeScript. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const jiti = join(root, 'node_modules', 'jiti', 'lib', 'jiti-cli.mjs');

test('a lab runs from the sources', { timeout: 600_000 }, () => {
  const args = [jiti, 'cli/main.ts', 'lab', 'run', 'experiments/no-room.yaml', '--seeds', '1..1'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  expect(stdout + stderr).toContain('PASSED');
});
