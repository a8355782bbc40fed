/** A few pods on a hollow node. `one-kubelet.story.test.ts` compares many with those on a full node. */

import { expect, test } from 'vitest';
import { observeRun } from './observed-run.ts';

const cluster = { nodes: [{ count: 1, names: ['hollow'], hollow: true, capacity: { cpu: 4 } }] };

function podOf(name: string, container: object): object {
  const spec = { nodeName: 'hollow', containers: [{ name: 'app', image: 'nginx', ...container }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, finalizers: ['example.com/keep'] }, spec };
}

test('a server stops at SIGTERM, and a sleep is killed at the end of its grace period', () => {
  const manifests = [podOf('server', {}), podOf('sleeper', { image: 'busybox', command: ['sleep', '3600'] })];
  const story = [{ at: '15s', delete: 'pod/server' }, { delete: 'pod/sleeper' }];
  const { pods } = observeRun({ cluster, manifests, story, end: '50s' });
  const exitOf = (name: string) => pods.get(name)?.status?.containerStatuses?.[0]?.state?.terminated?.exitCode;
  expect([exitOf('server'), exitOf('sleeper')]).toEqual([0, 137]);
});

test('a pod that shrinks makes room for another', () => {
  const large = { resources: { requests: { cpu: '3' } } };
  const story = [
    { at: '15s', resize: { pod: 'first', containers: { app: { requests: { cpu: '500m' } } } } },
    { at: '20s', apply: podOf('second', large) },
    { at: '25s', apply: podOf('third', large) },
  ];
  const { pods } = observeRun({ cluster, manifests: [podOf('first', large)], story, end: '30s' });
  expect([pods.get('second')?.status?.phase, pods.get('third')?.status?.reason]).toEqual(['Running', 'OutOfcpu']);
});
