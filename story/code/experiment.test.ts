/** Stories as modules, and functions that stories refer to. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadStory } from '../load-story.ts';
import { playStory } from '../play/play-story.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-code-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a file and returns its path. */
function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

file(
  'checks.ts',
  `import type { Seen } from 'troupe/testing';
export const running = ({ pods }: Seen) => pods.filter(({ status }) => status?.phase === 'Running');
export const oneAtMost = (seen: Seen) => running(seen).length <= 1 || running(seen).map((p) => p.metadata.name).join(' and ');
export const broken = ({ podz }: { podz: unknown[] }) => podz.length > 0;
`,
);
const pod = (name: string) =>
  `{ apiVersion: 'v1', kind: 'Pod', metadata: { name: '${name}' }, spec: { containers: [{ name: 'main', image: 'web' }] } }`;
const story = `cluster: { nodes: 1 }, story: [{ apply: [${pod('a')}, ${pod('b')}] }, { when: { ready: 'all' } }]`;
const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

test('a module can use its own and imported functions in claims and measures, and run in another process', () => {
  const path = file(
    'alone.ts',
    `import type { Experiment } from 'troupe/testing';
import { oneAtMost, running } from './checks.ts';
export default {
  name: 'alone',
  ${story},
  always: [
    { say: 'one runs', is: oneAtMost },
    { say: 'few run', is: (seen) => running(seen).length < 5 },
  ],
  measure: [{ say: 'at a time', most: (seen) => running(seen).length }],
} satisfies Experiment;
`,
  );
  const script = loadStory([path]);
  expect(script.code).toEqual([join(folder, 'alone.ts'), join(folder, 'checks.ts')]);
  const { verdicts, measures } = playStory(structuredClone(script), silentReporter);
  expect(verdicts.map(({ expected, holds, seen }) => [expected, holds, seen])).toEqual([
    ['one runs', false, 'a and b'],
    ['few run', true, expect.stringMatching(/^true at all \d+ checks$/)],
  ]);
  expect(measures).toEqual([{ name: 'at a time', value: 2, unit: 'number', worst: 'most' }]);
});

test('a YAML story can refer to functions; a claim fails with the reason if its function throws', () => {
  const path = file(
    'story.yaml',
    `{ name: a, ${story}, expect: [{ is: 'checks.ts#oneAtMost' }, { is: 'checks.ts#broken', say: b }] }`,
  );
  const { verdicts } = playStory(loadStory([path]), silentReporter);
  expect(verdicts.map(({ expected, holds, seen }) => [expected, holds, seen])).toEqual([
    ['oneAtMost', false, 'a and b'],
    ['b', false, 'it failed: there is no "podz" to read: did you mean "pods"?'],
  ]);
});

test.each([
  ['export default 3;', 'its default export is not an experiment'],
  ['export default {;', 'cannot be read: ParseError'],
  ['export default { name: "a", clustr: {} };', 'clustr: there is no such field\n    fix: did you mean "cluster"?'],
  [
    'export default { name: "a", always: [{ is: "checks.ts#one" }] };',
    'always[0].is: there is no function checks.ts#one',
  ],
])('%s is refused before anything runs', (text, told) => {
  const path = file(`bad-${told.length}.mjs`, text);
  expect(() => loadStory([path])).toThrow(`${path}: ${told}`);
});
