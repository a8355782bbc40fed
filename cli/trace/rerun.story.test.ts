/** Tests the output and exit codes of `troupe trace rerun`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { castWith, recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-rerun-cli-'));
const path = join(folder, 'run.troupe');
afterAll(() => rmSync(folder, { recursive: true }));

const output = captureOutput();

test('troupe trace rerun prints SAME for a run of the same code', async () => {
  const fingerprint = recordShortRun(path, 'messages');
  expect(await runTroupe(['trace', 'rerun', path])).toBe(0);
  expect(output.out).toMatch(new RegExp(`^SAME {3}fingerprint ${fingerprint}$`, 'm'));
});

test('troupe trace rerun prints the first message that differs after a change of code, and its causes', async () => {
  const talkative = castWith('kubelet', 'handleChanges', (self) => self.send('c.client.nobody', 'changes.taken', 1));
  recordShortRun(path, 'messages', { cast: talkative });
  expect(await runTroupe(['trace', 'rerun', path])).toBe(1);
  expect(output.out).toMatch(/recorded .*sent +changes\.taken/);
  expect(output.out).toMatch(/what led to it:\n( .*\n)* .*object\.list.*\n( .*\n)* .*informer\.changed/);
  expect(output.out).toMatch(/^ANOTHER RUN$/m);
});
