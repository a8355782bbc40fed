/** Tests of what the page says of pods that are not ready, against the objects and Events that clusters write. */

import { describe, expect, test } from 'vitest';
import type { KubernetesEvent, Node, Pod } from '../../../protocol/objects.ts';
import type { ShownNode } from '../../snapshot/cluster-change.ts';
import { KnownObjects } from './known-objects.ts';
import { explainUnreadyPod } from './unready-pod.ts';

const epochMs = Date.UTC(2026, 0, 1);
const startedAt = '2026-01-01T00:00:00Z';
const nodes: Record<string, ShownNode> = {
  'node-1': { name: 'node-1', zone: '', rack: '', status: 'Ready', power: 'on', podsMax: 110 },
  'node-2': { name: 'node-2', zone: '', rack: '', status: 'Ready', power: 'on', podsMax: 110 },
  dark: { name: 'dark', zone: '', rack: '', status: 'NotReady', power: 'no power', podsMax: 110 },
};

interface Given {
  readonly spec?: object;
  readonly status?: object;
  readonly metadata?: object;
  readonly container?: object;
  readonly events?: readonly (readonly [reason: string, message: string, count?: number])[];
}

function known(): KnownObjects {
  const objects = new KnownObjects({
    node: (name) => nodes[name],
    hasLeader: () => true,
    listensFrom: () => undefined,
  });
  objects.now = epochMs + 60_000;
  for (const [name, cpu] of [
    ['node-1', '4'],
    ['node-2', '4'],
  ] as const) {
    const node = { metadata: { name }, status: { allocatable: { cpu, memory: '8Gi' } } } as unknown as Node;
    objects.set('nodes', '', name, node);
  }
  const resources = { requests: { cpu: '800m' } };
  const spec = { nodeName: 'node-2', containers: [{ name: 'main', image: 'a', resources }] };
  objects.set('pods', 'default', 'other', { metadata: { name: 'other' }, spec } as unknown as Pod);
  return objects;
}

/** Returns the sentence for a pod with one container, `web`. */
function explain({ spec, status, metadata, container, events = [] }: Given): string {
  const objects = known();
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default', uid: 'u', ...metadata },
    spec: { nodeName: 'node-1', containers: [{ name: 'web', image: 'nginx:1.27', ...container }], ...spec },
    status: { phase: 'Pending', ...status },
  } as unknown as Pod;
  for (const [i, [reason, message, count = 1]] of events.entries()) {
    const type = /^(Pull|Sched|Creat|Start|Kill)/.test(reason) ? 'Normal' : 'Warning';
    const event = { metadata: { name: `${i}` }, involvedObject: { uid: 'u' }, lastTimestamp: startedAt };
    objects.addEvent({ ...event, type, reason, message, count } as unknown as KubernetesEvent);
  }
  return explainUnreadyPod(pod, objects).text;
}

const unplaced = (message: string, spec = {}): Given => ({
  spec: { nodeName: undefined, ...spec },
  status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }] },
});
const waiting = (reason: string, message?: string): Given => ({
  status: {
    containerStatuses: [{ name: 'web', ready: false, restartCount: 0, state: { waiting: { reason, message } } }],
  },
});
const crashed = (terminated: object, restartCount = 3): Given => ({
  status: {
    containerStatuses: [
      {
        name: 'web',
        ready: false,
        restartCount,
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated },
      },
    ],
  },
});
const running = (started: boolean): Given => ({
  status: {
    phase: 'Running',
    containerStatuses: [{ name: 'web', ready: false, started, restartCount: 0, state: { running: { startedAt } } }],
  },
});
const noPreemption =
  ' no new claims to deallocate, preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.';

describe('a pod says why it is not ready', () => {
  const cases: [Given, string][] = [
    // No node was found.
    [
      {
        ...unplaced(`0/2 nodes are available: 2 Insufficient cpu.${noPreemption}`),
        container: { resources: { requests: { cpu: '64' } } },
      },
      'No node has 64 free CPUs: the most available is 4 on node-1',
    ],
    [
      {
        ...unplaced('0/2 nodes are available: 2 Insufficient memory.'),
        container: { resources: { requests: { memory: '100Gi' } } },
      },
      'No node has 100Gi of free memory: the most available is 8Gi on node-1',
    ],
    [
      // There is room by now, and the scheduler will look again.
      {
        ...unplaced('0/2 nodes are available: 2 Insufficient cpu.'),
        container: { resources: { requests: { cpu: '1' } } },
      },
      'No node has 1 free CPU',
    ],
    [
      unplaced(`0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector.${noPreemption}`, {
        nodeSelector: { disk: 'ssd' },
      }),
      "No node fits: 2 node(s) didn't match Pod's node affinity/selector (disk=ssd)",
    ],
    [
      unplaced('0/5 nodes are available: 1 node(s) were unschedulable, 4 node(s) had untolerated taint(s).'),
      'No node fits: 1 node(s) were unschedulable, 4 node(s) had untolerated taint(s)',
    ],
    [
      {
        ...unplaced('0/3 nodes are available: 1 Too many pods, 2 Insufficient cpu.'),
        container: { resources: { requests: { cpu: '2' } } },
      },
      'No node fits: 1 Too many pods, 2 nodes have less than 2 free CPUs',
    ],
    [unplaced('0/2 nodes are available: 2 node(s) do something new.'), 'No node fits: 2 node(s) do something new'],
    [unplaced('no nodes available to schedule pods'), 'The scheduler reports: no nodes available to schedule pods'],
    [
      unplaced('0/5 nodes are available: persistentvolumeclaim "absent" not found. not found'),
      'No node fits: persistentvolumeclaim "absent" not found',
    ],
    [
      { spec: { nodeName: undefined, schedulingGates: [{ name: 'example.com/quota' }] } },
      'It is waiting until its scheduling gate example.com/quota is removed',
    ],
    [
      { spec: { nodeName: undefined }, status: { nominatedNodeName: 'node-2' } },
      'The scheduler has nominated node-2 for it, and has not bound it yet',
    ],
    [
      { spec: { nodeName: undefined, schedulerName: 'mine' } },
      'It is waiting for the scheduler mine, which has not picked a node yet',
    ],
    // Its image, its configuration, its volumes.
    [
      waiting(
        'ImagePullBackOff',
        'Back-off pulling image "nginx:1.27": ErrImagePull: rpc error: code = NotFound desc = x: not found',
      ),
      'The image nginx:1.27 does not exist',
    ],
    [
      {
        ...waiting('ImagePullBackOff', 'Back-off pulling image "nginx:1.27"'),
        events: [['Failed', 'Failed to pull image "nginx:1.27": rpc error: dial tcp 1.2.3.4:443: i/o timeout']],
      },
      'The registry of nginx:1.27 is not responding',
    ],
    [waiting('ErrImagePull', 'something new'), 'The image nginx:1.27 cannot be pulled'],
    [waiting('InvalidImageName', 'no name'), 'nginx:1.27 is not a valid image name'],
    [
      waiting('ErrImageNeverPull', 'x'),
      'The image nginx:1.27 is not on node-1, and the pod forbids pulling it (imagePullPolicy: Never)',
    ],
    [
      waiting('CreateContainerConfigError', 'configmap "missing" not found'),
      'Its container cannot be configured: configmap "missing" not found',
    ],
    [
      waiting('CreateContainerConfigError', "couldn't find key nope in ConfigMap default/settings"),
      "Its container cannot be configured: couldn't find key nope in ConfigMap default/settings",
    ],
    [waiting('CreateContainerConfigError', 'something new'), 'Its container cannot be configured: something new'],
    [
      {
        ...waiting('ContainerCreating'),
        events: [['FailedMount', 'MountVolume.SetUp failed for volume "d" : secret "absent" not found']],
      },
      'Its volume d cannot be mounted: secret "absent" not found',
    ],
    [{ ...waiting('ContainerCreating'), events: [['Pulling', 'x']] }, 'The image nginx:1.27 is being pulled'],
    // Its containers end.
    [
      { ...crashed({ reason: 'OOMKilled', exitCode: 137 }), container: { resources: { limits: { memory: '64Mi' } } } },
      'Its container was killed for using more than 64Mi, and was restarted 3 times',
    ],
    [
      crashed({ reason: 'OOMKilled', exitCode: 137 }, 1),
      'Its container was killed because node-1 ran out of memory, and was restarted once',
    ],
    [crashed({ reason: 'Error', exitCode: 3 }), 'Its container exited with code 3, and was restarted 3 times'],
    [crashed({ reason: 'Completed', exitCode: 0 }), 'Its container exited without an error, and was restarted 3 times'],
    [
      {
        ...crashed({ exitCode: 137, reason: 'Error', finishedAt: '2026-01-01T00:00:01Z' }),
        events: [['Killing', 'Container web failed liveness probe, will be restarted']],
      },
      'Its container was stopped because its liveness probe failed, and was restarted 3 times',
    ],
    // It runs, and is not ready.
    [
      {
        ...running(true),
        container: { readinessProbe: {} },
        events: [['Unhealthy', 'Readiness probe failed: HTTP probe failed with statuscode: 503', 4]],
      },
      'Its readiness probe has failed 4 times: HTTP 503',
    ],
    [
      {
        ...running(true),
        container: { readinessProbe: {} },
        events: [['Unhealthy', 'Readiness probe failed: dial tcp 10.244.3.2:81: connect: connection refused', 99]],
      },
      'Its readiness probe has failed at least 25 times: nothing is listening on port 81',
    ],
    [{ ...running(false), container: { startupProbe: {} } }, 'Its startup probe has not succeeded yet'],
    [
      {
        spec: { readinessGates: [{ conditionType: 'example.com/lb' }] },
        status: { phase: 'Running', containerStatuses: [{ name: 'web', ready: true }] },
      },
      'It is waiting for its readiness gate example.com/lb',
    ],
    // It is over, or its node is.
    [
      {
        status: {
          phase: 'Succeeded',
          conditions: [
            {
              type: 'DisruptionTarget',
              status: 'True',
              reason: 'TerminationByKubelet',
              message: 'The node was low on resource: memory.',
            },
          ],
        },
      },
      'Evicted from node-1: The node was low on resource: memory',
    ],
    [
      {
        status: {
          phase: 'Failed',
          reason: 'Evicted',
          message: 'The node was low on resource: memory. Threshold quantity: 100Mi.',
        },
      },
      'Evicted from node-1: The node was low on resource: memory. Threshold quantity: 100Mi',
    ],
    [
      {
        status: {
          phase: 'Failed',
          reason: 'Evicted',
          message: 'Pod was rejected: The node had condition: [DiskPressure]. ',
        },
      },
      'Evicted from node-1: Pod was rejected: The node had condition: [DiskPressure]',
    ],
    [{ status: { phase: 'Failed', reason: 'OutOfcpu', message: 'x' } }, 'Ended by node-1: x'],
    [{ status: { phase: 'Failed', reason: 'New', message: 'something new' } }, 'Ended by node-1: something new'],
    [{ spec: { nodeName: 'dark' } }, 'Its node dark has no power'],
    [
      {
        metadata: { deletionTimestamp: startedAt, deletionGracePeriodSeconds: 0, finalizers: ['example.com/cleanup'] },
      },
      'It is terminating until its finalizer example.com/cleanup is removed',
    ],
    [
      { spec: { nodeName: 'dark' }, metadata: { deletionTimestamp: startedAt } },
      'Its deletion cannot finish, because its node dark has no power',
    ],
    // Where nothing is known, Kubernetes's own words stand.
    [{ events: [['FailedSomehow', 'something new']] }, 'FailedSomehow: something new'],
  ];
  test.each(cases.map(([given, text]) => ({ given, text })))('$text', ({ given, text }) => {
    expect(explain(given)).toBe(text);
  });
});

test.each([
  ['has not been ready since', startedAt, 2, /^Its container exited with code 1, and was restarted once$/],
  [
    'goes on failing its probe',
    startedAt,
    9,
    /^Its container exited with code 1.*: now its readiness probe has failed 9/,
  ],
  ['was ready in between', '2026-01-01T00:00:40Z', 2, /^Its readiness probe has failed 2 times/],
])('a restarted container that %s', (_, lastTransitionTime, count, text) => {
  const state = { running: { startedAt } };
  const status = {
    conditions: [{ type: 'ContainersReady', status: 'False', lastTransitionTime }],
    containerStatuses: [{ name: 'web', restartCount: 1, state, lastState: { terminated: { exitCode: 1 } } }],
  };
  expect(explain({ status, events: [['Unhealthy', 'Readiness probe failed: no', count]] })).toMatch(text);
});
