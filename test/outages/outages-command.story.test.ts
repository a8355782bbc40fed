/** `troupe lab outages`, and the verdict of `troupe run` about an outage, as users type them. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { outageNames } from '../../story/shipped-experiments.ts';
import { builtProgram } from '../built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-outages-'));
afterAll(() => rmSync(folder, { recursive: true }));

function troupe(...args: string[]): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], { cwd: folder, encoding: 'utf8' });
  return { status, printed: stdout + stderr };
}

const output = captureOutput();

/** Runs a command that needs neither workers nor the folder in this process, which is much quicker. */
async function troupeHere(...args: string[]): Promise<{ status: number; printed: string }> {
  Object.assign(output, { out: '', err: '' });
  return { status: await runTroupe(args), printed: output.out + output.err };
}

const impact = /(all|\d+% of the) writes failed for \d+ seconds; with the fix none did/;

test('the list has a line for each outage, below its theme', async () => {
  const { status, printed } = await troupeHere('lab', 'outages');
  expect(status).toBe(0);
  expect([...printed.matchAll(/^ {2}(\S+)/gm)].map(([, name]) => name).sort()).toEqual(outageNames());
  expect(printed).toMatch(/^Capacity and scheduling\n(?: {2}.*\n)* {2}priorities .*\? Grafana Labs, 2019$/m);
  expect(JSON.parse((await troupeHere('lab', 'outages', '--json')).printed)).toContainEqual(
    expect.objectContaining({ name: 'priorities', date: '2019-07-19', variants: expect.arrayContaining(['fixed']) }),
  );
});

test('a misspelt outage gets the nearest name', async () => {
  expect(await troupeHere('lab', 'outages', 'priorites')).toEqual({
    status: 1,
    printed: expect.stringContaining('mean "priorities"?'),
  });
});

test('an outage says where it is from and what it cost', () => {
  const { status, printed } = troupe('lab', 'outages', 'priorities', '--no-page', '--jobs', '1');
  expect(status, printed).toBe(0);
  expect(printed).toContain('https://grafana.com/');
  expect(printed).toMatch(impact);
});

test('the verdict of a run compares it with the fix', async () => {
  expect(await troupeHere('run', 'priorities', '--quiet')).toEqual({
    status: 1,
    printed: expect.stringMatching(impact),
  });
  expect(await troupeHere('run', 'priorities', '--quiet', '--variant', 'fixed')).toEqual({
    status: 0,
    printed: expect.stringContaining('Impact in this run: no writes failed.'),
  });
});

test('outages are checked with several seeds', () => {
  const { status, printed } = troupe('lab', 'outages', 'priorities', '--seeds', '2..3', '--jobs', '1');
  expect(status, printed).toBe(0);
  expect(printed).toMatch(/^✓ priorities .*\n\nseeds 2\.\.3: 1 outage fails only without the fix$/m);
});

test('with --json, standard output has only the totals of the seeds', () => {
  const args = [main, 'lab', 'outages', 'priorities', '--seeds', '2..2', '--jobs', '1', '--json'];
  const { stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  expect(JSON.parse(stdout)).toEqual({ seeds: 1, right: 1, wrong: 0 });
});

test('a story of your own is played like a published one, also before it has a fix', () => {
  const times = ['--began', '2026-03-14 14:05', '--resolved', '14:06'];
  expect(troupe('init', 'outage', '--trigger', 'deletion', ...times).status).toBe(0);
  expect(troupe('lab', 'outages', 'outage/story.yaml', '--no-page')).toEqual({
    status: 0,
    printed: expect.stringMatching(/requests failed for [67]\d seconds\.\n\ntroupe run outage\/story\.yaml /),
  });
});

test('without a terminal and without answers, init takes "outage" for a folder, as it always has', () => {
  rmSync(join(folder, 'outage'), { recursive: true, force: true });
  expect(troupe('init', 'outage').status).toBe(0);
  expect(troupe('lab', 'outages', 'outage/story.yaml')).toEqual({
    status: 1,
    printed: expect.stringContaining('is not an outage story'),
  });
});

test('a change of the command line is not compared with the fix, which it may undo', async () => {
  const { printed } = await troupeHere(
    'run',
    'priorities',
    '--quiet',
    '--set',
    'priorityclass/medium.globalDefault=true',
  );
  expect(printed).toMatch(/writes failed for \d+ seconds\.$/m);
});
