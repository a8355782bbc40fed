/** What the search through a whole history adds to the checks beside the clients, and when it says that it has not decided. */

import { expect, test } from 'vitest';
import type { CallCompletion, CallInvocation, CallOutcome } from '../../../protocol/client-history.ts';
import { anomalies } from './contradictions.ts';
import { historyOf } from './testing/drawn-histories.ts';
import { judgeWholeHistory } from './whole-history.ts';

type Call = [name: string, outcome?: CallOutcome];

/** Returns the history of calls that follow each other. The value of a write is the place of its call, from 1 on. */
function historyWith(calls: readonly Call[], dirtyReads = false) {
  const events = calls.flatMap(([name, outcome], i): (CallInvocation | CallCompletion)[] => [
    { order: 2 * i, atMs: i, client: 1, server: '', name, key: 'k', ...(name !== 'read' && { value: i + 1 }) },
    { order: 2 * i + 1, atMs: i, client: 1, ...outcome },
  ]);
  return historyOf({
    setup: { kind: 'register', calls: ['delete'], servers: [''], dirtyReads, staleForMs: 0 },
    events,
  });
}

const unknownDelete: Call = ['delete', { error: 'timeout' }];
const vanishes: Call[] = [['write'], ['read', { seen: [] }]];
const twice = [unknownDelete, unknownDelete, ...vanishes, ...vanishes];
const threeTimes = [...twice, ...vanishes];

test('two deletes with an unknown outcome explain two values that vanish, but not three', () => {
  expect(judgeWholeHistory(historyWith(twice))).toEqual({});
  const history = historyWith(threeTimes);
  const { anomaly, calls = [] } = judgeWholeHistory(history).contradiction ?? {};
  expect([history.contradiction, anomaly]).toEqual([undefined, anomalies.order]);
  expect(calls.filter(({ what }) => what === 'delete k')).toHaveLength(2);
  expect(calls.at(-1)).toMatchObject({ what: 'read k', outcome: 'returned nothing', startMs: 7 });
});

test('a history is undecided if the search takes too long, or dirty reads of deletes may explain it', () => {
  expect(judgeWholeHistory(historyWith(threeTimes), { base: 3, each: 0 })).toEqual({
    undecided: expect.stringContaining('too many ways'),
  });
  expect(judgeWholeHistory(historyWith(threeTimes, true))).toEqual({
    undecided: expect.stringContaining('dirty reads'),
  });
  expect(judgeWholeHistory(historyWith(twice, true))).toEqual({});
});
