import { expect, test } from 'vitest';
import { cluster } from '../../cli/testing-api.ts';
import { type Addon, changeMachine, defineAddon } from '../../cluster/addons/actors-api.ts';

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web' },
  spec: { containers: [{ name: 'web', image: 'nginx' }] },
};
const changing = (changes: Addon['changes'] & object) => defineAddon({ name: 'changed', changes });

function start(addons: (Addon | string)[]) {
  const world = cluster({ nodes: 1, addons });
  world.apply(pod);
  world.until({ ready: 'all' });
  return world;
}

test('a changed transition changes what the cluster does, and the run lists it', () => {
  const restartsOf = (world: ReturnType<typeof start>) => {
    world.do({ crash: { pod: 'web', container: 'pause' } });
    world.runFor('10s');
    return world.get('pods')[0]?.status?.containerStatuses?.[0]?.restartCount;
  };
  const changed = start(['examples/pause-container/lasting-sandbox.ts']);
  expect([restartsOf(start([])), restartsOf(changed)]).toEqual([1, 0]);
  expect(JSON.stringify(changed.assumptions)).toContain('changes the statechart of pause (holding: on pause.kill)');
});

test.each<[string, Addon['changes'] & object]>([
  ['provide', { pause: ({ machine }) => ({ machine: machine.provide({ delays: { setup: 7000 } }) }) }],
  [
    'an implementation that calls the original',
    {
      pause: ({ implementations }) => {
        const { delays = {} } = implementations;
        const setup: (typeof delays)[string] = (...args) => 7000 + (delays.setup?.(...args) ?? 0);
        return { implementations: { ...implementations, delays: { ...delays, setup } } };
      },
    },
  ],
])('a delay is changed by %s', (_how, changes) => {
  expect(Math.round((start([changing(changes)]).atMs - start([]).atMs) / 1000)).toBe(7);
});

test.each(['kubelet', 'pod', 'container-worker', 'container', 'kube-scheduler'])(
  'the statechart of %s runs with a change',
  (kind) => {
    let starts = 0;
    const entryOf = ({ entry = [] }: { entry?: unknown }) => [entry, () => void starts++].flat();
    start([
      changing({ [kind]: ({ machine }) => ({ machine: changeMachine(machine, { entry: entryOf(machine.config) }) }) }),
    ]);
    expect(starts).toBe(1);
  },
);

test.each<[string, Addon['changes'] & object, RegExp]>([
  ['an unknown kind', { paus: () => ({}) }, /changes\.paus: no built-in actor.*write pause/s],
  ['no change', { pause: () => ({}) }, /changes nothing/],
  [
    'a misspelt delay',
    { pause: ({ machine }) => ({ machine: machine.provide({ delays: { setpu: 1 } }) }) },
    /not use the delay setpu/,
  ],
  [
    'a misspelt state',
    {
      pause: ({ machine }) => ({
        machine: changeMachine(machine, { states: { holdng: { on: { 'pause.kill': {} } } } }),
      }),
    },
    /no transition leads to the new state holdng/,
  ],
  [
    'the removal of what is not there',
    { pause: ({ machine }) => ({ machine: changeMachine(machine, { on: { 'pause.kil': null } }) }) },
    /has no "pause.kil" to remove/,
  ],
  [
    'a timer in a new action',
    { pause: ({ machine }) => ({ machine: changeMachine(machine, { entry: () => void setImmediate(() => {}) }) }) },
    /setImmediate/,
  ],
])('%s is refused', (_what, changes, words) => {
  expect(() => start([changing(changes)])).toThrow(words);
});
