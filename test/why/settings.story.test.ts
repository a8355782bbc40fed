/** Goal: `troupe trace why --prove` names the setting that a failure depends on, and no change that only hides the failure. */

import { expect, test } from 'vitest';
import { sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import { inApp, inPod, object, patch } from '../../replay/why/testing/steps.ts';
import { playSmall, workload } from '../../story/testing/small-stories.ts';
import { storyAsker } from './asked-story.ts';

const ask = storyAsker();
const prove = (story: object, ...args: string[]) => ask(story, ...args, '--prove');
const requesting = (cpu: string) => ({ container: { resources: { requests: { cpu } } } });
const untilReady = { end: '30s', expect: [{ ready: ['deployment/web'], within: '5s' }] };

test('an object and a field of the first manifests are named with their lines', async () => {
  const range = object('v1', 'LimitRange', 'defaults', {
    spec: { limits: [{ type: 'Container', default: { cpu: '300m' } }] },
  });
  const { settings, lines } = await prove({
    manifests: [range, ...workload('web', requesting('500m'))],
    ...untilReady,
  });
  expect(settings.found.map(({ owner }) => owner).sort()).toEqual(['deployment/web', 'limitrange/defaults']);
  const line = 1 + lines.findIndex((one) => one.includes('resources:'));
  const { text } = settings.found.find(({ owner }) => owner === 'deployment/web') ?? {};
  expect(text).toMatch(/^It depends on `containers\[app]\.resources/);
  expect(text).toContain(`in deployment/web (story.yaml:${line})`);
});

test('an enum that a patch lacks is found, and --prove leaves nothing untried', async () => {
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: { matchLabels: { app: 'web' } },
    matchLabelKeys: ['pod-template-hash'],
  };
  const story = {
    cluster: {
      nodes: [{ count: 1 }, { count: 1, prefix: 'other-', taints: [{ key: 'other', effect: 'NoSchedule' }] }],
    },
    manifests: workload('web', { replicas: 2 }).slice(0, 1),
    story: [{ at: '12s', ...inPod('web', { topologySpreadConstraints: [spread] }) }],
  };
  const { settings } = await prove({ ...story, ...untilReady });
  expect(settings.found.map(({ text }) => text).join()).toMatch(
    /nodeTaintsPolicy.* in deployment\/web \(added at .*Honor/,
  );
  expect(settings.untried).toBe(0);
});

test('the flag of a component is found', async () => {
  const { settings } = await prove({
    cluster: { nodes: 1, settings: { kubelet: { 'system-reserved': 'cpu=3500m' } } },
    manifests: workload('web', requesting('1')),
    ...untilReady,
  });
  expect(settings.found).toContainEqual(
    expect.objectContaining({ owner: 'kubelet', field: 'system-reserved', value: null }),
  );
});

test('a rollout that never begins is no fix', async () => {
  const { settings } = await prove({
    cluster: { nodes: 1, images: [{ image: 'example.com/missing', failure: 'not-found' }] },
    manifests: workload('web', { kind: 'StatefulSet' }).slice(0, 1),
    story: [
      {
        at: '12s',
        ...patch('statefulset/web', {
          spec: {
            updateStrategy: { rollingUpdate: { partition: 0 } },
            template: { spec: { containers: [{ name: 'app', image: 'example.com/missing' }] } },
          },
        }),
      },
    ],
    end: '20s',
    expect: [{ event: { reason: 'Failed', count: 0 }, within: '1s' }],
  });
  expect(settings.found).toEqual([]);
  expect(settings.text).toMatch(/^None found\. Tried \d\d/);
});

test('a change that breaks another expectation is no fix', async () => {
  const quota = object('v1', 'ResourceQuota', 'few', { spec: { hard: { pods: '1' } } });
  const story = {
    manifests: [quota, ...workload('web')],
    story: [{ at: '12s', scale: { 'deployment/web': 2 } }],
    ...untilReady,
  };
  expect((await prove(story)).settings.found).toMatchObject([{ owner: 'resourcequota/few' }]);
  expect((await prove({ ...story, expect: [{ cel: 'pods.size() == 1' }, ...story.expect] })).settings.found).toEqual(
    [],
  );
});

test('a stuck workload is the answer, and not a pod that it has replaced', async () => {
  const steps = [
    { at: '10s', ...inApp('web', { image: 'example.com/web:2' }) },
    { at: '20s', ...patch('deployment/web', { spec: { minReadySeconds: 300 } }) },
  ];
  const answer = await prove({ manifests: workload('web'), story: steps, end: '30s' }, 'deployment/web');
  expect(answer.headline).toMatch(/^deployment\/web is not ready/);
  expect(answer.reruns?.[0]?.text).toMatch(/^Proven.* at 0:20\.0/);
  expect(answer.settings.found).toMatchObject([{ field: 'spec.minReadySeconds' }]);
});

test('of two needed causes, the trigger gives the difference, and a node that is back is not said to be down', async () => {
  const script =
    'getent hosts kubernetes.default.svc.cluster.local || until getent hosts web; do sleep 10; done; exec /web';
  const answer = await prove({
    cluster: { nodes: 1 },
    manifests: workload('web', { container: { command: ['sh', '-c', script] }, service: { clusterIP: 'None' } }),
    story: [
      { at: '15s', crash: 'node-1', for: '5s' },
      { at: '16s', crash: { component: 'dns', replica: 'all' }, for: '60s' },
    ],
    ...untilReady,
    end: '120s',
  });
  expect(answer.trigger[0]?.text).toContain('crash dns');
  expect(sentencesOf(answer).join()).not.toMatch(/Rebooted|was down\./);
  expect(answer.settings.found).toMatchObject([
    { field: 'spec.publishNotReadyAddresses', value: true },
    { field: 'spec.clusterIP', value: null },
  ]);
});

test('a step that the end cuts short fails in reruns too', async () => {
  const budget = object('policy/v1', 'PodDisruptionBudget', 'web', { spec: { minAvailable: 2, selector: {} } });
  const { reruns, settings } = await ask({
    manifests: [budget, ...workload('web', { replicas: 2 }).slice(0, 1)],
    story: [
      { at: '10s', skew: { node: 'node-1', ahead: '1s' } },
      { at: '12s', drain: 'node-2' },
    ],
    end: '25s',
  });
  expect(reruns?.[0]?.text).toMatch(/^It still fails without "clock/);
  expect(settings.found).toContainEqual(expect.objectContaining({ field: 'spec.maxUnavailable', isConfirmed: true }));
});

const claim = object('v1', 'PersistentVolumeClaim', 'data', {
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'disks', resources: { requests: { storage: '1Gi' } } },
});
const storage = [
  object('storage.k8s.io/v1', 'CSIDriver', 'ebs.csi.aws.com', { spec: { attachRequired: true } }),
  object('storage.k8s.io/v1', 'StorageClass', 'disks', {
    provisioner: 'ebs.csi.aws.com',
    volumeBindingMode: 'WaitForFirstConsumer',
  }),
  claim,
];

function podWithVolumes(name: string, node: string, ...volumes: string[]): object[] {
  return workload(name, {
    kind: 'Pod',
    container: { volumeMounts: volumes.map((one) => ({ name: one, mountPath: `/${one}` })) },
    pod: {
      nodeSelector: { 'kubernetes.io/hostname': node },
      volumes: volumes.map((one) => ({ name: one, persistentVolumeClaim: { claimName: 'data' } })),
    },
  });
}

test('an Event that names another object is quoted', async () => {
  const story = {
    cluster: { nodes: 2, zones: ['a'] },
    manifests: [...storage, ...podWithVolumes('holder', 'node-1', 'a')],
    story: [{ at: '30s', apply: podWithVolumes('backup', 'node-2', 'a') }],
    end: '40s',
  };
  expect((await ask(story, 'pod/backup', '--no-prove')).mechanism[0]?.text).toContain('already used by pod(s) holder');
});

test.each([
  [['a'], false],
  [['a', 'b'], true],
])('one claim in the volumes %j is an assumption: %s', (volumes, isNamed) => {
  const { assumptions } = playSmall({
    manifests: [...storage, ...podWithVolumes('web', 'node-1', ...volumes)],
    end: '5s',
  });
  expect(JSON.stringify(assumptions).includes('lists one volume twice')).toBe(isNamed);
});
