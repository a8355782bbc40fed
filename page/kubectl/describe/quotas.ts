/** Namespaces and the limits in them, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import type * as scheduling from '../../../protocol/api-types/scheduling-v1.ts';
import { formatQuantity, parseQuantity } from '../../../protocol/kubernetes/quantity.ts';
import { formatLabels, selectorCell } from '../../../protocol/kubernetes/tables/labels.ts';
import type { Namespace, PodDisruptionBudget, StoredObject } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { indentOf, keysOf, line, markLines, rowLines, tableLines, timeText } from './lines.ts';

export type ResourceQuota = StoredObject<core.ResourceQuota>;
export type LimitRange = StoredObject<core.LimitRange>;
export type PriorityClass = StoredObject<scheduling.PriorityClass>;

/** Describes a namespace with its quotas and limits. */
export async function describeNamespace({ metadata, status }: Namespace, cluster: ClusterReader): Promise<string> {
  const path = `/api/v1/namespaces/${metadata.name}`;
  const quotas = await cluster.list<ResourceQuota>(`${path}/resourcequotas`);
  const ranges = await cluster.list<LimitRange>(`${path}/limitranges`);
  return [
    line('Name', metadata.name),
    markLines(metadata),
    line('Status', status?.phase),
    transitionLines(status?.conditions),
    '\n',
    quotas.length === 0 ? 'No resource quota.\n' : `Resource Quotas\n${quotas.map(quotaLines).join('')}`,
    '\n',
    ranges.length === 0 ? 'No LimitRange resource.\n' : rangeLines(ranges),
  ].join('');
}

/** A condition with the time when it began. */
export type TimedCondition = Pick<
  core.NamespaceCondition,
  'type' | 'status' | 'lastTransitionTime' | 'reason' | 'message'
>;

/** Writes conditions with the time when each began. */
export function transitionLines(conditions: readonly TimedCondition[] = []): string {
  if (conditions.length === 0) return '';
  const rows = conditions.map(({ type, status, lastTransitionTime, reason, message }) => [
    type,
    status,
    timeText(lastTransitionTime),
    reason,
    message,
  ]);
  return `Conditions:\n${tableLines(['Type', 'Status', 'LastTransitionTime', 'Reason', 'Message'], rows)}`;
}

function quotaLines({ metadata, spec, status }: ResourceQuota): string {
  const { hard = {}, used = {} } = status ?? {};
  const rows = keysOf(hard).map((name) => [name, used[name] ?? '0', hard[name]]);
  // The line under "Used" has three dashes, as in kubectl.
  const titles = [
    ['Resource', 'Used', 'Hard'],
    ['--------', '---', '---'],
  ];
  return line('Name', metadata.name, 1) + scopeLines(spec?.scopes, 1, '* ') + rowLines([...titles, ...rows]);
}

const scopeHelp: Readonly<Record<string, string>> = {
  Terminating:
    'Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.',
  NotTerminating:
    'Matches all pods that do not have an active deadline. These pods usually include long running pods whose container command is not expected to terminate.',
  BestEffort:
    'Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.',
  NotBestEffort:
    'Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.',
};

function scopeLines(scopes: readonly string[] = [], level: number, bullet: string): string {
  if (scopes.length === 0) return '';
  const sorted = scopes.toSorted();
  const help = sorted.flatMap((scope) => scopeHelp[scope] ?? []);
  return line('Scopes', sorted.join(', '), level) + help.map((text) => `${indentOf(level)}${bullet}${text}\n`).join('');
}

/** Describes a ResourceQuota. */
export function describeQuota({ metadata, spec, status }: ResourceQuota): string {
  const { hard = {}, used = {} } = status ?? {};
  const rows = keysOf(hard).map((name) => [name, inFormatOf(used[name] ?? '0', hard[name]!), hard[name]]);
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    scopeLines(spec?.scopes, 0, ' * '),
    tableLines(['Resource', 'Used', 'Hard'], rows, 0),
  ].join('');
}

/** Writes an amount in the format of another: as a whole number if that differs. */
function inFormatOf(text: string, other: string): string {
  const amount = parseQuantity(text);
  const { format } = parseQuantity(other);
  if (amount.format === format) return text;
  const unit = parseQuantity('1').nano;
  return formatQuantity({ nano: ((amount.nano + unit - 1n) / unit) * unit, format });
}

const limitTitles = ['Type', 'Resource', 'Min', 'Max', 'Default Request', 'Default Limit', 'Max Limit/Request Ratio'];

function limitRows({ spec }: LimitRange): string[][] {
  return (spec?.limits ?? []).flatMap(({ type, min, max, defaultRequest, default: limit, maxLimitRequestRatio }) => {
    const lists = [min, max, defaultRequest, limit, maxLimitRequestRatio];
    const names = new Set(lists.flatMap((list) => Object.keys(list ?? {})));
    return [...names].sort().map((name) => [type, name, ...lists.map((list) => list?.[name] ?? '-')]);
  });
}

function rangeLines(ranges: readonly LimitRange[]): string {
  const [titles = '', ...rows] = tableLines(limitTitles, ranges.flatMap(limitRows), 0).trimEnd().split('\n');
  return `Resource Limits\n${[titles, ...rows].map((text) => ` ${text}\n`).join('')}`;
}

/** Describes a LimitRange. */
export function describeLimitRange(range: LimitRange): string {
  const { name, namespace } = range.metadata;
  return line('Name', name) + line('Namespace', namespace) + tableLines(limitTitles, limitRows(range), 0);
}

/** Describes a PodDisruptionBudget. */
export function describeBudget({ metadata, spec = {}, status }: PodDisruptionBudget): string {
  const { minAvailable, maxUnavailable, selector } = spec;
  const unavailable = maxUnavailable === undefined ? '' : line('Max unavailable', maxUnavailable);
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    minAvailable === undefined ? unavailable : line('Min available', minAvailable),
    line('Selector', selector === undefined ? '<unset>' : selectorCell(selector)),
    'Status:\n',
    line('Allowed disruptions', status?.disruptionsAllowed ?? 0, 2),
    line('Current', status?.currentHealthy ?? 0, 2),
    line('Desired', status?.desiredHealthy ?? 0, 2),
    line('Total', status?.expectedPods ?? 0, 2),
  ].join('');
}

/** Describes a PriorityClass. */
export function describePriorityClass({ metadata, ...priority }: PriorityClass): string {
  return [
    line('Name', metadata.name),
    line('Value', priority.value),
    line('GlobalDefault', priority.globalDefault ?? false),
    line('PreemptionPolicy', priority.preemptionPolicy),
    line('Description', priority.description),
    line('Annotations', formatLabels(metadata.annotations)),
  ].join('');
}
