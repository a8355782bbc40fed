/** Tests which statuses of ended pods are violations, and whose. */

import { expect, test } from 'vitest';
import type { Message } from '../../../protocol/message.ts';
import { clientAddress, containerAddress, nodeAddress } from '../../../protocol/subjects.ts';
import { endedPods } from './ended-pods.ts';
import type { InvariantContext } from './invariant.ts';

const kubelet = nodeAddress('c', 'node-1', 'kubelet');
const running = { containerStatuses: [{ name: 'main', state: { running: {} } }] };

/** Returns the violations when somebody fails a pod whose status has these other fields. */
function violationsOf(from: string, fields: object): string[] {
  const found: string[] = [];
  const context = { keep: (state) => state } as InvariantContext;
  const hooks = endedPods.watch(context, { checked: () => {}, violated: (what) => found.push(what) });
  const before = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', uid: '1' }, spec: { nodeName: 'node-1' } };
  const now = { ...before, status: { phase: 'Failed', ...fields } };
  const patch = { metadata: { uid: '1' }, status: { phase: 'Failed' } };
  const body = { resource: 'pods', subresource: 'status', patch };
  hooks.delivered?.['object.patch']?.({ from, body } as Message, 'c.master.apiserver.0');
  hooks.wrote?.({ resource: 'pods', key: 'default/web', revision: 2, now, before });
  return found;
}

test.each([
  ['its sandbox is ready', { conditions: [{ type: 'PodReadyToStartContainers', status: 'True' }] }],
  ['container main is running', running],
  [
    'container proxy is in CrashLoopBackOff',
    { initContainerStatuses: [{ name: 'proxy', state: { waiting: { reason: 'CrashLoopBackOff' } } }] },
  ],
])('a kubelet must not end a pod while %s', (what, fields) => {
  expect(violationsOf(kubelet, fields)).toEqual([`node-1 reports pod default/web as Failed, but ${what}`]);
});

test('a container that has never started may still be waiting', () => {
  const containerStatuses = [{ name: 'main', state: { waiting: { reason: 'PodInitializing' } } }];
  expect(violationsOf(kubelet, { containerStatuses })).toEqual([]);
});

test('a user, or an operator in a pod, may fail a running pod', () => {
  expect(violationsOf(clientAddress('c', 'user'), running)).toEqual([]);
  expect(violationsOf(containerAddress('c', 'node-1', '2', 'operator'), running)).toEqual([]);
});

test('a kubelet may reject a running pod', () => {
  expect(violationsOf(kubelet, { ...running, message: 'Pod was rejected: Predicate NodeAffinity failed' })).toEqual([]);
});

test("the pod GC may overtake a kubelet's report", () => {
  const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByPodGC' }];
  expect(violationsOf(kubelet, { ...running, conditions })).toEqual([]);
});
