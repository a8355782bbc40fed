/** Drains and replaced machines in stories, and the steps that outlast a story's end. */

import { describe, expect, test } from 'vitest';
import { runWithTimeline, workload } from '../testing/small-stories.ts';

const ready = { when: { ready: 'all' } };
const drain = { drain: { most: 'app=web' } };
const preferringOld = {
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 100, preference: { matchExpressions: [{ key: 'pool', operator: 'In', values: ['old'] }] } },
    ],
  },
};
const pools = (count: number) => ({ nodes: [{ count, labels: { pool: 'old' } }, { count: 1 }] });
const replacing = (node: unknown) => ({ upgrade: { node, to: '1.36', replace: true } });
const budget = (name: string, rule: object) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name },
  spec: { ...rule, selector: { matchLabels: { app: 'web' } } },
});

test('a drain of several nodes cordons all of them first, so a pod moves once', () => {
  const { passed, warnings } = runWithTimeline({
    cluster: pools(4),
    manifests: workload('web', { replicas: 4, pod: { affinity: preferringOld } }),
    story: [ready, { drain: { matching: 'pool=old', pick: 'all' } }, ready],
    expect: [{ event: { reason: 'Scheduled', count: 8 } }],
  });
  expect({ passed, warnings }).toEqual({ passed: true });
});

test('a drain names the pods whose local data it deletes', () => {
  const manifests = workload('web', { pod: { volumes: [{ name: 'data', emptyDir: {} }] } });
  const { timeline } = runWithTimeline({ manifests, story: [ready, drain] });
  expect(timeline).toMatch(/deletes the emptyDir data of web-\S+ without --delete-emptydir-data/);
});

test.each([
  ['Deployment', replacing('node-1')],
  ['StatefulSet', drain],
] as const)('the run warns when the pod of a %s returns to the drained node', (kind, step) => {
  const manifests = workload('web', { kind, pod: { affinity: preferringOld, tolerations: [{ operator: 'Exists' }] } });
  const story = [{ label: { 'node/node-1': { pool: 'old' } } }, { apply: manifests }, ready, step];
  expect(runWithTimeline({ story }).warnings).toEqual([
    { name: 'not-drained', text: expect.stringMatching(/^node-1 .* web-.* tolerating the cordon/) },
  ]);
});

test('a machine is replaced by one of its own group, also one that has joined or is a replacement', () => {
  const { passed } = runWithTimeline({
    cluster: { nodes: [{ count: 1, capacity: { cpu: 2 } }] },
    manifests: workload('web', { container: { resources: { requests: { cpu: '6' } } } }),
    story: [{ join: { count: 1, capacity: { cpu: 8 } } }, ready, replacing(drain.drain), ready, replacing(drain.drain)],
    expect: [{ pods: { ready: true, count: 1 }, within: '1m' }],
  });
  expect(passed).toBe(true);
});

describe('at the end of a story', () => {
  const guarded = [...workload('web'), budget('guard', { minAvailable: 1 })];
  const slow = {
    container: { lifecycle: { preStop: { sleep: { seconds: 600 } } } },
    pod: { terminationGracePeriodSeconds: 900 },
  };

  test.each([
    ['budget guard has minAvailable: 1, with 1 of 1 pods healthy', guarded, drain],
    [
      'budget guard has maxUnavailable: 0',
      [...workload('web'), budget('guard', { maxUnavailable: 0 })],
      replacing(drain.drain),
    ],
    ['budgets guard and other overlap', [...guarded, budget('other', { minAvailable: 0 })], drain],
    ['terminating, with a grace period of 900s', workload('web', slow), drain],
  ])('a drain stops, and says why: %s', (reason, manifests, step) => {
    const { stop, timeline } = runWithTimeline({ manifests, story: [ready, step], end: '70s' });
    expect(stop?.what).toContain(reason);
    expect(stop?.atMs).toBeLessThan(70_200);
    expect(timeline).toContain('kubectl drain node-');
  });

  test('a drain of a dead node says that its pod cannot end there', () => {
    const story = [ready, { crash: { node: 'node-1' } }, { drain: 'node-1' }];
    const { stop } = runWithTimeline({ cluster: { nodes: 1 }, manifests: workload('web'), story, end: '90s' });
    expect(stop?.what).toContain('terminating on a node that is not ready');
  });

  test('a drain that a budget has only just blocked stops too', () => {
    const { stop } = runWithTimeline({ manifests: guarded, story: [{ at: '18s', ...drain }], end: '20s' });
    expect(stop?.atMs).toBeLessThan(20_200);
  });

  test('a component that an upgrade has stopped counts as down', () => {
    const { passed, warnings } = runWithTimeline({
      cluster: { version: '1.35' },
      story: [
        { at: '10s', steps: [{ upgrade: { component: 'kube-scheduler', to: '1.36', force: true } }] },
        { apply: workload('web') },
      ],
      end: '15s',
    });
    expect(passed).toBe(true);
    expect(warnings?.map(({ name }) => name)).toContain('component-down');
  });

  test('a drain in a group is a warning', () => {
    const { passed, warnings } = runWithTimeline({
      manifests: guarded,
      story: [ready, { steps: [drain] }],
      end: '40s',
    });
    expect(passed).toBe(true);
    expect(warnings).toEqual([{ name: 'unfinished', text: expect.stringMatching(/^Step 2 .* budget guard/) }]);
  });

  test.each([{ after: '15s' }, { upgrade: { node: drain.drain, to: '1.35' } }])(
    '%j finishes, with a warning',
    (step) => {
      const { passed, warnings } = runWithTimeline({
        manifests: workload('web'),
        story: [{ at: '10s' }, step],
        end: '10s',
      });
      expect(passed).toBe(true);
      expect(warnings).toEqual([{ name: 'late-end', text: expect.stringContaining('until 0:2') }]);
    },
  );
});
