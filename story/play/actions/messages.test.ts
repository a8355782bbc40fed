/** Faults on messages and requests have an effect, are described in the timeline, and end. */

import { expect, test } from 'vitest';
import { parseStory } from '../../parse-story.ts';
import { playSmall, workload } from '../../testing/small-stories.ts';
import { playStory } from '../play-story.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

test('lost, corrupt, duplicate, late and refused messages each have an impact, and the cluster recovers', () => {
  const text = `
name: a
cluster: { nodes: 2, controlPlane: { kube-apiserver: 2 } }
story:
  - at: 20s
    lose: { message: kv.*, count: 2 }
    for: 20s
  - corrupt: { component: kube-scheduler, share: 30% }
    for: 20s
  - duplicate: { node: node-1, after: 10ms }
    for: 20s
  - reorder: { between: [node-2, { component: kube-apiserver }], by: 5ms }
    for: 20s
  - at: 45s
    throttle: { node: node-1, rate: 10Ki/s }
    for: 20s
  - slow: { resource: leases, by: 100ms, from: { node: node-2 } }
    for: 20s
  - lag: { component: kube-apiserver, replica: 1, by: 5s }
    for: 20s
  - reset: { component: kubelet, node: node-1 }
  - at: 70s
    refuse: { resource: leases, error: 503, count: 3 }
    for: 20s
expect:
  - nodes: { status: Ready, count: 2 }
    within: 1m
`;
  const { faults, passed } = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), silentReporter);
  expect(passed).toBe(true);
  expect(faults.map(({ what, unit }) => `${what}: ${unit}`)).toMatchInlineSnapshot(`
    [
      "lose the first 2 kv.* of everybody: messages",
      "corrupt 30% of the messages of kube-scheduler: messages",
      "duplicate all messages of node node-1: messages",
      "reorder by 5ms all messages of the link between node node-2 and kube-apiserver-0, kube-apiserver-1: messages",
      "throttle to 10Ki/s all messages of node node-1: messages",
      "slow by 100ms all messages for leases of the link from node node-2 to everybody: messages",
      "watch cache lags by 5s in kube-apiserver-1: messages",
      "reset the streams of kubelet of node-1: streams",
      "refuse with 503 the first 3 requests for leases of everybody: requests",
    ]
  `);
  for (const { what, touched } of faults) expect([what, touched > 0]).toEqual([what, true]);
});

test('requests refused with a retry time are repeated then, so that only time is lost', () => {
  const text = `
name: a
cluster: { nodes: 1 }
story:
  - at: 20s
    refuse: { error: 429, retryAfter: 2s }
    for: 5s
  - apply:
      - apiVersion: v1
        kind: Pod
        metadata: { name: web }
        spec: { containers: [{ name: web, image: a }] }
  - when: { ready: all }
    within: 30s
  - refuse: { resource: configmaps, error: 429, retryAfter: 2s, count: 2 }
  - apply:
      - apiVersion: v1
        kind: Pod
        metadata: { name: late }
        spec:
          containers: [{ name: web, image: a, volumeMounts: [{ name: settings, mountPath: /settings }] }]
          volumes: [{ name: settings, configMap: { name: kube-root-ca.crt } }]
  - when: { ready: all }
    within: 30s
`;
  const lines: string[] = [];
  const line = ({ who, text }: { who: string; text: string }) => void lines.push(`${who} ${text}`);
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), { ...silentReporter, line });
  expect(lines).toMatchInlineSnapshot(`
    [
      "kube-scheduler kube-scheduler-0 became leader",
      "kube-controller-manager kube-controller-manager-0 became leader",
      "kubelet node-1 Ready",
      "story refuse with 429 all requests of everybody",
      "story kubectl apply: pod/web",
      "story heal everybody",
      "kube-scheduler placed web on node-1",
      "kubelet pulled a on node-1",
      "kubelet started web on node-1",
      "story everything applied is ready, everything applied is ready again",
      "story refuse with 429 the first 2 requests for configmaps of everybody",
      "story kubectl apply: pod/late",
      "kube-scheduler placed late on node-1",
      "kubelet late: FailedMount: MountVolume.SetUp failed for volume "settings" : failed to sync configmap cache: timed out waiting for the condition",
      "kubelet pulled a on node-1",
      "kubelet started late on node-1",
    ]
  `);
  expect(outcome.stop).toBeUndefined();
});

test('the delays of two steps add up, but not those of the targets of one step', () => {
  const { verdicts } = playSmall({
    cluster: { nodes: 2 },
    manifests: workload('web', { pod: { nodeName: 'node-2' } }),
    traffic: [{ name: 'users', to: 'http://web/', rate: '2/s', node: 'node-1', from: '12s' }],
    story: [
      { at: '10s', duplicate: { between: ['node-1', 'node-2'] } },
      { slow: { node: { pick: 'all' }, by: '100ms' } },
      { slow: { between: ['node-1', 'node-2'], by: '25ms' } },
    ],
    end: '20s',
    expect: [{ traffic: { p50: '>= 450ms' } }, { traffic: { p50: '< 550ms' } }],
  });
  expect(verdicts.flatMap(({ holds, seen }) => (holds ? [] : seen))).toEqual([]);
});
