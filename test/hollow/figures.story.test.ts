/** Goal: what users of KWOK rely on works on hollow nodes, and gives the figures of full ones. */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { images, runWithTimeline, workload } from '../../story/testing/small-stories.ts';
import { observeRun } from './observed-run.ts';

function nodesOf(hollow: boolean, count = 1) {
  return [{ count, hollow, capacity: { cpu: 4 } }];
}

function podOf(name: string, container: object = {}, metadata: object = {}, spec: object = {}): object {
  const containers = [{ name: 'app', image: 'example.com/app:1', ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, ...metadata }, spec: { containers, ...spec } };
}

function expectPass(fields: object) {
  const outcome = runWithTimeline(fields);
  expect(outcome.stop).toBeUndefined();
  expect(outcome.passed).toBe(true);
  return outcome;
}

const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'app' },
  spec: {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'app' },
    maxReplicas: 3,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } }],
  },
};

describe.each([false, true])('with hollow: %s', (hollow) => {
  test.each([
    [300, 3],
    [200, 1],
  ])('an autoscaler sees a load of %i millicores, and keeps %i pods', (idleCpuMilli, count) => {
    const { pods } = observeRun({
      cluster: { nodes: nodesOf(hollow), images: images({ app: { idleCpuMilli } }) },
      manifests: [...workload('app', { container: cpu('500m') }), autoscaler],
      end: '7m',
    });
    expect(pods.size).toBe(count);
  });

  test('starts are spread between two times, and a share of them fails', () => {
    const program = { launchMs: 10_000, launchMsMax: 30_000, launchErrorRate: 0.25 };
    const manifests = Array.from({ length: 60 }, (_, i) => podOf(`pod-${i}`, {}, {}, { restartPolicy: 'Never' }));
    const cluster = { nodes: nodesOf(hollow, 2), images: images({ app: program }) };
    const all = [...observeRun({ cluster, story: [{ at: '10s', apply: manifests }], end: '1m' }).pods.values()];
    const stateOf = ({ status }: Pod) => status?.containerStatuses?.[0]?.state;
    const seconds = all.flatMap((pod) => {
      const startedAt = stateOf(pod)?.running?.startedAt;
      return startedAt === undefined ? [] : (Date.parse(startedAt) - Date.parse(pod.status?.startTime ?? '')) / 1000;
    });
    const failed = all.filter(
      (pod) => pod.status?.phase === 'Failed' && stateOf(pod)?.terminated?.reason === 'StartError',
    );
    expect(failed.length + seconds.length).toBe(60);
    expect(failed.length).toSatisfy((count: number) => count > 5 && count < 25);
    expect(Math.min(...seconds)).toSatisfy((least: number) => least >= 10 && least < 14);
    expect(Math.max(...seconds)).toSatisfy((most: number) => most > 26 && most <= 32);
  });

  test('a pod that a client has marked as failed stays so, and frees its room', () => {
    const story = [
      { at: '13s', status: { 'pod/first': { phase: 'Failed' } } },
      { label: { 'pod/first': { seen: 'yes' } } },
      { after: '1m', apply: podOf('second', cpu('3')) },
    ];
    const { pods } = observeRun({
      cluster: { nodes: nodesOf(hollow) },
      manifests: [podOf('first', cpu('3'))],
      story,
      end: '2m',
    });
    expect([...pods.values()].map(({ status }) => status?.phase)).toEqual(['Failed', 'Running']);
  });

  test('a deferred resize gets the room that another pod gives up', () => {
    const resize = (pod: string, amount: string) => ({ resize: { pod, containers: { app: cpu(amount).resources } } });
    const has = (name: string, what: string) => ({ cel: `pods.exists(p, p.metadata.name == '${name}' && ${what})` });
    expectPass({
      cluster: { nodes: nodesOf(hollow) },
      manifests: [podOf('large', cpu('3')), podOf('small', cpu('1'))],
      story: [
        { at: '20s', ...resize('small', '2') },
        {
          when: has('small', "p.status.conditions.exists(c, has(c.reason) && c.reason == 'Deferred')"),
          ...resize('large', '1'),
        },
        { after: '10s', apply: podOf('third', cpu('1')) },
      ],
      end: '1m',
      expect: [{ ready: 'all' }, has('small', "p.status.containerStatuses[0].resources.requests.cpu == '2'")],
    });
  });

  test('a resize of a container that does not run is over at once', () => {
    const { pods } = observeRun({
      cluster: { nodes: nodesOf(hollow) },
      manifests: [podOf('app', { ...cpu('1'), imagePullPolicy: 'Never' })],
      story: [{ at: '20s', resize: { pod: 'app', containers: { app: cpu('2').resources } } }],
      end: '1m',
    });
    expect(pods.get('app')?.status).toMatchObject({ observedGeneration: 2 });
    expect(pods.get('app')?.status?.conditions?.map(({ type }) => type)).not.toContain('PodResizeInProgress');
  });

  test('a Node keeps the architecture and the images that it declares', () => {
    const status = {
      nodeInfo: { architecture: 'arm64' },
      images: [{ names: ['example.com/model:1'], sizeBytes: 9e8 }],
    };
    const labels = { 'troupe/hollow': String(hollow) };
    const metadata = { name: 'arm', labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } };
    const isKept =
      "n.status.nodeInfo.architecture == 'arm64' && size(n.status.images) > 1 && n.status.images[0].sizeBytes == 900000000";
    expectPass({
      cluster: { nodes: 1 },
      manifests: [{ apiVersion: 'v1', kind: 'Node', metadata, status }],
      story: [{ at: '20s', apply: podOf('app', {}, {}, { nodeName: 'arm' }) }],
      end: '1m',
      expect: [{ cel: `nodes.exists(n, n.metadata.name == 'arm' && ${isKept})` }],
    });
  });
});

test('with hollow-events, a pod has the Events that it has on a full node', () => {
  const play = (hollow: boolean, isOn: boolean) =>
    observeRun({
      cluster: { nodes: nodesOf(hollow), settings: { kubelet: { 'hollow-events': isOn } } },
      story: [
        { at: '20s', apply: podOf('app') },
        { after: '10s', delete: 'pod/app' },
      ],
      end: '1m',
    }).podEvents;
  expect(play(true, true)).toEqual(play(false, false));
  expect(play(true, false)).toEqual(['Scheduled']);
});

describe("KWOK's annotations", () => {
  const stage = (name: string) => `${name}.stage.kwok.x-k8s.io`;
  const annotations = {
    [`${stage('pod-complete')}/delay`]: '60s',
    [`${stage('pod-complete')}/jitter-delay`]: '70s',
    [`${stage('pod-ready')}/delay`]: '5s',
  };
  const template = {
    metadata: { annotations },
    spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'example.com/a' }] },
  };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'task' }, spec: { template } };
  const play = (hollow: boolean) => observeRun({ cluster: { nodes: nodesOf(hollow) }, manifests: [job], end: '2m' });
  const namedBy = ({ outcome }: ReturnType<typeof play>) =>
    outcome.assumptions.find(({ name }) => name === 'annotations')?.text;

  test('set how long a Job runs on a hollow node, and the others are named with their equivalent', () => {
    const run = play(true);
    const { startedAt = '', finishedAt = '' } =
      [...run.pods.values()][0]?.status?.containerStatuses?.[0]?.state?.terminated ?? {};
    expect(Date.parse(finishedAt) - Date.parse(startedAt)).toSatisfy((ms: number) => ms >= 60_000 && ms <= 71_000);
    expect(namedBy(run)).toMatch(
      /^the annotation pod-ready.* has no effect; instead of KWOK's, use launchMs and launchMsMax/,
    );
  });

  test('are named on a full node', () => {
    expect(namedBy(play(false))).toMatch(/pod-complete.*pods on full nodes.*taskMs/);
  });

  test('set the usage that an autoscaler sees', () => {
    const patch = { spec: { template: { metadata: { annotations: { 'kwok.x-k8s.io/usage-cpu': '900m' } } } } };
    expectPass({
      cluster: { nodes: nodesOf(true) },
      manifests: [...workload('app', { container: cpu('500m') }), autoscaler],
      story: [{ patch: { 'deployment/app': patch } }],
      end: '7m',
      expect: [{ pods: { matching: 'app=app', count: 3 } }],
    });
  });
});
