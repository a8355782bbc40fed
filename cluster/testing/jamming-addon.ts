/** An add-on for tests: an agent on every node that a fault can jam, with an invariant and measures over its readings. */

import { actions, defineActor, defineAddon, flag, type Message, setup } from 'troupe/actors';

const actor = defineActor({
  kind: 'agent',
  machine: setup({
    types: { events: {} as Message<'jam.begun', { level: number }> | Message<'jam.ended'> },
    actions: actions('setLevel'),
  }).createMachine({ on: { 'jam.begun': { actions: 'setLevel' }, 'jam.ended': { actions: 'setLevel' } } }),
  initialState: () => ({ level: 0 }),
  implementations: {
    actions: {
      setLevel(self, event) {
        self.state.level = event.type === 'jam.begun' ? event.body.level : 0;
      },
    },
  },
  readings: { level: ({ state }) => state.level },
});

const sum = (levels: readonly number[]) => levels.reduce((total, level) => total + level, 0);

export default defineAddon({
  name: 'agent',
  actor,
  on: 'nodes',
  flags: { limit: flag.number(100, 'The highest sum of levels.') },
  faults: { jam: { parameters: { level: flag.number(1, 'How badly.') } } },
  invariants: {
    'the levels stay low': ({ read, config }) => {
      const total = sum(read('level'));
      return total <= config.limit || `they add up to ${total}`;
    },
  },
  measures: {
    worst: { most: ({ read }) => sum(read('level')) },
    level: { last: ({ read }) => sum(read('level')) },
    jammed: { time: ({ read }) => sum(read('level')) > 0 },
  },
});
