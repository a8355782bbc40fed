/** Tests that a controller gets the network of the machine only on request. The PATH has no `unshare`, as on macOS. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const folder = mkdtempSync(join(tmpdir(), 'troupe-isolation-'));
afterAll(() => rmSync(folder, { recursive: true }));
const mark = join(folder, 'started');

function testController(...options: string[]) {
  const [workload, crds] = ['resize.yaml', 'boxes.yaml'].map((name) => join(root, 'experiments', 'controller', name));
  const command = ['test', 'controller', process.execPath, `--workload=${workload}`, `--crds=${crds}`, '--jobs=1'];
  const script = `fs.writeFileSync(${JSON.stringify(mark)}, ''); process.exit(1)`;
  const words = [join(root, 'cli', 'main.ts'), ...command, ...options, '--', '--eval', script];
  return spawnSync(process.execPath, words, { env: { PATH: folder, XDG_STATE_HOME: folder }, encoding: 'utf8' });
}

test('without a network of its own, a controller is started only with --host-network', () => {
  const { status, stderr } = testController();
  expect(existsSync(mark)).toBe(false);
  expect([status, stderr]).toEqual([1, expect.stringMatching(/fix: .*--host-network/)]);
  testController('--host-network');
  expect(existsSync(mark)).toBe(true);
});
