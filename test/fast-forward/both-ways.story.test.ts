/**
 * Goal: `fastForward` changes no verdict, and no distribution of the times of detection and recovery.
 *
 * Method: stories are played both ways. This is a small part of `npm run check:fast-forward`.
 */

import { expect, test } from 'vitest';
import { playBothWays } from './both-ways.ts';
import { randomStory, shippedStory, silentFailure } from './stories.ts';

const same = { differences: [], wasInterrupted: true };

test.each([
  ['a node crashes', 16, 'event: NodeNotReady'],
  ['the leaders are paused', 8, 'log: became leader'],
  ['an API server is cut off', 8, 'log: http2: client connection lost'],
])('it takes as long to notice that %s', (name, seeds, sign) => {
  expect(playBothWays(silentFailure(name), seeds)).toMatchObject({ ...same, compared: expect.arrayContaining([sign]) });
});

test('a shipped story has the same verdicts', () => {
  expect(playBothWays(shippedStory('control-plane'), 1)).toMatchObject(same);
});

test('so has a random story of the explorer', () => {
  expect(playBothWays(randomStory(1), 1)).toMatchObject(same);
});
