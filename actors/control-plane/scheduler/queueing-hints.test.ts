/** Tests of the queueing hints: after which events the scheduler tries a pod again. */

import { expect, test } from 'vitest';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import { type NodeSample, node, onNode, type PodSample, pod } from './testing/sample-objects.ts';
import { SchedulerTest } from './testing/stage.ts';

/** Starts a scheduler with these objects and a pod that no node fits. */
function waiting(sample: PodSample, ...objects: KubernetesObject[]): SchedulerTest {
  const world = new SchedulerTest().lead();
  world.put(...objects, pod('web', sample));
  expect(world.events().at(-1)).toContain('FailedScheduling');
  return world;
}

/** Returns whether the scheduler tried a pod again. Nothing else makes it write events here. */
const isTried = (world: SchedulerTest) => world.events().length + world.bindings().length > 0;

const taints = (effect: string): NodeSample => ({ taints: [{ key: 'gpu', effect }] });

test('a pod without enough resources is tried again when a pod leaves or a node gets more of them', () => {
  const world = waiting({ cpu: '3' }, node('n1'), onNode(pod('a', { cpu: '2' }), 'n1'), onNode(pod('b'), 'n1'));
  world.put(node('n1', { labels: { disk: 'ssd' } }));
  expect(isTried(world)).toBe(false);
  world.put(node('n2', { cpu: '2' }));
  expect(isTried(world)).toBe(false);
  world.put(onNode(pod('b', { cpu: '500m' }), 'n1'));
  expect(isTried(world)).toBe(true);
  world.remove(onNode(pod('b'), 'n1'));
  expect(isTried(world)).toBe(true);
  world.put(node('n2', { cpu: '3' }));
  expect(world.bindings()).toEqual(['web -> n2']);
});

test('a pod that does not tolerate a taint is tried again when the taint goes or the pod tolerates it', () => {
  const world = waiting({}, node('n1', taints('NoSchedule')));
  world.remove(onNode(pod('a'), 'n1'));
  world.put(node('n1', { ...taints('NoSchedule'), cpu: '8' }));
  expect(isTried(world)).toBe(false);
  world.put(pod('web', { spec: { tolerations: [{ key: 'gpu', operator: 'Exists' }] } }));
  expect(world.bindings()).toEqual(['web -> n1']);
  expect(
    waiting({}, node('n1', taints('NoExecute')))
      .put(node('n1'))
      .bindings(),
  ).toEqual(['web -> n1']);
});

test('a pod that cordoned nodes refuse is tried again when one is uncordoned', () => {
  const cordoned: Node = { ...node('n1'), spec: { unschedulable: true } };
  const world = waiting({}, cordoned);
  const larger: Node = { ...cordoned, status: { allocatable: { cpu: '64', memory: '1Ti', pods: '9' } } };
  world.put(larger);
  expect(isTried(world)).toBe(false);
  expect(world.put(node('n1')).bindings()).toEqual(['web -> n1']);
});

test('a pod that needs a host port is tried again only when a pod with this port leaves', () => {
  const using = (hostPort: number): PodSample => ({
    cpu: '100m',
    spec: { containers: [{ name: 'main', image: 'nginx', ports: [{ containerPort: 80, hostPort }] }] },
  });
  const same = onNode(pod('same', using(80)), 'n1');
  const other = onNode(pod('other', using(81)), 'n1');
  const world = waiting(using(80), node('n1'), same, other);
  world.remove(other);
  expect(isTried(world)).toBe(false);
  world.remove(same);
  expect(world.bindings()).toEqual(['web -> n1']);
});

test('a pod that any other plugin refused is tried again when the taints of a node change', () => {
  const world = waiting({ cpu: '8' }, node('n1'));
  expect(isTried(world.put(node('n1', taints('NoSchedule'))))).toBe(true);
});

const hostname = 'kubernetes.io/hostname';
const dbTerm = [{ labelSelector: { matchLabels: { app: 'db' } }, topologyKey: hostname }];
const db = (name: string): Pod => onNode(pod(name, { labels: { app: 'db' }, cpu: '100m' }), 'n1');

test('a pod with affinity is tried again when a wanted pod gets a node, one with anti-affinity when it leaves', () => {
  const near = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: dbTerm } };
  const follower = waiting({ spec: { affinity: near } }, node('n1'));
  follower.put(onNode(pod('cache'), 'n1'));
  expect(isTried(follower)).toBe(false);
  expect(follower.put(db('db')).bindings()).toEqual(['web -> n1']);

  const apart = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: dbTerm } };
  const loner = waiting({ spec: { affinity: apart } }, node('n1'), db('db'), onNode(pod('cache'), 'n1'));
  loner.remove(onNode(pod('cache'), 'n1'));
  expect(isTried(loner)).toBe(false);
  loner.remove(db('db'));
  expect(loner.bindings()).toEqual(['web -> n1']);
});

test('a pod with spread constraints is tried again when the number of counted pods changes', () => {
  const labels = { app: 'db' };
  const constraint = { maxSkew: 1, topologyKey: hostname, labelSelector: { matchLabels: labels } };
  const spec = { topologySpreadConstraints: [{ ...constraint, whenUnsatisfiable: 'DoNotSchedule' }] };
  const full = onNode(pod('full', { cpu: '4' }), 'n2');
  const world = waiting({ labels, spec }, node('n1'), node('n2'), full, db('db'));
  world.put(onNode(pod('cache', { cpu: '100m' }), 'n1'));
  expect(isTried(world)).toBe(false);
  world.remove(db('db'));
  expect(world.bindings()).toEqual(['web -> n1']);
});
