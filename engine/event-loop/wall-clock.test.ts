/** Tests of the wall clock, with time controlled by the test. */

import { expect, test } from 'vitest';
import { Engine } from '../engine.ts';
import { doer, pinger } from '../testing/actors.ts';
import type { TimeSource } from './pace.ts';

/** Real time under the control of the test: every call of `pass` advances it by a number of ms. */
class TestTime implements TimeSource {
  private ms = 1_000_000;
  private waiting: { at: number; call: () => void } | undefined;
  /** ms that every reading of the clock takes, to simulate a slow machine. */
  costMs = 0;
  /** Called when the run yields to the rest of the process. */
  onWait: () => void = () => {};

  now(): number {
    this.ms += this.costMs;
    return this.ms;
  }

  /** ms for which the machine has slept, while its monotonic clock stood still. */
  sleptMs = 0;

  wall(): number {
    return this.ms + this.sleptMs;
  }

  wait(ms: number, call: () => void): () => void {
    this.onWait();
    const mine = { at: this.ms + ms, call };
    this.waiting = mine;
    return () => {
      if (this.waiting === mine) this.waiting = undefined;
    };
  }

  yield(call: () => void): () => void {
    return this.wait(0, call);
  }

  /** Lets the whole process stand still. */
  stall(ms: number): void {
    this.ms += ms;
  }

  pass(ms: number): void {
    const end = this.ms + ms;
    while (this.waiting !== undefined && this.waiting.at <= end) {
      const { at, call } = this.waiting;
      this.waiting = undefined;
      this.ms = Math.max(this.ms, at);
      call();
    }
    this.ms = Math.max(this.ms, end);
  }
}

function setUp(speed = 1) {
  const time = new TestTime();
  const engine = new Engine({ seed: 1, definitions: [doer, pinger], wall: { speed, time } });
  const began = engine.now();
  return { time, engine, elapsed: () => engine.now() - began };
}

test('virtual time keeps up with the clock at the configured speed', async () => {
  const { time, engine, elapsed } = setUp(10);
  engine.spawn('c.d', 'doer', undefined);
  engine.inject('c.d', 'tick', undefined);
  const run = engine.start();
  time.pass(97);
  expect(engine.inspectActor('c.d')?.stateValue).toBe('ticking');
  time.pass(2);
  expect(engine.inspectActor('c.d')?.stateValue).toBe('ready');
  time.pass(60_000);
  expect(elapsed()).toBeGreaterThan(590_000);
  engine.halt();
  await run;
  time.pass(60_000);
  expect(elapsed()).toBeLessThan(602_000);
});

test('a run that starts ahead of the clock waits for it', () => {
  const { time, engine, elapsed } = setUp();
  void engine.start(-2000);
  time.pass(1500);
  expect(elapsed()).toBe(0);
  time.pass(3500);
  engine.catchUp();
  expect(elapsed()).toBe(3000);
});

test('a run catches up with the time that its machine has slept, but not with a sleep during a pause', () => {
  const { time, engine, elapsed } = setUp();
  void engine.start();
  time.sleptMs += 60_000;
  time.pass(2000);
  engine.time.pause();
  expect(elapsed()).toBe(62_000);
  time.sleptMs += 60_000;
  engine.time.resume();
  time.pass(2000);
  engine.catchUp();
  expect(elapsed()).toBe(64_000);
});

test('an input from outside gets the current time', () => {
  const { time, engine, elapsed } = setUp();
  const externalActor = engine.addExternalActor('c.p');
  void engine.start();
  const times: number[] = [];
  externalActor.handler = () => times.push(Math.floor(elapsed()));
  time.pass(500);
  engine.inject('c.p', 'a', undefined);
  time.pass(250);
  engine.addExternalActor('c.q').send('c.p', 'b', undefined);
  time.pass(250);
  expect(times).toEqual([500, 750]);
});

test('a machine that is too slow for the run lags behind, and the run stays the same', () => {
  const play = (costMs: number): { fingerprint: string; elapsed: number } => {
    const { time, engine, elapsed } = setUp();
    engine.spawn('c.a', 'pinger', {});
    engine.spawn('c.b', 'pinger', { peer: 'c.a' });
    time.costMs = costMs;
    void engine.start();
    while (elapsed() < 500) time.pass(50);
    engine.halt();
    const reached = elapsed();
    engine.runUntil(Date.UTC(2026, 0, 1, 0, 0, 1));
    return { fingerprint: engine.fingerprint(), elapsed: reached };
  };
  expect(play(15).fingerprint).toBe(play(0).fingerprint);
});

test('after a standstill, what has arrived meanwhile comes before the timers of that time', async () => {
  const { time, engine, elapsed } = setUp();
  engine.spawn('c.d', 'doer', undefined);
  engine.inject('c.d', 'tick', undefined);
  const run = engine.start();
  time.pass(100);
  time.stall(5000);
  const readAt: number[] = [];
  time.onWait = () => {
    // Here the process reads its sockets.
    if (readAt.length === 0) engine.inject('c.d', 'tick', undefined);
    readAt.push(elapsed());
  };
  time.pass(1);
  expect(readAt[0]).toBeLessThan(110);
  expect(elapsed()).toBeGreaterThan(5000);
  engine.halt();
  await run;
});

test('a busy run yields to the rest of the process regularly', () => {
  const { time, engine, elapsed } = setUp();
  engine.spawn('c.a', 'pinger', {});
  engine.spawn('c.b', 'pinger', { peer: 'c.a' });
  time.costMs = 15;
  let before = 0;
  let most = 0;
  time.onWait = () => {
    most = Math.max(most, engine.statistics.messages - before);
    before = engine.statistics.messages;
  };
  void engine.start();
  while (elapsed() < 500) time.pass(50);
  engine.halt();
  // The clock is read after each event, and two readings of 15 ms fill the time slice.
  expect(most).toBe(2);
});

test('an event is processed up to two ms early, so that the messages of a conversation do not wait for timers', () => {
  const { time, engine, elapsed } = setUp();
  engine.addExternalActor('c.a');
  engine.addExternalActor('c.b', (message, b) => b.reply(message, 'pong', undefined));
  void engine.start();
  time.pass(100);
  let answeredAt = 0;
  engine.addExternalActor('c.a', () => {
    answeredAt = time.now();
  });
  const asked = time.now();
  const began = elapsed();
  engine.findExternalActor('c.a')?.request('c.b', 'ping', undefined);
  time.pass(0);
  expect(answeredAt).toBe(asked);
  expect(elapsed() - began).toBeGreaterThan(0.4);
});

test('a run that nobody talks to wakes up at most fifty times a second, and answers at once all the same', () => {
  const { time, engine } = setUp();
  engine.spawn('c.a', 'pinger', {});
  engine.spawn('c.b', 'pinger', { peer: 'c.a' });
  engine.addExternalActor('c.c', (message, c) => c.reply(message, 'pong', undefined));
  let turns = 0;
  time.onWait = () => turns++;
  void engine.start();
  time.pass(1000);
  turns = 0;
  time.pass(1000);
  expect(turns).toBeLessThanOrEqual(51);
  expect(turns).toBeGreaterThan(20);
  let answeredAt = 0;
  const asker = engine.addExternalActor('c.d', () => {
    answeredAt = time.now();
  });
  const askedAt = time.now();
  asker.request('c.c', 'ping', undefined);
  time.pass(10);
  expect(answeredAt - askedAt).toBeLessThan(3);
});

test('a run that cannot keep up reports its lag from time to time', () => {
  const time = new TestTime();
  const said: number[] = [];
  const engine = new Engine({
    seed: 1,
    definitions: [pinger],
    wall: { time, onLag: (behindMs) => said.push(Math.round(behindMs / 1000)) },
  });
  engine.spawn('c.a', 'pinger', {});
  engine.spawn('c.b', 'pinger', { peer: 'c.a' });
  time.costMs = 40;
  void engine.start();
  for (let i = 0; i < 100; i++) time.pass(500);
  expect(said.length).toBeGreaterThan(2);
  expect(said.length).toBeLessThan(8);
  expect(said[0]).toBeGreaterThanOrEqual(1);
});

test.each([
  ['reports its lag if it never catches up', 40, true],
  ['reports no lag while it catches up', 0.1, false],
])('a run that starts behind the clock %s', (_, costMs, isReported) => {
  const time = new TestTime();
  const said: number[] = [];
  const engine = new Engine({ seed: 1, definitions: [pinger], wall: { time, onLag: (ms) => said.push(ms) } });
  engine.spawn('c.a', 'pinger', {});
  engine.spawn('c.b', 'pinger', { peer: 'c.a' });
  time.costMs = costMs;
  void engine.start(3_600_000);
  for (let i = 0; i < 22; i++) time.pass(500);
  expect(engine.lagMs()).toBeGreaterThan(1000);
  expect(said.length > 0).toBe(isReported);
});

test('a run at maximum speed still yields to the rest of the process', () => {
  const time = new TestTime();
  const engine = new Engine({ seed: 1, definitions: [pinger], wall: { speed: 'max', time } });
  const began = engine.now();
  engine.spawn('c.a', 'pinger', {});
  engine.spawn('c.b', 'pinger', { peer: 'c.a' });
  time.costMs = 1;
  let turns = 0;
  time.onWait = () => {
    if (++turns === 50) engine.halt();
  };
  void engine.start();
  time.pass(1000);
  expect(turns).toBe(50);
  expect(engine.now() - began).toBeGreaterThan(50);
});

test('a run that fails rejects the promise of its start', async () => {
  const { time, engine } = setUp();
  engine.spawn('c.d', 'doer', undefined);
  const run = engine.start();
  engine.inject('c.d', 'do', { do: 'fail', message: 'ouch' });
  time.pass(10);
  await expect(run).rejects.toThrow('doer c.d failed: Error: ouch');
});

test('an engine in virtual time cannot be started', () => {
  expect(() => new Engine({ seed: 1, definitions: [] }).start()).toThrow('runs in virtual time');
});
