/** The downward API: fields of a pod and resources of its containers, as text. */

import { ownField } from '../../../../protocol/copy-object.ts';
import { byteCount, cpuMilli } from '../../../../protocol/kubernetes/quantity.ts';
import type { WorkerContext } from '../../../../protocol/messages/pod-worker.ts';
import type { Container, Pod } from '../../../../protocol/objects.ts';

/** Returns a field of a pod by its path, or undefined for a path that the downward API does not support. */
export function podField(
  pod: Pod,
  path: string,
  context: Pick<WorkerContext, 'node' | 'nodeIP'>,
  podIP: string,
): string | undefined {
  const { metadata, spec } = pod;
  const keyed = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path);
  if (keyed !== null) return ownField(metadata[keyed[1] as 'labels' | 'annotations'], keyed[2] ?? '') ?? '';
  switch (path) {
    case 'metadata.name':
      return metadata.name;
    case 'metadata.namespace':
      return metadata.namespace ?? '';
    case 'metadata.uid':
      return metadata.uid ?? '';
    case 'metadata.labels':
      return formatMap(metadata.labels ?? {});
    case 'metadata.annotations':
      return formatMap(metadata.annotations ?? {});
    case 'spec.nodeName':
      return spec.nodeName ?? context.node;
    case 'spec.serviceAccountName':
      return spec.serviceAccountName ?? '';
    case 'status.hostIP':
    case 'status.hostIPs':
      return context.nodeIP;
    case 'status.podIP':
    case 'status.podIPs':
      return podIP;
    default:
      return undefined;
  }
}

/** Formats a map as in the files of a downward API volume. */
function formatMap(map: Readonly<Record<string, string>>): string {
  return Object.keys(map)
    .sort()
    .map((key) => `${key}=${JSON.stringify(map[key])}`)
    .join('\n');
}

/**
 * Returns a resource of a container, divided and rounded up. A limit that is not set equals that of the pod, or else
 * the node's allocatable amount. Returns undefined for a resource that the downward API does not support.
 */
export function resourceField(
  { spec }: Pod,
  container: Container,
  resource: string,
  divisor: string | undefined,
  allocatable: WorkerContext['allocatable'],
): string | undefined {
  const [which, ...rest] = resource.split('.');
  const name = rest.join('.');
  if (which !== 'limits' && which !== 'requests') return undefined;
  const allocatableAmounts: Record<string, number> = {
    cpu: allocatable.cpuMilli,
    memory: allocatable.memoryBytes,
    'ephemeral-storage': allocatable.ephemeralStorageBytes,
  };
  const quantity =
    container.resources?.[which]?.[name] ?? (which === 'limits' ? spec.resources?.limits?.[name] : undefined);
  const fallback = which === 'limits' ? allocatableAmounts[name] : 0;
  if (quantity === undefined && fallback === undefined) return undefined;
  const measure = name === 'cpu' ? cpuMilli : byteCount;
  const amount = quantity === undefined ? (fallback ?? 0) : measure(quantity);
  const unit = divisor === undefined || divisor === '0' ? (name === 'cpu' ? 1000 : 1) : measure(divisor);
  return String(Math.ceil(amount / unit));
}
