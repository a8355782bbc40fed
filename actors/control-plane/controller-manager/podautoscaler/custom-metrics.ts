/**
 * Metrics of other API servers: `custom.metrics.k8s.io` has those of pods and other objects, `external.metrics.k8s.io`
 * those of things outside the cluster.
 */

import type * as autoscaling from '../../../../protocol/api-types/autoscaling-v2.ts';
import { hasCondition } from '../../../../protocol/kubernetes/conditions.ts';
import { milliValue, parseQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import { groupResource } from '../../../../protocol/kubernetes/resources.ts';
import { goSelector } from '../../../../protocol/kubernetes/selectors/go-selector.ts';
import {
  formatSelector,
  selectorFromLabelSelector,
} from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { windowField } from '../../../../protocol/messages/streaming.ts';
import type { KubernetesObject, LabelSelector, Pod } from '../../../../protocol/objects.ts';
import { type CustomKinds, findKindOfGroup } from '../controller/custom-kinds.ts';
import type { ApiCall, ApiResult } from '../controller/sync.ts';
import { type MetricResult, quantityOf } from './metrics.ts';
import { isTolerated, type PodMetrics, proposeReplicas, type ReplicaCalculatorOptions } from './replica-calculator.ts';

type Metric = autoscaling.MetricSpec;
type Usage = Pick<MetricProposal, 'replicas' | 'current'>;
type MetricProposal = { replicas: number; title: string; current: autoscaling.MetricValueStatus };

const customGroup = 'custom.metrics.k8s.io';
const externalGroup = 'external.metrics.k8s.io';
/** The time that a value describes, if its server does not say it. */
const defaultWindowSeconds = 60;

/** The scaled workload and its pods. */
export interface ScaledWorkload {
  readonly namespace: string;
  /** The selector of its pods; empty for none. */
  readonly selector: string;
  /** The number of replicas in its spec. */
  readonly replicas: number;
  /** The number of replicas that it reports. */
  readonly reported: number;
  readonly pods: readonly Pod[];
}

/** A value of a metric in either API. */
interface MetricValue {
  readonly describedObject?: { readonly name: string };
  readonly timestamp: string;
  readonly windowSeconds?: number;
  readonly value: string;
}

/** Returns the request for a metric, or why there is none. */
export function metricCall(
  { external, object, pods }: Metric,
  { namespace, selector }: Pick<ScaledWorkload, 'namespace' | 'selector'>,
  kinds: CustomKinds,
): ApiCall | string {
  if (external !== undefined) {
    const { name, selector } = external.metric;
    const query = selection('labelSelector', selector);
    const target = { resource: `${name}.${externalGroup}`, group: externalGroup, versions: ['v1beta1'], query };
    return { type: 'aggregated.get', body: { ...target, namespace } };
  }
  const read = { group: customGroup, versions: ['v1beta2', 'v1beta1'], namespace };
  const metric: autoscaling.MetricIdentifier = (object ?? pods)?.metric ?? { name: '' };
  const query = selection('metricLabelSelector', metric.selector as LabelSelector | undefined);
  const target = { ...read, name: '*', subresource: metric.name };
  if (object === undefined)
    return {
      type: 'aggregated.get',
      body: { ...target, resource: `pods.${customGroup}`, query: { labelSelector: selector, ...query } },
    };
  const { kind, name } = object.describedObject;
  if (kind === 'Namespace')
    return { type: 'aggregated.get', body: { ...read, resource: `metrics.${customGroup}`, name: metric.name, query } };
  const found = findKindOfGroup(kinds, object.describedObject);
  if (found === undefined) return `unable to map kind ${kind} to resource: no matches for kind "${kind}"`;
  return {
    type: 'aggregated.get',
    body: { ...target, resource: `${groupResource(found)}.${customGroup}`, name, query },
  };
}

function selection(parameter: string, selector: LabelSelector | undefined): Record<string, string> {
  const text = selector === undefined ? '' : formatSelector(selectorFromLabelSelector(selector));
  return text === '' ? {} : { [parameter]: text };
}

/** Returns the number of replicas that a metric proposes, from the answer to its request. */
export function evaluateCustomMetric(
  metric: Metric,
  workload: ScaledWorkload,
  answer: ApiResult | string | undefined,
  options: ReplicaCalculatorOptions,
  nowMs: number,
): MetricResult {
  try {
    const { replicas, title, current } = proposalOf(metric, workload, valuesIn(metric, answer), options, nowMs);
    return { replicas, title, status: statusOf(metric, current) };
  } catch (error) {
    const message =
      error instanceof ReadError ? describeReadError(metric, workload, error.message) : (error as Error).message;
    return { failure: { reason: `FailedGet${metric.type}Metric`, message, error: describeFailure(metric, message) } };
  }
}

/** Thrown if the server returned no value. */
class ReadError extends Error {}

function valuesIn(metric: Metric, answer: ApiResult | string | undefined): readonly MetricValue[] {
  const api = metric.external === undefined ? 'custom' : 'external';
  if (typeof answer === 'string' || answer?.object === undefined) {
    const told = typeof answer === 'string' ? answer : (answer?.refusal?.message ?? '');
    // The client of this API looks for its version first.
    const isMissing = api === 'custom' && told.startsWith('the server could not find the requested resource');
    const why = isMissing ? `no custom metrics API (${customGroup}) registered` : told;
    throw new ReadError(`unable to fetch metrics from ${api} metrics API: ${why}`);
  }
  const { items = [] } = answer.object as KubernetesObject & { items?: readonly MetricValue[] };
  if (metric.object !== undefined && items.length !== 1) {
    const why = `the custom metrics API server returned ${items.length} results when we asked for exactly one`;
    throw new ReadError(`unable to fetch metrics from custom metrics API: ${why}`);
  }
  if (items.length === 0) throw new ReadError(`no metrics returned from ${api} metrics API`);
  return items;
}

function proposalOf(
  { external, object, pods }: Metric,
  workload: ScaledWorkload,
  values: readonly MetricValue[],
  options: ReplicaCalculatorOptions,
  nowMs: number,
): MetricProposal {
  const usage = values.reduce((sum, { value }) => sum + milliOf(value), 0);
  const source = external ?? object;
  if (source !== undefined) {
    const { metric, target } = source;
    const isAverage = target.averageValue !== undefined;
    const proposal = isAverage
      ? proposeForAverage(usage, milliOf(target.averageValue ?? '1'), workload, options)
      : proposeForTotal(usage, milliOf(target.value ?? '1'), workload, options);
    const selected = metric.selector === undefined ? 'nil' : goSelector(metric.selector as LabelSelector);
    const isOfObject = object !== undefined && !isAverage;
    const title = isOfObject
      ? `${object.describedObject.kind} metric ${metric.name}`
      : `external metric ${metric.name}(${selected})`;
    return { ...proposal, title };
  }
  const average = milliOf(pods?.target.averageValue ?? '1');
  const metrics = values.map(podMetricsOf);
  const measured = { resource: '' };
  const proposal = proposeReplicas(workload.replicas, workload.pods, metrics, measured, { average }, options, nowMs);
  const current = { averageValue: quantityOf(proposal.average) };
  return { replicas: proposal.replicas, current, title: `pods metric ${pods?.metric.name}` };
}

function podMetricsOf({ describedObject, timestamp, windowSeconds, value }: MetricValue): PodMetrics {
  return {
    apiVersion: 'metrics.k8s.io/v1beta1',
    kind: 'PodMetrics',
    metadata: { name: describedObject?.name ?? '' },
    timestamp,
    [windowField]: `${windowSeconds ?? defaultWindowSeconds}s`,
    containers: [{ name: '', usage: { '': value } }],
  };
}

/** The target is an amount for each replica (`GetExternalPerPodMetricReplicas`). */
function proposeForAverage(
  usage: number,
  target: number,
  { reported }: ScaledWorkload,
  { tolerance }: ReplicaCalculatorOptions,
): Usage {
  const isClose = isTolerated(usage / (target * reported), tolerance);
  const replicas = isClose ? reported : countOf(usage / target);
  // Without any pod, Go's division has this result on most machines.
  const average = reported === 0 ? -(2 ** 63) : Math.ceil(usage / reported);
  return { replicas, current: { averageValue: quantityOf(average) } };
}

/** The target is an amount for all ready pods together (`getUsageRatioReplicaCount`). */
function proposeForTotal(
  usage: number,
  target: number,
  { replicas, pods }: ScaledWorkload,
  { tolerance }: ReplicaCalculatorOptions,
): Usage {
  const ratio = usage / target;
  const current = { value: quantityOf(usage) };
  if (replicas === 0) return { replicas: countOf(ratio), current };
  if (isTolerated(ratio, tolerance)) return { replicas, current };
  if (pods.length === 0)
    throw new Error('unable to calculate ready pods: no pods returned by selector while calculating replica count');
  const ready = pods.filter((pod) => pod.status?.phase === 'Running' && hasCondition(pod, 'Ready'));
  return { replicas: countOf(ratio * ready.length), current };
}

/** Rounds a number of replicas up, to at most the largest one that an object can have. */
function countOf(replicas: number): number {
  return Math.min(Math.ceil(replicas), 2 ** 31 - 1);
}

function milliOf(quantity: string): number {
  return milliValue(parseQuantity(quantity));
}

function statusOf({ type, external, object, pods }: Metric, current: autoscaling.MetricValueStatus) {
  if (external !== undefined) return { type, external: { metric: external.metric, current } };
  if (object === undefined) return { type, pods: { metric: pods?.metric ?? { name: '' }, current } };
  return { type, object: { metric: object.metric, current, describedObject: object.describedObject } };
}

function describeReadError({ external, object, pods }: Metric, { namespace }: ScaledWorkload, why: string): string {
  if (external !== undefined) {
    const { name, selector } = external.metric;
    const selected = selector === undefined ? 'nil' : goSelector(selector as LabelSelector);
    return `unable to get external metric ${namespace}/${name}/${selected}: ${why}`;
  }
  if (object === undefined) return `unable to get metric ${pods?.metric.name}: ${why}`;
  const { kind, name } = object.describedObject;
  // Kubernetes writes the parts in this order.
  return `unable to get metric ${object.metric.name}: ${kind} on ${namespace} ${name}/${why}`;
}

/** Returns the whole error of a metric, of which the event and the condition have only the end. */
function describeFailure({ external, object }: Metric, message: string): string {
  const {
    metric: { name },
    target,
  } = external ?? object ?? { metric: { name: '' }, target: undefined };
  const isAverage = target?.averageValue !== undefined;
  if (external !== undefined) {
    const part = isAverage ? `${name} external metric` : `external metric ${name}`;
    return `failed to get ${name} external metric value: failed to get ${part}: ${message}`;
  }
  if (object === undefined) return `failed to get pods metric value: ${message}`;
  const part = isAverage ? `failed to get ${name} object metric: ` : '';
  return `failed to get object metric value: ${part}${message}`;
}
