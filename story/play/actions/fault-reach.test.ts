/** What the faults of a story do to the machines that they name. */

import { expect, test } from 'vitest';
import { smallStory } from '../../testing/small-stories.ts';
import { playStory } from '../play-story.ts';
import { silentReporter } from '../run-reporter.ts';

const link = { between: [{ node: 'node-1' }, { node: 'node-2' }] };

test('only a link that lets nothing through is cut, and only a disk that outlasts an election is broken', () => {
  const cases: [object, string | undefined][] = [
    [{ cut: link }, 'cuts'],
    [{ lose: link }, 'cuts'],
    [{ lose: { ...link, share: '50%' } }, 'disturbs'],
    [{ cut: { from: { node: 'node-1' }, to: { node: 'node-2' } } }, 'disturbs'],
    [{ disk: { node: 'node-1', fsync: '9s' } }, 'slows'],
    [{ disk: { node: 'node-1', fsync: '10s' } }, 'breaks'],
    [{ pause: { component: 'kube-scheduler' } }, undefined],
  ];
  const story = cases.map(([step], i) => ({ at: `${5 + i}s`, for: '500ms', ...step }));
  let effects: unknown[] = [];
  playStory(smallStory({ cluster: { nodes: 2 }, story }), silentReporter, {
    begin: () => ({}),
    end(_engine, _hasFailed, faults) {
      effects = faults.map((one) => one.effects[0]?.reach?.effect);
    },
  });
  expect(effects).toEqual(cases.map(([, effect]) => effect));
});
