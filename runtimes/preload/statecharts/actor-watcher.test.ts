/** Each step of a program's XState actors is reported once, under a name that is the same in every run. */

import { expect, onTestFinished, test } from 'vitest';
import { Actor, assign, createActor, createMachine, fromCallback } from 'xstate';
import type { StatechartStep } from '../../../protocol/program-statecharts.ts';
import { type ActorPrototype, ActorWatcher } from './actor-watcher.ts';

function watch() {
  const steps: StatechartStep[] = [];
  const order: string[] = [];
  const prototype = Actor.prototype as unknown as ActorPrototype;
  const { update, _error } = prototype;
  onTestFinished(() => void Object.assign(prototype, { update, _error }));
  const watcher = new ActorWatcher({
    contexts: () => order.push('contexts'),
    step(step) {
      steps.push(step);
      order.push('step');
    },
  });
  watcher.watch(prototype);
  watcher.watch(prototype);
  return { steps, order, watcher };
}

const door = createMachine({
  id: 'door',
  context: () => ({ knocks: 0 }),
  initial: 'shut',
  states: {
    shut: { on: { knock: { actions: assign({ knocks: 1 }) }, push: 'open' } },
    open: {
      initial: 'wide',
      states: { wide: {} },
      always: { guard: () => false, target: 'shut' },
      on: { remove: 'gone' },
    },
    gone: { type: 'final' },
  },
});

test('a step has its event and state, the context if that has changed, and the chart the first time', () => {
  const { steps } = watch();
  const actor = createActor(door).start();
  for (const type of ['knock', 'push', 'remove']) actor.send({ type });
  const chart = {
    states: ['shut', 'open', 'open.wide', 'gone'],
    initial: ['shut', 'open.wide'],
    transitions: [
      { from: 'shut', event: 'knock', to: [] },
      { from: 'shut', event: 'push', to: ['open'] },
      { from: 'open', event: 'remove', to: ['gone'] },
      { from: 'open', event: 'always', to: ['shut'] },
    ],
  };
  const step = { actor: 'door', machine: 'door', status: 'active' };
  expect(steps).toEqual([
    { ...step, event: { type: 'xstate.init' }, value: 'shut', context: { knocks: 0 }, chart },
    { ...step, event: { type: 'knock' }, value: 'shut', context: { knocks: 1 } },
    { ...step, event: { type: 'push' }, value: { open: 'wide' } },
    { ...step, event: { type: 'remove' }, value: 'gone', status: 'done' },
  ]);
});

test('a change of a context comes before its step, and is also found between steps', () => {
  const { order, watcher } = watch();
  const actor = createActor(door).start();
  watcher.reportChanges();
  expect(order.splice(0)).toEqual(['contexts', 'step']);
  actor.getSnapshot().context.knocks = 5;
  watcher.reportChanges();
  expect(order).toEqual(['contexts']);
});

test('machines are named by their paths, and numbered if there are several', () => {
  const { steps } = watch();
  const house = createMachine({ id: 'house', invoke: [{ id: 'front', src: door }, { src: fromCallback(() => {}) }] });
  for (const machine of [house, house]) createActor(machine).start();
  expect(steps.map(({ actor }) => actor).sort()).toEqual(['house', 'house#2', 'house#2/front', 'house/front']);
});

test('an exception in a guard is the last step', () => {
  const { steps } = watch();
  const guard = () => {
    throw new RangeError('no');
  };
  const actor = createActor(createMachine({ on: { go: { guard } } }));
  actor.subscribe({ error() {} });
  actor.start().send({ type: 'go' });
  expect(steps.slice(1)).toMatchObject([
    { status: 'error', event: { type: 'xstate.error', error: expect.stringContaining('no') } },
  ]);
});

const nested = (depth: number, inner: unknown): unknown => (depth === 0 ? inner : [nested(depth - 1, inner)]);

test.each<[string, unknown, unknown]>([
  ['plain values', [1, null, 2n, new Date(3), () => {}], [1, null, '2', 3, undefined]],
  ['collections', [new Set([1]), new Map([['a', 1]])], [[1], [['a', 1]]]],
  [
    'other objects',
    [new TypeError('no'), new URL('http://a'), new Proxy({}, {})],
    ['TypeError: no', '[URL]', '[Proxy]'],
  ],
  ['a getter', Object.defineProperty({}, 'a', { enumerable: true, get: () => 1 }), { a: undefined }],
  ['long texts', ['a'.repeat(2000), 'a'.repeat(2001)], ['a'.repeat(2000), `${'a'.repeat(2000)}…`]],
  ['deep lists', nested(9, 1), nested(8, '…')],
  ['long lists', Array(2000).fill(0), [...Array(1999).fill(0), '…']],
])('the outline of %s', (_, value, outline) => {
  const { steps } = watch();
  createActor(createMachine({ context: { value } })).start();
  expect(steps[0]?.context).toEqual({ value: outline });
});
