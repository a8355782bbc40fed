/** Holds Troupe against what generated applications have lost on a whole real cluster. */

import { expect, test } from 'vitest';
import { sample } from '../sample.ts';
import { differencesOf, type RealFigures, simulatedFigures } from './cluster/figures.ts';
import { generatedStories } from './cluster/generated.ts';
import { knownDifferences } from './differences.ts';
import { readMeasured } from './measured.ts';

const measured = readMeasured<RealFigures>();

test.each(sample(generatedStories()))('Troupe agrees, except where known: $name', (story) => {
  const real = measured[story.name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- generated --keep');
  const ours = simulatedFigures(story, real);
  expect(differencesOf(real, ours), JSON.stringify({ real, ours })).toEqual(knownDifferences[story.name] ?? []);
});
