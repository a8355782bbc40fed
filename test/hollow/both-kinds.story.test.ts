/**
 * Goal: the control plane sees the same of hollow nodes as of full ones: placements, conditions and the times of evictions.
 *
 * Method: each story is played on both kinds. All nodes and pods must go through the same states, at about the same times.
 */

import { expect, test } from 'vitest';
import { images, workload } from '../../story/testing/small-stories.ts';
import { observeRun } from './observed-run.ts';

/** Nodes of different sizes, so that the scheduler has no tie to break by chance. */
const sizes = [16, 8, 4, 3];

function play(hollow: boolean, { cluster, ...story }: { cluster?: object }) {
  const nodes = sizes.map((cpu) => ({ count: 1, hollow, capacity: { cpu, memory: `${cpu}Gi` } }));
  const { outcome, courses } = observeRun({ cluster: { nodes, ...cluster }, ...story });
  expect(outcome.stop).toBeUndefined();
  expect(outcome.passed).toBe(true);
  return courses;
}

/** Compares both kinds of nodes. Returns the states by object. */
function compare(story: object, toleranceSeconds: number): Record<string, string[]> {
  const full = play(false, story);
  const hollow = play(true, story);
  const statesOf = (courses: typeof full) =>
    Object.fromEntries([...courses].map(([key, course]) => [key, course.map(({ state }) => state)]));
  expect(statesOf(hollow)).toEqual(statesOf(full));
  const shifted = [...full].flatMap(([key, course]) =>
    course.flatMap(({ state, at }, i) => {
      const hollowAt = hollow.get(key)?.[i]?.at ?? Number.NaN;
      // A hollow node is Ready as soon as it registers.
      const isClose = Math.abs(hollowAt - at) <= toleranceSeconds || (state === 'Ready' && i === 0);
      return isClose ? [] : `${key}: ${state} at ${hollowAt} s, not at ${at} s`;
    }),
  );
  expect(shifted).toEqual([]);
  return statesOf(hollow);
}

const resources = { requests: { cpu: '2', memory: '2Gi' } };
const web = { at: '10s', apply: workload('web', { container: { resources } }) };
const serving = 'Initialized,ContainersReady,Ready, 0 restarts';
/** The phases of the renewals differ, and so a node controller can notice a silence two checks earlier or later. */
const heartbeatSeconds = 11;

test.each([
  ['loses power', { crash: { node: 'node-1' } }],
  ['is cut off', { cut: { between: [{ node: 'node-1' }, { component: 'kube-apiserver' }] } }],
  ['loses its kubelet', { crash: { node: 'node-1', component: 'kubelet' } }],
  ['freezes', { pause: { node: 'node-1' } }],
  ['shuts down', { shutdown: { node: 'node-1' } }],
])('a node that %s has its pods evicted and replaced', (_, fault) => {
  const states = compare({ story: [web, { at: '65s', ...fault, for: '1h' }], end: '8m' }, heartbeatSeconds);
  expect(states['node-1']).toEqual(['Ready', 'Unknown', 'Unknown, evicting']);
  expect(states['web on node-1']?.at(-1)).toBe('deleted');
  expect(states['web on node-2']).toEqual([serving]);
});

test.each([
  ['after a reboot its containers have restarted', {}, 1],
  ['after a crash of its kubelet they have not', { component: 'kubelet' }, 0],
])('a node returns, and %s', (_, part, restarts) => {
  const crash = { at: '65s', crash: { node: 'node-1', ...part }, for: '2m' };
  const states = compare({ story: [web, crash], end: '10m' }, heartbeatSeconds);
  expect(states['node-1']?.at(-1)).toBe('Ready');
  expect(states['web on node-1']?.at(-1)).toBe(`Initialized,ContainersReady,Ready, ${restarts} restarts`);
});

test('a drain waits for preStop hooks and grace periods', () => {
  const hook = { resources, lifecycle: { preStop: { sleep: { seconds: 12 } } } };
  const sleeper = { resources: { requests: { cpu: '7' } }, command: ['sleep', '9999'], readinessProbe: undefined };
  const story = [
    { at: '10s', apply: workload('web', { container: hook }) },
    {
      at: '20s',
      apply: workload('sleeper', { container: sleeper, pod: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } }),
    },
    { at: '1m', drain: { node: 'node-1' } },
  ];
  const states = compare({ story, end: '3m' }, 4);
  expect(states['web on node-1']).toEqual([serving, 'deleted', 'Succeeded  0', 'gone']);
  expect(states['sleeper on node-1']).toEqual([serving, 'deleted', 'Failed  137', 'gone']);
});

function job(app: string, container: object = {}, pod: object = {}): object {
  const containers = [{ name: 'app', image: `example.com/${app}`, ...container }];
  const spec = { nodeName: 'node-1', restartPolicy: 'Never', containers, ...pod };
  const template = { metadata: { labels: { app } }, spec };
  const backoffLimit = spec.restartPolicy === 'Never' ? 0 : 6;
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: app }, spec: { backoffLimit, template } };
}

const helper = { name: 'helper', image: 'example.com/task' };

test.each([
  ['an unknown program', job('unknown'), 'Succeeded  0'],
  ['a described program', job('task'), 'Succeeded  0'],
  ['one that fails', job('failing'), 'Failed  3'],
  ['one that fails and is restarted', job('failing', {}, { restartPolicy: 'OnFailure' }), '3 restarts'],
  ['a sleep in a shell', job('shell', { image: 'busybox', command: ['sh', '-c', 'sleep 40'] }), 'Succeeded  0'],
  ['an exit', job('shell', { image: 'busybox', command: ['sh', '-c', 'exit 1'] }), 'Failed  1'],
  [
    'an exit after a sleep',
    job('shell', { image: 'busybox', command: ['sh', '-c', 'sleep 20 && exit 7'] }),
    'Failed  7',
  ],
  ['an init container', job('task', {}, { initContainers: [helper] }), 'Succeeded  0'],
  [
    'a sidecar',
    job('task', {}, { initContainers: [{ ...helper, image: 'nginx', restartPolicy: 'Always' }] }),
    'Succeeded  0',
  ],
  ['a deadline', job('task', {}, { activeDeadlineSeconds: 15 }), 'Failed DeadlineExceeded 143'],
  ['a missing image', job('missing'), 'no image'],
  ['too large a request', job('task', { resources: { requests: { cpu: '99' } } }), 'Failed OutOfcpu'],
])('a Job with %s ends in the same way', (_, manifest, last) => {
  const programs = images({ task: { exitAfterMs: 30_000 }, failing: { exitAfterMs: 10_000, exitCode: 3 } });
  const cluster = { images: [...programs, { image: 'example.com/missing', failure: 'not-found' }] };
  const states = compare({ cluster, story: [{ at: '10s', apply: manifest }], end: '100s' }, 6);
  expect(Object.values(states).at(-1)?.at(-1)).toContain(last);
});
