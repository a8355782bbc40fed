/** The usage samples of the kubelets: the last two of each node, and the usage between them. */

import type { ContainerStats, NodeStatsGiven } from '../../../protocol/messages/streaming.ts';

/** A sample of one node. */
export type NodeUsageSample = NodeStatsGiven['body'];

/** The last two samples of a node. */
export interface NodeUsageSamples {
  readonly last: NodeUsageSample;
  readonly previous: NodeUsageSample | undefined;
  /** When the last one arrived, and the ms that the cluster has skipped before it. */
  readonly arrival: Arrival;
  readonly skippedMs: number;
}

/** When a sample arrived, by both clocks of the server. */
export interface Arrival {
  readonly nowMs: number;
  readonly monotonicMs: number;
}

/** The resource usage of a container. */
export interface ContainerUsageSample {
  readonly name: string;
  /** In nanocores (billionths of a core). */
  readonly cpuNano: number;
  readonly memoryBytes: number;
}

/** The resource usage of a pod in a time window. */
export interface PodUsage {
  readonly namespace: string;
  readonly name: string;
  /** The end of the window in ms since the epoch, and its length in ms. */
  readonly at: number;
  readonly windowMs: number;
  readonly containers: readonly ContainerUsageSample[];
}

/** Adds a sample. One that is not newer than the last is a delayed duplicate and is ignored. */
export function addUsageSample(
  samples: NodeUsageSamples | undefined,
  reading: NodeUsageSample,
  arrival: Arrival,
): NodeUsageSamples {
  if (samples === undefined) return { last: reading, previous: undefined, arrival, skippedMs: 0 };
  const stampedMs = reading.at - samples.last.at;
  if (stampedMs <= 0) return samples;
  // If the wall clocks of both machines have jumped, a live cluster has skipped that time, and nothing has used any CPU.
  const before = samples.arrival;
  const ranMs = arrival.monotonicMs - before.monotonicMs;
  const jumpedMs = Math.min(stampedMs, arrival.nowMs - before.nowMs) - ranMs;
  const skippedMs = jumpedMs > skipMinMs && ranMs > 0 ? jumpedMs : 0;
  return { last: reading, previous: samples.last, arrival, skippedMs };
}

const skipMinMs = 250;

/** Calculates the usage of a pod; undefined if one of its containers is not in both samples. */
export function podUsage(
  { last, previous, skippedMs }: NodeUsageSamples,
  { namespace = '', name }: { readonly namespace?: string; readonly name: string },
): PodUsage | undefined {
  const [containers, earlier = []] = [last, previous].map(
    (sample) => sample?.pods.find((one) => one.name === name && one.namespace === namespace)?.containers,
  );
  if (containers === undefined || previous === undefined) return undefined;
  const windowMs = last.at - previous.at - skippedMs;
  const usages = containers.flatMap((container) => usageOf(container, earlier, windowMs) ?? []);
  return usages.length < containers.length ? undefined : { namespace, name, at: last.at, windowMs, containers: usages };
}

function usageOf(
  now: ContainerStats,
  earlier: readonly ContainerStats[],
  windowMs: number,
): ContainerUsageSample | undefined {
  const before = earlier.find(({ name, startedAt }) => name === now.name && startedAt === now.startedAt);
  if (before === undefined) return undefined;
  const cpuNano = Math.round(((now.usedCpuMs - before.usedCpuMs) / windowMs) * 1e9);
  return { name: now.name, cpuNano: Math.max(0, cpuNano), memoryBytes: now.memoryBytes };
}

/**
 * Calculates the usage of a node, or undefined if there are not two samples yet. Its CPU time is that of the whole
 * machine, or of its containers if the kubelet says no more.
 */
export function nodeUsage(
  readings: NodeUsageSamples,
): (Omit<PodUsage, 'namespace' | 'name' | 'containers'> & Omit<ContainerUsageSample, 'name'>) | undefined {
  const { last, previous, skippedMs } = readings;
  if (previous === undefined) return undefined;
  const windowMs = last.at - previous.at - skippedMs;
  let cpuNano = 0;
  let memoryBytes = 0;
  const isSameBoot = last.cpu !== undefined && previous.cpu !== undefined && last.cpu.usedMs >= previous.cpu.usedMs;
  if (isSameBoot) {
    cpuNano = Math.round((((last.cpu?.usedMs ?? 0) - (previous.cpu?.usedMs ?? 0)) / windowMs) * 1e9);
  } else
    for (const pod of last.pods) for (const one of podUsage(readings, pod)?.containers ?? []) cpuNano += one.cpuNano;
  for (const { containers } of last.pods) for (const one of containers) memoryBytes += one.memoryBytes;
  return { at: last.at, windowMs, cpuNano, memoryBytes };
}
