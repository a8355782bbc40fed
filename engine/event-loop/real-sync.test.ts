/** Tests of a live run on a slow real disk. The disk and real time are under the control of the test. */

import { expect, test } from 'vitest';
import type { RecordedInput } from '../core/engine-input.ts';
import type { DurableDisk } from '../disk/folder-syncer.ts';
import { Engine } from '../engine.ts';
import { doer } from '../testing/actors.ts';
import { VirtualTime } from '../testing/virtual-time.ts';

/** Lets an actor write and sync a record every 20 ms, for ten seconds. */
function addWriter(engine: Engine): Engine {
  engine.setUp(() => engine.spawn('c.d', 'doer', undefined, { machine: 'm' }));
  for (let i = 1; i <= 500; i++)
    engine.after(20 * i, 'c.user', () => {
      engine.inject('c.d', 'do', { do: 'append', file: 'log', record: i });
      engine.inject('c.d', 'do', { do: 'sync', note: i });
    });
  return engine;
}

/** Returns the list that gets each acknowledged record, with the ms that it has waited. */
function watchAnswers(engine: Engine, check = (_record: number) => {}): number[] {
  const waitsMs: number[] = [];
  engine.record({
    delivered: ({ type, note }) => {
      if (type !== 'disk.synced') return;
      check(note as number);
      waitsMs.push(engine.now() - engine.epochMs - 20 * (note as number));
    },
  });
  return waitsMs;
}

function startOnDisk(syncMs: number, speed: number | 'max' = 1) {
  const time = new VirtualTime();
  const disk = { syncs: 0, durable: 0, early: [] as number[] };
  const stored: DurableDisk = {
    contents: () => new Map(),
    openSyncer: () => ({
      begin: ([file], onEnd) =>
        time.wait(syncMs, () => {
          disk.syncs++;
          disk.durable = (file?.records[file.length - 1] as number | undefined) ?? disk.durable;
          onEnd(undefined);
        }),
      syncNow: () => undefined,
      close: async () => {},
    }),
  };
  const wall = { speed, time: Object.assign(time, { yield: (call: () => void) => time.wait(0, call) }) };
  const engine = addWriter(new Engine({ seed: 1, definitions: [doer], wall, disks: () => stored }));
  const inputs: RecordedInput[] = [];
  engine.record({ input: (input) => inputs.push(input) });
  const waitsMs = watchAnswers(engine, (record) => void (record > disk.durable && disk.early.push(record)));
  void engine.start();
  return { time, engine, disk, inputs, waitsMs };
}

test('only the writer waits for a slow disk, and its next sync takes all that came meanwhile', async () => {
  const { time, engine, disk, waitsMs } = startOnDisk(100);
  await time.pass(5000);
  expect(engine.lagMs()).toBeLessThan(20);
  expect(engine.isLimitedByDisk).toBe(false);
  expect(waitsMs.length).toBeGreaterThan(235);
  expect(disk).toMatchObject({ syncs: 49, early: [] });
});

test('a disk that is on time leaves no mark in the run', async () => {
  const { time, inputs, waitsMs } = startOnDisk(3);
  await time.pass(1000);
  expect([inputs, new Set(waitsMs)]).toEqual([[], new Set([1])]);
});

test.each([
  { syncMs: 3000, speed: 1, longestMs: 400 },
  { syncMs: 100, speed: 10, longestMs: 400 },
  { syncMs: 8, speed: 'max', longestMs: 16 },
] as const)('the run waits for syncs of $syncMs ms at speed $speed', async ({ syncMs, speed, longestMs }) => {
  const { time, engine, disk, waitsMs } = startOnDisk(syncMs, speed);
  await time.until(() => waitsMs.length >= 450);
  expect(Math.max(...waitsMs)).toBeLessThanOrEqual(longestMs);
  expect([engine.isLimitedByDisk, disk.early]).toEqual([true, []]);
});

test('crashes, pauses and faults of the disk acknowledge nothing early, and the run replays without the disk', async () => {
  const { time, engine, disk, inputs, waitsMs } = startOnDisk(130);
  const disturbances = [
    () => [engine.crash('c.d'), engine.restart('c.d')],
    () => engine.setDisk('m', { fsyncMs: 900 }),
    () => engine.setDisk('m', { fsyncMs: 0 }),
    () => engine.pause('c.d', 90),
    () => engine.time.pause(),
    () => engine.time.resume(),
    () => engine.halt(),
    () => void engine.start(),
  ];
  for (let i = 0; i < 64; i++) {
    await time.pass(3 + ((i * 37) % 250));
    disturbances[i % disturbances.length]?.();
  }
  expect(disk.early).toEqual([]);
  expect(waitsMs.length).toBeGreaterThan(150);
  const again = addWriter(new Engine({ seed: 1, definitions: [doer] }));
  const replayedMs = watchAnswers(again);
  again.replay([...inputs, engine.checkpoint()]).play();
  expect(replayedMs).toEqual(waitsMs);
});
