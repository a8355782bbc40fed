/** Every message, timer and named state of the built-in actors has its words in `protocol/words/`. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { AnyStateNode } from 'xstate';
import { actorDefinitions } from '../cluster/components.ts';
import { actorWords, joinWords, nameOfState, phraseOfWait } from '../protocol/words/actor-words.ts';
import { messagePhrases, phraseOfMessage } from '../protocol/words/message-words.ts';

function statesOf(node: AnyStateNode): AnyStateNode[] {
  return [node, ...Object.values(node.states).flatMap(statesOf)];
}

test('each type of message has a phrase', () => {
  const folder = join(import.meta.dirname, '../protocol/messages');
  const text = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('');
  const types = [...text.matchAll(/\bMessage<\s*'([^']+)'/g)].map(([, type]) => type!);
  expect(types).toContain('raft.vote');
  expect(types.filter((type) => !(type in messagePhrases))).toEqual([]);
});

test.each(actorDefinitions)(
  '$kind has a phrase for each delay, and names only states that it has',
  ({ kind, machine }) => {
    const { waits = {}, states = {} } = actorWords[kind] ?? actorWords[machine.id] ?? {};
    const nodes = statesOf(machine.root);
    const delays = nodes.flatMap(({ config }) => Object.keys(config.after ?? {}));
    expect(new Set(Object.keys(waits).map((key) => key.split('>')[0]))).toEqual(new Set(delays));
    expect(nodes.map(({ path }) => path.join('.'))).toEqual(expect.arrayContaining(Object.keys(states)));
  },
);

test('a wait has the value of its setting, where that is known', () => {
  const say = (container?: object) => phraseOfWait('c.node.n.pod.u.worker.web', 'after readinessPeriod', { container });
  expect(say({ readinessProbe: { periodSeconds: 5 } })).toBe('waits for the readiness probe (periodSeconds: 5)');
  expect(say()).toBe('waits for the readiness probe (periodSeconds)');
});

test('add-ons can bring words, and do without them', () => {
  const own = joinWords([
    { messages: { 'tea.pour': 'pours {cups} cups' } },
    { waits: { brew: 'brews' }, states: { on: 'hot' } },
  ]);
  const say = (words?: typeof own) => [
    phraseOfMessage('tea.pour', { cups: 2 }, '', words),
    phraseOfWait('c.master.pot.0', 'after brew', { own: words }),
    nameOfState('c.master.pot.0', 'on', words),
  ];
  expect(say(own)).toEqual(['pours 2 cups', 'brews', 'hot']);
  expect(say()).toEqual(['sends tea.pour', 'waits for a timer (brew)', 'on']);
  expect(nameOfState('c.master.pot.0', { lid: 'shut', tea: { on: 'hot' } })).toBe('shut, on › hot');
});
