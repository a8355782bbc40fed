/** Whichever way a failure is read, its account has the same claims, times and counts. The traffic's table is the judge. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { completeTrace } from '../../page/exported/complete-trace.ts';
import { findAnswers } from '../../page/recorded/story-answers.ts';
import { answerFailures } from '../../page/rerun/shown-failures.ts';
import type { CauseChain } from '../../protocol/reasons/cause.ts';
import { explainStoryFile } from '../../replay/why/explain-run.ts';
import { readFailedRequests } from '../../replay/why/failed-requests.ts';
import { all } from '../../replay/why/testing/steps.ts';
import { loadStory } from '../../story/load-story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { canTrace } from '../linux/images/has-images.ts';
import { draw, sample } from '../sample.ts';
import { tiers } from './tiers.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-entrances-'));
const file = join(folder, 'story.yaml');
const trace = join(folder, 'run.troupe');
const output = captureOutput();
afterAll(() => rmSync(folder, { recursive: true }));

const link = { between: [{ node: 'node-1' }, { node: 'node-2' }] };
const lasting = (fault: object) => ({ ...fault, for: '5s' });

/** One fault of each kind that can reach a request between two pods. */
const faults = Object.entries({
  'a crash of a node': lasting({ crash: { node: 'node-2' } }),
  'a crash of a container': { crash: { ...all('api'), container: 'app' } },
  'a shutdown': lasting({ shutdown: { node: 'node-2' } }),
  'a cut': lasting({ cut: link }),
  'a slow link': lasting({ slow: { ...link, by: '2s' } }),
  'held packets': lasting({ hold: link }),
  'lost packets': lasting({ lose: link }),
  'corrupt packets': lasting({ corrupt: link }),
  'flushed routes': lasting({ flushRoutes: { node: 'node-1' } }),
  'a pause': lasting({ pause: all('api') }),
  'a hang': lasting({ hang: all('api') }),
  'a deleted pod': { delete: all('api') },
  'no replicas': { scale: { 'deployment/api': 0 } },
});

async function jsonOf(...args: string[]) {
  output.out = '';
  await runTroupe([...args, '--json']);
  expect(output.out, output.err).not.toBe('');
  return JSON.parse(output.out.trimEnd().split('\n').at(-1)!);
}

function factsOf(accounts: readonly CauseChain[] = []) {
  return accounts.map(({ claims, headline, fromMs, requestCount }) => ({ claims, headline, fromMs, requestCount }));
}

/** Adds what reruns have found. */
function findingsOf(accounts: readonly CauseChain[] = []) {
  return accounts.map(({ trigger, request, reruns }) =>
    [trigger, request, reruns].map((part) => part?.map(({ text }) => text)),
  );
}

describe.each(['described workloads', 'programs'] as const)('with %s', (kind) => {
  test.skipIf(kind === 'programs' && !canTrace).each(sample(faults))('after %s', async (name, fault) => {
    const seed = draw(name) % 1000;
    writeFileSync(file, JSON.stringify({ ...tiers({ kind }), seed, story: [{ at: '15s', ...fault }] }));
    const run: RunOutcome = await jsonOf('run', file, '--record', trace);
    const why = await jsonOf('trace', 'why', trace);
    const ofWhy = [...why.incidents, ...why.answers].filter(({ claims }) => claims !== undefined);
    const ofReport = findAnswers(loadStory([file]));
    using reader = new TraceReader(trace);
    const page = completeTrace(reader, Infinity);
    page.close();
    const ofPage = page.story?.outcome?.causes;

    const expected = factsOf(run.causes);
    const [{ expected: text, seen, atMs } = expect.unreachable()] = run.verdicts;
    expect(expected[0]?.claims).toEqual([{ text, seen, atMs }]);
    expect([ofWhy, ofReport, ofPage, explainStoryFile(file, { isWatched: true })].map(factsOf)).toEqual(
      Array(4).fill(expected),
    );
    expect([ofReport, ofPage].map(findingsOf)).toEqual(Array(2).fill(findingsOf(ofWhy)));
    const listed = answerFailures(readFailedRequests(reader, reader.beginMs), { do: 'failures' });
    expect(listed).toMatchObject({
      groups: expect.arrayContaining(expected.map(({ claims: _, ...rest }) => expect.objectContaining(rest))),
    });

    const counted = run.traffic.reduce((sum, { measured }) => sum + measured.failed, 0);
    expect(expected.reduce((sum, { requestCount = 0 }) => sum + requestCount, 0)).toBe(counted);
    for (const { trigger, seenMs } of ofWhy) expect(trigger[0]?.event.atMs ?? 0).toBeLessThanOrEqual(seenMs);
  });
});
