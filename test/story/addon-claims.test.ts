/** The faults, invariants and measures of add-ons in stories. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import { addonWriter } from '../../cluster/testing/inline-addons.ts';
import { definition, play } from '../../story/assumptions/testing/small-app.ts';

const write = addonWriter();
const agent = join(import.meta.dirname, '../../cluster/testing/jamming-addon.ts');
const jam = { fault: 'jam', node: { pick: 'all' }, with: { level: 3 } };
const story = (inject: object, settings = {}) => ({
  cluster: { nodes: 2, addons: [agent], settings },
  story: [{ at: '5s', inject, for: '4s' }],
});

test('a fault reaches the actors with its parameters and ends, and measures read them', () => {
  const { passed, faults, measures } = play([], story(jam));
  expect(passed).toBe(true);
  expect(faults).toMatchObject([{ what: 'inject jam (level=3) into node node-1, node node-2', untilMs: 9000 }]);
  expect(measures).toMatchObject([
    { name: 'agent: worst', value: 6 },
    { name: 'agent: level', value: 0 },
    { name: 'agent: jammed', value: expect.closeTo(4000, -3), unit: 'duration' },
  ]);
});

test('an invariant gets the flags, and fails the run', () => {
  const { passed, verdicts } = play([], story(jam, { agent: { limit: 5 } }));
  expect(passed).toBe(false);
  expect(verdicts).toMatchObject([{ expected: 'agent: the levels stay low', seen: 'they add up to 6' }]);
});

test('a test sees the measures as they are now, also of a node that has joined, and a restart ends the fault', () => {
  const world = cluster({ nodes: 1, addons: [agent] });
  world.do({ join: { count: 1 } });
  world.do({ inject: { fault: 'jam', component: 'agent', node: 'node-2' } });
  world.runFor('10ms');
  expect(world.measures['agent: level']).toBe(1);
  world.do({ restart: { component: 'agent', node: 'node-2' } });
  expect(world.measures['agent: level']).toBe(0);
});

test.each([
  [{ ...jam, fault: 'jan' }, /no add-on has a fault "jan".*did you mean "jam"/s],
  [{ ...jam, with: { lvl: 1 } }, /unknown parameter lvl.*jam takes level \(a number\)/s],
  [{ ...jam, with: 'level=high' }, /invalid value "high" for level.*jam takes level/s],
])('the fault %j is refused before the run', (inject, message) => {
  expect(() => play([], story(inject))).toThrow(message);
});

test('a fault whose target has no such actor stops the story', () => {
  expect(play([], story({ fault: 'jam', component: 'etcd' })).stop?.what).toBe('etcd runs no add-on with this fault');
});

test('a custom resource can be read by its full name, whether it is defined or not', () => {
  const addons = [write(`{ name: 'mine', measures: { n: { most: (c) => c.objects('widgets.example.com').length } } }`)];
  const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a' } };
  expect(play([], { cluster: { addons } }).measures).toMatchObject([{ value: 0 }]);
  expect(play([definition('example.com', 'Widget'), widget], { cluster: { addons } }).measures).toMatchObject([
    { value: 1 },
  ]);
});

test.each([
  [
    `measures: { n: { last: ({ read }) => read('x') } }`,
    'the measure "mine: n" failed: mine.ts:4: no actor of mine has',
  ],
  [`measures: { n: { last: () => 0 / 0 } }`, 'mine.ts: it returned NaN; return a finite number'],
  [`invariants: { ok: () => {} }`, 'mine.ts: it returned undefined; return true'],
  [`invariants: { ok: ({ objects }) => objects('pod').length < 9 }`, 'did you mean "pods"'],
])('%s fails the run', (field, message) => {
  const { passed, stop, verdicts } = play([], { cluster: { addons: [write(`{ name: 'mine', ${field} }`)] } });
  expect([passed, stop?.what ?? verdicts[0]?.seen]).toEqual([false, expect.stringContaining(message)]);
});
