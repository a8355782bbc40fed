/** Decisions of the controller of PodDisruptionBudgets. */

import * as fc from 'fast-check';
import { disruptionReconciler } from '../../../actors/control-plane/controller-manager/disruption/controller.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, makePod, past, podState, portion, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const count = fc.nat(5);

const budget = fc.record({
  rule: fc.constantFrom('minAvailable', 'maxUnavailable'),
  limit: portion,
  sizes: fc.record({ Deployment: count, StatefulSet: count, ReplicationController: count }),
  pods: fc.array(
    fc.record({
      state: podState,
      owner: fc.constantFrom('ReplicaSet', 'ReplicaSet', 'ReplicaSet', 'StatefulSet', 'ReplicationController', 'none'),
      /** When its eviction was allowed. */
      evicted: fc.option(past, { nil: undefined, freq: 4 }),
      isCounted: rarely(true, false),
    }),
    { maxLength: 8 },
  ),
  status: fc.record({ currentHealthy: count, desiredHealthy: count, disruptionsAllowed: count, expectedPods: count }),
  isObserved: fc.boolean(),
  hasCondition: fc.boolean(),
});

type Input = typeof budget extends fc.Arbitrary<infer Value> ? Value : never;

const groups = { ReplicaSet: 'apps/v1', Deployment: 'apps/v1', StatefulSet: 'apps/v1', ReplicationController: 'v1' };

function makeOwner(kind: keyof typeof groups, replicas: number): KubernetesObject {
  const metadata = {
    name: 'web',
    namespace: 'default',
    uid: `${kind}-web`,
    ...(kind === 'ReplicaSet' && { ownerReferences: [controlledBy('apps/v1', 'Deployment')] }),
  };
  return { apiVersion: groups[kind], kind, metadata, spec: { replicas } } as KubernetesObject;
}

function makeBudget({ rule, limit, pods, status, isObserved, hasCondition }: Input): KubernetesObject {
  const disrupted = pods.flatMap(({ evicted }, i) => (evicted === undefined ? [] : [[`pod-${i}`, evicted]]));
  const condition = {
    type: 'DisruptionAllowed',
    status: 'True',
    reason: 'SufficientPods',
    message: '',
    observedGeneration: 2,
    lastTransitionTime: timeBefore(505),
  };
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web', namespace: 'default', uid: 'budget', resourceVersion: '1', generation: 2 },
    spec: { [rule]: limit, selector: { matchLabels: { app: 'web' } } },
    status: {
      ...status,
      observedGeneration: isObserved ? 2 : 1,
      ...(disrupted.length > 0 && { disruptedPods: Object.fromEntries(disrupted) }),
      ...(hasCondition && { conditions: [condition] }),
    },
  } as KubernetesObject;
}

const cluster = budget.map((input) => [
  makeBudget(input),
  makeOwner('ReplicaSet', 9),
  ...(['Deployment', 'StatefulSet', 'ReplicationController'] as const).map((kind) =>
    makeOwner(kind, input.sizes[kind]),
  ),
  ...input.pods.map(({ state, owner, isCounted }, i) =>
    makePod(`pod-${i}`, state, 1000 + i, {
      labels: { app: isCounted ? 'web' : 'other' },
      ...(owner !== 'none' && { ownerReferences: [controlledBy(groups[owner as keyof typeof groups], owner)] }),
    }),
  ),
]) as fc.Arbitrary<KubernetesObject[]>;

export const decisions = [
  decision({
    name: 'a sync of a PodDisruptionBudget',
    upstream: 'disruption.sync',
    kept: 30,
    input: cluster,
    decide: (objects) => writesOf(disruptionReconciler, objects),
  }),
];
