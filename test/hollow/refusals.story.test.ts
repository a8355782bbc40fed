/** Goal: what needs a container on a hollow node stops the story with the reason, and full nodes beside it work as ever. */

import { expect, test } from 'vitest';
import { images, runWithTimeline, smallStory, workload } from '../../story/testing/small-stories.ts';

const nodes = [{ count: 1 }, { count: 3, hollow: true, prefix: 'hollow-' }];
const manifests = [
  ...workload('front', { pod: { nodeName: 'node-1' }, service: {} }),
  ...workload('back', { pod: { nodeName: 'hollow-1' }, service: {} }),
];
const back = { pod: { matching: 'app=back' } };
const trafficTo = (to: string) => [{ name: 'users', to, rate: '5/s' }];

function play(fields: object, cluster: object = {}) {
  return runWithTimeline({ cluster: { nodes, ...cluster }, manifests, end: '40s', ...fields });
}

test('requests to a pod on a full node all succeed, and the run names the hollow pods', () => {
  const { passed, traffic, assumptions } = play({ traffic: trafficTo('http://front'), expect: [{ ready: 'all' }] });
  expect(passed).toBe(true);
  expect(traffic[0]?.measured).toMatchObject({ ok: expect.toSatisfy((ok: number) => ok > 100), failed: 0 });
  expect(assumptions[0]?.text).toContain('pods on hollow nodes are only statuses');
});

test.each([
  ['from outside', 'http://back', {}],
  ['from a pod', 'http://front', { images: images({ front: { dependencies: [{ target: 'back:80' }] } }) }],
])('a request %s to a hollow pod counts neither as a success nor as a failure', (_, to, cluster) => {
  const { passed, stop, traffic } = play({ traffic: trafficTo(to) }, cluster);
  expect(stop?.what).toMatch(/^a request was sent to the hollow node hollow-1, .*: keep the pod on full nodes/);
  expect(passed).toBe(false);
  expect(traffic.filter(({ measured }) => measured.ok + measured.failed > 0)).toEqual([]);
});

test.each([
  { crash: { ...back, container: 'pause' } },
  { hang: back },
  { failPod: back },
  { cut: { between: [back, { pod: { matching: 'app=front' } }] } },
  { fill: { node: 'hollow-1' } },
  { flushRoutes: { node: 'hollow-1' } },
  { crash: { node: 'hollow-1', component: 'kube-proxy' } },
  { remove: { node: 'hollow-1', file: 'a.yaml' } },
  { when: { log: { line: 'panic', pod: 'back-*', count: 0 } } },
  { when: { answers: 'http://hollow-1:30080' } },
])('%j is refused', (step) => {
  const { passed, stop } = play({ story: [{ when: { ready: 'all' } }, step] });
  expect(stop?.what).toContain('hollow-1 is a hollow node, which has no containers');
  expect(passed).toBe(false);
});

test('a command that is not run is named', () => {
  const container = { image: 'busybox', command: ['sh', '-c', 'test -e /ready'] };
  const { assumptions } = play({ manifests: workload('script', { container, pod: { nodeName: 'hollow-1' } }) });
  expect(assumptions.find(({ name }) => name === 'commands')?.text).toContain('is not run on a hollow node');
});

test('an upgrade reaches hollow nodes', () => {
  const story = [{ upgrade: { to: '1.34' } }];
  const isUpgraded = "nodes.all(one, one.status.nodeInfo.kubeletVersion.startsWith('v1.34'))";
  const { stop, passed } = play(
    { manifests: undefined, story, end: '30m', expect: [{ cel: isUpgraded }] },
    { version: '1.33' },
  );
  expect(stop).toBeUndefined();
  expect(passed).toBe(true);
});

test.each([
  [[{ count: 1, hollow: true, gpus: 'l4' }], 'a hollow node runs no GPU driver'],
  [[{ count: 65_001 }], 'start at most 65,000 full nodes'],
  [[{ count: 1 }, { count: 120_000, hollow: true }], 'start at most 120,000 nodes in all'],
])('the nodes %j are refused before the run', (groups, reason) => {
  expect(() => smallStory({ cluster: { nodes: groups } })).toThrow(reason);
});
