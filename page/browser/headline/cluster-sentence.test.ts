/** Tests of the headline: what matters most, and how it counts with the time. */

import { expect, test } from 'vitest';
import { type ClusterChange, packPodState, type ShownNode, type ShownReason } from '../../snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { setAddons } from '../shown-addons.ts';
import { describeCluster } from './cluster-sentence.ts';
import { describeShare } from './failing-requests.ts';

const node = (name: string, changes: Partial<ShownNode> = {}): ShownNode => {
  return { name, zone: '', rack: '', status: 'Ready', power: 'on', podsMax: 110, ...changes };
};
const replicas = (component: string, ...roles: string[]) =>
  roles.map((role, index) => ({ address: `c.master.${component}.${index}`, component, index, role, sinceMs: 10_000 }));
const reason = (of: string, text: string, more: Partial<ShownReason> = {}): ShownReason => {
  return { of, code: 'probe', text, sinceMs: 0, events: [], ...more };
};
const requests = (answered: number, failed: number, { node = 'node-1', atMs = 29_000 } = {}) => [
  {
    service: 'default/shop',
    atMs,
    answered,
    failed,
    p50Ms: 1,
    p99Ms: 1,
    nodes: { [node]: [answered, failed] as const },
  },
];
/** The API knows that it is dead, and its pods have been replaced since 20 s. */
const lost = node('node-3', { status: 'NotReady', power: 'no power', silentFromMs: 0, silentToMs: 20_000 });
const dark = node('node-3', { power: 'no power', silentFromMs: 20_000, silentToMs: 71_000 });
const pods: ClusterChange['pods'] = [
  [1, 'default', 'web-1', 'node-1', packPodState('not ready', false), 'ImagePullBackOff'],
  [2, 'default', 'web-2', 'node-1', packPodState('ready', true), 'Running'],
];
const noImage = reason('pod/1', 'The image nginx:nope does not exist');

const cases: readonly (readonly [sentence: string, change: Partial<ClusterChange>])[] = [
  ['The cluster is starting', { nodes: [] }],
  ['Both nodes are ready, and nothing is running on them yet', {}],
  ['Both nodes and the pod are ready, and all requests are answered', { pods: [pods[1]!], requests: requests(9, 0) }],
  [
    'node-3 is dead and still counts as Ready for 41 s; 1 in 4 requests fails',
    { nodes: [dark], requests: requests(15, 5) },
  ],
  [
    'node-3 is dead and still counts as Ready for 41 s, so clients are still sent to it; 1 in 4 requests fails',
    { nodes: [dark], requests: requests(15, 5, { node: 'node-3' }) },
  ],
  [
    'node-3 and node-4 are dead and still count as Ready for up to 41 s',
    { nodes: [dark, { ...dark, name: 'node-4', silentToMs: 60_000 }] },
  ],
  [
    'node-3 is dead; its pods will be replaced in 4 min 30 s',
    { nodes: [node('node-3', { status: 'NotReady', power: 'no power', silentFromMs: 0, silentToMs: 300_000 })] },
  ],
  ['node-3 is dead; 1% of the requests fail', { nodes: [lost], requests: requests(99, 1) }],
  [
    'node-3 is dead, and the replacement for a pod fits on no node',
    {
      nodes: [lost],
      pods: [
        [1, 'default', 'web-1', '', packPodState('starting', false), 'Pending'],
        [2, 'default', 'web-2', 'node-3', packPodState('ending', false), 'Terminating'],
      ],
      reasons: [
        reason('pod/1', 'No node fits: 1 node has a taint', { code: 'unschedulable', sinceMs: 20_000 }),
        reason('pod/2', 'Its deletion cannot finish, because its node node-3 has no power'),
      ],
    },
  ],
  [
    'node-3 is not ready; web-1 is not ready: no node fits',
    {
      nodes: [node('node-3', { status: 'NotReady' })],
      pods: [[1, 'default', 'web-1', '', packPodState('starting', false), 'Pending']],
      reasons: [
        reason('pod/1', 'No node fits: 3 nodes have less than 1 free CPU', { code: 'unschedulable', sinceMs: 20_000 }),
      ],
    },
  ],
  ['Every request fails, though all pods are ready', { pods: [pods[1]!], requests: requests(0, 9) }],
  [
    'Both nodes and the pod are ready, and all requests are answered again',
    { pods: [pods[1]!], requests: [...requests(0, 9, { atMs: 15_000 }), ...requests(9, 0)] },
  ],
  [
    'etcd has lost its quorum, so the cluster cannot be changed',
    { nodes: [dark], replicas: replicas('etcd', 'follower', 'dead', 'dead') },
  ],
  [
    'etcd has lost its quorum, so the cluster cannot be changed',
    { replicas: replicas('etcd', 'paused', 'paused', 'candidate') },
  ],
  ['metrics-server-0 is dead', { replicas: replicas('metrics-server', 'dead') }],
  [
    'etcd has had no leader for 20 s: the cluster cannot be changed',
    { replicas: replicas('etcd', 'follower', 'candidate', 'follower') },
  ],
  [
    'No API server is running: kubectl and all controllers get no response',
    { replicas: replicas('apiserver', 'dead') },
  ],
  [
    'kube-scheduler has had no leader for 20 s: new pods are not scheduled',
    { replicas: replicas('scheduler', 'dead', 'standby') },
  ],
  ['etcd-1 is dead, and the other replicas do the work', { replicas: replicas('etcd', 'leader', 'dead', 'follower') }],
  [
    'Every request fails, because none of its 3 pods is ready',
    { requests: requests(0, 9), reasons: [reason('Service default/shop', 'None of its 3 pods is ready')] },
  ],
  ['web-1 is not ready: the image nginx:nope does not exist', { pods, reasons: [noImage] }],
  [
    '2 pods are not ready, each because its readiness probe has failed 4 times',
    { pods, reasons: ['pod/1', 'pod/2'].map((of) => reason(of, 'Its readiness probe has failed 4 times: HTTP 503')) },
  ],
  [
    '2 pods are not ready, for 2 reasons',
    { pods, reasons: [noImage, reason('pod/2', 'Its container exited with code 3')] },
  ],
  [
    '2 pods are missing: the quota compute is exhausted',
    {
      reasons: [reason('Deployment default/web', 'The quota compute is exhausted: 1 of 1 pods in use', { missing: 2 })],
    },
  ],
  ['Deployment web: its rollout is stuck', { reasons: [reason('Deployment default/web', 'Its rollout is stuck: x')] }],
];

test.each(cases.map(([sentence, change]) => ({ sentence, change })))('$sentence', ({ sentence, change }) => {
  const cluster = new ClusterSnapshot();
  const nodes = change.nodes?.length === 0 ? [] : [node('node-1'), node('node-2'), ...(change.nodes ?? [])];
  cluster.apply({ atMs: 30_000, ...change, nodes });
  expect(describeCluster(cluster, 30_000)).toBe(sentence);
});

test('a sentence counts with the time, forward and backward', () => {
  const cluster = new ClusterSnapshot();
  cluster.apply({ atMs: 30_000, nodes: [dark] });
  const at = (ms: number) => /for (.*)$/.exec(describeCluster(cluster, ms))?.[1];
  expect([31_000, 70_000, 25_000].map(at)).toEqual(['40 s', '1 s', '46 s']);
});

test.each([
  [1, 4, '1 in 4 requests fails'],
  [24, 100, '24% of the requests fail'],
  [5, 40, '1 in 8 requests fails'],
  [1, 2, '1 in 2 requests fails'],
  [67, 100, '2 in 3 requests fail'],
  [9, 10, '9 in 10 requests fail'],
  [1, 100, '1% of the requests fail'],
  [99, 100, 'nearly every request fails'],
  [7, 7, 'every request fails'],
])('%i of %i: %s', (failed, all, text) => {
  expect(describeShare(failed, all, '')).toBe(text);
});

test('a cluster with only an add-on is described by that, and by a claim that has just failed', () => {
  const snapshot = new ClusterSnapshot();
  snapshot.apply({ atMs: 30_000, nodes: [node('node-1')], replicas: replicas('lease', 'trying › holding') });
  setAddons([{ components: [{ name: 'lease', token: 'lease', on: 'control-plane' }] }] as never);
  const sentences = [describeCluster(snapshot, 30_000), describeCluster(snapshot, 30_000, 'one holder')];
  setAddons(undefined);
  expect(sentences).toEqual(['lease is running', '“one holder” does not hold']);
});
