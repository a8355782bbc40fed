/** Decides whether a story is about a workload that does not come up, so that a warning would tell it nothing. */

import type { Pod } from '../../../protocol/objects.ts';
import { StarPattern } from '../../../protocol/star-pattern.ts';
import { matchesSelector } from '../../conditions/counts.ts';
import type { CountComparison } from '../../format/basic-values.ts';
import type { Condition } from '../../format/condition.ts';
import type { PodsCondition } from '../../format/condition-fields.ts';
import { parseComparison, satisfies } from '../../value-formats.ts';
import type { WorkloadHistory } from './workload-histories.ts';

/** A workload that has never come up. */
export interface UnservedWorkload extends Pick<WorkloadHistory, 'title' | 'crashes' | 'statuses'> {
  readonly pods: readonly Pod[];
  readonly labels: Pod['metadata']['labels'];
  readonly reason: string;
}

/** Returns whether a condition asks for the failure of a workload. `all` are the workloads of the run. */
export function expectsFailure(
  { pods, event, endpoints = {}, cel }: Condition,
  workload: UnservedWorkload,
  all: readonly WorkloadHistory[],
): boolean {
  const names = [nameOf(workload), ...Object.values(workload.labels ?? {})];
  return (
    (pods !== undefined && asksForFailedPods(pods, workload)) ||
    (event !== undefined && asksForFailureEvent(event, workload)) ||
    Object.entries(endpoints).some(([service, count]) => names.includes(service) && asksForNone(count)) ||
    (cel !== undefined && looksAtFailure(cel, workload, names, all))
  );
}

const nameOf = ({ title }: Pick<WorkloadHistory, 'title'>) => title.slice(title.indexOf('/') + 1);
const allows = (count: CountComparison, value: number) => satisfies(parseComparison(count), value);
const asksForNone = (count: CountComparison) => allows(count, 0) && !allows(count, 1);

function asksForFailedPods(
  { count = '>= 1', matching, status, ready, restarts }: PodsCondition,
  { labels, statuses, crashes }: UnservedWorkload,
): boolean {
  if (!matchesSelector(matching, labels)) return false;
  const isOfFailure =
    ready === false ||
    (status !== undefined && status !== 'Running' && statuses.has(status)) ||
    (restarts !== undefined && !allows(restarts, 0) && (crashes > 0 || statuses.has('Running')));
  if (isOfFailure) return !allows(count, 0);
  return asksForNone(count) && restarts === undefined && (status ?? 'Running') === 'Running';
}

/** The reasons of Events that tell why a pod does not come up. */
const failureReasons = /^(Failed|BackOff|Unhealthy|Err|Inspect|NotTriggerScaleUp|OutOf|Deadline)|(Failed|Error)$/;

function asksForFailureEvent(
  { reason, about, count = '>= 1' }: NonNullable<Condition['event']>,
  workload: UnservedWorkload,
): boolean {
  const { pods } = workload;
  if (!failureReasons.test(reason) || allows(count, 0)) return false;
  if (about === undefined) return fitsReason(reason, workload);
  const name = about.slice(about.indexOf('/') + 1);
  // The second name stands for its ReplicaSets.
  const candidates = [nameOf(workload), `${nameOf(workload)}-x`, ...pods.map(({ metadata }) => metadata.name)];
  const isAboutClaim = /^(pvc|persistentvolumeclaim)\//i.test(about) && pods.some(({ spec }) => !spec.nodeName);
  return isAboutClaim || candidates.some((one) => new StarPattern(name, { ignoresCase: true }).test(one));
}

/** An Event that names no object stands only for the workloads that can have had it. */
function fitsReason(reason: string, { pods, crashes, statuses }: UnservedWorkload): boolean {
  if (reason === 'FailedCreate') return pods.length === 0;
  const isScheduled = pods.some(({ spec }) => spec.nodeName !== undefined);
  if (/Schedul|ScaleUp|Provision|Binding/.test(reason)) return pods.length > 0 && !isScheduled;
  if (reason === 'Unhealthy') return statuses.has('Running') && crashes === 0;
  return isScheduled && (crashes === 0 || /^Back[oO]ff/.test(reason));
}

/** An expression cannot be understood, but it shows which states it looks at, and of which workloads. */
function looksAtFailure(
  expression: string,
  { pods, crashes, statuses }: UnservedWorkload,
  names: readonly string[],
  all: readonly WorkloadHistory[],
): boolean {
  const words = new Set(expression.match(/[\w-]+/g));
  const isUnscheduled = pods.some(({ spec }) => spec.nodeName === undefined);
  const signs = [
    ...[...statuses].filter((status) => status !== 'Running').map((status) => status.replace(/^Init:/, '')),
    ...(crashes > 0 ? ['restartCount', 'terminated', 'waiting'] : ['waiting', 'initContainerStatuses']),
    ...(isUnscheduled ? ['PodScheduled', 'Unschedulable', 'nodeName'] : []),
    ...['unavailableReplicas', 'ReplicaFailure', 'ProgressDeadlineExceeded'],
  ];
  const isNamed = (name: string) => words.has(name) || words.has(`${name}-`) || words.has(`${name}-0`);
  return signs.some((sign) => words.has(sign)) && (names.some(isNamed) || !all.map(nameOf).some(isNamed));
}
