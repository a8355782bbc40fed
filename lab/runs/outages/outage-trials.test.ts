/** Tests which runs of an outage count as surprises. */

import { expect, test } from 'vitest';
import { parseStory } from '../../../story/parse-story.ts';
import { runTrial } from '../trial/run-trial.ts';
import { surpriseAsPublished, surpriseWithFix } from './outage-trials.ts';

function judge(rest: string): (string | undefined)[] {
  const trial = runTrial(parseStory(`name: a\ncluster: { nodes: 1 }\n${rest}`, { file: 'a.yaml', folder: '' }));
  return [surpriseAsPublished(trial), surpriseWithFix(trial)];
}

test('a run that passes is right only with the fix', () => {
  expect(judge('expect: [{ nodes: { count: 1 } }]')).toEqual(['without the fix, it passes', undefined]);
});

test('a run whose claim fails is right only as published', () => {
  expect(judge('expect: [{ nodes: { count: 2 }, say: two nodes }]')).toEqual([
    undefined,
    expect.stringMatching(/^with the fix, it fails: two nodes/),
  ]);
});

test('a run that stops before its end is not the published outage', () => {
  const [published] = judge('story: [{ when: { nodes: { count: 2 } }, within: 5s }]');
  expect(published).toMatch(/^without the fix, it fails for another reason: /);
});
