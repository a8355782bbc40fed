/** The actors of a container's processes have names of their own, and stop when their process ends. */

import { expect, test } from 'vitest';
import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import { ContainerContexts } from './container-contexts.ts';
import { ValueCopier } from './statecharts/value-copier.ts';

const step = (actor: string, status: StatechartStep['status'] = 'active'): StatechartStep => ({
  actor,
  machine: 'door',
  value: 'open',
  status,
  event: { type: 'push' },
});

test('the second process has a prefix, and its running actors get one last step', () => {
  const contexts = new ContainerContexts();
  const first = { hasEnded: false };
  const second = { hasEnded: false };
  for (const [i, reporter] of [first, second].entries()) {
    const changes = new ValueCopier().compare(new Map([['a', { owner: i }]]));
    if (changes !== undefined) contexts.apply(reporter, changes);
  }
  expect([first, second].map((reporter) => contexts.note(reporter, step('a')).actor)).toEqual(['a', '2:a']);
  expect(['a', '2:a', 'b'].map((actor) => contexts.contextOf(actor))).toEqual([{ owner: 0 }, { owner: 1 }, undefined]);
  contexts.note(second, step('b'));
  contexts.note(second, step('b', 'done'));
  second.hasEnded = true;
  const stopped: unknown[] = [];
  for (const _ of [1, 2]) contexts.stopEnded((last) => stopped.push([last, contexts.contextOf(last.actor)]));
  expect(stopped).toEqual([[{ ...step('2:a', 'stopped'), event: { type: 'xstate.stop' } }, { owner: 1 }]]);
  expect(contexts.note({ hasEnded: false }, step('a')).actor).toBe('3:a');
});
