/** Tests `troupe lab compare`, and how `troupe lab run --vary` handles bad usage. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { trialThatLost } from '../../lab/runs/compare/testing/made-up-trials.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const output = captureOutput();
const folder = mkdtempSync(join(tmpdir(), 'troupe-compare-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a lab with the replicas of its Deployment, its seeds, and the lost requests of each. */
function writeLab(name: string, replicas: number, seeds: readonly number[], lost: (seed: number) => number): string {
  const deployment = { kind: 'Deployment', metadata: { name: 'shop' }, spec: { replicas } };
  const origin = { version: '1.0.0', name: 'shop', command: '', set: [], inputs: { 'Deployment shop': deployment } };
  const header = { type: 'lab', format: 1, file: 'shop.yaml', story: `of ${replicas}`, code: 'c0de', origin };
  const path = join(folder, name);
  const lines = [header, ...seeds.map((seed) => trialThatLost(seed, lost(seed)))];
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return path;
}

const first = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
const hardness = (seed: number) => 50 + ((seed * 37) % 100);
const before = writeLab('before.jsonl', 3, first(60), hardness);
const after = writeLab('after.jsonl', 4, first(50), (seed) => hardness(seed) - 20 - (seed % 3));

test('two labs are compared by their common seeds, with what differs between them', async () => {
  expect(await runTroupe(['lab', 'compare', before, after])).toBe(0);
  expect(output.out).toMatch(/^Deployment shop: spec.replicas +3 +4$/m);
  expect(output.out).toMatch(/^VISITORS: LOST +MEDIAN +DIFFERENCE +95% INTERVAL/m);
  expect(output.out).toMatch(/^BEST +2 by visitors: lost: -21/m);
  expect(output.out).toContain('50 seeds each, compared in pairs');
});

test('--fail-if-worse fails for a lab that is clearly worse, and for no other', async () => {
  const noisy = writeLab('noisy.jsonl', 3, first(60), (seed) => hardness(seed) + (seed % 2 === 0 ? 9 : -8));
  expect(await runTroupe(['lab', 'compare', after, before])).toBe(0);
  expect(await runTroupe(['lab', 'compare', before, after, noisy, '--fail-if-worse'])).toBe(0);
  expect(output.out).not.toContain('WORSE');
  expect(await runTroupe(['lab', 'compare', after, before, '--fail-if-worse'])).toBe(1);
  expect(output.out).toContain(`WORSE   ${before}, by visitors: lost`);
});

test('--json prints nothing but the comparison', async () => {
  expect(await runTroupe(['lab', 'compare', after, before, '--json', '--csv', join(folder, 'j.csv')])).toBe(0);
  const { measures, ...rest } = JSON.parse(output.out);
  expect(rest).toMatchObject({ labs: [after, before], worse: [{ lab: before, by: 'visitors: lost' }] });
  expect(measures[0].results[1]).toMatchObject({ effect: 'worse', difference: { mean: 21.02, pairs: 50 } });
});

test('a precision tells how many seeds would have been enough', async () => {
  expect(await runTroupe(['lab', 'compare', before, after, '--precision', '1'])).toBe(0);
  expect(output.out).toContain('the intervals are narrower than 1 after 20 seeds');
});

test('labs without common seeds are refused with their seeds', async () => {
  const later = writeLab('later.jsonl', 3, [101, 102], hardness);
  expect(await runTroupe(['lab', 'compare', before, later])).toBe(1);
  expect(output.err).toContain('has seeds 101 to 102; no seed is in all labs');
  expect(output.err).toContain('run them with the same --seeds');
});

test('the table has the seeds of both labs', async () => {
  const csv = join(folder, 'all.csv');
  expect(await runTroupe(['lab', 'compare', before, after, '--csv', csv])).toBe(0);
  expect(readFileSync(csv, 'utf8').split('\n')).toHaveLength(1 + 100 + 1);
  expect(existsSync(join(folder, 'study.bib'))).toBe(false);
});

test.each([
  [['compare', before], 'troupe lab compare needs LAB'],
  [['compare', before, after, '--measure', 'recovry'], 'did you mean "recovery"?'],
  [
    ['compare', before, after, '--precision', 'soon'],
    '--precision must be a percentage, a duration or a number, not "soon"',
  ],
  [['run', 'a.yaml', '--precision', '1%'], '--precision needs a comparison'],
  [['run', 'a.yaml', '--vary', 'cluster.nodes=1,2', '--fail-fast'], '--fail-fast cannot be used with --vary'],
  [['run', 'a.yaml', '--vary', 'nodes'], '--vary nodes: is not path=value,value'],
])('troupe lab %j is bad usage', async (args, message) => {
  expect(await runTroupe(['lab', ...args])).toBe(2);
  expect(output.err).toContain(message);
});
