import { expect, test } from 'vitest';
import type { Message } from '../protocol/message.ts';
import type { BlockSink } from './event-recorder.ts';
import type { BlockLimits } from './format/block-writer.ts';
import { Keyframes } from './keyframes.ts';
import { TraceRecorder } from './trace-recorder.ts';

test('actors that are older than the trace get their keyframes one after the other, and all of them in the end', () => {
  const keyframes = new Keyframes(100_000);
  const actors = Array.from({ length: 100 }, (_, i) => `c.node.n${i}.kubelet`);
  const bytes = 100_000;
  const writtenAt = new Map<string, number>();
  // All actors handle messages all the time.
  for (let atMs = 0; writtenAt.size < actors.length; atMs += 100) {
    for (const address of actors) {
      if (writtenAt.has(address) || !keyframes.isDue(address, 0, atMs)) continue;
      keyframes.recordKeyframe(address, 0, atMs, bytes);
      writtenAt.set(address, atMs);
    }
  }
  const within = (ms: number) => [...writtenAt.values()].filter((atMs) => atMs < ms).length;
  // 2 MB per second, and the amount of half a second may be written at once.
  expect(within(1)).toBe(10);
  expect(within(2000)).toBe(48);
});

test('an actor that was spawned within the trace gets a keyframe after many messages', () => {
  const keyframes = new Keyframes(100_000);
  keyframes.begin('c.a', 3);
  const due: number[] = [];
  for (let message = 1; message <= 60_000; message++) {
    const block = 3 + Math.floor(message / 1000);
    if (!keyframes.isDue('c.a', block, message)) continue;
    keyframes.recordKeyframe('c.a', block, message, 1000);
    due.push(message);
  }
  expect(due).toEqual([25_000, 50_000]);
  expect(keyframes.isDue('c.a', 90, 60_001)).toBe(true);
});

test('a rerun, whose blocks end where those of the file end, writes the state of a large actor at the same messages', () => {
  const large = { memory: Array.from({ length: 5_000 }, (_, i) => ({ i })) } as never;
  const message = { type: 'a.b', from: 'c.a', to: 'c.b', causeFrom: 'c.a', seq: 1, causeSeq: 1 } as Message;
  const savedAt = (limits: BlockLimits, sink: BlockSink) => {
    const places: number[] = [];
    const recorder = new TraceRecorder('messages', { host: '', baseMs: 0, offsetMs: 0 }, sink, limits);
    const stateAt = (place: number) => () => {
      places.push(place);
      return large;
    };
    for (let i = 0; i < 1_000; i++) recorder.delivered?.(message, 'c.b', i, stateAt(i));
    return places;
  };
  const blocks: number[] = [];
  const places = savedAt({ bytesMax: 3_000, recordsMax: 10 }, ({ records }) => blocks.push(records));
  expect(places.length).toBeGreaterThan(1);

  const rerun = (size: Partial<BlockLimits>) => {
    const ends = [...blocks];
    const limits = { bytesMax: Number.POSITIVE_INFINITY, recordsMax: ends.shift() ?? 0, ...size };
    return savedAt(limits, () => {
      limits.recordsMax = ends.shift() ?? Number.POSITIVE_INFINITY;
    });
  };
  expect(rerun({ fullBytes: 3_000 })).toEqual(places);
  expect(rerun({})).not.toEqual(places);
});

/** Records 400 actors with states of 50 KB, and returns how often each was saved and the share of those states. */
function recordLargeCluster(keyframes: Keyframes): { counts: number[]; share: number } {
  const counts = Array.from({ length: 400 }, () => 0);
  for (const i of counts.keys()) keyframes.begin(`c.a${i}`, 0);
  let allBytes = 0;
  let stateBytes = 0;
  for (let message = 0; message < 1_000_000; message++) {
    const i = message % counts.length;
    const block = Math.floor(allBytes / 100_000);
    allBytes += 100;
    if (!keyframes.isDue(`c.a${i}`, block, message)) continue;
    keyframes.recordKeyframe(`c.a${i}`, block, message, 50_000);
    counts[i] = (counts[i] ?? 0) + 1;
    allBytes += 50_000;
    stateBytes += 50_000;
  }
  return { counts, share: stateBytes / allBytes };
}

test('the states of many actors fill a quarter of the trace, and each gets its turn', () => {
  const { counts, share } = recordLargeCluster(new Keyframes(100_000));
  expect(share).toBeCloseTo(0.25, 1);
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
});

test('without a common share, as in the rerun of a trace of 0.5, each round of states makes the next one due', () => {
  expect(recordLargeCluster(new Keyframes(100_000, false)).share).toBeGreaterThan(0.99);
});

test('actors that have ended do not put off the keyframes of the others', () => {
  const keyframes = new Keyframes(100_000);
  keyframes.recordKeyframe('c.large', 0, 0, 10_000_000);
  keyframes.recordKeyframe('c.small', 0, 0, 1_000);
  expect(keyframes.isDue('c.small', 40, 1)).toBe(false);
  keyframes.end('c.large');
  expect(keyframes.isDue('c.small', 40, 2)).toBe(true);
});

test('etcd does not wait for the round of the other actors', () => {
  const keyframes = new Keyframes(100_000);
  for (const address of ['c.master.etcd.0', 'c.master.apiserver.0']) keyframes.recordKeyframe(address, 0, 0, 1_200_000);
  keyframes.recordKeyframe('c.large', 0, 0, 10_000_000);
  expect(keyframes.isDue('c.master.etcd.0', 47, 1)).toBe(false);
  expect(keyframes.isDue('c.master.etcd.0', 48, 2)).toBe(true);
  expect(keyframes.isDue('c.master.apiserver.0', 200, 3)).toBe(false);
});
