/** Tests of the decision whether a pod gets a new sandbox after it has lost one. */

import { expect, test } from 'vitest';
import type { ContainerState, PodSpec } from '../../../protocol/objects.ts';
import { getsAnotherSandbox } from './sandbox-loss.ts';
import type { ContainerReport } from './sync/sync-plan.ts';

const spec = (restartPolicy: string): PodSpec => ({ restartPolicy, containers: [{ name: 'a' }, { name: 'b' }] });

const made = (name: string, state: ContainerState): [string, ContainerReport] => [
  name,
  {
    stage: 'running',
    status: { name, state, image: '', imageID: '', ready: false, restartCount: 0, containerID: `containerd://${name}` },
  },
];
const ended = (exitCode: number) => ({ terminated: { exitCode } });
const unmade = new Map<string, ContainerReport>([
  ['a', { stage: 'due', status: { name: 'a', image: '', imageID: '', ready: false, restartCount: 0 } }],
]);

test.each([
  ['Always', ended(0), ended(0), true],
  ['OnFailure', ended(0), { running: {} }, true],
  ['OnFailure', ended(0), ended(1), true],
  ['OnFailure', ended(0), ended(0), false],
  ['Never', ended(0), { running: {} }, false],
  ['Never', { running: {} }, { running: {} }, false],
])('policy %s with containers that are %j and %j: a new sandbox is %s', (policy, a, b, isWanted) => {
  expect(getsAnotherSandbox(spec(policy), new Map([made('a', a), made('b', b)]))).toBe(isWanted);
});

test.each(['Always', 'OnFailure', 'Never'])('policy %s without any container yet: a new sandbox', (policy) => {
  expect(getsAnotherSandbox(spec(policy), unmade)).toBe(true);
  expect(getsAnotherSandbox(spec(policy), new Map())).toBe(true);
});
