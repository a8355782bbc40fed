/** Files of changes: their mistakes, and a story that plays one. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../parse-story.ts';
import { playStory } from '../play/play-story.ts';
import type { RunReporter } from '../play/run-reporter.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-changes-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const story = (rest = '') => `
name: a
date: 2025-03-29T22:20:03Z
cluster: { nodes: 1 }
story:
  - at: 10s
    play: a.jsonl
${rest}`;

function open(lines: readonly string[], rest?: string) {
  writeFileSync(join(folder, 'a.jsonl'), lines.join('\n'));
  return parseStory(story(rest), { file: 'a.yaml', folder });
}

function mistakesOf(...lines: string[]): string[] {
  try {
    open(lines);
  } catch (error) {
    if (error instanceof InputError)
      return error.mistakes.map(({ file, line, what, fix }) => `${file.split('/').at(-1)}:${line} ${what} -> ${fix}`);
    throw error;
  }
  return [];
}

test.each(['utf8', 'utf16le'] as const)('a file of changes may be in %s with a byte order mark', (encoding) => {
  writeFileSync(join(folder, 'a.jsonl'), Buffer.from('\uFEFF{"at":"1s","delete":"shop/pod/a"}\r\n', encoding));
  const { changes } = parseStory(story(), { file: 'a.yaml', folder });
  expect([...changes.values()].map(({ count }) => count)).toEqual([1]);
});

describe('a file of changes is refused with line and fix when', () => {
  test.each([
    ['{"at":"1s","create":{"apiVers', 'is not JSON -> the line may be truncated'],
    ['[]', 'is not a JSON object -> write a line such as'],
    ['{"at":"1s","remove":"shop/pod/a"}', 'there is no field "remove" -> the fields are at, create,'],
    ['{"at":"10001h"}', 'at: 10001h is too late -> write at most 10000h'],
    ['{"at":1,"delete":"shop/pod/a"}', 'at: 1 is not a duration -> use one such as "1m30s"'],
    ['{"at":"1s","delete":"shop/pod/a","running":1}', 'does more than one thing -> use one line for each'],
    ['{"at":"1s","delete":"shop/pood/a"}', '"shop/pood/a" does not name an object: there is no kind "pood" -> '],
    ['{"at":"1s","create":{"apiVersion":"v1","kind":"Pood"}}', 'create: there is no kind "Pood" in "v1" -> '],
    ['{"at":"1s","create":{"apiVersion":"v1","kind":"Pod"}}', 'create: the Pod has no name -> '],
    ['{"at":"1s","running":-1}', 'running: -1 is not a number of pods -> '],
    ['{"at":"1s","programs":{"x":[{"exitAfter":1}]}}', 'programs: one of "x" has no field "exitAfter"; '],
  ])('a line is %s', (line, words) => {
    expect(mistakesOf('{"at":"0s"}', '', line)).toEqual([expect.stringContaining(`a.jsonl:3 ${words}`)]);
  });

  test('its lines are not in the order of time, or it does not exist', () => {
    expect(mistakesOf('{"at":"5s"}', '{"at":"1s"}')).toEqual([
      'a.jsonl:2 comes after a line at 5s -> sort the lines by time',
    ]);
    expect(() => parseStory(story().replace('a.jsonl', 'b.jsonl'), { file: 'a.yaml', folder })).toThrow(
      /a\.yaml:7:11: story\[0\]\.play: there is no file .*b\.jsonl\n {4}fix: pass a file written by troupe import/,
    );
  });
});

test('a story plays the changes of a file at their times while it continues', () => {
  const container = { name: 'main', image: 'acme/report:1' };
  const pod = (name: string, metadata: object, spec: object) =>
    JSON.stringify({
      at: '0s',
      create: {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace: 'shop', ...metadata },
        spec: { restartPolicy: 'Never', containers: [container], ...spec },
      },
    });
  const gated = { schedulingGates: [{ name: 'troupe/program' }] };
  const script = open(
    [
      '{"at":"0s","programs":{"nightly":[{"exitAfterMs":20000},{"exitAfterMs":1000,"exitCode":3}]}}',
      '{"at":"0s","create":{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}}',
      pod('first', { labels: { 'troupe/programs': 'nightly' } }, gated),
      pod('second', { labels: { 'troupe/programs': 'nightly' } }, gated),
      pod('third', { annotations: { 'troupe/workload': '{"exitAfterMs":8000}' } }, {}),
      '{"at":"1s","running":3}',
      '{"at":"2s","running":2}',
      '{"at":"9s","running":1}',
      '{"at":"15s","delete":"shop/pod/first"}',
      '{"at":"15s","running":0}',
      '{"at":"16s","patch":{"shop/pod/first":{"metadata":{"labels":{"a":"b"}}}}}',
    ],
    `
  - at: 15s
    say: The story goes on by itself.
    cordon: node-1
end: 40s
expect:
  - played: { left: 0, refused: 1 }
  - played: { pods: ">= 95%", lag: 2s }
  - pods: { status: Completed, count: 1 }
  - pods: { status: Error, count: 1 }
`,
  );
  const lines: string[] = [];
  const reporter: RunReporter = {
    begin: () => {},
    line: ({ atMs, who, text }) => {
      if (['user', 'story'].includes(who)) lines.push(`${Math.floor(atMs / 1000)} ${text}`);
    },
    table: () => {},
    end: () => {},
  };
  const { verdicts } = playStory(script, reporter);
  expect(verdicts.map(({ seen }) => seen)).toEqual([
    'no change is left; 1 change was refused (patch pod/first: pods "first" not found)',
    expect.stringMatching(/^as many pods ran as recorded \d+(\.\d+)?% of the time$/),
    '1 such pod (third)',
    '1 such pod (second)',
  ]);
  expect(verdicts.every(({ holds }) => holds)).toBe(true);
  expect(lines.filter((line) => !line.includes('ready'))).toEqual([
    '10 play a.jsonl: 6 changes',
    '10 created namespace/shop, pod/first, pod/second, pod/third',
    '15 “The story goes on by itself.”',
    '15 kubectl cordon node-1',
    '25 deleted pod/first',
    '26 cannot patch pod/first: pods "first" not found',
  ]);
});
