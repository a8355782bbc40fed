/** Tests how `troupe lab` handles bad usage, and its status line. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SeedProgress } from '../cli/lab/progress.ts';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../cli/troupe.ts';
import { silentLog } from '../deploy/log/log.ts';
import { builtProgram } from './built.ts';

const output = captureOutput();

test.each([
  [['--seeds', '5..1'], '--seeds must be a range of seeds, not "5..1"'],
  [['--seeds', 'all'], '--seeds must be a range of seeds, not "all"'],
  [['--jobs', '0'], '--jobs must be a whole number of at least 1, not "0"'],
  [['--jobs', '1025'], '--jobs 1025 is more than 1024'],
  [['--report', 'report.pdf'], '--report must be an .html or .json file, not "report.pdf"'],
  [['--fail-fast', '--stop-after', '2'], '--fail-fast cannot be used with --stop-after'],
  [['--sede', '2'], 'troupe lab run has no option "--sede"\n    fix: did you mean "--seeds"?'],
])('troupe lab run refuses %j before it reads anything', async (args, message) => {
  expect(await runTroupe(['lab', 'run', 'nowhere.yaml', ...args])).toBe(2);
  expect(output.err).toContain(message);
});

test.each([
  [['--budget', 'much'], '--budget must be a whole number of at least 1, not "much"'],
  [['--seeds', '2'], '--seeds is an option of troupe lab run, troupe lab outages; did you mean "--seed"?'],
])('troupe lab shrink refuses %j before it reads anything', async (args, message) => {
  expect(await runTroupe(['lab', 'shrink', 'nowhere.yaml', ...args])).toBe(2);
  expect(output.err).toContain(message);
});

test('troupe lab run plays no seed of a story with a mistake', async () => {
  expect(await runTroupe(['lab', 'run', 'nowhere.yaml'])).toBe(1);
  expect(output).toMatchObject({ out: '', err: expect.stringMatching(/^nowhere.yaml: there is no such file/) });
});

test('troupe lab run prints the warnings of the story before it plays', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-lab-'));
  const story = join(folder, 'a.yaml');
  writeFileSync(story, 'name: a\ncluster: { nodes: 1, images: [{ image: unused }] }\n');
  // These results are of another story, so that no seed is played.
  writeFileSync(join(folder, 'other.jsonl'), '{"type":"lab","format":1}\n');
  expect(await runTroupe(['lab', 'run', story, '--output', join(folder, 'other.jsonl')])).toBe(1);
  rmSync(folder, { recursive: true });
  expect(output.err).toMatch(/^warning: .*a\.yaml:2:\d+: cluster\.images\[0\]\.image: no container uses "unused"\n/);
});

test('troupe lab run takes the seeds of a range one by one', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-lab-'));
  const story = join(folder, 'a.yaml');
  writeFileSync(story, 'name: a\ncluster: { nodes: 0 }\nexpect: [{ nodes: { count: 1 } }]\n');
  const options = ['--seeds', '1..1000000000000', '--fail-fast', '--jobs', '1'];
  const { status, stdout } = spawnSync(
    process.execPath,
    ['--max-old-space-size=512', join(builtProgram(), 'cli/main.js'), 'lab', 'run', story, ...options],
    { encoding: 'utf8' },
  );
  rmSync(folder, { recursive: true });
  expect([status, stdout]).toEqual([1, expect.stringContaining('1 of 1 seeds; 999999999999 were not run')]);
});

test('a terminal shows one status line, and above it each reason to fail once', async () => {
  const { createColors } = (await import('picocolors')).default;
  let screen = '';
  const write = (text: string) => {
    screen += text;
  };
  const progress = new SeedProgress({ write, isTerminal: true, colours: createColors(false) }, 4, silentLog);
  const unseen = { violations: [], faults: [], measures: { traffic: [] }, claims: [] };
  const trial = { ...unseen, fingerprint: '', virtualMs: 0, messages: 0 };
  progress.countTrial({ ...trial, seed: 1, passed: true, reasons: [] });
  for (const seed of [2, 3])
    progress.countTrial({
      ...trial,
      seed,
      passed: false,
      reasons: [{ what: `${seed} are down`, group: '* are down' }],
    });
  progress.end();
  const lines = screen.split('\n').map((line) => line.split('\r\x1b[K'));
  expect(lines).toEqual([
    ['', expect.stringMatching(/^1 of 4 seeds, 0 failed, \d+s left$/), '✗ seed 2: 2 are down'],
    [
      '',
      expect.stringMatching(/^2 of 4 seeds, 1 failed, \d+s left$/),
      expect.stringMatching(/^3 of 4 seeds, 2 failed, \d+s left$/),
      '',
    ],
  ]);
});
