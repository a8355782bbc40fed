/**
 * Goal: `fastForward` changes no verdict, and no distribution of the times of detection and recovery.
 *
 * Method: stories are played both ways. This is a small part of `npm run check:fast-forward`.
 */

import { expect, test } from 'vitest';
import { playBothWays, shiftsOf } from './both-ways.ts';
import { randomStory, shippedStory, silentFailure } from './stories.ts';

const same = { differences: [], wasInterrupted: true };

test.each([
  ['a node crashes', 16, 'event: NodeNotReady'],
  ['the leaders are paused', 8, 'log: became leader'],
  ['an API server is cut off', 8, 'log: http2: client connection lost'],
])('it takes as long to notice that %s', (name, seeds, sign) => {
  expect(playBothWays(silentFailure(name), seeds)).toMatchObject({ ...same, compared: expect.arrayContaining([sign]) });
});

// In seed 2 the cut comes just after a watch would have been reopened. In seed 3 the last reads are bookmarks.
test.each([
  ['an API server is cut off', 2, 'a silent stream'],
  ['an API server is cut off', 3, 'log: http2: client connection lost'],
  ['a node crashes after several status updates', 1, 'event: NodeNotReady'],
])('heartbeats return at their phase: if %s, seed %i notices it at the same time', (name, seed, sign) => {
  const shifts = shiftsOf({ ...silentFailure(name), seed });
  expect(shifts).toMatchObject({ ...same, compared: expect.arrayContaining([sign]) });
});

test('a shipped story has the same verdicts', () => {
  expect(playBothWays(shippedStory('control-plane'), 1)).toMatchObject(same);
});

test('so has a random story of the explorer', () => {
  expect(playBothWays(randomStory(1), 1)).toMatchObject(same);
});
