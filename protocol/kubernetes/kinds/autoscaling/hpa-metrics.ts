/** The conversion of metrics between autoscaling/v2 and the annotations of autoscaling/v1. */

import type * as autoscaling from '../../../api-types/autoscaling-v2.ts';

/** The target or current values of a metric in autoscaling/v1, for all metric types. In the order of Go's fields. */
interface MetricValues {
  readonly target?: autoscaling.CrossVersionObjectReference;
  readonly metricName?: string;
  readonly metricSelector?: unknown;
  readonly selector?: unknown;
  readonly name?: string;
  readonly container?: string;
  readonly [field: string]: unknown;
}

type Fields = Record<string, unknown>;
type Metric = Pick<autoscaling.MetricIdentifier, 'name' | 'selector'>;

/** A metric of either version: its type, and the source in a field of its own. */
type AnyMetric = { readonly type?: string } & { readonly [source: string]: unknown };

const sources = ['object', 'pods', 'resource', 'containerResource', 'external'] as const;
type Source = (typeof sources)[number];

/**
 * The names of the value, average and utilization of each source in autoscaling/v1. A prefix `target` or `current` is
 * added.
 */
const valueNames: Readonly<Record<Source, { value?: string; average: string; share?: string }>> = {
  object: { value: 'Value', average: 'averageValue' },
  pods: { average: 'AverageValue' },
  resource: { share: 'AverageUtilization', average: 'AverageValue' },
  containerResource: { share: 'AverageUtilization', average: 'AverageValue' },
  external: { value: 'Value', average: 'AverageValue' },
};

function prefixedName(prefix: 'target' | 'current', name: string): string {
  return name === 'averageValue' ? name : prefix + name;
}

/** Converts a target metric to autoscaling/v1. */
export function metricToV1(metric: autoscaling.MetricSpec): object {
  return convertSource(metric as unknown as AnyMetric, (source, given) => toV1Source(source, given, 'target'));
}

/** Converts a current metric to autoscaling/v1. */
export function metricStatusToV1(metric: autoscaling.MetricStatus): object {
  return convertSource(metric as unknown as AnyMetric, (source, given) => toV1Source(source, given, 'current'));
}

/** Converts a target metric from autoscaling/v1. */
export function metricFromV1(metric: object): autoscaling.MetricSpec {
  const converted = convertSource(metric as AnyMetric, (source, given) =>
    fromV1Source(source, given as MetricValues, 'target'),
  );
  return converted as unknown as autoscaling.MetricSpec;
}

/** Converts a current metric from autoscaling/v1. */
export function metricStatusFromV1(metric: object): autoscaling.MetricStatus {
  const converted = convertSource(metric as AnyMetric, (source, given) =>
    fromV1Source(source, given as MetricValues, 'current'),
  );
  return converted as unknown as autoscaling.MetricStatus;
}

function convertSource(metric: AnyMetric, make: (source: Source, given: Fields) => Fields): Fields {
  const converted: Fields = { type: metric.type ?? '' };
  for (const source of sources) {
    const sourceFields = metric[source];
    if (typeof sourceFields === 'object' && sourceFields !== null)
      converted[source] = make(source, sourceFields as Fields);
  }
  return converted;
}

function toV1Source(source: Source, sourceFields: Fields, prefix: 'target' | 'current'): Fields {
  const amounts = (sourceFields[prefix] ?? {}) as Partial<autoscaling.MetricTarget>;
  const metric = (sourceFields.metric ?? {}) as Partial<Metric>;
  const { value, average, share } = valueNames[source];
  const converted: Fields = {};
  if (source === 'object') converted.target = sourceFields.describedObject;
  if (source === 'resource' || source === 'containerResource') converted.name = sourceFields.name;
  else converted.metricName = metric.name ?? '';
  if (source === 'external' && metric.selector !== undefined) converted.metricSelector = metric.selector;
  // Go writes a missing quantity as 0 if the field is not a pointer.
  const isSure = source === 'object' || (source === 'external' && prefix === 'current');
  if (value !== undefined && (isSure || amounts.value !== undefined))
    converted[prefixedName(prefix, value)] = amounts.value ?? '0';
  if (share !== undefined && amounts.averageUtilization !== undefined) {
    converted[prefixedName(prefix, share)] = amounts.averageUtilization;
  }
  const isSureAverage = source === 'pods' || (share !== undefined && prefix === 'current');
  if (source !== 'object' && (isSureAverage || amounts.averageValue !== undefined)) {
    converted[prefixedName(prefix, average)] = amounts.averageValue ?? '0';
  }
  if ((source === 'object' || source === 'pods') && metric.selector !== undefined) converted.selector = metric.selector;
  if (source === 'object' && amounts.averageValue !== undefined) converted.averageValue = amounts.averageValue;
  if (source === 'containerResource') converted.container = sourceFields.container;
  return converted;
}

function fromV1Source(source: Source, sourceFields: MetricValues, prefix: 'target' | 'current'): Fields {
  const { value, average, share } = valueNames[source];
  const [amount, averageAmount, shareAmount] = [value, average, share].map((name) =>
    name === undefined ? undefined : sourceFields[prefixedName(prefix, name)],
  );
  const amounts: Fields = {};
  if (prefix === 'target') amounts.type = targetType(source, amount, averageAmount, shareAmount);
  if (amount !== undefined) amounts.value = amount;
  if (averageAmount !== undefined) amounts.averageValue = averageAmount;
  if (shareAmount !== undefined) amounts.averageUtilization = shareAmount;
  if (source === 'resource') return { name: sourceFields.name ?? '', [prefix]: amounts };
  if (source === 'containerResource')
    return { name: sourceFields.name ?? '', container: sourceFields.container ?? '', [prefix]: amounts };
  const selector = source === 'external' ? sourceFields.metricSelector : sourceFields.selector;
  const metric = { name: sourceFields.metricName ?? '', ...(selector !== undefined && { selector }) };
  return { ...(source === 'object' && { describedObject: sourceFields.target }), metric, [prefix]: amounts };
}

function targetType(source: Source, value: unknown, average: unknown, utilization: unknown): string {
  if (source === 'pods') return 'AverageValue';
  if (source === 'object') return average === undefined ? 'Value' : 'AverageValue';
  if (source === 'external') return value === undefined ? 'AverageValue' : 'Value';
  return utilization === undefined ? 'AverageValue' : 'Utilization';
}
