/** The example scheduler stays correct when its bindings fail and its leader changes. */

import { expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { loadStory } from '../../story/load-story.ts';

const scale = { at: '20s', scale: { 'deployment/web': 8 } };
const scheduler = { component: 'bin-packer' };

test.each([
  [
    'bindings are refused',
    [{ at: '19s', refuse: { resource: 'pods', from: scheduler, error: 500 }, for: '5s' }, scale],
  ],
  ['its leader is cut off', [{ at: '19s', cut: scheduler, for: '30s' }, scale]],
])('all pods run on two nodes when %s', (_, steps) => {
  const set = [`story=${JSON.stringify(steps)}`, 'cluster.controlPlane.kube-scheduler=2'];
  const trial = runTrial(loadStory(['examples/scheduler/story.yaml'], { set }));
  expect(trial.reasons).toEqual([]);
  expect(trial.faults[0]).not.toMatchObject({ touched: 0 });
  expect(trial.measures.own).toMatchObject([{ value: 2 }]);
});
