/** The targets of faults of programs: only pods with containers on a node. */

import { expect, test } from 'vitest';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../play-story.ts';

const pod = (name: string, rest = '') => `
      apiVersion: v1
      kind: Pod
      metadata: { name: ${name}, labels: { app: web } }
      spec: { ${rest}containers: [{ name: main, image: example/web }] }`;

function play(seed: number, pods: string): { lines: string[]; stop: string | undefined } {
  const lines: string[] = [];
  const steps = `name: a\ncluster: { nodes: 1 }\nstory:\n${pods}\n  - after: 10s\n    hang: { pod: { matching: app=web, pick: random } }\nend: 30s\n`;
  const { stop } = playStory(parseStory(steps, { file: 'a.yaml', folder: '' }, { seed }), {
    begin: () => {},
    line: ({ text }) => lines.push(text),
    table: () => {},
    end: () => {},
  });
  return { lines, stop: stop?.what };
}

const pending = `  - apply:${pod('pending', 'nodeSelector: { disk: ssd }, ')}`;

test('a random pod for a fault of its program is one that is on a node', () => {
  for (const seed of [1, 2, 3, 4]) {
    const { lines, stop } = play(seed, `${pending}\n  - apply:${pod('running')}`);
    expect(stop).toBeUndefined();
    expect(lines).toContain('hang container main of running');
  }
});

test('where all pods are pending, the story stops and says that there is none', () => {
  expect(play(1, pending).stop).toMatch(/there is no pod/);
});
