/** The calculation of the number of replicas from the pods' resource usage and the target (`replica_calculator.go`). */

import { ownField } from '../../../../protocol/copy-object.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { isSidecar, sumPodResources } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { milliValue, parseQuantity, type Quantity } from '../../../../protocol/kubernetes/quantity.ts';
import { windowField } from '../../../../protocol/messages/streaming.ts';
import type { KubernetesObject, Pod } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';

/** A PodMetrics of metrics.k8s.io. */
export type PodMetrics = KubernetesObject & {
  readonly timestamp: string;
  readonly [windowField]: string;
  readonly containers: readonly { readonly name: string; readonly usage: Readonly<Record<string, string>> }[];
};

/** The measured resource, of all containers of a pod or only one. */
export interface MetricSelection {
  readonly resource: string;
  readonly container?: string;
}

/** The target: a percentage of the requests, or an amount for each pod, in thousandths. */
export type MetricTarget = { readonly utilization: number } | { readonly average: number };

/** The proposed number of replicas. */
export interface ReplicaProposal {
  readonly replicas: number;
  /** The average usage of the pods, as a percentage of their requests if the target is one, and in thousandths. */
  readonly utilization?: number;
  readonly average: number;
}

/** The settings `--horizontal-pod-autoscaler-...`. Times are in ms. */
export interface ReplicaCalculatorOptions {
  /** How far the ratio of usage and target may be above and below 1 without a change. */
  readonly tolerance: { readonly up: number; readonly down: number };
  readonly cpuInitializationMs: number;
  readonly initialReadinessMs: number;
}

/** Returns whether the ratio of usage and target is so close to 1 that nothing changes. */
export function isTolerated(ratio: number, { up, down }: ReplicaCalculatorOptions['tolerance']): boolean {
  return 1 - down <= ratio && ratio <= 1 + up;
}

/** The usage of a pod, in thousandths, with the time and length of the measurement. */
interface Sample {
  readonly milli: number;
  readonly atMs: number;
  readonly windowMs: number;
}

/** Returns the usage of pods by name. A pod without the usage of a container is left out. */
function samplesOf(metrics: readonly PodMetrics[], { resource, container }: MetricSelection): Map<string, Sample> {
  const samples = new Map<string, Sample>();
  for (const { metadata, timestamp, [windowField]: measuredFor, containers } of metrics) {
    const selected = container === undefined ? containers : containers.filter(({ name }) => name === container);
    const amounts = selected.map(({ usage }) => ownField(usage, resource));
    if (amounts.length === 0 || amounts.some((amount) => amount === undefined)) continue;
    const milli = amounts.reduce((sum, amount) => sum + milliValue(parseQuantity(amount ?? '0')), 0);
    samples.set(metadata.name, { milli, atMs: fromRfc3339(timestamp), windowMs: spanMs(measuredFor) });
  }
  return samples;
}

/** Parses a duration of metrics-server, such as `15.016s` or `1m0s`. */
function spanMs(text: string): number {
  const [, minutes = '0', seconds = '0'] = /^(?:(\d+)m)?([\d.]+)s$/.exec(text) ?? [];
  return (Number(minutes) * 60 + Number(seconds)) * 1000;
}

/** The pods in three groups: ready pods with usage, pods that are not ready, and pods without usage. */
interface PodGroups {
  ready: number;
  readonly unready: string[];
  readonly missing: string[];
}

function groupPods(
  pods: readonly Pod[],
  samples: Map<string, Sample>,
  { resource }: MetricSelection,
  options: ReplicaCalculatorOptions,
  nowMs: number,
): PodGroups {
  const groups: PodGroups = { ready: 0, unready: [], missing: [] };
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    const sample = samples.get(name);
    if (deletionTimestamp !== undefined || pod.status?.phase === 'Failed') samples.delete(name);
    else if (pod.status?.phase === 'Pending') groups.unready.push(name);
    else if (sample === undefined) groups.missing.push(name);
    else if (resource === 'cpu' && isStarting(pod, sample, options, nowMs)) groups.unready.push(name);
    else groups.ready++;
  }
  for (const name of groups.unready) samples.delete(name);
  return groups;
}

/** Returns whether a pod is starting. Its CPU usage then does not predict its later usage. */
function isStarting(pod: Pod, sample: Sample, options: ReplicaCalculatorOptions, nowMs: number): boolean {
  const condition = conditionOf(pod.status?.conditions, 'Ready');
  const { startTime } = pod.status ?? {};
  if (condition === undefined || startTime === undefined) return true;
  const startMs = fromRfc3339(startTime);
  const { lastTransitionTime } = condition;
  const changedMs = lastTransitionTime == null ? Number.NEGATIVE_INFINITY : fromRfc3339(lastTransitionTime);
  const isUnready = condition.status === 'False';
  if (startMs + options.cpuInitializationMs > nowMs) {
    return isUnready || sample.atMs < changedMs + sample.windowMs;
  }
  return isUnready && startMs + options.initialReadinessMs > changedMs;
}

/** Returns the requests of pods by name. @throws Error if one is missing, since there is no percentage of it */
function requestsOf(pods: readonly Pod[], measured: MetricSelection): Map<string, number> {
  return new Map(pods.map((pod) => [pod.metadata.name, requestOf(pod, measured)]));
}

function requestOf(pod: Pod, { resource, container }: MetricSelection): number {
  const { metadata, spec } = pod;
  if (container === undefined && hasOwnRequests(pod)) {
    const request: Quantity | undefined = ownField(sumPodResources(spec, 'requests'), resource);
    if (request === undefined) throw new Error(`missing pod-level request for ${resource} in Pod ${metadata.name}`);
    return milliValue(request);
  }
  const all = [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)];
  const selected = container === undefined ? all : all.filter(({ name }) => name === container);
  if (container !== undefined && selected.length === 0) {
    throw new Error(`container ${container} not found in Pod ${metadata.name}`);
  }
  return selected.reduce((sum, { name, resources }) => {
    const request = ownField(resources?.requests, resource);
    if (request !== undefined) return sum + milliValue(parseQuantity(request));
    throw new Error(`missing request for ${resource} in container ${name} of Pod ${metadata.name}`);
  }, 0);
}

/** Returns whether a pod has requests for all its containers together (`IsPodLevelRequestsSet`). */
function hasOwnRequests({ spec }: Pod): boolean {
  const names = Object.keys(spec.resources?.requests ?? {});
  return names.some((name) => name === 'cpu' || name === 'memory' || name.startsWith('hugepages-'));
}

/** The ratio of the usage to the target, and the average usage. */
interface Ratio {
  readonly ratio: number;
  readonly utilization?: number;
  readonly average: number;
}

function ratioOf(
  used: ReadonlyMap<string, number>,
  requests: ReadonlyMap<string, number>,
  target: MetricTarget,
): Ratio {
  let total = 0;
  let requested = 0;
  let count = 0;
  for (const [name, milli] of used) {
    const request = requests.get(name);
    if ('utilization' in target && request === undefined) continue;
    total += milli;
    requested += request ?? 0;
    count++;
  }
  const average = Math.floor(total / count);
  if ('average' in target) return { ratio: average / target.average, average };
  if (requested === 0) throw new Error('no metrics returned matched known pods');
  // The product can be larger than the integers that a number has exactly.
  const utilization = Number((BigInt(total) * 100n) / BigInt(requested));
  return { ratio: utilization / target.utilization, utilization, average };
}

/** Returns the usage that is assumed for a pod without one when the others use little: all that it may use. */
function targetUsage(target: MetricTarget, request = 0): number {
  if ('average' in target) return target.average;
  return Math.floor((request * Math.max(100, target.utilization)) / 100);
}

/**
 * Proposes a number of replicas from the usage of the pods. For pods without usage, the value with the smaller change
 * is assumed.
 *
 * @throws Error with the reason if nothing can be proposed
 */
export function proposeReplicas(
  replicas: number,
  pods: readonly Pod[],
  metrics: readonly PodMetrics[],
  measured: MetricSelection,
  target: MetricTarget,
  options: ReplicaCalculatorOptions,
  nowMs: number,
): ReplicaProposal {
  if (pods.length === 0) throw new Error('no pods returned by selector while calculating replica count');
  const samples = samplesOf(metrics, measured);
  const { ready, unready, missing } = groupPods(pods, samples, measured, options, nowMs);
  if (samples.size === 0) throw new Error('did not receive metrics for targeted pods (pods might be unready)');
  const requests = 'utilization' in target ? requestsOf(pods, measured) : new Map<string, number>();
  const used = new Map([...samples].map(([name, { milli }]) => [name, milli]));
  const { ratio, utilization, average } = ratioOf(used, requests, target);
  const usage = { ...(utilization !== undefined && { utilization }), average };
  const isClose = (one: number) => isTolerated(one, options.tolerance);
  const isGrowing = ratio > 1;
  if (missing.length === 0 && !(unready.length > 0 && isGrowing)) {
    return { replicas: isClose(ratio) ? replicas : Math.ceil(ratio * ready), ...usage };
  }
  if (ratio !== 1) for (const name of missing) used.set(name, isGrowing ? 0 : targetUsage(target, requests.get(name)));
  if (isGrowing) for (const name of unready) used.set(name, 0);
  const adjustedRatio = ratioOf(used, requests, target).ratio;
  const isTurned = (ratio < 1 && adjustedRatio > 1) || (isGrowing && adjustedRatio < 1);
  const next = Math.ceil(adjustedRatio * used.size);
  const isBackwards = (adjustedRatio < 1 && next > replicas) || (adjustedRatio > 1 && next < replicas);
  return { replicas: isClose(adjustedRatio) || isTurned || isBackwards ? replicas : next, ...usage };
}
