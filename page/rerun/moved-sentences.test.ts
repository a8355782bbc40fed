/** Tests of the comparison of two runs. */

import { expect, test } from 'vitest';
import type { TrackLine } from '../snapshot/cluster-change.ts';
import { movedSentences } from './moved-sentences.ts';

test.each([
  ['the first of two faults is left out', 'fault', [100, 108], [108], [{ beforeMs: 100_000 }]],
  ['a fault never moves', 'fault', [100], [108], [{ beforeMs: 100_000 }, { afterMs: 108_000 }]],
  ['an event moves', 'bad', [100], [108], [{ beforeMs: 100_000, afterMs: 108_000 }]],
  [
    'the nearest ones are a pair',
    'bad',
    [100, 108],
    [109],
    [{ beforeMs: 100_000 }, { beforeMs: 108_000, afterMs: 109_000 }],
  ],
] as const)('%s', (_, weight, before, after, moved) => {
  const lineAt = (second: number): TrackLine => ({ atMs: second * 1000, who: '', weight, text: 'it' });
  expect(movedSentences(before.map(lineAt), after.map(lineAt), 0)).toEqual(
    moved.map((one) => ({ text: 'it', ...one })),
  );
});
