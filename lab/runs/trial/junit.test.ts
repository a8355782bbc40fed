import { expect, test } from 'vitest';
import { parseStory } from '../../../story/parse-story.ts';
import { junitOf } from './junit.ts';
import { runTrial } from './run-trial.ts';

const text = '{ name: short, cluster: { nodes: 0 }, end: 1s, sometimes: [{ pods: { count: 1 } }] }';
const story = parseStory(text, { file: 'short.yaml', folder: '' });
const trials = [runTrial({ ...story, seed: 1 })];

test('a lab that was stopped has its other seeds as skipped, and what they might have shown', () => {
  expect(junitOf(story, trials)).toContain('tests="2" failures="1" errors="0" skipped="0"');
  const stopped = junitOf(story, trials, [2, 3]);
  expect(stopped).toContain('tests="4" failures="0" errors="0" skipped="3"');
  expect(stopped).toMatch(/name="seed 3".*<skipped message="not run/);
});

test('an endless range of seeds ends in one test case', () => {
  function* endless() {
    for (let seed = 2; ; seed++) yield seed;
  }
  expect(junitOf(story, trials, endless())).toContain('name="seeds from 10002 on"');
});
