import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { Engine } from '../../engine/engine.ts';
import { type Addon, defineActor, defineAddon } from './actors-api.ts';
import { LiveInvariants } from './live-invariants.ts';

const states = { waiting: { after: { 1200: 'inside' } }, inside: { after: { 100: 'left' } }, left: {} };
const actor = defineActor({ kind: 'turns', machine: createMachine({ initial: 'waiting', states }) });

function warningsOf(invariants: Addon['invariants'] & object, isWhole: boolean): string[] {
  const engine = new Engine({ seed: 1, definitions: [actor] });
  for (const replica of [0, 1]) engine.spawn(`c.master.turns.${replica}`, 'turns', {});
  const warnings: string[] = [];
  const addons = [defineAddon({ name: 'turns', actor, invariants })];
  const live = new LiveInvariants({
    engine,
    addons,
    configOf: () => ({}),
    isWhole: () => isWhole,
    warn: (text) => warnings.push(text),
  });
  for (let i = 0; i < 3; i++) {
    live.checkAll();
    engine.runFor(1000);
  }
  return warnings;
}

const alone: Addon['invariants'] & object = {
  alone: ({ actors }) => actors('turns').filter((one) => one.matches('inside')).length < 2 || 'both are inside',
};

test('a host with all actors sees a violation between two seconds', () => {
  expect(warningsOf(alone, true)).toEqual(['the invariant "turns: alone" is violated: both are inside']);
});

test('any other host says once that it is unchecked', () => {
  expect(warningsOf(alone, false)).toEqual([expect.stringMatching(/"turns: alone" is unchecked here: other hosts/)]);
});

test('an invariant about objects is unchecked', () => {
  expect(warningsOf({ few: ({ objects }) => objects('pods').length < 9 }, true)).toEqual([
    expect.stringContaining('it reads objects'),
  ]);
});
