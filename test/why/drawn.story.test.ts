/**
 * Goal: the answer names each harmful step of a story with its mechanism, and never the harmless one.
 *
 * Method: a story is drawn for each harm. `TROUPE_TEST_DRAW=7` draws others.
 */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { drawStory, judgeStory } from '../../replay/why/testing/drawn-stories.ts';
import { type HarmfulSteps, harms } from '../../replay/why/testing/harms.ts';
import { rareHarms } from '../../replay/why/testing/rare-harms.ts';
import { sample } from '../sample.ts';

const all = { ...harms, ...rareHarms };

test.each(sample(Object.keys(all)))('%s', (name) => {
  let count = 0;
  const draw = (below: number) =>
    createHash('sha256')
      .update(`${process.env.TROUPE_TEST_DRAW ?? 1} ${name} ${count++}`)
      .digest()
      .readUInt32BE() % below;
  const { text, ...verdict } = judgeStory(drawStory(all[name] as HarmfulSteps, draw));
  expect(verdict, text).toEqual({ isRight: true, blamesHarmless: false });
});
