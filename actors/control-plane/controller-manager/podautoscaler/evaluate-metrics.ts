/** The metrics of an autoscaler: the calls that read them, and their evaluation. Each proposes a number of replicas, or says why it has no value. */

import type * as autoscaling from '../../../../protocol/api-types/autoscaling-v2.ts';
import type { HorizontalPodAutoscaler } from '../../../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import { approximateValue, parseQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { Scale } from '../../apiserver/verbs/scale-object.ts';
import type { CustomKinds } from '../controller/custom-kinds.ts';
import type { ApiCall, ApiResult } from '../controller/sync.ts';
import type { AutoscalerCache } from './cache.ts';
import { evaluateCustomMetric, metricCall, type ScaledWorkload } from './custom-metrics.ts';
import {
  type MetricResult,
  type RequestedMetric,
  requestedMetricOf,
  resourceMetricError,
  statusOf,
} from './metrics.ts';
import { type PodMetrics, proposeReplicas, type ReplicaCalculatorOptions } from './replica-calculator.ts';

/** Returns the tolerance of each direction: that of the autoscaler's `behavior`, or else the one of the cluster. */
function tolerancesOf(
  { behavior }: HorizontalPodAutoscaler['spec'],
  usual: number,
): ReplicaCalculatorOptions['tolerance'] {
  const read = (text: string | undefined) => (text === undefined ? usual : approximateValue(parseQuantity(text)));
  return { up: read(behavior?.scaleUp?.tolerance), down: read(behavior?.scaleDown?.tolerance) };
}

/** Returns the calls that read the metrics. The usage of the pods comes first, if any metric needs it. */
export function metricCalls(
  { metadata: { namespace = '' }, spec: { metrics = [] } }: HorizontalPodAutoscaler,
  { status }: Scale,
  custom: CustomKinds,
): ApiCall[] {
  const { selector = '' } = status ?? {};
  const others = metrics.filter((metric) => requestedMetricOf(metric) === undefined);
  const calls = others.map((metric) => metricCall(metric, { namespace, selector }, custom));
  const usage = { resource: 'pods.metrics.k8s.io', namespace, labelSelector: selector };
  return [
    ...(others.length < metrics.length ? [{ type: 'object.list', body: usage } as const] : []),
    ...calls.filter((call) => typeof call !== 'string'),
  ];
}

/** Returns what each metric of an autoscaler proposes, from the answers to the requests for them. */
export function evaluateMetrics(
  { spec }: HorizontalPodAutoscaler,
  workload: ScaledWorkload,
  { config, custom }: AutoscalerCache,
  answers: readonly ApiResult[],
  nowMs: number,
): readonly MetricResult[] {
  const options = {
    tolerance: tolerancesOf(spec, config['horizontal-pod-autoscaler-tolerance']),
    cpuInitializationMs: config['horizontal-pod-autoscaler-cpu-initialization-period'],
    initialReadinessMs: config['horizontal-pod-autoscaler-initial-readiness-delay'],
  };
  const { metrics = [] } = spec;
  const isMeasured = metrics.some((metric) => requestedMetricOf(metric) !== undefined);
  let next = isMeasured ? 1 : 0;
  return metrics.map((metric) => {
    const requested = requestedMetricOf(metric);
    if (requested !== undefined) return evaluateResource(metric, requested, workload, answers[0], options, nowMs);
    const call = metricCall(metric, workload, custom);
    const answer = typeof call === 'string' ? call : answers[next++];
    return evaluateCustomMetric(metric, workload, answer, options, nowMs);
  });
}

function evaluateResource(
  metric: autoscaling.MetricSpec,
  { measured, target, title }: RequestedMetric,
  { replicas, pods }: ScaledWorkload,
  answer: ApiResult | undefined,
  options: ReplicaCalculatorOptions,
  nowMs: number,
): MetricResult {
  try {
    const metrics = metricsIn(answer, measured.resource);
    const proposal = proposeReplicas(replicas, pods, metrics, measured, target, options, nowMs);
    return { replicas: proposal.replicas, title, status: statusOf(metric, { measured, target, title }, proposal) };
  } catch (error) {
    return { failure: resourceMetricError(metric, (error as Error).message) };
  }
}

/** Returns the metrics in a reply. @throws Error if there are none */
function metricsIn(answer: ApiResult | undefined, resource: string): readonly PodMetrics[] {
  const unable = `unable to get metrics for resource ${resource}:`;
  if (answer?.object === undefined) {
    throw new Error(`${unable} unable to fetch metrics from resource metrics API: ${answer?.refusal?.message}`);
  }
  const { items } = answer.object as KubernetesObject & { items?: readonly PodMetrics[] };
  if (!items?.length) throw new Error(`${unable} no metrics returned from resource metrics API`);
  return items;
}
