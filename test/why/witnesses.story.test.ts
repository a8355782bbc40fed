/**
 * Goal: `troupe trace why` says nothing that the trace does not show.
 *
 * Method: generated applications are broken in generated ways. A judge that has none of the code of `why` holds each
 * sentence of the JSON against the raw records. `TROUPE_TEST_DRAW=7` draws others.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { sample } from '../sample.ts';
import { breakCount, brokenApp } from './judge/broken-app.ts';
import { type JudgedAnswer, judgeAnswer, judgeOrder } from './judge/judge.ts';
import { readRawRun } from './judge/raw-run.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-judged-'));
const file = join(folder, 'story.yaml');
const trace = join(folder, 'run.troupe');
const output = captureOutput();
afterAll(() => rmSync(folder, { recursive: true }));

async function troupe(...args: string[]): Promise<string> {
  output.out = '';
  expect(await runTroupe(args), output.err).toBeLessThan(2);
  return output.out;
}

/** Returns the answers for the whole run, and for all objects at its end and in its middle. */
async function play(seed: string, number: number, ...options: string[]) {
  const text = stringify(brokenApp(seed, number), { aliasDuplicateObjects: false });
  writeFileSync(file, text);
  await troupe('run', file, '--quiet', '--record', trace);
  const run = readRawRun(trace);
  const answers: JudgedAnswer[] = [];
  for (const question of [options, ['--no-prove', '--at', `${Math.floor(run.endMs / 2000)}s`]]) {
    const found = JSON.parse(await troupe('trace', 'why', trace, '--json', ...question));
    answers.push(...(found.incidents ?? []), ...found.answers);
  }
  return { run, answers, lines: text.split('\n') };
}

test.each(sample([...Array(2 * breakCount).keys()]))('generated story %i', async (number) => {
  const hasReruns = number % 11 === 2;
  const { run, answers, lines } = await play(
    process.env.TROUPE_TEST_DRAW ?? '1',
    number,
    ...(hasReruns ? [] : ['--no-prove']),
  );
  const verdicts = answers.map((answer) => judgeAnswer(run, answer, lines));
  const printed = hasReruns ? (await troupe('trace', 'why', trace)).split('\n\n') : [];
  const sentences = printed.map((answer) => answer.split(/\n {2}\S/)[0]?.replaceAll('\n', ' ') ?? '');
  expect([...verdicts.flatMap(({ faults }) => faults), ...sentences.flatMap(judgeOrder)]).toEqual([]);
  expect(answers.length > 0, 'failed requests have an answer').toBe(run.failures.length > 0 || answers.length > 0);
});

test('the judge finds a wrong time, container, count, order and witness, and trace cat shows a right one', async () => {
  const { run, answers, lines } = await play('judge', 8, '--no-prove');
  const faultsWith = (pattern: RegExp, replacement: string) => {
    const forged: JudgedAnswer[] = JSON.parse(JSON.stringify(answers).replace(pattern, replacement));
    return forged.flatMap((answer) => judgeAnswer(run, answer, lines).faults).join('\n');
  };
  expect(faultsWith(/^$/g, '')).toBe('');
  expect(faultsWith(/(with code 3 at )\d/g, '$19')).toContain('the records show otherwise');
  expect(faultsWith(/The container app/g, 'The container proxy')).toContain('of another container');
  expect(faultsWith(/#(\d+)"/g, '#1$1"')).toContain('no record is');
  expect(judgeOrder('It failed, because a was created at 0:26.4, after b was deleted at 1:26.4.')).toHaveLength(1);
  const { id = '' } =
    answers.flatMap(({ mechanism }) => mechanism).find(({ code }) => code === 'exit')?.witnesses?.[0] ?? {};
  expect(await troupe('trace', 'cat', trace, '--why', id)).toContain('process.exited');

  const outage = await play('judge', 7, '--no-prove');
  const [incident] = outage.answers as [JudgedAnswer];
  const miscounted = { ...incident, headline: `1${incident.headline}` };
  expect(judgeAnswer(outage.run, miscounted, outage.lines).faults.join()).toContain('requests are others');
});
