/** Decisions of the horizontal pod autoscaler. */

import * as fc from 'fast-check';
import { autoscalerReconciler } from '../../../actors/control-plane/controller-manager/podautoscaler/controller.ts';
import {
  type AutoscalerHistory,
  decideReplicas,
  limitsOf,
  recordReplicaChange,
} from '../../../actors/control-plane/controller-manager/podautoscaler/decide-replicas.ts';
import {
  type PodMetrics,
  proposeReplicas,
} from '../../../actors/control-plane/controller-manager/podautoscaler/replica-calculator.ts';
import { canonicalQuantity } from '../../../protocol/kubernetes/quantity.ts';
import { windowField } from '../../../protocol/messages/streaming.ts';
import type { KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { makePod, past, podState, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const seconds = fc.constantFrom(15, 60, 120, 300);
const rules = fc.record({
  stabilizationWindowSeconds: fc.constantFrom(0, 0, 60, 180, 300),
  selectPolicy: fc.constantFrom('Max', 'Max', 'Min', 'Disabled'),
  policies: fc.array(
    fc.record({
      type: fc.constantFrom('Pods', 'Percent'),
      value: fc.constantFrom(1, 2, 4, 10, 50, 100),
      periodSeconds: seconds,
    }),
    { minLength: 1, maxLength: 2 },
  ),
});

const replicas = fc.integer({ min: 1, max: 20 });

const run = fc
  .record({
    behavior: fc.option(fc.record({ scaleUp: rules, scaleDown: rules }), { nil: undefined, freq: 3 }),
    limits: fc.record({ minReplicas: fc.integer({ min: 1, max: 3 }), maxReplicas: fc.integer({ min: 4, max: 20 }) }),
    start: replicas,
    steps: fc.array(
      fc.record({
        /** Never at the end of a window or period. */
        afterSeconds: fc.constantFrom(16, 16, 16, 31, 107),
        proposed: replicas,
        scaledTo: fc.constantFrom(undefined, undefined, undefined, undefined, undefined, 5),
      }),
      { minLength: 1, maxLength: 25 },
    ),
  })
  .map(({ behavior, limits, start, steps }) => {
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    // Outside of the limits, the autoscaler does not look at metrics.
    const within = (count: number) => Math.min(Math.max(count, limits.minReplicas), limits.maxReplicas);
    return {
      autoscaler: { spec: { scaleTargetRef, ...limits, ...(behavior && { behavior }) } },
      start: within(start),
      steps: steps.map((step) => (step.scaledTo === undefined ? step : { ...step, scaledTo: within(step.scaledTo) })),
    };
  });

/** What is measured, and the pods that it is measured of. */
const usage = fc
  .record({
    pods: fc.array(
      fc.record({
        state: podState,
        age: fc.nat(90),
        usage: fc.option(fc.nat(3000)),
        request: fc.integer({ min: 1, max: 2000 }),
      }),
      { maxLength: 6 },
    ),
    resource: fc.constantFrom('cpu', 'memory'),
    container: fc.constantFrom('', '', '', 'web', 'other'),
    target: fc.oneof(
      fc.integer({ min: 1, max: 300 }).map((percentage) => ({ percentage, average: 0 })),
      fc.integer({ min: 1, max: 2000 }).map((average) => ({ percentage: 0, average })),
    ),
    isOfPod: rarely(false, true),
    replicas: fc.nat(8),
  })
  .map(({ pods, resource, container, target, isOfPod, ...input }) => ({
    ...input,
    ...target,
    resource,
    container,
    pods: pods.map(({ state, age, request }, i) => {
      const resources = { requests: { [resource]: `${request}m` } };
      const name = `web-${i}`;
      const spec = { containers: [{ name: 'web', image: 'web', resources }], ...(isOfPod && { resources }) };
      const made = makePod(name, { ...state, node: 'a' }, 1000, {}, spec) as { status: object };
      return { ...made, status: { ...made.status, startTime: timeBefore(age * 10 + 5) } };
    }),
    usages: Object.fromEntries(pods.flatMap(({ usage }, i) => (usage === null ? [] : [[`web-${i}`, usage]]))),
  }));

type Usage = typeof usage extends fc.Arbitrary<infer Value> ? Value : never;

function propose(input: Usage) {
  const { pods, usages, resource, container, percentage, average } = input;
  const metrics = metricsOf(usages, resource, container || 'web');
  const options = { tolerance: { up: 0.1, down: 0.1 }, cpuInitializationMs: 300_000, initialReadinessMs: 30_000 };
  const target = percentage > 0 ? { utilization: percentage } : { average };
  const measured = { resource, ...(container !== '' && { container }) };
  const all = pods as unknown as Pod[];
  try {
    const proposal = proposeReplicas(input.replicas, all, metrics, measured, target, options, Date.UTC(2026, 0, 1));
    return { utilization: 0, ...proposal, failure: '' };
  } catch (error) {
    // Which of several pods it names is left to chance.
    return { replicas: 0, utilization: 0, average: 0, failure: (error as Error).message.replace(/web-\d/, 'web') };
  }
}

function metricsOf(usages: Readonly<Record<string, number>>, resource: string, container: string): PodMetrics[] {
  return Object.entries(usages).map(([name, value]) => {
    const containers = [{ name: container, usage: { [resource]: `${value}m` } }];
    const named = { apiVersion: 'metrics.k8s.io/v1beta1', kind: 'PodMetrics', metadata: { name } };
    return { ...named, timestamp: timeBefore(5), [windowField]: '15s', containers };
  });
}

const condition = fc.record({
  type: fc.constantFrom('AbleToScale', 'ScalingActive', 'ScalingLimited'),
  status: fc.constantFrom('True', 'False'),
  reason: fc.constantFrom('ReadyForNewScale', 'ValidMetricFound', 'DesiredWithinRange'),
  lastTransitionTime: past,
});

/** An autoscaler of a Deployment, with what it has reported before. */
const scaled = fc
  .record({
    usage,
    limits: fc.record({ minReplicas: fc.integer({ min: 1, max: 3 }), maxReplicas: fc.integer({ min: 4, max: 8 }) }),
    replicas: fc.nat(9),
    selector: rarely('app=web', ''),
    hasBehavior: fc.boolean(),
    status: fc.record({ currentReplicas: fc.nat(9), desiredReplicas: fc.nat(9) }),
    conditions: fc.uniqueArray(condition, { selector: ({ type }) => type }),
    lastScaleTime: fc.option(past, { nil: undefined }),
  })
  .map(({ usage: { pods, usages, resource, percentage, average }, ...input }) => {
    const target =
      percentage > 0
        ? { type: 'Utilization', averageUtilization: percentage }
        : { type: 'AverageValue', averageValue: canonicalQuantity(`${average}m`) };
    const rule = { selectPolicy: 'Max', policies: [{ type: 'Pods', value: 1, periodSeconds: 60 }] };
    const behavior = {
      scaleUp: { ...rule, stabilizationWindowSeconds: 0 },
      scaleDown: { ...rule, stabilizationWindowSeconds: 300 },
    };
    const autoscaler = {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web', namespace: 'default', uid: 'autoscaler', resourceVersion: '1' },
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
        ...input.limits,
        metrics: [{ type: 'Resource', resource: { name: resource, target } }],
        ...(input.hasBehavior && { behavior }),
      },
      status: {
        ...input.status,
        conditions: input.conditions,
        currentMetrics: null,
        ...(input.lastScaleTime !== undefined && { lastScaleTime: input.lastScaleTime }),
      },
    };
    return {
      objects: [autoscaler, ...pods],
      usages,
      resource,
      scale: {
        apiVersion: 'autoscaling/v1',
        kind: 'Scale',
        metadata: { name: 'web', namespace: 'default' },
        spec: { replicas: input.replicas },
        status: { replicas: input.replicas, selector: input.selector },
      },
    };
  });

export const decisions = [
  decision({
    name: 'a sync of an autoscaler',
    upstream: 'podautoscaler.reconcileAutoscaler',
    kept: 30,
    input: scaled,
    decide: ({ objects, scale, usages, resource }) => {
      const config = { 'horizontal-pod-autoscaler-sync-period': 0 };
      return writesOf(autoscalerReconciler, objects as unknown as KubernetesObject[], config, ({ type, body }) => {
        if (type === 'object.list') return { metadata: {}, items: metricsOf(usages, resource, 'web') };
        return body.subresource === 'scale' ? (body.object ?? scale) : undefined;
      });
    },
  }),
  decision({
    name: 'the speed of an autoscaler',
    upstream: 'podautoscaler.normalizeDesiredReplicas and normalizeDesiredReplicasWithBehaviors',
    kept: 50,
    input: run,
    decide: ({ autoscaler, start, steps }) => {
      const limits = limitsOf(autoscaler.spec, 300_000);
      let current = start;
      let nowMs = 0;
      const past: AutoscalerHistory = { proposals: [], growth: [], shrinkage: [] };
      return steps.map(({ afterSeconds, proposed, scaledTo }) => {
        nowMs += afterSeconds * 1000;
        current = scaledTo ?? current;
        if (past.proposals.length === 0) past.proposals = [{ count: current, atMs: nowMs }];
        const { replicas, able, limited } = decideReplicas(past, limits, current, proposed, nowMs);
        if (replicas !== current) recordReplicaChange(past, limits, replicas - current, nowMs);
        current = replicas;
        return {
          replicas: replicas,
          able: `True ${able.reason}: ${able.message}`,
          limited: `${limited.isLimited ? 'True' : 'False'} ${limited.reason}: ${limited.message}`,
        };
      });
    },
  }),
  decision({
    name: 'the replicas for a usage',
    upstream: 'podautoscaler.ReplicaCalculator',
    kept: 50,
    // Without any metric, the autoscaler does not get so far.
    input: usage.filter(({ usages }) => Object.keys(usages).length > 0),
    decide: propose,
  }),
];
