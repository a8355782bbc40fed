/** Tests of the processors of machines in a run: when work is done, and what faults do to it. */

import { expect, test } from 'vitest';
import { Engine } from '../engine.ts';
import type { ExternalActor } from '../external-actor.ts';
import { SavedState } from '../saved-state.ts';

/** Returns an engine with two processes on a machine, and a function that runs it and lists whose work was done when. */
function setUp(cores: number) {
  const engine = new Engine({ seed: 1, definitions: [] });
  engine.placeMachine('m', { cores });
  const [a, b] = ['c.a', 'c.b'].map((address) => engine.addExternalActor(address, undefined, { machine: 'm' })) as [
    ExternalActor,
    ExternalActor,
  ];
  const run = (ms: number): string[] => {
    const done: string[] = [];
    for (let at = 1; at <= ms; at++) {
      engine.runFor(1);
      for (const actor of [a, b])
        for (const { type, note } of actor.takeReceived()) if (type === 'work.done') done.push(`${note} at ${at}`);
    }
    return done;
  };
  return { engine, a: a.self.processor, b: b.self.processor, run };
}

test('work takes its time while there are cores for all, and one event', () => {
  const { engine, a, b, run } = setUp(2);
  const before = engine.checkpoint().events;
  a.begin({ group: 'a', ms: 20, note: 'long' });
  b.begin({ group: 'b', ms: 10, thenMs: 5, note: 'answer' });
  expect(run(30)).toEqual(['answer at 15', 'long at 20']);
  expect(engine.checkpoint().events - before).toBe(2);
});

test('work in groups that want more than there is gets its part by weight', () => {
  const { a, b, run } = setUp(1);
  a.setGroup('a', { weight: 300 });
  a.begin({ group: 'a', ms: 30, note: 'heavy' });
  b.begin({ group: 'b', ms: 30, note: 'light' });
  expect(run(100)).toEqual(['heavy at 40', 'light at 60']);
});

test('groups below one group share its part', () => {
  const { a, run } = setUp(1);
  a.setGroup('pods', { weight: 100 });
  for (const name of ['p1', 'p2', 'p3']) a.setGroup(name, { parent: 'pods', weight: 100 });
  for (const group of ['p1', 'p2', 'p3', 'daemon']) a.begin({ group, ms: 10, note: group });
  expect(run(100)).toEqual(['daemon at 20', 'p1 at 40', 'p2 at 40', 'p3 at 40']);
});

test('cancelled work and that of a crashed process leaves its cores to the others', () => {
  const { engine, a, b, run } = setUp(1);
  a.begin({ group: 'a', ms: 100, note: 'crashed' });
  const cancelled = b.begin({ group: 'b', ms: 100, note: 'cancelled' });
  b.begin({ group: 'b', ms: 20, note: 'kept' });
  expect(run(20)).toEqual([]);
  engine.crash('c.a');
  b.cancel(cancelled);
  expect(run(100)).toEqual(['kept at 15']);
});

test('a machine without power forgets all work', () => {
  const { engine, a, run } = setUp(1);
  for (let i = 0; i < 3; i++) a.begin({ group: 'a', ms: 50, note: i });
  engine.powerOff('m');
  engine.powerOn('m');
  expect(run(500)).toEqual([]);
});

test('a clock that runs fast belongs to a machine that works as fast', () => {
  const { engine, a, b, run } = setUp(1);
  a.begin({ group: 'a', ms: 50, note: 'a' });
  b.begin({ group: 'b', ms: 50, note: 'b' });
  engine.setClock('m', { driftPpm: 250_000 });
  expect(run(200)).toEqual(['a at 80', 'b at 80']);
});

test('a run does the same again from a saved state, also while groups wait', () => {
  const { engine, a, b, run } = setUp(2);
  a.setGroup('a', { weight: 50, quotaMs: 30 });
  a.setLoad('b', 0.5);
  const begin = () => {
    for (let i = 0; i < 5; i++) a.begin({ group: 'a', ms: 13 + i, note: `a${i}` });
    for (let i = 0; i < 3; i++) b.begin({ group: 'b', ms: 40, thenMs: i, note: `b${i}` });
  };
  begin();
  run(17);
  const saved = new SavedState([engine]);
  const first = run(500);
  begin();
  run(100);
  saved.restore();
  expect(run(500)).toEqual(first);
  expect(first).toHaveLength(8);
});

test('a group tells what it has used and how long it waited', () => {
  const { engine, a, b } = setUp(1);
  const actor = engine.findExternalActor('c.a') as ExternalActor;
  a.begin({ group: 'a', ms: 50 });
  b.begin({ group: 'b', ms: 50 });
  engine.runFor(40);
  a.measure('a');
  a.measure('');
  engine.inject('c.b', 'next', undefined);
  const [one, whole] = actor.takeReceived().map(({ body }) => body as Record<string, number>);
  expect(one?.usedMs).toBeCloseTo(20);
  expect(one?.waitedMs).toBeCloseTo(20);
  expect(whole?.usedMs).toBeCloseTo(40);
  expect(whole?.waitedMs).toBeCloseTo(40);
});

test('work is done once, even if others need its core at that moment', () => {
  const { engine, a, run } = setUp(1);
  const begun: string[] = [];
  const begin = (note: string) => {
    a.begin({ group: 'a', ms: 0.1, note });
    begun.push(note);
  };
  for (let i = 0; i < 300; i++) {
    begin(`first ${i}`);
    engine.runFor(0.1);
    begin(`second ${i}`);
    begin(`third ${i}`);
    engine.runFor(1 + i / 1000);
  }
  const done = run(10).map((text) => text.replace(/ at \d+$/, ''));
  expect(done.toSorted()).toEqual(begun.toSorted());
});
