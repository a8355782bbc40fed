/** Goal: a test suite that follows the manual of the last release still compiles and passes. */

import { expect, test } from 'vitest';
import {
  type Action,
  type CheckFunction,
  type Claim,
  type ClusterState,
  type Condition,
  cluster,
  type Experiment,
  InputError,
  type Manifests,
  type MeasureFunction,
  type ObjectSelector,
  type StoryActions,
  type StoryCluster,
  type TimelineLine,
  type TrafficPlan,
  type TrafficStats,
  Unmet,
  type WaitCondition,
  type WaitOptions,
  type World,
  type WorldOptions,
} from '../../cli/testing/world/cluster.ts';

const web: Manifests = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: { containers: [{ name: 'web', image: 'example/web:1', ports: [{ containerPort: 80 }] }] },
      },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
  },
];

test('a world is changed, broken and inspected step by step', () => {
  const size: StoryCluster = { nodes: 2 };
  const traffic: TrafficPlan[] = [{ name: 'visitors', to: 'http://web/', rate: '2/s' }];
  const never: Claim = { cel: 'pods.size() < 20', say: 'never many pods' };
  const options: WorldOptions = {
    ...size,
    seed: 3,
    date: '2026-02-01T00:00:00Z',
    traffic,
    always: [never],
    invariants: true,
  };
  const world: World = cluster(options);
  world.apply(web);
  const ready: Condition = { ready: 'all', answers: 'http://web' };
  const patience: WaitOptions = { within: '1m', say: 'it answers' };
  world.until(ready, patience);

  const scale: Action = { scale: { 'deploy/web': 3 } };
  world.do(scale);
  const all: WaitCondition = () =>
    world.get('pods', wanted).filter(({ status }) => status?.phase === 'Running').length === 3;
  const wanted: ObjectSelector = { matching: 'app=web', namespace: 'default' };
  world.until(all);
  const crash: StoryActions = { crash: { pod: { matching: 'app=web', pick: 'first' } } };
  world.do(crash);
  world.runFor('5s');
  world.expect({ ready: 'all' }, { within: '1m' });

  expect(world.find('deploy/web')?.metadata.name).toBe('web');
  expect(world.find('deploy/other')).toBeUndefined();
  expect(world.show('pods', 'nodes')).toContain('Running');
  const lines: readonly TimelineLine[] = world.timeline;
  expect(lines.some(({ who, text }) => who === 'story' && text.includes('scale'))).toBe(true);
  expect([world.seed, world.atMs > 5_000, world.fingerprint.length]).toEqual([3, true, 16]);
  expect(world.story).toContain('scale');
  world.end();
});

test('mistakes and unmet expectations are errors of their own classes', () => {
  const world = cluster({ nodes: 1 });
  expect(() => world.do({ crash: { nod: 'node-1' } } as unknown as Action)).toThrow(InputError);
  expect(() => world.expect({ pods: { count: 5 } })).toThrow(Unmet);
});

test('an experiment in TypeScript has its types', () => {
  const check: CheckFunction = ({ pods }: ClusterState) => pods.length > 0 || 'there is none';
  const figure: MeasureFunction = ({ pods }: ClusterState) => pods.length;
  const success = (flow: TrafficStats) => flow.success;
  const experiment = {
    name: 'typed',
    story: [{ when: { ready: 'all' } }],
    sometimes: [{ say: 'a pod runs', is: check }],
    measure: [
      { say: 'pods', most: figure },
      { say: 'success', least: ({ traffic }: ClusterState) => success(traffic.visitors as TrafficStats) },
    ],
  } satisfies Experiment;
  expect(experiment.measure).toHaveLength(2);
});
