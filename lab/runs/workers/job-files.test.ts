/** A job that moves to another machine has all its files there, and finds them. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { functionAt } from '../../../story/code/modules.ts';
import { loadStory } from '../../../story/load-story.ts';
import { parseStory } from '../../../story/parse-story.ts';
import { packJob, unpackJob } from './job-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-job-'));
const here = join(folder, 'here');
const there = join(folder, 'there');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, text: string): string {
  const path = join(here, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text);
  return path;
}

test('modules find what they import, and the files that are included', () => {
  write('lib/two.ts', 'export const two: number = 2;\n');
  write('data/a/three.txt', '3');
  write(
    'checks.ts',
    `import { readFileSync } from 'node:fs';
import { two } from './lib/two.ts';
export const five = () => two + Number(readFileSync(__dirname + '/data/a/three.txt', 'utf8'));
`,
  );
  const story = write(
    'story.yaml',
    "{ name: a, cluster: { nodes: 1 }, measure: [{ say: five, last: 'checks.ts#five' }] }",
  );
  const job = { script: loadStory([story]), isWatched: false };
  const packed = packJob(job, [join(here, 'data')]);
  rmSync(here, { recursive: true });
  const { script, isWatched } = unpackJob(packed, there).job;
  expect(functionAt('checks.ts#five', script.folder)?.({})).toBe(5);
  expect([script.file, isWatched]).toEqual([story, false]);
  expect(() => packJob(job, [join(here, 'gone')])).toThrow('there is no such file or folder');
});

test('steps have their files of changes', () => {
  const path = write('changes.jsonl', 'its lines');
  const script = parseStory('{ name: a, cluster: { nodes: 1 }, story: [{ heal: all }] }', { file: 'a', folder: '' });
  const [step = {}] = script.story.story ?? [];
  const packed = packJob(
    { script: { ...script, changes: new Map([[step, { path, count: 1 }]]) }, isWatched: true },
    [],
  );
  rmSync(here, { recursive: true });
  const moved = unpackJob(packed, there).job.script;
  const [movedStep = {}] = moved.story.story ?? [];
  expect(readFileSync(moved.changes.get(movedStep)?.path ?? '', 'utf8')).toBe('its lines');
});

test('a story without files writes none', () => {
  const script = parseStory('{ name: a, cluster: { nodes: 1 } }', { file: 'a', folder: '' });
  const elsewhere = join(folder, 'elsewhere');
  expect(unpackJob(packJob({ script, isWatched: true }, []), elsewhere).job.script.story).toEqual(script.story);
  expect(existsSync(elsewhere)).toBe(false);
});
