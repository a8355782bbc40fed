/** The programs of the yardstick work while nothing fails. */

import { expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { parseStory } from '../../story/parse-story.ts';
import { plantedBugs, storyOfBug } from './planted-bugs.ts';

test.each(plantedBugs.filter(({ language }) => language === 'TypeScript'))('$name needs a fault', (bug) => {
  const text = JSON.stringify({ ...storyOfBug(bug, true), end: '15s', expect: [{ ready: 'all' }] });
  const { reasons, assumptions = [] } = runTrial(parseStory(text, { file: 'story.yaml', folder: '' }));
  expect(reasons).toEqual([]);
  expect(assumptions.map(({ name }) => name)).not.toContain('programs');
});
