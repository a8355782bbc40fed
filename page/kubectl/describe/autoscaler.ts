/** HorizontalPodAutoscalers, in the words of `kubectl describe`. */

import type * as autoscaling from '../../../protocol/api-types/autoscaling-v2.ts';
import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import type { StoredObject } from '../../../protocol/objects.ts';
import { headLines, indentOf, line, tableLines, timeText } from './lines.ts';

/** An autoscaler of autoscaling/v2. */
export type Autoscaler = StoredObject<autoscaling.HorizontalPodAutoscaler>;

/** Describes a HorizontalPodAutoscaler. */
export function describeAutoscaler({ metadata, spec, status }: Autoscaler): string {
  const { scaleTargetRef, metrics = [], minReplicas, maxReplicas, behavior } = spec!;
  const { currentMetrics, currentReplicas = 0, desiredReplicas = 0, conditions = [] } = status ?? {};
  const rows = conditions.map(({ type, status, reason, message }) => [type, status, reason, message]);
  return [
    headLines(metadata),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    line('Reference', `${scaleTargetRef.kind}/${scaleTargetRef.name}`),
    line('Metrics', '( current / target )'),
    ...metrics.map((metric, i) => `${indentOf(1)}${metricText(metric, currentMetrics?.[i])}\n`),
    line('Min replicas', minReplicas ?? '<unset>'),
    line('Max replicas', maxReplicas),
    behavior
      ? `Behavior:\n${ruleLines('Scale Up', behavior.scaleUp)}${ruleLines('Scale Down', behavior.scaleDown)}`
      : '',
    line(`${scaleTargetRef.kind} pods`, `${currentReplicas} current / ${desiredReplicas} desired`),
    rows.length === 0 ? '' : `Conditions:\n${tableLines(['Type', 'Status', 'Reason', 'Message'], rows)}`,
  ].join('');
}

/** The kinds of metrics, each with the field that describes it. */
const metricFields = {
  External: 'external',
  Pods: 'pods',
  Object: 'object',
  Resource: 'resource',
  ContainerResource: 'containerResource',
} as const;

/** The fields of all kinds of metrics. */
interface MetricFields {
  readonly name?: string;
  readonly container?: string;
  readonly metric?: { readonly name: string };
  readonly describedObject?: { readonly kind: string; readonly name: string };
  readonly target?: autoscaling.MetricTarget;
  readonly current?: autoscaling.MetricValueStatus;
}

function metricText(metric: autoscaling.MetricSpec, status: autoscaling.MetricStatus | undefined): string {
  const type = metric.type as keyof typeof metricFields;
  const field = metricFields[type];
  if (field === undefined) return `<unknown metric type ${quoted(type)}>`;
  const source = (metric as unknown as Record<string, MetricFields>)[field]!;
  const current = (status as unknown as Record<string, MetricFields> | undefined)?.[field]?.current;
  const { name, container, describedObject, target } = source;
  const metricName = quoted(source.metric?.name ?? '');
  const { averageValue, value } = target!;
  const ofAverage = `${current?.averageValue ?? '<unknown>'} / ${averageValue}`;
  const ofTarget =
    averageValue === undefined
      ? `(target value):\t${current?.value ?? '<unknown>'} / ${value}`
      : `(target average value):\t${ofAverage}`;
  if (type === 'External') return `${metricName} ${ofTarget}`;
  if (type === 'Pods') return `${metricName} on pods:\t${ofAverage}`;
  if (type === 'Object') return `${metricName} on ${describedObject?.kind}/${describedObject?.name} ${ofTarget}`;
  const subject = `resource ${name}${container === undefined ? '' : ` of container "${container}"`} on pods`;
  if (averageValue !== undefined) return `${subject}:\t${ofAverage}`;
  return `${subject}  (as a percentage of request):\t${utilizationText(current)} / ${shareText(target?.averageUtilization)}`;
}

function utilizationText({ averageUtilization, averageValue }: Partial<autoscaling.MetricValueStatus> = {}): string {
  return averageUtilization === undefined ? '<unknown>' : `${averageUtilization}% (${averageValue})`;
}

function shareText(percent: number | undefined): string {
  return percent === undefined ? '<auto>' : `${percent}%`;
}

function ruleLines(title: string, rules: autoscaling.HPAScalingRules | undefined): string {
  if (rules === undefined) return '';
  const { stabilizationWindowSeconds, selectPolicy = 'Max', policies = [] } = rules;
  const lines = [`  ${title}:`];
  if (stabilizationWindowSeconds !== undefined)
    lines.push(`    Stabilization Window: ${stabilizationWindowSeconds} seconds`);
  if (policies.length > 0) lines.push(`    Select Policy: ${selectPolicy}`, '    Policies:');
  for (const { type, value, periodSeconds } of policies) {
    lines.push(`      - Type: ${type}\tValue: ${value}\tPeriod: ${periodSeconds} seconds`);
  }
  return lines.map((text) => `${text}\n`).join('');
}
