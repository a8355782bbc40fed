/** A reader that closes the pipe early, as `head` does: this is no failure of the command that writes. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { recordShortRun } from '../replay/rerun/testing/short-run.ts';
import { builtProgram } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-closed-pipe-'));
const path = join(folder, 'run.troupe');
beforeAll(() => recordShortRun(path, 'full'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('troupe trace cat exits with code 0 when its reader closes the pipe', () => {
  const main = join(builtProgram(), 'cli', 'main.js');
  // The listing is longer than a pipe's buffer when `head` ends. The printed exit code is that of the listing.
  const line = `{ "$0" "${main}" trace cat "${path}" --all --json; echo "exit code $?" >&2; } | head -n 1`;
  const { stdout, stderr } = spawnSync('sh', ['-c', line, process.execPath], { encoding: 'utf8' });
  expect(stdout).toMatch(/^\{.*\}\n$/);
  expect(stderr).toBe('exit code 0\n');
});
