/** What `troupe lab explore` does with its options and with the result of a search, which is not run here. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { Search } from '../../lab/runs/explore/search.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-explore-'));
const story = join(folder, 'story.yaml');
writeFileSync(story, '{ name: shop, cluster: { nodes: 1 } }');
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => vi.unstubAllEnvs());

const output = captureOutput();

function explore(...options: string[]): Promise<number> {
  vi.spyOn(Search.prototype, 'run').mockResolvedValue();
  return runTroupe(['lab', 'explore', story, '-o', join(folder, 'explored'), ...options]);
}

test("only --github writes the job's summary, which has the story's name and the result that the terminal shows", async () => {
  const summary = join(folder, 'summary.md');
  vi.stubEnv('GITHUB_STEP_SUMMARY', summary);
  expect(await explore('--runs', '1')).toBe(130);
  expect(existsSync(summary)).toBe(false);
  expect(await explore('--runs', '1', '--github')).toBe(130);
  const result = output.out.trim().split('\n').at(-1);
  expect(readFileSync(summary, 'utf8')).toContain(`    shop\n    ${result}\n`);
});

test.each([
  ['--for 1m --runs 5', '--runs'],
  ['--for 577h', 'write at most 576h'],
  ['--runs 0', '--runs must be'],
  ['--faults default,defalt', 'write default'],
  ['--faults default', '--faults is only for a search in your own workloads'],
])('%s is bad usage', async (options, error) => {
  expect(await explore(...options.split(' '))).toBe(2);
  expect(output.err).toContain(error);
});
