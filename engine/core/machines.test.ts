/** Tests of a machine's clocks: jumps, drift, and the timers that depend on them. */

import { expect, test } from 'vitest';
import { setup } from 'xstate';
import { defineActor, type Self } from '../../protocol/actor.ts';
import { actions, delays, guards } from '../../protocol/declare-names.ts';
import { Engine } from '../engine.ts';
import { doer } from '../testing/actors.ts';

/** Waits until something is due by the clock of its machine, checks it, and ends when it is. */
const waiter = defineActor({
  kind: 'waiter',
  machine: setup({
    actions: actions('plans', 'looks'),
    guards: guards('isDue'),
    delays: delays('untilDue'),
  }).createMachine({
    initial: 'waiting',
    entry: 'plans',
    states: {
      waiting: { after: { untilDue: 'looking' } },
      looking: { entry: 'looks', always: [{ guard: 'isDue', target: 'ended' }, { target: 'waiting' }] },
      ended: { type: 'final' },
    },
  }),
  implementations: {
    actions: {
      plans: (self: Self<WaiterState>) => {
        self.state.dueMs = self.monotonic() + self.state.waitMs;
      },
      looks: (self: Self<WaiterState>) => self.send('c.test', 'waiter.looked', undefined),
    },
    guards: { isDue: (self: Self<WaiterState>) => self.monotonic() >= self.state.dueMs },
    delays: { untilDue: (self: Self<WaiterState>) => Math.max(0, self.state.dueMs - self.monotonic()) },
  },
  initialState: (waitMs: number): WaiterState => ({ waitMs, dueMs: 0 }),
});

interface WaiterState {
  waitMs: number;
  dueMs: number;
}

function setUp() {
  const engine = new Engine({ seed: 1, definitions: [doer, waiter] });
  engine.spawn('c.doer', 'doer', undefined, { machine: 'm1' });
  return { engine, self: () => engine.selfOf('c.doer') };
}

test('the monotonic clock of a machine runs evenly while its wall clock jumps forward and backward', () => {
  const { engine, self } = setUp();
  engine.setClock('m1', { offsetMs: 3_600_000 });
  engine.runFor(10_000);
  engine.setClock('m1', { offsetMs: -3_600_000 });
  engine.runFor(10_000);
  expect(self().monotonic()).toBe(20_000);
});

test('a drift affects everything that a machine measures: its clock, intervals and timers', () => {
  const { engine, self } = setUp();
  const begun = self().now();
  const isTicking = (): boolean => engine.inspectActor('c.doer')?.stateValue === 'ticking';
  engine.setClock('m1', { driftPpm: 250_000 });
  engine.inject('c.doer', 'tick', undefined);
  engine.runFor(799);
  expect(isTicking()).toBe(true);
  engine.runFor(1);
  expect(isTicking()).toBe(false);
  expect(self().monotonic()).toBe(1000);
  expect(self().now() - begun).toBe(1000);
  engine.setClock('m1', { offsetMs: 0, driftPpm: 0 });
  engine.runFor(200);
  expect(self().monotonic()).toBe(1200);
  expect(self().now() - begun).toBe(1000);
});

test('a clock that would stop or run backward is refused', () => {
  const { engine } = setUp();
  expect(() => engine.setClock('m1', { driftPpm: -1e6 })).toThrow(
    'a clock cannot drift by -1000000 ppm: it must be more than -1000000',
  );
});

test.each([0, 37, -41, 123_456, -654_321])(
  'who waits until something is due finds it due, at a drift of %i',
  (drift) => {
    const { engine } = setUp();
    const looked = engine.addExternalActor('c.test');
    engine.setClock('m1', { driftPpm: drift });
    const waits = Array.from({ length: 200 }, (_, n) => 1 + n * 0.7777);
    for (const [n, waitMs] of waits.entries()) engine.spawn(`c.waiter-${n}`, 'waiter', waitMs, { machine: 'm1' });
    engine.runFor(1000);
    // Binary fractions may make it a tiny bit early at the first check, but never at the second.
    expect(engine.actors('c.waiter-*')).toEqual([]);
    expect(looked.takeReceived().length).toBeLessThan(waits.length * 2);
  },
);

test('the monotonic clock starts when the machine boots, which the restart of a process does not change', () => {
  const { engine, self } = setUp();
  engine.runFor(5000);
  engine.crash('c.doer');
  engine.restart('c.doer');
  expect(self().monotonic()).toBe(5000);
  expect(self().boot).toBe(1);
  engine.powerOff('m1');
  engine.runFor(60_000);
  engine.powerOn('m1');
  engine.runFor(7);
  expect(self().monotonic()).toBe(7);
  expect(self().boot).toBe(2);
});
