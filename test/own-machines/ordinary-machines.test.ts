import { describe, expect, test } from 'vitest';
import { type AnyStateMachine, assign, createMachine, emit, log, sendParent, sendTo, setup } from 'xstate';
import { cluster } from '../../cli/testing-api.ts';
import { actions, defineActor, defineAddon, testActor } from '../../cluster/addons/actors-api.ts';
import { actorDefinitions } from '../../cluster/components.ts';
import { isCompilable } from '../../engine/statechart/supported-features.ts';

const start = (machine: AnyStateMachine, seed = 1) =>
  testActor(defineActor({ kind: 'm', machine }), { input: {}, seed });

test("Troupe's own statecharts are all compiled", () => {
  expect(actorDefinitions.filter((one) => !isCompilable(one)).map(({ kind }) => kind)).toEqual([]);
});

describe('an event', () => {
  const keeper = createMachine({
    context: { seen: {} },
    on: { put: { actions: assign({ seen: ({ event }) => ({ ...event, sender: event.from, whole: event.body }) }) } },
  });

  test('has the fields of its body, and passes on nothing else', () => {
    const kit = start(keeper);
    kit.send('put', { key: 'a' });
    expect(kit.context.seen).toEqual({ type: 'put', key: 'a', sender: 'c.test', whole: { key: 'a' } });
  });

  test('keeps a field of its own that a message has too', () => {
    const kit = start(keeper);
    kit.send('put', { from: 3, seq: 7 });
    expect(kit.context.seen).toMatchObject({ from: 3, seq: 7, sender: 3 });
  });

  test('is a message for a declared action, also in a machine that XState steps', () => {
    const machine = setup({ actions: actions('answer') }).createMachine({
      on: { ask: { actions: ['answer', log('asked')] } },
    });
    const answer = (self: { reply(...args: unknown[]): void }, event: { amount: number }) =>
      self.reply(event, 'told', event.amount);
    const kit = testActor(defineActor({ kind: 'm', machine, implementations: { actions: { answer } as never } }), {
      input: {},
    });
    const request = kit.ask('ask', { amount: 5, from: 'nobody' });
    expect(kit.takeOne('told')).toMatchObject({ to: 'c.test', request, body: 5 });
    expect(kit.logs).toMatchObject([{ level: 'info', message: 'asked' }]);
  });
});

test('sendTo names an address, and emit publishes below the own one', () => {
  const actions = [sendTo('c.other', { type: 'hello', n: 1 } as never), emit({ type: 'up' })];
  const kit = start(createMachine({ on: { go: { actions } } } as never));
  const published: string[] = [];
  kit.engine.record({ sent: ({ type, to }) => void published.push(`${type} ${to}`) });
  kit.send('go');
  expect(kit.sent).toMatchObject([{ to: 'c.other', type: 'hello', body: { n: 1 } }]);
  expect(published).toContain('up c.m.emitted');
});

test('sendTo a name that is neither a child nor an address fails, as in XState', () => {
  expect(() => start(createMachine({ entry: sendTo('nobody', { type: 'hello' }) }))).toThrow(/Unable to send event/);
});

test('an event for a stopped child does not reach the child that has its address now', () => {
  const child = createMachine({ on: { ping: { actions: sendParent({ type: 'pong' }) } } });
  const machine = createMachine({
    context: {},
    initial: 'first',
    on: { pong: '.answered' },
    states: {
      first: {
        invoke: { id: 'child', src: child },
        on: { keep: { actions: assign({ old: ({ self }) => self.getSnapshot().children.child }) }, stop: 'between' },
      },
      between: { on: { start: 'second' } },
      second: {
        invoke: { id: 'child', src: child },
        on: {
          pingOld: { actions: sendTo(({ context }) => context.old, { type: 'ping' }) },
          pingNew: { actions: sendTo('child', { type: 'ping' }) },
        },
      },
      answered: {},
    },
  });
  const kit = start(machine);
  for (const type of ['keep', 'stop', 'start', 'pingOld']) kit.send(type);
  expect(kit.matches('second')).toBe(true);
  kit.send('pingNew');
  expect(kit.matches('answered')).toBe(true);
});

describe('the error of a child', () => {
  const failing = createMachine({
    on: {
      go: {
        actions: () => {
          throw new RangeError('too far');
        },
      },
    },
  });
  const invoke = { id: 'child', src: failing };
  const on = { go: { actions: sendTo('child', { type: 'go' }) } };

  test('reaches onError as an Error', () => {
    const keep = assign({ error: ({ event }: never) => (event as { error: Error }).error });
    const onError = {
      guard: ({ event }: { event: { error: unknown } }) => event.error instanceof Error,
      actions: keep,
    };
    const kit = start(createMachine({ context: {}, invoke: { ...invoke, onError }, on } as never));
    kit.send('go');
    expect(kit.context.error).toMatchObject({ name: 'RangeError', message: 'too far' });
    expect(kit.ended).toMatchObject([{ address: 'c.m.child' }]);
  });

  test('stops the run where nobody handles it', () => {
    expect(() => start(createMachine({ invoke, on })).send('go')).toThrow(/c\.m\.child.*too far/s);
  });

  test('is not handled if it is a refusal', () => {
    const waiting = createMachine({ entry: () => void setImmediate(() => {}) });
    expect(() => start(createMachine({ invoke: { src: waiting, onError: {} } }))).toThrow(
      /setImmediate.*Node\.js program/s,
    );
  });
});

test.each([
  [
    'reads the snapshot of a child',
    {
      context: ({ spawn }: never) => ({
        seen: (spawn as (name: string) => { getSnapshot(): object })('child').getSnapshot(),
      }),
    },
    /getSnapshot\(\) reads the state of another actor.*onSnapshot/s,
  ],
  [
    'spawns a logic that it does not list',
    { context: ({ spawn }: never) => ({ child: (spawn as (logic: object) => object)(createMachine({})) }) },
    /does not list.*provide/s,
  ],
])('a machine that %s is refused with the way out', (_what, config, words) => {
  expect(() => start(createMachine(config as never, { actors: { child: createMachine({}) } } as never))).toThrow(words);
});

test('Math.random and Date are those of the actor', () => {
  const machine = createMachine({
    context: () => ({ drawn: Math.random(), at: Date.now(), day: new Date().toISOString() }),
  });
  const kit = start(machine);
  expect(kit.context).toEqual({ drawn: start(machine).context.drawn, at: kit.now, day: '2026-01-01T00:00:00.000Z' });
  expect(start(machine, 2).context.drawn).not.toBe(kit.context.drawn);
});

test('replicas do not share the context that a machine has as a literal', () => {
  const machine = createMachine({
    context: { list: [] as number[] },
    entry: ({ context }) => void context.list.push(1),
  });
  start(machine);
  expect(start(machine).context.list).toEqual([1]);
});

test('the names of events and states are typed', () => {
  const machine = setup({ types: { events: {} as { type: 'open' } } }).createMachine({
    initial: 'shut',
    states: { shut: { on: { open: 'wide' } }, wide: { initial: 'still', states: { still: {} } } },
  });
  const kit = testActor(defineActor({ kind: 'door', machine }), { input: undefined });
  // @ts-expect-error: there is no such event.
  kit.send('opne');
  // @ts-expect-error: there is no such state.
  expect(kit.matches('wide.stil')).toBe(false);
  kit.send('open');
  expect(kit.matches('wide.still')).toBe(true);
});

test('readings and invariants see the states of an actor and of its children', () => {
  const bulb = createMachine({
    id: 'bulb',
    initial: 'cold',
    states: { cold: { after: { 5000: 'hot' } }, hot: { entry: sendParent({ type: 'lit' }) } },
  });
  const machine = createMachine({
    invoke: { src: bulb },
    initial: 'off',
    states: { off: { on: { lit: 'on' } }, on: {} },
  });
  const actor = defineActor({ kind: 'lamp', machine, readings: { isOn: (self) => self.matches('on') } });
  const addon = defineAddon({
    name: 'lamp',
    actor,
    replicas: 2,
    measures: {
      on: { last: ({ read }) => read<boolean>('isOn').filter(Boolean).length },
      hot: { last: ({ actors }) => actors('bulb').filter((one) => one.matches('hot')).length },
    },
  });
  const world = cluster({ nodes: 1, addons: [addon] });
  world.runFor('10s');
  expect(world.measures).toEqual({ 'lamp: on': 2, 'lamp: hot': 2 });
});
