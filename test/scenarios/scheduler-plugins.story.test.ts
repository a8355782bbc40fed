/** Goal: the filter and score plugins of an add-on act as those of Kubernetes's scheduling framework do. */

import { expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import type { World } from '../../cli/testing/world/world.ts';
import { addonWriter } from '../../cluster/testing/inline-addons.ts';
import type { Pod } from '../../protocol/objects.ts';

const write = addonWriter();
const withPlugin = (plugin: string) =>
  write(`{ name: 'mine', flags: { most: flag.number(1, '') }, schedulerPlugins: { Mine: ${plugin} } }`);
const fewPods = withPlugin(
  `{ filter: ({ pods, node, config }) => pods.length < config.most || node.metadata.annotations?.open ? undefined : 'node(s) had enough pods' }`,
);

function pod(name: string, spec: object = {}): object {
  const containers = [{ name, image: 'nginx', resources: { requests: { cpu: '250m' } } }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, ...spec } };
}

const urgent = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'urgent' }, value: 9 };
const nodeOf = (world: World, name: string) => world.find<Pod>(`pod/${name}`)?.spec.nodeName;
const messageOf = (world: World, name: string) => world.find<Pod>(`pod/${name}`)?.status?.conditions?.[0]?.message;

test('a filter counts pods that are still being bound, and its reason is in the message', () => {
  const world = cluster({ nodes: 2, addons: [fewPods], settings: { mine: { most: 2 } } });
  world.apply(['a', 'b', 'c', 'd', 'e'].map((name) => pod(name)));
  world.runFor('2s');
  expect(messageOf(world, 'e')).toMatch(/^0\/2 nodes are available: 2 node\(s\) had enough pods\. /);
  // The pod that stays pending is not a violation of "in the end all feasible pods run".
  world.end();
});

test('a rejected pod is retried when a pod goes, and when a node gets an annotation', () => {
  const world = cluster({ nodes: 1, addons: [fewPods] });
  world.apply([pod('a'), pod('b'), pod('c')]);
  world.runFor('10s');
  world.do({ delete: 'pod/a' });
  const pending = () => world.get('pods').filter(({ spec }) => spec.nodeName === undefined);
  world.runFor('10s');
  expect(pending()).toHaveLength(1);
  world.do({ patch: { 'node/node-1': { metadata: { annotations: { open: 'yes' } } } } });
  world.until(() => pending().length === 0, { within: '1s' });
});

test('preemption evicts the fewest pods with which the filter passes', () => {
  const world = cluster({ nodes: 1, addons: [fewPods], settings: { mine: { most: 2 } } });
  world.apply([urgent, pod('a'), pod('b')]);
  world.runFor('5s');
  world.apply(pod('boss', { priorityClassName: 'urgent' }));
  world.until(() => nodeOf(world, 'boss') !== undefined, { within: '40s' });
  world.runFor('5s');
  expect(world.get('pods')).toHaveLength(2);
});

test.each([
  [1, 2],
  [50, 1],
])('a score with weight %i puts four pods on %i nodes', (weight, count) => {
  const packing = withPlugin(`{ weight: ${weight}, score: ({ requested, requests }) => requested.cpu / requests.cpu }`);
  const world = cluster({ nodes: 2, addons: [packing] });
  world.apply(['a', 'b', 'c', 'd'].map((name) => pod(name)));
  world.runFor('1s');
  expect(new Set(world.get('pods').map(({ spec }) => spec.nodeName)).size).toBe(count);
});

test.each([
  ['{ score: () => 101 }', 'score plugin: mine.ts: it returned 101; return a number from 0 to 100'],
  ['{ filter: () => true }', 'filter plugin: mine.ts: it returned true; return a reason to reject the node'],
  ['{ filter: ({ pod }) => pod.nothing.here }', 'filter plugin: mine.ts:4: TypeError: Cannot read'],
  ['{ filter: ({ pod }) => { pod.spec.priority = 1 } }', 'filter plugin: mine.ts:4: TypeError: Cannot assign'],
])('the plugin %s fails the run', (plugin, message) => {
  const world = cluster({ nodes: 2, addons: [withPlugin(plugin)] });
  expect(() => {
    world.apply(pod('a'));
    world.runFor('1s');
  }).toThrow(`could not schedule default/a: running "Mine" ${message}`);
});

test('after an error during preemption, the scheduler still knows the pods of the node', () => {
  const plugin = `{ filter({ pod, pods }) { if (pods.length > 0) return 'taken'; if (pod.spec.priority) throw new Error('no'); } }`;
  const world = cluster({ nodes: 1, addons: [withPlugin(plugin)], invariants: false });
  world.apply([urgent, pod('a')]);
  world.runFor('10s');
  world.apply([pod('boss', { priorityClassName: 'urgent' }), pod('b')]);
  world.runFor('1s');
  expect(messageOf(world, 'boss')).toBe('running "Mine" filter plugin: mine.ts:4: no');
  expect(messageOf(world, 'b')).toContain('1 taken');
});

test('plugins are refused beside a replacement of the scheduler', () => {
  const replacement = write(`{ name: 'other', actor, replaces: 'kube-scheduler' }`);
  expect(() => cluster({ addons: [fewPods, replacement] })).toThrow('would never run, since other (mine.ts) replaces');
});
