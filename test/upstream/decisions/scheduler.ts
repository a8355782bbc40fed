/** The scheduler: which nodes fit a pod, and how much each plugin prefers a node. */

import * as fc from 'fast-check';
import {
  makeCache,
  nodesInOrder,
  putNamespace,
  putNode,
  putPod,
} from '../../../actors/control-plane/scheduler/cache.ts';
import { makeNominations } from '../../../actors/control-plane/scheduler/nominations.ts';
import { makeOwners } from '../../../actors/control-plane/scheduler/owners.ts';
import type { SchedulingContext } from '../../../actors/control-plane/scheduler/plugin.ts';
import { podRequirementsOf } from '../../../actors/control-plane/scheduler/pod-requirements.ts';
import { preempt } from '../../../actors/control-plane/scheduler/preemption.ts';
import { profile } from '../../../actors/control-plane/scheduler/profile.ts';
import { preFilter, refusalOf, selectNode } from '../../../actors/control-plane/scheduler/select-node.ts';
import { makeStorage } from '../../../actors/control-plane/scheduler/storage.ts';
import type { PodDisruptionBudget } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';
import { cluster, type RandomCluster } from '../random-cluster.ts';

function contextOf({ pod, nodes, pods, services, namespaces }: RandomCluster): SchedulingContext {
  const cache = makeCache();
  for (const { metadata } of namespaces) putNamespace(cache, metadata.name, metadata.labels ?? {});
  for (const node of nodes) putNode(cache, node);
  for (const one of pods) putPod(cache, one);
  return {
    pod,
    needs: podRequirementsOf(pod),
    cache,
    services: services.filter(({ metadata }) => metadata.namespace === pod.metadata.namespace),
    owners: makeOwners(),
    storage: makeStorage(),
    hardPodAffinityWeight: 1,
  };
}

/** Returns by how much each node has a higher score than the node with the lowest. */
function aboveLeast(names: readonly string[], scores: Float64Array, weight: number): Record<string, number> {
  const least = Math.min(...scores);
  const above = names.map((name, i) => [name, ((scores[i] ?? 0) - least) * weight] as const);
  return Object.fromEntries(above.filter(([, more]) => more > 0));
}

function judge(input: RandomCluster) {
  const context = contextOf(input);
  const filters = preFilter(context);
  const names = context.needs.nodes.names ?? [];
  const refusals: Record<string, string> = {};
  const entries = nodesInOrder(context.cache).filter((node) => {
    const refusal = refusalOf(filters, node);
    const isNamed = names.length === 0 || names.includes(node.name) || refusal?.isOfPod === true;
    if (!isNamed) refusals[node.name] = 'not among the names';
    else if (refusal !== undefined) refusals[node.name] = `${refusal.plugin}: ${refusal.reasons.join(', ')}`;
    return isNamed && refusal === undefined;
  });
  const scores: Record<string, Record<string, number>> = {};
  const nodes = { entries, places: entries.map(({ place }) => place) };
  const entryNames = entries.map(({ name }) => name);
  for (const { name, weight, score } of profile) {
    const given = entries.length === 0 ? undefined : score?.(context, nodes);
    const above = given === undefined ? {} : aboveLeast(entryNames, given, weight);
    if (Object.keys(above).length > 0) scores[name] = above;
  }
  return { refusals, scores };
}

/** Gives pods priorities, the order in which they started, and budgets that protect some of them. */
const crowded = fc
  .record({
    cluster,
    priorities: fc.array(fc.constantFrom(-5, 0, 5, 5, 10, 20), { minLength: 8, maxLength: 8 }),
    order: fc.shuffledSubarray([0, 1, 2, 3, 4, 5, 6, 7], { minLength: 8 }),
    budgets: fc.array(fc.record({ app: fc.constantFrom('a', 'b', undefined), allowed: fc.nat(2) }), { maxLength: 2 }),
  })
  .map(({ cluster: { pod, pods, ...others }, priorities, order, budgets }) => ({
    ...others,
    pod: { ...pod, spec: { ...pod.spec, priority: 10 } },
    pods: pods.map((one, i) => ({
      ...one,
      spec: { ...one.spec, priority: priorities[i] as number },
      status: { startTime: `2026-01-01T00:00:0${order[i]}Z` },
    })),
    budgets: budgets.map(
      ({ app, allowed }, i): PodDisruptionBudget => ({
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        metadata: { name: `b${i}`, namespace: 'default' },
        spec: { selector: { matchLabels: app === undefined ? {} : { app } } },
        status: { disruptionsAllowed: allowed, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 },
      }),
    ),
  }));

function evict(input: RandomCluster & { budgets: PodDisruptionBudget[] }) {
  const context = contextOf(input);
  const nominations = makeNominations();
  const found = selectNode(context, nominations, { percentage: 100, next: 0 }, () => 0);
  if (found.node !== undefined) return null;
  const { eviction } = preempt(context, found.refusals, nominations, input.budgets, () => 0);
  if (eviction === undefined) return null;
  return { ...eviction, victims: eviction.victims.map(({ pod }) => pod.metadata.name) };
}

export const decisions = [
  decision({
    name: 'scheduler: filters and scores',
    upstream: "kube-scheduler's default plugins",
    input: cluster,
    decide: judge,
    kept: 50,
  }),
  decision({
    name: 'preemption: the node and the victims',
    upstream: 'defaultpreemption.DefaultPreemption',
    input: crowded,
    decide: evict,
    kept: 50,
  }),
];
