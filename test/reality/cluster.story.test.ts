/** Holds Troupe against what the same stories have shown on a whole real cluster. */

import { expect, test } from 'vitest';
import { differencesOf, type RealFigures, simulatedFigures } from './cluster/figures.ts';
import { lifeCycleStories } from './cluster/life-cycles.ts';
import { writtenStories } from './cluster/stories.ts';
import { knownDifferences } from './differences.ts';
import { readMeasured } from './measured.ts';

const measured = readMeasured<RealFigures>();

test.each([...writtenStories(), ...lifeCycleStories()])('Troupe agrees, except where known: $name', (story) => {
  const real = measured[story.name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- cluster --keep');
  const ours = simulatedFigures(story, real);
  expect(differencesOf(real, ours), JSON.stringify({ real, ours })).toEqual(knownDifferences[story.name] ?? []);
});
