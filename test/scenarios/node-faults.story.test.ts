/** Goal: faults of a node's parts do to its pods what the sources of the kubelet and containerd say. */

import { expect, test } from 'vitest';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { playSmall, smallStory, workload } from '../../story/testing/small-stories.ts';

const ready = { when: { ready: 'all' } };
const runtime = { component: 'container-runtime', node: 'node-1' };
const powerCut = { crash: 'node-1', for: '10s' };

/** Plays a story with the pod "web" on one node, and returns what was seen where an expectation failed. */
function failuresOf(container: object, { pod = {}, version = '1.36', ...story }: Record<string, unknown>): string[] {
  const manifests = workload('web', { kind: 'Pod', container, pod: pod as object });
  const { verdicts } = playSmall({ cluster: { nodes: 1, version }, manifests, ...story });
  expect(verdicts.length).toBeGreaterThan(0);
  return verdicts.flatMap(({ holds, expected, seen }) => (holds ? [] : `${expected}: ${seen}`));
}

test.each([
  ['2000ms', 0],
  ['3500ms', '>= 1'],
])('a delay of %s hits a probe twice: its handshake and its answer', (by, restarts) => {
  const livenessProbe = { httpGet: { port: 80 }, timeoutSeconds: 5, initialDelaySeconds: 3 };
  const slow = { at: '20s', slow: { from: { pod: 'web' }, message: 'packet.forward', by }, for: '1m' };
  const story = { story: [ready, slow], expect: [{ pods: { restarts, count: 1 } }] };
  expect(failuresOf({ livenessProbe, readinessProbe: undefined }, story)).toEqual([]);
});

test('a stopped runtime fails no exec probe', () => {
  const livenessProbe = { exec: { command: ['true'] } };
  const story = [ready, { at: '20s', crash: runtime, for: '45s' }];
  const expected = [{ pods: { restarts: 0, count: 1 } }, { event: { reason: 'Unhealthy', message: 'errored' } }];
  expect(failuresOf({ livenessProbe }, { story, end: '2m', expect: expected })).toEqual([]);
});

test('a hung runtime makes its node NotReady, and PLEG unhealthy after three minutes', () => {
  const isUnhealthy = "nodes.exists(n, n.status.conditions.exists(c, c.message.contains('PLEG is not healthy')))";
  const story = [
    ready,
    { at: '20s', pause: runtime, for: '4m' },
    { when: { nodes: { status: 'NotReady', count: 1 } }, within: '55s' },
    { at: '3m', when: { cel: `!${isUnhealthy}` }, within: '1s' },
    { when: { cel: isUnhealthy }, within: '50s' },
  ];
  expect(failuresOf({}, { story, end: '5m', expect: [{ nodes: { status: 'Ready', count: 1 } }] })).toEqual([]);
});

test.each([
  ['the runtime runs', []],
  ['the runtime is down', [{ at: '29s', crash: runtime, for: '3s' }]],
])('a pod serves during its preStop hook after its pause container is killed while %s', (_, before) => {
  const flow = { name: 'users', to: 'http://web/', rate: '5/s', client: 'python-requests', from: '20s', until: '40s' };
  const story = [ready, ...before, { at: '30s', crash: { pod: 'web', container: 'pause' } }];
  const expected = [{ traffic: { failed: 0 } }, { pods: { restarts: 1, ready: true, count: 1 } }];
  const lifecycle = { preStop: { sleep: { seconds: 15 } } };
  expect(failuresOf({ lifecycle }, { traffic: [flow], story, end: '70s', expect: expected })).toEqual([]);
});

test.each([
  ['in memory', 'a power cut', { medium: 'Memory' }, powerCut, 1],
  ['in memory', 'a new sandbox', { medium: 'Memory' }, { crash: { pod: 'web', container: 'pause' } }, '>= 2'],
  ['on disk', 'a power cut', {}, powerCut, '>= 2'],
])('a lock file %s after %s', (_, __, emptyDir, fault, restarts) => {
  const command = ['sh', '-c', 'if [ -f /scratch/lock ]; then exit 3; fi; touch /scratch/lock; sleep 9999'];
  const volumeMounts = [{ name: 'scratch', mountPath: '/scratch' }];
  const pod = { volumes: [{ name: 'scratch', emptyDir }], terminationGracePeriodSeconds: 2 };
  const story = { story: [ready, { at: '1m', ...fault }], end: '2m', expect: [{ pods: { restarts, count: 1 } }] };
  expect(failuresOf({ image: 'busybox', command, volumeMounts, readinessProbe: undefined }, { pod, ...story })).toEqual(
    [],
  );
});

test.each([
  ['1.34', 1],
  ['1.35', 0],
])('a restarted kubelet of %s leaves %i pods unready until their probe passes', (version, count) => {
  const readinessProbe = { exec: { command: ['sleep', '3'] }, timeoutSeconds: 5 };
  const story = [ready, { at: '1m', restart: { component: 'kubelet', node: 'node-1' } }, { after: '2500ms' }];
  const container = { image: 'busybox', command: ['sleep', '9999'], readinessProbe };
  expect(failuresOf(container, { version, story, expect: [{ pods: { ready: false, count } }] })).toEqual([]);
});

test('a controller whose pods a kubelet rejects violates no invariant', () => {
  const manifests = workload('web', { pod: { nodeName: 'node-1', nodeSelector: { pool: 'blue' } } });
  const cluster = { nodes: 1, settings: { 'kube-controller-manager': { 'kube-api-qps': 1 } } };
  const story = smallStory({ cluster, manifests, end: '40s', expect: [{ pods: { status: 'NodeAffinity' } }] });
  expect(runOnce(story, silentReporter).outcome?.passed).toBe(true);
});

test('a run says that the members of etcd need no quorum', () => {
  const container = {
    image: 'quay.io/coreos/etcd:v3.5.21',
    args: ['--initial-cluster=a=http://a:2380,b=http://b:2380'],
  };
  const { assumptions } = playSmall({ cluster: { nodes: 1 }, manifests: workload('kv', { container }), end: '10s' });
  expect(JSON.stringify(assumptions)).toContain('a real one needs a quorum');
});
