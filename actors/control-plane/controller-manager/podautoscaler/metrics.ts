/** The metrics of an autoscaler, and how its status reports them. */

import type * as autoscaling from '../../../../protocol/api-types/autoscaling-v2.ts';
import {
  formatQuantity,
  milliValue,
  parseQuantity,
  type QuantityFormat,
} from '../../../../protocol/kubernetes/quantity.ts';
import type { MetricSelection, MetricTarget, ReplicaProposal } from './replica-calculator.ts';

type Metric = autoscaling.MetricSpec;

/** A metric that metrics-server provides. */
export interface RequestedMetric {
  readonly measured: MetricSelection;
  readonly target: MetricTarget;
  /** The name in conditions and events. */
  readonly title: string;
}

/** Returns the requested metric, or undefined if another API server provides it. */
export function requestedMetricOf(metric: Metric): RequestedMetric | undefined {
  const source = metric.resource ?? metric.containerResource;
  if (source === undefined) return undefined;
  const { name, target } = source;
  const container = metric.containerResource?.container;
  const measured = { resource: name, ...(container !== undefined && { container }) };
  if (target.averageValue !== undefined) {
    const average = milliValue(parseQuantity(target.averageValue));
    return { measured, target: { average }, title: `${name} resource` };
  }
  const called = container === undefined ? `${name} resource` : `${name} container resource`;
  const title = `${called} utilization (percentage of request)`;
  return { measured, target: { utilization: target.averageUtilization ?? 80 }, title };
}

/** The number of replicas that a metric proposes, or the reason why it has no value. */
export type MetricResult =
  | { readonly failure: MetricError }
  | { readonly replicas: number; readonly title: string; readonly status: autoscaling.MetricStatus };

/** The reason why a metric has no value, for events and the condition. */
export interface MetricError {
  readonly reason: string;
  readonly message: string;
  /** The whole error, for the event about all metrics. */
  readonly error: string;
}

/** Returns the error of a metric that metrics-server provides. */
export function resourceMetricError({ type, resource, containerResource }: Metric, why: string): MetricError {
  const { name, target } = resource ?? containerResource ?? { name: '', target: undefined };
  const message = `failed to get ${name} ${target?.averageValue === undefined ? 'utilization' : 'usage'}: ${why}`;
  const value = containerResource === undefined ? `${name} resource` : `${containerResource.container} container`;
  return { reason: `FailedGet${type}Metric`, message, error: `failed to get ${value} metric value: ${message}` };
}

/** Returns the current value of a metric in the form of the status. */
export function statusOf(
  { type, containerResource }: Metric,
  { measured }: RequestedMetric,
  proposal: ReplicaProposal,
): autoscaling.MetricStatus {
  const current = {
    ...(proposal.utilization !== undefined && { averageUtilization: proposal.utilization }),
    averageValue: quantityOf(proposal.average, measured.resource === 'memory' ? 'BinarySI' : 'DecimalSI'),
  };
  const resourceStatus = { name: measured.resource, current };
  return containerResource === undefined
    ? { type, resource: resourceStatus }
    : { type, containerResource: { ...resourceStatus, container: containerResource.container } };
}

/** Formats thousandths as a quantity. */
export function quantityOf(milli: number, format: QuantityFormat = 'DecimalSI'): string {
  return formatQuantity({ nano: BigInt(milli) * 1_000_000n, format });
}
