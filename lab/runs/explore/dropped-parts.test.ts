/** A search warns of the workloads that only the steps of its story would have started. */

import { expect, test } from 'vitest';
import { smallStory, workload } from '../../../story/testing/small-stories.ts';
import { warnOfDroppedClients, warnOfDroppedExpectations } from './dropped-parts.ts';

const manifests = [...workload('web'), ...workload('load', { replicas: 0 })];
const [pod, service] = workload('tester', { kind: 'Pod' });

test.each<[object, string | undefined]>([
  [{ apply: workload('web', { replicas: 2 }) }, undefined],
  [{ apply: service }, undefined],
  [{ apply: pod }, 'Pod/tester'],
  [{ apply: workload('web', { kind: 'StatefulSet' }) }, 'StatefulSet/web'],
  [{ place: { node: 'node-1', file: 'a.yaml', manifest: pod } }, 'Pod/tester'],
  [{ scale: { 'deploy/load': 1 } }, 'Deployment/load'],
  [{ scale: { 'deploy/load': 0, 'deploy/web': 2 } }, undefined],
])('step %# starts %s', (step, title) => {
  const text = `${title} never ran, since the search leaves out the steps of the story`;
  const warnings = warnOfDroppedClients(smallStory({ cluster: { nodes: 1 }, manifests, story: [step] }));
  expect(warnings).toEqual(title ? [{ name: 'dropped-client', text }] : []);
});

test.each([
  [0, []],
  [1, ['the only expectation']],
  [2, ['all 2 expectations']],
])('%i expectations are dropped', (count, words) => {
  expect(warnOfDroppedExpectations(count)).toEqual(
    words.map((all) => ({ name: 'dropped-expectations', text: expect.stringContaining(`ignores ${all} of`) })),
  );
});
