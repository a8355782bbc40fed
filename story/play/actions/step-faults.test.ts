/** The faults of steps: their targets, and how long they last. */

import { expect, test } from 'vitest';
import type { FaultKind } from '../../../faults/kinds/fault-catalog.ts';
import type { StoryActions } from '../../format/step.ts';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../play-story.ts';
import { setUpRun } from '../set-up-run.ts';
import { faultsOf } from './inject-faults.ts';

const reporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
const storyWith = (steps: string) =>
  parseStory(
    `
name: a
cluster: { nodes: 2, zones: [a, b], controlPlane: { kube-apiserver: 2 } }
story:
  - at: 10s${steps}`,
    { file: 'a.yaml', folder: '' },
  );

test('a step becomes one fault for each target or link, in the words of the story', () => {
  const { stage } = setUpRun(storyWith(''), reporter);
  const actions: StoryActions = {
    crash: { component: 'kube-apiserver', replica: 'all', silent: true },
    cut: { zone: 'a' },
    slow: { from: 'node-1', to: { component: 'kube-apiserver' }, by: '1s', message: 'object.*', count: 3 },
    refuse: { resource: 'pods', error: 429 },
    skew: { zone: 'b', ahead: '1h' },
    registry: 'silent',
  };
  const faults = Object.entries(actions).flatMap(([kind, action]) =>
    faultsOf(stage, kind as FaultKind, action).map(({ aimedAt, parameters }) => [kind, aimedAt, parameters]),
  );
  const apiServer = (replica: number) => ({
    target: { component: 'kube-apiserver', replica },
    title: `kube-apiserver-${replica}`,
  });
  const everybody = { target: '*', title: 'everybody' };
  expect(faults).toEqual([
    ['crash', { component: 'kube-apiserver', replica: 0 }, { silent: true }],
    ['crash', { component: 'kube-apiserver', replica: 1 }, { silent: true }],
    ['cut', { between: [[{ target: { zone: 'a' }, title: 'zone a' }], [everybody]] }, {}],
    [
      'slow',
      {
        link: { from: [{ target: { node: 'node-1' }, title: 'node node-1' }], to: [apiServer(0), apiServer(1)] },
        message: 'object.*',
        count: 3,
      },
      { by: '1s' },
    ],
    ['refuse', { resource: 'pods', link: undefined }, { error: 429 }],
    ['skew', { node: 'master-1' }, { ahead: '1h' }],
    ['skew', { node: 'node-2' }, { ahead: '1h' }],
    ['registry', 'silent', {}],
  ]);
});

/** Plays steps, and returns when each machine and actor started, in seconds. */
function startsOf(steps: string): (what: string) => number[] {
  const starts: [string, number][] = [];
  playStory(storyWith(steps), reporter, {
    begin: (engine) => {
      const startMs = engine.now();
      return { spawned: ({ address }) => starts.push([address, Math.round((engine.now() - startMs) / 1000)]) };
    },
  });
  return (address) => starts.filter(([one]) => one === address).map(([, second]) => second);
}

// Regression: the end of the first fault switched the machine on, and that of the second rebooted it.
test('a machine without power stays off until the last of several faults has ended', () => {
  const starts = startsOf(`
    crash: { node: node-1 }
    for: 30s
  - after: 10s
    crash: { node: node-1 }
    for: 40s
end: 2m
`);
  expect(starts('c.node.node-1.kubelet')).toEqual([0, 60]);
});

// Regression: the end of its crash killed the process that its machine had started meanwhile.
test('a process that its machine has started again is not restarted when its crash ends', () => {
  const starts = startsOf(`
    crash: { component: kubelet, node: node-1 }
    for: 1m
  - after: 10s
    crash: { node: node-1 }
    for: 10s
end: 2m
`);
  expect(starts('c.node.node-1.kubelet')).toEqual([0, 30]);
});

// Regression: the fault counted as lasting until it was healed.
test('the lag of a watch cache ends with its API server', () => {
  const { faults } = playStory(
    storyWith(`
    lag: { component: kube-apiserver, replica: 1, by: 5s }
  - after: 20s
    crash: { component: kube-apiserver, replica: 1 }
    for: 5s
end: 1m
`),
    reporter,
  );
  expect(faults[0]).toMatchObject({ atMs: 10_000, untilMs: 30_000 });
});
