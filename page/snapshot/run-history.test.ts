/** Tests of where the history of a run begins. */

import { expect, test } from 'vitest';
import { RunHistory } from './run-history.ts';

test('a part of a run has no moment before its first snapshot', () => {
  const history = new RunHistory();
  history.add({ atMs: 40_000, isWhole: true });
  expect(history.places).toEqual([{ number: 0, fromMs: 40_000 }]);
});
