/** NodeMetrics and PodMetrics of metrics.k8s.io/v1beta1. */

import type { JsonObject } from '../../../protocol/json-object.ts';
import { windowField } from '../../../protocol/messages/streaming.ts';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import type { ContainerUsageSample, nodeUsage, PodUsage } from './node-usage-samples.ts';

const apiVersion = 'metrics.k8s.io/v1beta1';

/** Makes the metrics of a node. */
export function nodeMetrics(
  node: Node,
  usage: NonNullable<ReturnType<typeof nodeUsage>>,
  now: number,
): KubernetesObject & JsonObject {
  const { at, windowMs } = usage;
  return {
    apiVersion,
    kind: 'NodeMetrics',
    metadata: metadataOf(node, now),
    timestamp: toRfc3339(at),
    [windowField]: goDuration(windowMs),
    usage: amounts(usage),
  };
}

/** Makes the metrics of a pod. */
export function podMetrics(
  pod: Pod,
  { at, windowMs, containers }: PodUsage,
  now: number,
): KubernetesObject & JsonObject {
  return {
    apiVersion,
    kind: 'PodMetrics',
    metadata: metadataOf(pod, now),
    timestamp: toRfc3339(at),
    [windowField]: goDuration(windowMs),
    containers: containers.map((one) => ({ name: one.name, usage: amounts(one) })),
  };
}

function metadataOf({ metadata }: KubernetesObject, now: number): KubernetesObject['metadata'] {
  const { name, namespace, labels } = metadata;
  return {
    name,
    ...(namespace !== undefined && { namespace }),
    creationTimestamp: toRfc3339(now),
    ...(labels !== undefined && { labels }),
  };
}

function amounts({ cpuNano, memoryBytes }: Omit<ContainerUsageSample, 'name'>): { cpu: string; memory: string } {
  const cpu = cpuNano === 0 ? '0' : `${cpuNano}n`;
  return { cpu, memory: `${Math.ceil(memoryBytes / 1024)}Ki` };
}

/** Formats ms as Go formats a duration. */
function goDuration(ms: number): string {
  const seconds = Math.round(ms) / 1000;
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${Math.round((seconds % 60) * 1000) / 1000}s`;
}
