/** Tests of faults of links and messages, and of the latency without them. */

import { describe, expect, test } from 'vitest';
import { Engine } from '../engine.ts';
import type { ExternalActor } from '../external-actor.ts';
import type { MessageVerdict } from './faults.ts';

/** Creates three external actors on three machines, in two zones. */
function setUp(options: { seed?: number } = {}) {
  const engine = new Engine({ seed: options.seed ?? 1, definitions: [] });
  engine.placeMachine('m1', { zone: 'east' });
  engine.placeMachine('m2', { zone: 'east' });
  engine.placeMachine('m3', { zone: 'west' });
  const [a, b, c] = ['m1', 'm2', 'm3'].map((machine, i) =>
    engine.addExternalActor(`c.p${i + 1}`, undefined, { machine }),
  ) as [ExternalActor, ExternalActor, ExternalActor];
  return { engine, a, b, c };
}

const bodies = (externalActor: ExternalActor): unknown[] => externalActor.takeReceived().map(({ body }) => body);

/** Sends one message and returns how many ms it took. */
function travelMs(engine: Engine, from: ExternalActor, to: ExternalActor): number {
  const begun = engine.now();
  from.send(to.address, 'n', 0);
  engine.runUntil(() => to.received.length > 0);
  to.takeReceived();
  return engine.now() - begun;
}

test('the latency depends on the distance of two machines, with a small and limited jitter', () => {
  const { engine, a, b, c } = setUp();
  const near = engine.addExternalActor('c.p1.neighbour', undefined, { machine: 'm1' });
  for (const [to, baseMs] of [
    [near, 0.05],
    [b, 0.25],
    [c, 1],
  ] as const) {
    const times = Array.from({ length: 500 }, () => travelMs(engine, a, to));
    const mean = times.reduce((sum, ms) => sum + ms) / times.length;
    expect(Math.min(...times)).toBeGreaterThanOrEqual(baseMs - 1e-3);
    expect(Math.max(...times)).toBeLessThan(baseMs * (1 + 0.2 * 17));
    expect(mean / baseMs).toBeGreaterThan(1.1);
    expect(mean / baseMs).toBeLessThan(1.35);
  }
});

test('messages from one sender to one receiver keep their order whatever the jitter', () => {
  const { engine, a, c } = setUp();
  const numbers = Array.from({ length: 1000 }, (_, i) => i);
  for (const i of numbers) a.send(c.address, 'n', i);
  engine.runFor(100);
  expect(bodies(c)).toEqual(numbers);
});

test('a cut stops messages in both directions between two machines and no others, until it heals', () => {
  const { engine, a, b, c } = setUp();
  const cut = engine.cut('m1', 'm2');
  a.send('c.p2', 'n', 1);
  b.send('c.p1', 'n', 2);
  a.send('c.p3', 'n', 3);
  engine.runFor(10);
  expect([bodies(a), bodies(b), bodies(c)]).toEqual([[], [], [3]]);
  expect(cut.touched).toBe(2);
  expect(engine.heal('m2', 'm1')).toBe(2);
  a.send('c.p2', 'n', 4);
  engine.runFor(10);
  expect(bodies(b)).toEqual([4]);
});

test('a cut can be in one direction only, or isolate one machine', () => {
  const { engine, a, b, c } = setUp();
  engine.cut('m1', 'm2', { oneWay: true });
  a.send('c.p2', 'n', 1);
  b.send('c.p1', 'n', 2);
  engine.runFor(10);
  expect([bodies(a), bodies(b)]).toEqual([[2], []]);
  engine.heal();
  engine.cut('m1');
  engine.addExternalActor('c.p1.neighbour', undefined, { machine: 'm1' }).send('c.p1', 'n', 3);
  a.send('c.p3', 'n', 4);
  c.send('c.p1', 'n', 5);
  c.send('c.p2', 'n', 6);
  engine.runFor(10);
  expect([bodies(a), bodies(b), bodies(c)]).toEqual([[3], [6], []]);
});

test('a fault selects messages by type, sender, receiver, count and time', () => {
  const { engine, a, b, c } = setUp();
  const fault = engine.addMessageFault({ type: 'x', from: 'c.*', to: 'c.p3', skip: 1, count: 2 }, 'drop');
  for (const i of [1, 2, 3, 4]) a.send('c.p3', 'x', i);
  a.send('c.p3', 'y', 5);
  a.send('c.p2', 'x', 6);
  engine.runFor(10);
  expect([bodies(c), bodies(b)]).toEqual([[1, 4, 5], [6]]);
  expect(fault.heal()).toBe(2);
  engine.addMessageFault({ fromMs: engine.now() + 1000, untilMs: engine.now() + 2000 }, 'drop');
  for (const i of [0, 1, 2]) {
    a.send('c.p2', 'z', i);
    engine.runFor(1000);
  }
  expect(bodies(b)).toEqual([0, 2]);
});

test('a fault with a probability affects its share of the messages, and the same ones in the same run', () => {
  const run = (seed: number): unknown[] => {
    const { engine, a, b } = setUp({ seed });
    engine.addMessageFault({ probability: 0.3 }, 'drop');
    for (let i = 0; i < 2000; i++) a.send('c.p2', 'n', i);
    engine.runFor(100);
    return bodies(b);
  };
  const kept = run(1);
  // 1,400 expected, standard deviation 20: the limit is six of them.
  expect(Math.abs(kept.length - 1400)).toBeLessThan(125);
  expect(run(1)).toEqual(kept);
  expect(run(2)).not.toEqual(kept);
});

test('a delay keeps the order of its link, unless the message may be overtaken', () => {
  const { engine, a, b } = setUp();
  const delay = engine.addMessageFault({ type: 'slow' }, { delayMs: 100 });
  a.send('c.p2', 'slow', 1);
  a.send('c.p2', 'n', 2);
  engine.runFor(99);
  expect(bodies(b)).toEqual([]);
  engine.runFor(10);
  expect(bodies(b)).toEqual([1, 2]);
  delay.heal();
  engine.addMessageFault({ type: 'slow' }, { delayMs: 100, isOvertaken: true });
  a.send('c.p2', 'slow', 3);
  a.send('c.p2', 'n', 4);
  engine.runFor(200);
  expect(bodies(b)).toEqual([4, 3]);
});

test('held messages wait until they are released, then arrive in order', () => {
  const { engine, a, b } = setUp();
  const held = engine.hold({ to: 'c.p2' });
  for (const i of [1, 2, 3]) a.send('c.p2', 'n', i);
  engine.runFor(60_000);
  expect(bodies(b)).toEqual([]);
  expect(held.heal()).toBe(3);
  engine.runFor(10);
  expect(bodies(b)).toEqual([1, 2, 3]);
});

test('a message that one function drops does not reach the next', () => {
  const { engine, a, b } = setUp();
  const decisions: string[] = [];
  engine.intercept((message) => (message.body === 1 ? 'drop' : 'pass'));
  engine.intercept((message, path) => {
    decisions.push(`${message.body} ${path.from?.name} ${path.to?.name} ${path.receiver}`);
    return { duplicateAfterMs: 1 };
  });
  a.send('c.p2', 'n', 1);
  a.send('c.p2', 'n', 2);
  engine.runFor(10);
  expect(bodies(b)).toEqual([2, 2]);
  expect(decisions).toEqual(['2 m1 m2 c.p2']);
});

describe('faults on the same messages', () => {
  const slow = { delayMs: 100 };
  const twice = { duplicateAfterMs: 10 };
  const refuse = { answer: { type: 'no', body: 'refused' } };

  /** Returns the ms after which a request arrives, each time. */
  function arrivalsMs(verdicts: readonly MessageVerdict[], isCountShared = false): number[] {
    const { engine, a } = setUp();
    const begun = engine.now();
    const times = [] as number[];
    engine.addExternalActor('c.p4', () => void times.push(Math.floor(engine.now() - begun)), { machine: 'm1' });
    for (const verdict of verdicts) engine.addMessageFault({ to: 'c.p4', isCountShared }, verdict);
    a.request('c.p4', 'n', 1);
    for (const number of isCountShared ? [0, 1, 0] : []) engine.grantTurns(number, 0, 1);
    engine.runFor(5000);
    return times;
  }

  test.each<[MessageVerdict, MessageVerdict, number[]]>([
    [slow, 'drop', []],
    [twice, 'corrupt', []],
    [{ bytesPerSecond: 1000 }, 'hold', []],
    [slow, refuse, []],
    [slow, { delayMs: 30 }, [130]],
    [slow, twice, [100, 110]],
    [{ ...slow, isOvertaken: true }, twice, [100, 110]],
    [twice, { duplicateAfterMs: 20 }, [0, 10, 20]],
  ])('%j and %j, in both orders and with shared counts', (one, other, expected) => {
    for (const isShared of [false, true])
      expect([arrivalsMs([one, other], isShared), arrivalsMs([other, one], isShared)]).toEqual([expected, expected]);
  });

  test('the narrowest bandwidth counts, and a delay comes on top', () => {
    const [aloneMs = 0] = arrivalsMs([{ bytesPerSecond: 100 }]);
    expect(arrivalsMs([{ bytesPerSecond: 200 }, slow, { bytesPerSecond: 100 }])).toEqual([aloneMs + 100]);
  });

  test.each<[MessageVerdict, unknown[]]>([
    ['drop', []],
    ['hold', []],
    [twice, [1, 1]],
    [refuse, ['refused']],
  ])('a held message meets %j, which began while it waited', (verdict, expected) => {
    const { engine, a, b } = setUp();
    const held = engine.hold({ to: 'c.p2' });
    a.request('c.p2', 'n', 1);
    engine.addMessageFault({ to: 'c.p2' }, verdict);
    held.heal();
    engine.runFor(50);
    expect([...bodies(a), ...bodies(b)]).toEqual(expected);
  });

  test('a held message counts once, and is delivered when all faults end together', () => {
    const { engine, a, b } = setUp();
    engine.addMessageFault({ skip: 1 }, 'drop');
    const first = engine.hold({});
    engine.hold({});
    a.send('c.p2', 'n', 1);
    first.heal();
    engine.addMessageFault({}, slow);
    engine.healAll();
    engine.runFor(10);
    expect(bodies(b)).toEqual([1]);
  });
});

test('a clock that is off shows in the time that its actors read, and nowhere else', () => {
  const { engine, a, b } = setUp();
  const begun = engine.now();
  engine.setClock('m1', { offsetMs: 5000, driftPpm: 1000 });
  expect(a.self.now() - begun).toBe(5000);
  engine.runFor(10_000);
  expect(a.self.now() - begun).toBe(15_010);
  expect(b.self.now() - begun).toBe(10_000);
  engine.setClock('m1', { driftPpm: 0 });
  engine.runFor(10_000);
  expect(a.self.now() - begun).toBe(25_010);
  engine.setClock('m1', { offsetMs: -3_600_000 });
  expect(a.self.now() - begun).toBe(20_000 - 3_600_000);
});

test('a fault can select the paths between two sets of machines, in one or both directions, but never within a machine', () => {
  const { engine, a, b, c } = setUp();
  const near = engine.addExternalActor('c.p1.neighbour', undefined, { machine: 'm1' });
  const fault = engine.addMessageFault({ between: { a: ['m1', 'm2'], b: ['m3'], isOneWay: true } }, 'drop');
  a.send('c.p3', 'n', 1);
  b.send('c.p3', 'n', 2);
  c.send('c.p1', 'n', 3);
  a.send('c.p2', 'n', 4);
  near.send('c.p1', 'n', 5);
  engine.runFor(10);
  expect([bodies(c), bodies(b)]).toEqual([[], [4]]);
  expect(bodies(a).sort()).toEqual([3, 5]);
  expect(fault.heal()).toBe(2);
  const around = engine.addMessageFault({ between: { a: ['m1', 'm2'], b: ['*'] } }, 'drop');
  a.send('c.p2', 'n', 'inside');
  c.send('c.p2', 'n', 'from outside');
  engine.runFor(10);
  expect(bodies(b)).toEqual(['inside']);
  around.heal();
  engine.addMessageFault({ between: { a: ['m1'], b: ['*'] } }, { delayMs: 50 });
  near.send('c.p1', 'n', 6);
  c.send('c.p1', 'n', 7);
  engine.runFor(10);
  expect(bodies(a)).toEqual([6]);
  engine.runFor(50);
  expect(bodies(a)).toEqual([7]);
});

test('a fault can reply to requests, which then never reach their receiver, while other messages pass', () => {
  const { engine, a, b } = setUp();
  const refusal = { type: 'thing.refused', body: 'not now' };
  const fault = engine.addMessageFault({ type: 'thing.*', body: { kind: 'x' } }, { answer: refusal });
  const asked = a.request('c.p2', 'thing.get', { kind: 'x' }, { note: 'mine' });
  a.request('c.p2', 'thing.get', { kind: 'y' });
  a.send('c.p2', 'thing.told', { kind: 'x' });
  a.open('c.p2', 'thing.watch', { kind: 'x' });
  engine.runFor(10);
  expect(b.takeReceived().map(({ type, body }) => [type, body])).toEqual([
    ['thing.get', { kind: 'y' }],
    ['thing.told', { kind: 'x' }],
  ]);
  expect(a.takeReceived()).toMatchObject([
    { ...refusal, request: asked, from: 'c.p2', note: 'mine' },
    { type: 'stream.broken', body: { reason: 'refused' } },
  ]);
  expect(fault.heal()).toBe(2);
});

test('a link with limited bandwidth transmits one message after the other, separately in each direction', () => {
  const { engine, a, b } = setUp();
  engine.addMessageFault({ between: { a: ['m1'], b: ['m2'] } }, { bytesPerSecond: 1000 });
  const begun = engine.now();
  const arrivals: [string, number][] = [];
  engine.record({ delivered: ({ type }, _to, atMs) => arrivals.push([type, (atMs - begun) / 1000]) });
  for (const type of ['first', 'second']) a.send('c.p2', type, 'x'.repeat(950));
  b.send('c.p1', 'back', 1);
  engine.runFor(10_000);
  expect(arrivals.map(([type]) => type)).toEqual(['back', 'first', 'second']);
  const [back, first, second] = arrivals.map(([, seconds]) => seconds);
  expect(back).toBeLessThan(0.1);
  expect(first).toBeCloseTo(1, 1);
  expect(second).toBeCloseTo(2, 0);
});
