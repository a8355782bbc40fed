/** Tests that the conditions of steps in a group are treated like all others. */

import { expect, test } from 'vitest';
import { parseStory } from './parse-story.ts';
import { playStory } from './play/play-story.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

/** Returns a story with a group of one step, which waits for a condition. */
function readStory(when: string) {
  const text = `
name: a group
cluster: { nodes: 1 }
story:
  - steps: [{ when: ${when}, within: 10s }]
  - after: 20s
`;
  return parseStory(text, { file: 'a.yaml', folder: '' });
}

test('messages that a group waits for are counted from the beginning', () => {
  // Regression: nobody counted them, so that "at least 1" never held, and "0" always did.
  const { stop } = playStory(readStory('{ messages: { type: object.create } }'), silentReporter);
  expect(stop).toBeUndefined();
  expect(playStory(readStory('{ messages: { type: object.create, count: 0 } }'), silentReporter).stop).toMatchObject({
    what: expect.stringContaining('such messages'),
  });
});

test('an expression that a group waits for is checked before the run', () => {
  expect(() => readStory('{ cel: "pods.siz() > 0" }')).toThrow('there is no "siz"');
});
