/**
 * Goal: what users wrote for release 0.1.0, and what that release stored for them, still works.
 *
 * Method: the folders beside this file hold what release 0.1.0 wrote: traces of each level, and its output. The
 * stories use every word of the story format.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';
import { shapesOf } from './json-shapes.ts';

const here = import.meta.dirname;
const output = captureOutput();

const parseLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

test('a trace of messages is read as release 0.1.0 reads it', async () => {
  expect(await runTroupe(['trace', 'cat', join(here, 'traces/messages.troupe'), '--json'])).toBe(0);
  const released = parseLines(gunzipSync(readFileSync(join(here, 'output/trace-cat.jsonl.gz'))).toString());
  const records = parseLines(output.out);
  expect(records).toHaveLength(released.length);
  // A later version may add fields, and takes none away.
  for (const [i, record] of records.entries()) expect(record).toMatchObject(released[i]);
});

test.each([
  ['inputs', 123],
  ['full', 5_564],
])('a trace of the level "%s" is read whole', async (level, count) => {
  expect(await runTroupe(['trace', 'cat', join(here, `traces/${level}.troupe`), '--all', '--json'])).toBe(0);
  expect(parseLines(output.out)).toHaveLength(count);
});

test('the recorded requests of a live cluster are applied again', () => {
  const run = readRecordedRun(join(here, 'traces/live.troupe'));
  expect(run.isComplete).toBe(true);
  const rerun = new Rerun(run);
  // Components may behave differently by now; kubectl has still asked for the same.
  rerun.playModified((run.entries.at(-1)?.atUs ?? 0) / 1000);
  const pods = rerun.engine.actors('c.node.node-1.>').filter((address) => /\.pod\.[^.]+$/.test(address));
  expect(pods).toHaveLength(3);
});

test('a story with every word of the format passes, and its JSON output has every field of release 0.1.0', async () => {
  const code = await runTroupe(['run', join(here, 'stories/every-step.yaml'), '--json']);
  const lines = parseLines(output.out);
  expect(code, JSON.stringify(lines.at(-1)?.verdicts)).toBe(0);
  const shapesIn = (all: typeof lines) => new Set(all.flatMap((line) => shapesOf(line.type, line)));
  const released = shapesIn(parseLines(readFileSync(join(here, 'output/run.jsonl'), 'utf8')));
  const today = shapesIn(lines);
  expect([...released].filter((shape) => !today.has(shape))).toEqual([]);
});
