/** Assumptions in the verdict: how they are printed, accepted, and made to fail a run. */

import { createColors } from 'picocolors';
import { expect, test } from 'vitest';
import { junitOf } from '../../lab/runs/trial/junit.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { summarize } from '../../lab/runs/trial/summary.ts';
import { assumptionsOf, commonAssumptions } from '../../story/assumptions/assumption.ts';
import { deployment, itemsOf, play } from '../../story/assumptions/testing/small-app.ts';
import { parseStory } from '../../story/parse-story.ts';
import { consoleReporter } from '../../story/report/console-reporter.ts';

const annotations = { 'a.example.com/x': '1', 'a.example.com/y': '1', 'b.example.com/z': '1' };
const web = [deployment('web', {}, {}, { annotations })];
const storyOf = (fields: object = {}) =>
  parseStory(JSON.stringify({ name: 'a', manifests: web, end: '6s', ...fields }), { file: 'a.yaml', folder: '' });

function print(fields: object): string[] {
  const lines: string[] = [];
  const output = { print: (line: string) => lines.push(line), width: 120, colours: createColors(false) };
  const reporter = consoleReporter(output, { quiet: true });
  reporter.begin(storyOf(fields));
  reporter.end(play(web, fields));
  return lines.filter((line) => line !== '' && !line.startsWith('seed'));
}

test('they stand above the verdict, whose first word stays', () => {
  expect(print({})).toEqual([
    'Not simulated, so the result may differ on a real cluster:',
    '  annotations     the annotations a.example.com/x, y and b.example.com/z of Deployment/web have no effect',
    '  unknown-images  the image example.com/web is unknown, and is assumed to start in 0.5 s and to serve its ports',
    '  → docs/reference/assumptions.md explains how to resolve or accept each one',
    'PASSED   with 2 assumptions',
  ]);
  expect(print({ assume: ['annotations', 'unknown-images'] })).toEqual(['PASSED']);
});

test('a story accepts single items, and patterns of them', () => {
  expect(itemsOf(play(web, { assume: ['annotations:a.example.com/*'] }))).toEqual(['annotations:b.example.com/z']);
  expect(() => storyOf({ assume: ['anotations:x'] })).toThrow(
    /assume\[0\].*no assumption "anotations".*"annotations"/s,
  );
});

test('a strict story fails on what is left, and names each item', () => {
  const lines = print({ strict: true, assume: ['unknown-images', 'annotations:a.*'] });
  expect(lines[0]).toContain('the story accepts every assumption: not accepted: annotations');
  expect(lines).toContain('  annotations:b.example.com/z');
  expect(lines.at(-1)).toMatch(/^FAILED/);
  expect(play(web, { strict: true, assume: ['unknown-images', 'annotations'] }).passed).toBe(true);
});

test('a lab has them in its summary and in JUnit', () => {
  const trials = [1, 2].map((seed) => runTrial({ ...storyOf(), seed }));
  expect(summarize(trials).assumptions.map(({ name }) => name)).toEqual(['annotations', 'unknown-images']);
  expect(junitOf(storyOf(), trials)).toMatch(/<system-out>Not simulated.*\nannotations: the annotations/);
});

test('a sentence stays short, however many objects it is about', () => {
  const omissions = Array.from({ length: 5000 }, (_, i) => ({ name: 'kinds' as const, subject: `Widget/w${i}` }));
  const [assumption] = assumptionsOf([...omissions, ...omissions]);
  expect(assumption?.text).toBe('nothing acts on Widget/w0, Widget/w1 and 4998 more');
  expect(assumption?.items).toHaveLength(5000);
});

test('a lab names the add-ons of all its runs', () => {
  const run = (text: string) => ({ assumptions: (['kinds', 'addons'] as const).map((name) => ({ name, text })) });
  expect(commonAssumptions([run('a'), run('b'), run('a')]).map(({ name, text }) => `${name} ${text}`)).toEqual([
    'kinds a; b',
    'addons a',
    'addons b',
  ]);
});
