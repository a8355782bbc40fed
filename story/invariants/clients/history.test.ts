/** The checkers agree with brute force on drawn histories, and their findings show all the calls that they need. */

import { describe, expect, test } from 'vitest';
import type { Contradiction } from '../../../protocol/client-history.ts';
import { complete, emptyHistory, invoke } from './history.ts';
import { type DrawnHistory, describeSetup, drawHistory, judge, setups } from './testing/drawn-histories.ts';
import { isLinearizable, problemsOf } from './testing/specification.ts';

const count = Number(process.env.TROUPE_TEST_SEEDS ?? 250);
const seeds = Array.from({ length: count }, (_, i) => i + 1);
const isCorrect = (history: DrawnHistory) => problemsOf(history).every((problem) => isLinearizable(problem));

/** Returns a history as if it had only the calls of a finding. The server of each call is its place. */
function narrowedTo({ calls }: Contradiction, { setup, events }: DrawnHistory): DrawnHistory {
  const isShown = (order: number) => calls.some(({ server }) => server === String(order));
  const values = events.flatMap((event) => ('name' in event && isShown(event.order) ? (event.value ?? []) : []));
  const narrowed = events.map((event) => {
    if ('name' in event) return values.includes(event.old ?? 0) ? event : { ...event, old: 0 };
    const start = events.findLast(({ client, order }) => client === event.client && order < event.order);
    if (!isShown(start?.order ?? -1)) return { ...event, error: 'left out' };
    return { ...event, seen: (event.seen ?? []).filter((value) => values.includes(value)) };
  });
  return { setup, events: narrowed };
}

describe.each(setups.map((setup) => [describeSetup(setup), setup] as const))('a %s', (_, setup) => {
  const draw = (seed: number) => drawHistory(setup, seed, 4 + (seed % (setup.kind === 'queue' ? 3 : 6)));

  test('is wrong exactly where no order of its calls explains it', () => {
    const verdicts = seeds.map((seed) => {
      const history = draw(seed);
      return { seed, isRight: isCorrect(history), found: judge(history) };
    });
    expect(verdicts.filter(({ isRight, found }) => isRight !== (found === undefined)).slice(0, 3)).toEqual([]);
    const wrongShare = verdicts.filter(({ isRight }) => !isRight).length / count;
    expect(Math.min(wrongShare, 1 - wrongShare)).toBeGreaterThan(0.02);
  });

  if (setup.kind === 'queue') return;

  test('has findings that need no other calls', () => {
    const unfounded = seeds.filter((seed) => {
      const events = draw(seed).events.map((event) => ({ ...event, server: String(event.order) }));
      const found = judge({ setup, events });
      return found !== undefined && isCorrect(narrowedTo(found, { setup, events }));
    });
    expect(unfounded.slice(0, 3)).toEqual([]);
  });
});

test('of many reads, only those are kept that a later one can still disagree with', () => {
  const history = emptyHistory({ kind: 'log', calls: [], servers: [''], dirtyReads: false, staleForMs: 0 });
  for (let order = 0; order < 100; order += 2) {
    invoke(history, { order, atMs: order, client: 1, server: '', name: 'entries', key: '' });
    complete(history, { order: order + 1, atMs: order, client: 1, seen: [] });
  }
  expect(history.keptReads.map(({ read }) => read.start)).toEqual([96, 98]);
});
