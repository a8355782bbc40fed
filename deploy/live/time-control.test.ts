/** Tests of pausing, stepping and speeding up a live run. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import { setup } from 'xstate';
import { Engine } from '../../engine/engine.ts';
import { doer, pinger } from '../../engine/testing/actors.ts';
import { defineActor } from '../../protocol/actor.ts';
import { controlTime, isTimeRequest } from './time-control.ts';

const lamp = defineActor({
  kind: 'lamp',
  machine: setup({}).createMachine({
    initial: 'off',
    states: { off: { on: { switch: 'on', look: {} } }, on: {} },
  }),
  implementations: {},
  initialState: () => ({}),
});

let engine: Engine;
let realMs: number;
let waiting: (() => void) | undefined;

/** Lets real time pass; the run takes its turns in it. */
function pass(ms: number): void {
  for (const end = realMs + ms; realMs < end; realMs++) {
    const turn = waiting;
    waiting = undefined;
    turn?.();
  }
}

beforeEach(() => {
  realMs = 0;
  const wait = (_ms: number, call: () => void) => {
    waiting = call;
    return () => {
      if (waiting === call) waiting = undefined;
    };
  };
  const time = { now: () => realMs, wait, yield: (call: () => void) => wait(0, call) };
  engine = new Engine({ seed: 1, definitions: [doer, pinger, lamp], wall: { time } });
  void engine.start();
});

afterEach(() => engine.halt());

test('a paused run stands still, and goes on where it stood', async () => {
  pass(100);
  const { now, isPaused } = await controlTime(engine, { do: 'pause' });
  expect(isPaused).toBe(true);
  pass(5_000);
  expect(engine.now()).toBe(now);
  await controlTime(engine, { do: 'resume' });
  pass(100);
  expect(engine.now() - now).toBeGreaterThan(90);
  expect(engine.now() - now).toBeLessThan(110);
});

test('the speed changes from now on', async () => {
  pass(100);
  const { now } = await controlTime(engine, { do: 'speed', speed: 10 });
  pass(100);
  expect(engine.now() - now).toBeGreaterThan(900);
  await expect(controlTime(engine, { do: 'speed', speed: 0 })).rejects.toThrow(
    '0 is not a valid speed: use a number up to 1000, or "max"',
  );
});

test('a step ends at the next message of a type, or after a time', async () => {
  const actor = engine.addExternalActor('c.client.a');
  engine.addExternalActor('c.client.b');
  await controlTime(engine, { do: 'pause' });
  actor.send('c.client.b', 'first', undefined);
  actor.send('c.client.b', 'second', undefined);
  const { message } = await controlTime(engine, { do: 'step', until: { message: 'second' } });
  expect(message).toEqual({ type: 'second', from: 'c.client.a', to: 'c.client.b' });
  const before = engine.now();
  await controlTime(engine, { do: 'step', until: { forMs: 250 } });
  expect(engine.now() - before).toBeCloseTo(250, 1);
  expect((await controlTime(engine, { do: 'step', until: { message: 'never' } })).isCutShort).toBe(true);
});

test('a step ends when the state of an actor changes', async () => {
  const actor = engine.addExternalActor('c.client.a');
  engine.spawn('c.lamp', 'lamp', undefined);
  pass(10);
  const step = { do: 'step', until: { transition: 'c.lamp' } } as const;
  await controlTime(engine, { do: 'pause' });
  actor.send('c.lamp', 'look', undefined);
  actor.send('c.lamp', 'switch', undefined);
  expect((await controlTime(engine, step)).isCutShort).toBeUndefined();
  expect(engine.inspectActor('c.lamp')?.stateValue).toBe('on');
  expect((await controlTime(engine, step)).isCutShort).toBe(true);
  await expect(controlTime(engine, { do: 'step', until: { transition: 'c.nobody' } })).rejects.toThrow(
    'there is no actor',
  );
});

test('a step waits for a real disk, and goes on', async () => {
  const before = engine.now();
  engine.after(100, 'c.disk', () => {});
  const sync = engine.blockAt(before + 100);
  const answer = controlTime(engine, { do: 'step', until: { forMs: 250 } });
  sync.release();
  expect(await answer).toEqual({ speed: 1, isPaused: true, now: before + 250 });
});

test('other requests are not about time', () => {
  expect([{ do: 'fault' }, undefined, { do: 'step' }].map(isTimeRequest)).toEqual([false, false, true]);
});
