/** Runs the exported XState module of every chart in XState itself, and compares it with the original. */

import { describe, expect, test } from 'vitest';
import * as xstate from 'xstate';
import { actorDefinitions } from '../cluster/components.ts';
import { outlineOf } from '../engine/statechart/chart-outline.ts';
import { stateDiagramOf } from '../engine/statechart/export/state-diagram.ts';
import { xstateModuleOf } from '../engine/statechart/export/xstate-module.ts';
import { streamOf, withRandomImplementations } from '../engine/statechart/testing/chart-test-run.ts';
import { sampleCharts } from '../engine/statechart/testing/sample-charts.ts';
import type { ActorDefinition } from '../protocol/actor.ts';
import { guards } from '../protocol/declare-names.ts';

function definitionOf(machine: xstate.AnyStateMachine, kind = 'sample'): ActorDefinition {
  return withRandomImplementations({ kind, machine, implementations: {}, initialState: () => ({}) });
}

/** Evaluates the module of a definition with only the names that it imports. */
function exported(definition: ActorDefinition): xstate.AnyStateMachine {
  const body = xstateModuleOf(definition)
    .replace(/^import (\{.*\}) from 'xstate';$/m, 'const $1 = xstate;')
    .replace(/^export const machine =/m, 'return');
  return new Function('xstate', body)(xstate);
}

/** Starts a machine on a simulated clock. */
function start(machine: xstate.AnyStateMachine) {
  const clock = new xstate.SimulatedClock();
  const actor = xstate.createActor(machine, { clock });
  actor.subscribe({ error: () => {} });
  return { actor: actor.start(), clock };
}

/** Lists the named actions of a state and of all states below it. */
function actionsIn(state: xstate.AnyStateNode): unknown[] {
  const transitions = [...(state.always ?? []), ...[...state.transitions.values()].flat()];
  return [
    [state.entry, state.exit, ...transitions.map(({ actions, reenter }) => [...actions, reenter])].map((list) =>
      list.map((action) => (typeof action === 'function' ? 'inline' : JSON.stringify(action))),
    ),
    ...Object.values(state.states).flatMap(actionsIn),
  ];
}

const samples = Object.entries(sampleCharts).map(([feature, machine]) => definitionOf(machine, feature));
const all = [...new Map([...actorDefinitions, ...samples].map((one) => [one.machine, one])).values()];

describe.each(all)('the module of $kind', (definition) => {
  test('has the same states, transitions and actions', () => {
    const machine = exported(definition);
    const outline = JSON.stringify(outlineOf({ ...definition, machine })).replace(/inlineGuard\d+/g, 'inline guard');
    expect(JSON.parse(outline)).toEqual(outlineOf(definition));
    expect(actionsIn(machine.root)).toEqual(actionsIn(definition.machine.root));
  });

  test('starts, and takes events and timers without an error', () => {
    const machine = exported(definition);
    const random = streamOf(definition.kind);
    let { actor, clock } = start(machine);
    for (let i = 0; i < 60; i++) {
      expect(actor.getSnapshot().error).toBeUndefined();
      if (actor.getSnapshot().status === 'done') ({ actor, clock } = start(machine));
      const events = xstate.getNextTransitions(actor.getSnapshot()).map(({ eventType }) => eventType);
      const type = events[random.below(events.length)] ?? '';
      if (/^(xstate\.|\*?$)/.test(type)) clock.increment(1000);
      else actor.send({ type });
    }
  });
});

test('an event answers the guards, and a computed delay lasts a second', () => {
  const { actor, clock } = start(exported(actorDefinitions.find(({ kind }) => kind === 'pause')!));
  actor.send({ type: 'signal.send', isForMe: false });
  clock.increment(999);
  expect(actor.getSnapshot().value).toBe('starting');
  clock.increment(1);
  actor.send({ type: 'signal.send' });
  expect(actor.getSnapshot().value).toBe('ending');
});

test('only the guards that would loop fail by default, also behind not and raise', () => {
  const machine = xstate.setup({ guards: guards('isBusy', 'isIdle', 'isRetried', 'isDone') }).createMachine({
    initial: 'a',
    states: {
      a: { always: [{ guard: 'isBusy', target: 'a', reenter: true }, { target: 'b' }] },
      b: { always: [{ guard: xstate.not('isIdle'), target: 'c' }, { target: 'a' }] },
      c: {
        entry: xstate.raise({ type: 'again' }),
        on: { again: [{ guard: 'isRetried', target: 'c', reenter: true }, { target: 'd' }] },
      },
      d: { always: { guard: 'isDone', target: 'e' } },
      e: {},
    },
  });
  expect(start(exported(definitionOf(machine))).actor.getSnapshot()).toMatchObject({ status: 'active', value: 'e' });
});

describe('names with special characters', () => {
  const odd = `it's "a" <b>\n`;
  const machine = xstate.setup({ guards: guards(odd, 'isUp') }).createMachine({
    initial: 'state',
    states: {
      state: { on: { 'a:b;': { guard: xstate.and([odd, xstate.not('isUp')]), target: odd } } },
      [odd]: {},
    },
  });

  test('stay text in the module', () => {
    const { actor } = start(exported(definitionOf(machine, odd)));
    actor.send({ type: 'a:b;', isUp: false });
    expect(actor.getSnapshot().value).toBe(odd);
  });

  test('stay text in the diagram, and no id is a keyword', () => {
    const text = 'it#39;s #34;a#34; #60;b#62;#10;';
    expect(stateDiagramOf(definitionOf(machine)).split('\n').slice(2)).toEqual([
      '  state "state" as s_state_',
      `  state "${text}" as it_s__a___b__`,
      '  [*] --> s_state_',
      `  s_state_ --> it_s__a___b__: a#58;b#59; [and(${text}, not(isUp))]`,
      '',
    ]);
  });
});
