/** The conversion between autoscaling/v1 and autoscaling/v2, which is stored. */

import type * as old from '../../../api-types/autoscaling-v1.ts';
import type * as autoscaling from '../../../api-types/autoscaling-v2.ts';
import { tryParseJson } from '../../../json-object.ts';
import type { KubernetesObject } from '../../../objects.ts';
import { withMeta } from '../../meta.ts';
import type { VersionConversion } from '../define-kind.ts';
import { metricFromV1, metricStatusFromV1, metricStatusToV1, metricToV1 } from './hpa-metrics.ts';

/** The annotations in which autoscaling/v1 keeps the values that it has no fields for. */
const roundTripAnnotations = {
  metrics: 'autoscaling.alpha.kubernetes.io/metrics',
  behavior: 'autoscaling.alpha.kubernetes.io/behavior',
  currentMetrics: 'autoscaling.alpha.kubernetes.io/current-metrics',
  conditions: 'autoscaling.alpha.kubernetes.io/conditions',
} as const;

/** A HorizontalPodAutoscaler of autoscaling/v2, as stored. */
export type HorizontalPodAutoscaler = Omit<
  autoscaling.HorizontalPodAutoscaler,
  'apiVersion' | 'kind' | 'metadata' | 'spec'
> &
  KubernetesObject & { spec: autoscaling.HorizontalPodAutoscalerSpec };

/** The default metric: 80 % of the requested CPU (`DefaultCPUUtilization`). */
export const defaultMetrics: autoscaling.MetricSpec[] = [
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } },
];

/** Removes the annotations that only autoscaling/v1 writes. */
export function withoutRoundTripAnnotations<T extends KubernetesObject>(autoscaler: T): T {
  const { annotations } = autoscaler.metadata;
  const names: readonly string[] = Object.values(roundTripAnnotations);
  if (annotations === undefined || !names.some((name) => name in annotations)) return autoscaler;
  const remaining = Object.entries(annotations).filter(([name]) => !names.includes(name));
  return withMeta(autoscaler, { annotations: remaining.length === 0 ? undefined : Object.fromEntries(remaining) });
}

type AutoscalerV1 = Omit<old.HorizontalPodAutoscaler, 'apiVersion' | 'kind' | 'metadata' | 'spec'> &
  KubernetesObject & { spec?: Partial<old.HorizontalPodAutoscalerSpec> };

/** Converts HorizontalPodAutoscalers of autoscaling/v1. */
export const autoscalingV1: VersionConversion<AutoscalerV1, HorizontalPodAutoscaler> = {
  toStorage: fromV1,
  toServed: toV1,
};

function toV1(autoscaler: HorizontalPodAutoscaler): AutoscalerV1 {
  const { spec, status } = autoscaler;
  const metrics = spec.metrics ?? [];
  const cpu = metrics.find(isCpuMetric)?.resource?.target.averageUtilization;
  const current = status?.currentMetrics ?? [];
  const used = current.filter(isCpuMetric).at(-1)?.resource?.current.averageUtilization;
  const others = metrics.filter(
    (metric) => !isCpuMetric(metric) || metric.resource?.target.averageUtilization === undefined,
  );
  const { metadata } = withoutRoundTripAnnotations(autoscaler);
  const shown: AutoscalerV1 = {
    apiVersion: 'autoscaling/v1',
    kind: 'HorizontalPodAutoscaler',
    metadata,
    spec: {
      scaleTargetRef: spec.scaleTargetRef,
      ...(spec.minReplicas !== undefined && { minReplicas: spec.minReplicas }),
      maxReplicas: spec.maxReplicas,
      ...(cpu !== undefined && { targetCPUUtilizationPercentage: cpu }),
    },
    status: {
      ...(status?.observedGeneration !== undefined && { observedGeneration: status.observedGeneration }),
      ...(status?.lastScaleTime !== undefined && { lastScaleTime: status.lastScaleTime }),
      currentReplicas: status?.currentReplicas ?? 0,
      desiredReplicas: status?.desiredReplicas ?? 0,
      ...(used !== undefined && { currentCPUUtilizationPercentage: used }),
    },
  };
  const roundTripValues: Record<string, string> = {};
  if (others.length > 0) roundTripValues[roundTripAnnotations.metrics] = JSON.stringify(others.map(metricToV1));
  if (current.length > 0)
    roundTripValues[roundTripAnnotations.currentMetrics] = JSON.stringify(current.map(metricStatusToV1));
  if (spec.behavior !== undefined)
    roundTripValues[roundTripAnnotations.behavior] = JSON.stringify(goBehavior(spec.behavior));
  const conditions = status?.conditions ?? [];
  if (conditions.length > 0) roundTripValues[roundTripAnnotations.conditions] = JSON.stringify(conditions.map(inOrder));
  if (Object.keys(roundTripValues).length === 0) return shown;
  return withMeta(shown, { annotations: { ...metadata.annotations, ...roundTripValues } });
}

function fromV1(autoscaler: AutoscalerV1): HorizontalPodAutoscaler {
  const { spec = {}, status } = autoscaler;
  const annotations = autoscaler.metadata.annotations ?? {};
  const annotated = <T>(name: keyof typeof roundTripAnnotations): T | undefined =>
    parse(annotations[roundTripAnnotations[name]]);
  const { targetCPUUtilizationPercentage, minReplicas } = spec;
  const metrics = (annotated<object[]>('metrics') ?? []).map(metricFromV1);
  if (targetCPUUtilizationPercentage !== undefined) {
    metrics.push({
      type: 'Resource',
      resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: targetCPUUtilizationPercentage } },
    });
  }
  const behavior = readBehavior(annotated('behavior'));
  const stored = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: withoutRoundTripAnnotations(autoscaler).metadata,
    spec: {
      scaleTargetRef: spec.scaleTargetRef,
      minReplicas: minReplicas ?? 1,
      maxReplicas: spec.maxReplicas,
      metrics: metrics.length === 0 ? defaultMetrics : metrics,
      ...(behavior !== undefined && { behavior }),
    },
  } as HorizontalPodAutoscaler;
  return status === undefined
    ? stored
    : { ...stored, status: statusFromV1(status, annotated('currentMetrics'), annotated('conditions')) };
}

function statusFromV1(
  status: Partial<old.HorizontalPodAutoscalerStatus>,
  annotatedMetrics: readonly object[] | undefined,
  conditions: autoscaling.HorizontalPodAutoscalerCondition[] | undefined,
): NonNullable<HorizontalPodAutoscaler['status']> {
  const { currentCPUUtilizationPercentage, lastScaleTime, observedGeneration } = status;
  const ofCpu: autoscaling.MetricStatus[] | null =
    currentCPUUtilizationPercentage === undefined
      ? null
      : [
          {
            type: 'Resource',
            resource: { name: 'cpu', current: { averageUtilization: currentCPUUtilizationPercentage } },
          },
        ];
  return {
    ...(observedGeneration !== undefined && { observedGeneration }),
    ...(lastScaleTime !== undefined && { lastScaleTime }),
    ...(status.currentReplicas ? { currentReplicas: status.currentReplicas } : {}),
    desiredReplicas: status.desiredReplicas ?? 0,
    // The metrics in the annotation have more details. Kubernetes writes a missing list as null.
    currentMetrics: (annotatedMetrics?.map(metricStatusFromV1) ?? ofCpu) as autoscaling.MetricStatus[],
    ...(conditions !== undefined && { conditions }),
  };
}

function isCpuMetric({ type, resource }: { type?: string; resource?: { name?: string } }): boolean {
  return type === 'Resource' && resource?.name === 'cpu';
}

function inOrder(one: autoscaling.HorizontalPodAutoscalerCondition): object {
  const { type, status, lastTransitionTime = null, reason, message } = one;
  return { type, status, lastTransitionTime, ...(reason && { reason }), ...(message && { message }) };
}

/** Parses the value of an annotation. Ignores invalid JSON, as if the annotation was missing. */
function parse<T>(text: string | undefined): T | undefined {
  if (text === undefined) return undefined;
  return tryParseJson(text) as T | undefined;
}

/** Returns the behavior with Go's field names, and null for fields that are not set. */
function goBehavior({ scaleUp, scaleDown }: autoscaling.HorizontalPodAutoscalerBehavior): object {
  return { ScaleUp: goRules(scaleUp), ScaleDown: goRules(scaleDown) };
}

function goRules(rules: autoscaling.HPAScalingRules | undefined): object | null {
  if (rules === undefined) return null;
  const { stabilizationWindowSeconds = null, selectPolicy = null, policies } = rules;
  return {
    StabilizationWindowSeconds: stabilizationWindowSeconds,
    SelectPolicy: selectPolicy,
    Policies:
      policies?.map(({ type, value, periodSeconds }) => ({ Type: type, Value: value, PeriodSeconds: periodSeconds })) ??
      null,
  };
}

/** Reads the behavior that `goBehavior` has written. Returns undefined if nothing in it is usable. */
function readBehavior(json: unknown): autoscaling.HorizontalPodAutoscalerBehavior | undefined {
  const scaleUp = readRules(fieldOf(json, 'ScaleUp'));
  const scaleDown = readRules(fieldOf(json, 'ScaleDown'));
  if (scaleUp === undefined && scaleDown === undefined) return undefined;
  return { ...(scaleUp && { scaleUp }), ...(scaleDown && { scaleDown }) };
}

function readRules(json: unknown): autoscaling.HPAScalingRules | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  const seconds = fieldOf(json, 'StabilizationWindowSeconds');
  const select = fieldOf(json, 'SelectPolicy');
  const policies = fieldOf(json, 'Policies');
  return {
    ...(typeof seconds === 'number' && { stabilizationWindowSeconds: seconds }),
    ...(typeof select === 'string' && { selectPolicy: select }),
    ...(Array.isArray(policies) && { policies: policies.map(readPolicy) }),
  };
}

function readPolicy(json: unknown): autoscaling.HPAScalingPolicy {
  const type = fieldOf(json, 'Type');
  const numberOf = (name: string) => {
    const value = fieldOf(json, name);
    return typeof value === 'number' ? value : 0;
  };
  return {
    type: typeof type === 'string' ? type : '',
    value: numberOf('Value'),
    periodSeconds: numberOf('PeriodSeconds'),
  };
}

/** Returns a field by its name. Like Go, it ignores case. */
function fieldOf(json: unknown, name: string): unknown {
  if (typeof json !== 'object' || json === null) return undefined;
  const found = Object.entries(json).find(([key]) => key.toLowerCase() === name.toLowerCase());
  return found?.[1] ?? undefined;
}
