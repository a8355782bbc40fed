/** The resources and host ports that a pod occupies on its node. */

import { podRequests, type ResourceAmounts } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Pod } from '../../../../protocol/objects.ts';

/** Adds amounts to a sum, `times` times. With -1 it subtracts them. */
export function addAmounts(sum: Record<string, number>, amounts: ResourceAmounts, times = 1): void {
  for (const name in amounts) sum[name] = (sum[name] ?? 0) + times * (amounts[name] ?? 0);
}

/** The resources and host ports that a pod occupies on a node. */
export interface PodResourceUse {
  requests: ResourceAmounts;
  ports: readonly string[];
}

/** Returns the resources and host ports that a pod occupies. */
export function podResourceUseOf(pod: Pod): PodResourceUse {
  return { requests: podRequests(pod), ports: hostPorts(pod) };
}

/** Lists the host ports of a pod, as `TCP/0.0.0.0/80`. */
export function hostPorts(pod: Pod): string[] {
  const ports: string[] = [];
  for (const container of pod.spec.containers) {
    for (const { hostPort, protocol = 'TCP', hostIP = '0.0.0.0' } of container.ports ?? []) {
      if (hostPort) ports.push(`${protocol}/${hostIP || '0.0.0.0'}/${hostPort}`);
    }
  }
  return ports;
}

/** What all pods of a node occupy. */
interface NodeResourceUse {
  readonly used: Record<string, number>;
  readonly ports: Map<string, number>;
  podCount: number;
}

/** Adds what a pod occupies to its node. */
export function reserveUse(node: NodeResourceUse, { requests, ports }: PodResourceUse): void {
  addAmounts(node.used, requests);
  for (const port of ports) node.ports.set(port, (node.ports.get(port) ?? 0) + 1);
  node.podCount += 1;
}

/** Frees what a pod has occupied. */
export function releaseUse(node: NodeResourceUse, { requests, ports }: PodResourceUse): void {
  addAmounts(node.used, requests, -1);
  for (const port of ports) {
    const left = (node.ports.get(port) ?? 0) - 1;
    if (left > 0) node.ports.set(port, left);
    else node.ports.delete(port);
  }
  node.podCount -= 1;
}
