/** The checks of deletes and watches agree with brute force, and the clients find each mistake that a store makes in them. */

import { describe, expect, test } from 'vitest';
import { anomalies } from './contradictions.ts';
import { judge } from './testing/drawn-histories.ts';
import { callMixes, describeMix, drawWatchedHistory } from './testing/drawn-watches.ts';
import { type Play, plainPass, playClients } from './testing/play-clients.ts';
import { isWatchedRight, watchedProblemOf } from './testing/watch-specification.ts';
import { WatchedStore, type WatchMistake } from './testing/watched-store.ts';

const count = Number(process.env.TROUPE_TEST_SEEDS ?? 500);

test.each(callMixes.map((mix) => [describeMix(mix), mix] as const))('%s: as brute force says', (_, mix) => {
  const verdicts = Array.from({ length: count }, (_, i) => {
    const history = drawWatchedHistory(mix, i + 1, 5 + (i % 6));
    return { seed: i + 1, isRight: isWatchedRight(watchedProblemOf(history)), found: judge(history) };
  });
  expect(verdicts.filter(({ isRight, found }) => isRight !== (found === undefined)).slice(0, 3)).toEqual([]);
  const wrong = verdicts.filter(({ isRight }) => !isRight);
  expect(Math.min(wrong.length, count - wrong.length)).toBeGreaterThan(0.02 * count);
});

const seeds = [11, 222, 3333];
const play = (seed: number, mistake?: WatchMistake, more: Partial<Play> = {}) =>
  playClients({ kind: 'register', seed, store: new WatchedStore(mistake), ...more });

describe('a store that deletes, compacts and is watched', () => {
  const unreliable = { delayMs: 100, lossShare: 0.1, waitMs: 600_000 };
  test.each([
    ['quick answers', {}],
    ['slow calls that overlap', { delayMs: 900, waitMs: 600_000, settings: { count: 8, intervalMs: 100 } }],
    ['calls that time out, and take effect later', unreliable],
    ['several servers', { ...unreliable, settings: { servers: ['a', 'b', 'c'] } }],
    ['dirty reads allowed', { ...unreliable, settings: { dirtyReads: true } }],
    ['stale reads allowed', { ...unreliable, settings: { staleForMs: 5000 } }],
  ])('passes with %s', (_, more) => {
    for (const seed of seeds) {
      const verdict = play(seed, undefined, more);
      expect(verdict).toMatchObject(plainPass);
      expect(verdict.evidence?.events).toBeGreaterThan(50);
    }
  });

  test.each([
    ['has no events for deletes', anomalies.skipped],
    ['drops some events for all', anomalies.skipped],
    ['compacts the last delete away', anomalies.skipped],
    ['goes on after a compaction', anomalies.skipped],
    ['repeats the last event', anomalies.backwards],
    ['damages values', anomalies.uncaused],
  ] as const)('fails if it %s', (mistake, anomaly) => {
    const found = seeds.map((seed) => play(seed, mistake, { forMs: 60_000 }).contradiction?.anomaly);
    expect(found).toEqual(seeds.map(() => anomaly));
  });

  test('fails without a watch if it ignores deletes', () => {
    const store = new WatchedStore('ignores deletes');
    delete store.calls.watch;
    expect(play(11, undefined, { store }).contradiction?.calls.slice(-2)).toMatchObject([
      { what: expect.stringMatching(/^delete k/), outcome: 'acknowledged' },
      { what: expect.stringMatching(/^read k/), outcome: expect.stringMatching(/^returned \d/) },
    ]);
  });

  test('shows the delete that a watch has skipped, and the watch', () => {
    const { calls = [] } = play(11, 'compacts the last delete away', { forMs: 60_000 }).contradiction ?? {};
    const lines = calls.map(({ what, outcome }) => `${what}: ${outcome}`.replace(/\d+/g, 'N'));
    expect(lines).toContain('delete kN: acknowledged');
    expect(lines.join('\n')).toMatch(/^watch from revision N: began with revision N \(/m);
  });

  test('fails if a watch falls silent', () => {
    expect(play(11, 'falls silent').unserved).toMatch(
      /^no watch succeeds at the end: the watch does not catch up: it waits for revision/,
    );
  });

  test('fails if it refuses every watch as compacted', () => {
    expect(play(11, 'refuses all').untested).toBe('watch never succeeded: watch fails: it delivers no event');
  });
});
