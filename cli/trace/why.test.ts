/** What the commands print about failed requests: `trace why`, a failed story, and a lab. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { images, smallStory, workload } from '../../lab/story/testing/small-stories.ts';
import { runTrial } from '../../lab/trial/run-trial.ts';
import { summarize } from '../../lab/trial/summary.ts';
import { captureOutput } from '../testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-why-'));
const [file, trace] = [join(folder, 'story.yaml'), join(folder, 'run.troupe')];
const output = captureOutput();
const traffic = [{ name: 'users', to: 'http://web/', rate: '4/s', client: 'python-requests', timeout: '1s' }];
const story = {
  cluster: { nodes: 1 },
  manifests: workload('web'),
  traffic,
  story: [{ at: '15s', hang: { pod: { matching: 'app=web' } }, for: '4s' }],
  end: '25s',
  expect: [{ traffic: { failed: 0 } }],
};
let printedByRun = '';

beforeAll(() => writeFileSync(file, JSON.stringify({ name: 'a test', ...story })));
afterAll(() => rmSync(folder, { recursive: true }));

async function why(...args: string[]): Promise<string> {
  if (printedByRun === '') {
    expect(await runTroupe(['run', file, '--quiet', '--record', trace])).toBe(1);
    printedByRun = output.out;
  }
  output.out = '';
  expect(await runTroupe(['trace', 'why', trace, ...args])).toBe(0);
  return output.out;
}

test('a failed story and its trace name the same cause', async () => {
  const cause = /\n {2}Cause: hang container app of web-\S+ at 0:15\.0\.\n/;
  expect(await why()).toMatch(cause);
  expect(printedByRun).toMatch(cause);
});

test('--prove says how many fail without the cause', async () => {
  expect(await why('--prove')).toMatch(/Rerun without it, 0 requests fail from .* instead of \d+\.\n/);
});

test('one request is a table, a diagram or JSON', async () => {
  expect(await why('--request', '1')).toMatch(/^GET \/ from users to web, .*\nTIME +HOP +WHAT +MESSAGE\n/s);
  expect(await why('--request', '1', '--mermaid')).toMatch(/^sequenceDiagram\n {2}participant p0 as users\n/);
  expect(JSON.parse(await why('--request', '1', '--json'))).toMatchObject({ number: 1, cause: { atMs: 15_000 } });
  expect(await runTroupe(['trace', 'why', trace, '--request', '9999'])).toBe(2);
  expect(output.err).toMatch(/write a number from 1 to \d+/);
});

test('a lab tells the causes of one failed expectation apart', () => {
  const failing = { ...story, story: [], cluster: { nodes: 1, images: images({ web: { errorRate: 1 } }) } };
  const trials = [story, story, failing].map((fields, seed) => runTrial(smallStory({ ...fields, seed })));
  expect(summarize(trials).failures).toMatchObject([
    {
      seeds: [0, 1, 2],
      causes: [
        { what: expect.stringMatching(/^most failed requests waited for .*web/), seeds: [0, 1] },
        { what: 'most failed requests failed because web answered with HTTP 500', seeds: [2] },
      ],
    },
  ]);
});
