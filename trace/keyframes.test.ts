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
