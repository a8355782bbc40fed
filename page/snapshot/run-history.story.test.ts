/** Tests that the history of a page that is open for days stays small, in the server and in the browser. */

import { expect, test } from 'vitest';
import { Playhead } from '../browser/playhead.ts';
import { type ClusterChange, packPodState } from './cluster-change.ts';
import type { ChunkPlace } from './page-messages.ts';
import { RunHistory } from './run-history.ts';

const sizeMax = 20_000;

/** Days of a cluster in which a pod is replaced every ten seconds. */
function* days(count: number): Generator<ClusterChange> {
  for (let i = 1; i <= count * 8640; i++) {
    const pod = [i, 'default', `web-${i}`, 'node-1', packPodState('ready', true), 'Running'] as const;
    const line = { atMs: i * 10_000, who: 'kubelet', weight: 'plain', text: `started web-${i}` } as const;
    yield { atMs: i * 10_000, pods: [pod], removedPods: [i - 1], lines: [line] };
  }
}

test('the oldest chunks go, and the page knows from when on it can show the run', () => {
  const history = new RunHistory(sizeMax);
  const loaded: number[] = [];
  const playhead = new Playhead((number) => loaded.push(number));
  playhead.reset([]);
  let most = 0;
  for (const change of days(10)) {
    const begins = history.add(change);
    if (begins !== undefined) playhead.addChanges(history.chunk(begins.number).slice(0, 1), begins);
    playhead.addChanges([change], undefined);
    most = Math.max(most, history.size);
  }
  const oldest = history.places[0] as ChunkPlace;
  const last = history.places.at(-1) as ChunkPlace;
  expect(most).toBeLessThan(sizeMax * 1.2);
  expect(oldest.number).toBeGreaterThan(0);
  expect(history.chunk(oldest.number - 1)).toEqual([]);
  expect(history.chunk(last.number)[0]).toMatchObject({ isWhole: true, atMs: last.fromMs });
  expect(playhead.startMs).toBe(oldest.fromMs);
  expect(playhead.size).toBeLessThan(sizeMax * 1.5);
  expect(history.track.lines.length).toBeLessThanOrEqual(5000);
  expect(playhead.moveTo(0)).toBe(true);
  expect(playhead.snapshot.atMs).toBe(oldest.fromMs);
});

test('a browser keeps the chunks that were shown last', () => {
  const places = Array.from({ length: 9 }, (_, number) => ({ number, fromMs: number * 1000 }));
  const playhead = new Playhead(() => {}, 500);
  playhead.reset(places);
  const pods = Array.from({ length: 150 }, (_, id) => [id, '', '', 'n', 0, ''] as const);
  for (const { number, fromMs } of places) {
    playhead.addChunk(number, [{ atMs: fromMs, isWhole: true, pods }]);
    playhead.moveTo(fromMs);
  }
  expect(playhead.size).toBeLessThanOrEqual(500);
  expect(playhead.moveTo(8500)).toBe(true);
  expect(playhead.moveTo(500)).toBe(false);
});
