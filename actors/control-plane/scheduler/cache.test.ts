import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { podMatch } from './affinity.ts';
import {
  assumePod,
  countByPlace,
  countMatching,
  makeCache,
  nodesInOrder,
  nodeTable,
  putNode,
  putPod,
  removeNode,
  removePod,
  type SchedulerCache,
  topologyOf,
} from './cache.ts';
import { makeNodeTable } from './node-table.ts';
import { makeNominations } from './nominations.ts';
import { podRequirementsOf } from './pod-requirements.ts';
import { preempt } from './preemption.ts';
import { selectNode } from './select-node.ts';
import { makeStorage } from './storage.ts';
import { node, onNode, pod } from './testing/sample-objects.ts';

const candidateFor = (cache: SchedulerCache, object: Pod) => ({
  pod: object,
  needs: podRequirementsOf(object),
  cache,
  services: [],
  owners: new Map(),
  storage: makeStorage(),
  hardPodAffinityWeight: 1,
});
/** Checks the invariants of a cache: its sums are those of its pods, and no node has more requests than resources. */
function expectSound(cache: SchedulerCache): void {
  for (const entry of cache.nodes.values()) {
    const pods = [...entry.pods.values()];
    const sum = (of: (object: Pod) => number) => pods.reduce((total, { pod }) => total + of(pod), 0);
    expect(entry.requested.milliCpu).toBe(sum((object) => podRequirementsOf(object).requests.milliCpu));
    expect(entry.requested.memory).toBe(sum((object) => podRequirementsOf(object).requests.memory));
    expect(entry.requested.milliCpu).toBeLessThanOrEqual(entry.allocatable.milliCpu);
    expect(entry.requested.memory).toBeLessThanOrEqual(entry.allocatable.memory);
    expect(entry.pods.size).toBeLessThanOrEqual(entry.maxPods);
  }
  const table = [...nodeTable(cache)];
  expect(table).toEqual([...makeNodeTable(nodesInOrder(cache))]);
  const match = podMatch(['default'], selectorFromLabels({ app: 'web' }));
  const counted = new Map<string, number>();
  for (const { pod, node } of cache.pods.values()) {
    if (pod.metadata.labels?.app === 'web') counted.set(node, (counted.get(node) ?? 0) + 1);
  }
  expect(new Map(countMatching(cache, [match], true))).toEqual(counted);
  const byPlace = countByPlace(cache, [match], false);
  const order = nodesInOrder(cache);
  const byNode = countMatching(cache, [match], false);
  expect(order.map((_, place) => byPlace.get(place))).toEqual(order.map(({ name }) => byNode.get(name)));
}

const step = fc.record({
  what: fc.constantFrom('place', 'place', 'place', 'confirm', 'remove', 'preempt'),
  which: fc.nat(19),
  cpu: fc.constantFrom('0', '100m', '333m', '1', '2500m'),
  memory: fc.constantFrom('0', '64Mi', '1G', '3Gi'),
  isWeb: fc.boolean(),
  priority: fc.nat(3),
});

test('after any changes, no node is overcommitted, sums are right, and hypothetical placements leave no trace', async () => {
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 60 }),
      fc.iterator(fc.double({ min: 0, max: 0.999, noNaN: true }), { minLength: Number.POSITIVE_INFINITY }),
      (steps, draws) => {
        const random = () => draws.next().value as number;
        const cache = makeCache();
        for (let i = 0; i < 3; i++) putNode(cache, node(`n${i}`, { cpu: '3', memory: '4Gi', pods: '5' }));
        const sweep = { percentage: 0, next: 0 };
        const nominations = makeNominations();
        for (const { what, which, cpu, memory, isWeb, priority } of steps) {
          const object = pod(`p${which}`, { cpu, memory, priority, ...(isWeb ? { labels: { app: 'web' } } : {}) });
          const known = cache.pods.get(`default/p${which}`);
          if (what === 'remove') removePod(cache, `default/p${which}`);
          else if (what === 'confirm' && known !== undefined) putPod(cache, onNode(known.pod, known.node));
          else if (known === undefined) {
            const candidate = candidateFor(cache, object);
            const placement = selectNode(candidate, nominations, sweep, random);
            if (placement.node !== undefined) assumePod(cache, object, candidate.needs, placement.node);
            else if (what === 'preempt') {
              const before = [...cache.pods.keys()].sort();
              const { eviction } = preempt(candidate, placement.refusals, nominations, [], random);
              expect([...cache.pods.keys()].sort()).toEqual(before);
              expectSound(cache);
              for (const victim of eviction?.victims ?? []) {
                expect(victim.needs.priority).toBeLessThan(priority);
                removePod(cache, victim.key);
              }
              if (eviction !== undefined) expect(selectNode(candidate, nominations, sweep, random).node).toBeDefined();
            }
          }
          expectSound(cache);
        }
      },
    ),
    { numRuns: 200 },
  );
});

test('counts for many kinds of pods are updated together', () => {
  const cache = makeCache();
  const match = (app: string) => podMatch(['default'], selectorFromLabels({ app, tier: 'front' }));
  const apps = Array.from({ length: 300 }, (_, i) => `app-${i}`);
  for (const app of apps) countMatching(cache, [match(app)], true);
  for (const app of apps) {
    for (const name of ['a', 'b']) {
      putPod(cache, onNode(pod(`${app}-${name}`, { labels: { app, tier: 'front' } }), 'n0'));
    }
  }
  removePod(cache, 'default/app-7-a');
  for (const app of apps) {
    expect(countMatching(cache, [match(app)], true).get('n0')).toBe(app === 'app-7' ? 1 : 2);
  }
});

const zoneKey = 'topology.kubernetes.io/zone';
const nodeStep = fc.record({
  isGone: fc.boolean(),
  which: fc.nat(4),
  zone: fc.constantFrom('a', 'b', 'c', undefined),
  isCordoned: fc.boolean(),
  effects: fc.subarray(['NoSchedule', 'NoExecute', 'PreferNoSchedule']),
});

test('after any changes of nodes, the counts are the same as if all nodes were new', async () => {
  await fc.assert(
    fc.property(fc.array(nodeStep, { maxLength: 30 }), (steps) => {
      const cache = makeCache();
      const nodes = new Map<string, Node>();
      for (const { isGone, which, zone, isCordoned, effects } of steps) {
        const name = `n${which}`;
        if (isGone) {
          removeNode(cache, name);
          nodes.delete(name);
        } else {
          const taints = effects.map((effect) => ({ key: 'k', effect }));
          const made = node(name, { taints, ...(zone === undefined ? {} : { labels: { [zoneKey]: zone } }) });
          nodes.set(name, { ...made, spec: { ...made.spec, unschedulable: isCordoned } });
          putNode(cache, nodes.get(name) as Node);
        }
        const anew = makeCache();
        for (const one of nodes.values()) putNode(anew, one);
        expect(cache.traits).toEqual(anew.traits);
        expect(topologyOf(cache, zoneKey).size).toBe(topologyOf(anew, zoneKey).size);
        expect(nodesInOrder(cache).length).toBe(nodes.size);
      }
    }),
  );
});

test('nodes are searched in turn by zone', () => {
  const cache = makeCache();
  for (const name of ['a1', 'a2', 'a3', 'b1', 'c1', 'c2']) {
    putNode(cache, node(name, { labels: { [zoneKey]: name.slice(0, 1) } }));
  }
  expect(nodesInOrder(cache).map(({ name }) => name)).toEqual(['a1', 'b1', 'c1', 'a2', 'c2', 'a3']);
});

test('the counts by place follow when nodes come and go', () => {
  const cache = makeCache();
  const counts = () => [...countByPlace(cache, [podMatch(['default'], selectorFromLabels({ app: 'web' }))], true)];
  putNode(cache, node('a'));
  putPod(cache, onNode(pod('web', { labels: { app: 'web' } }), 'b'));
  expect(counts()).toEqual([]);
  putNode(cache, node('b'));
  expect(counts()).toEqual([[1, 1]]);
  removeNode(cache, 'a');
  expect(counts()).toEqual([[0, 1]]);
});
