/** The allocation of ClusterIPs and NodePorts for Services that do not request specific ones. */

import { pickAddress } from '../../../../protocol/kubernetes/allocation/cluster-ip.ts';
import { pickPort } from '../../../../protocol/kubernetes/allocation/node-port.ts';
import { needsHealthCheck } from '../../../../protocol/kubernetes/kinds/core/service/service.ts';
import { needsClusterIP, needsNodePorts } from '../../../../protocol/kubernetes/kinds/core/service/service-shape.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import type { Service, ServicePort, Status } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { addressPrefix, alreadyAllocated, portPrefix } from './allocation-keys.ts';

/** The input of an allocation: the ranges, the allocations that this server knows of, and a source of randomness. */
interface AllocationContext {
  readonly state: Pick<ApiServerState, 'serviceIps' | 'nodePorts' | 'allocated'>;
  random(): number;
}

/** A Service with all its allocated values. `picked` has the keys of those that were picked here. */
interface ServiceAllocation {
  readonly service: Service;
  readonly picked: readonly string[];
}

/** What a write of a Service remembers of its attempts to allocate values. */
export interface AllocationAttempts {
  /** The keys of values that another Service holds. */
  readonly avoid: ReadonlySet<string>;
  /** The keys of the values that this server picked last. */
  readonly picked: readonly string[];
}

/** The empty set for the first attempt of a write, before any value has turned out to be taken. */
export const nothingTaken: ReadonlySet<string> = new Set();

/** Allocates the values that a Service needs and does not request. `avoid` has the keys that turned out to be taken. */
export function allocateService(
  world: AllocationContext,
  service: Service,
  avoid: ReadonlySet<string>,
): ServiceAllocation | Status {
  const picked: string[] = [];
  const isTaken = (key: string) => world.state.allocated.has(key) || avoid.has(key) || picked.includes(key);
  let { spec } = service;
  if (needsClusterIP(spec) && !spec.clusterIP && !spec.clusterIPs?.length) {
    const address = pickAddress(
      world.state.serviceIps,
      (one) => isTaken(addressPrefix + one),
      () => world.random(),
    );
    if (address === undefined) return failure.internalError('failed to allocate a serviceIP: range is full');
    picked.push(addressPrefix + address);
    spec = { ...spec, clusterIP: address, clusterIPs: [address] };
  }
  const choosePort = (used: ReadonlySet<number>): number | undefined => {
    const port = pickPort(
      world.state.nodePorts,
      (one) => used.has(one) || isTaken(portPrefix + one),
      () => world.random(),
    );
    if (port !== undefined) picked.push(portPrefix + port);
    return port;
  };
  const ports = needsNodePorts(spec) ? withNodePorts(spec.ports ?? [], choosePort) : spec.ports;
  if (ports === 'full') return failure.internalError('failed to allocate a nodePort: range is full');
  if (ports !== undefined && ports !== spec.ports) spec = { ...spec, ports };
  if (needsHealthCheck(spec) && !spec.healthCheckNodePort) {
    const healthCheckNodePort = choosePort(new Set((spec.ports ?? []).map((port) => port.nodePort ?? 0)));
    if (healthCheckNodePort === undefined)
      return failure.internalError('failed to allocate requested HealthCheck NodePort 0: range is full');
    spec = { ...spec, healthCheckNodePort };
  }
  return { service: spec === service.spec ? service : { ...service, spec }, picked };
}

/**
 * Returns what the next attempt avoids, after a failed write has found the keys of values that another Service holds. A
 * value that the client chose is refused.
 */
export function avoidHeldValues(
  { avoid, picked }: AllocationAttempts,
  service: Service,
  found: readonly KeyValue[],
): ReadonlySet<string> | Status {
  const requested = found.find(({ key }) => !picked.includes(key));
  return requested === undefined
    ? new Set([...avoid, ...found.map(({ key }) => key)])
    : alreadyAllocated(service, requested.key);
}

/** Allocates the missing node ports. Returns the same list if none is missing, and `full` if no port is free. */
function withNodePorts(
  ports: ServicePort[],
  choose: (used: ReadonlySet<number>) => number | undefined,
): ServicePort[] | 'full' {
  if (ports.every((port) => port.nodePort)) return ports;
  const used = new Set(ports.map((port) => port.nodePort ?? 0));
  // Ports with the same number but different protocols share one NodePort.
  const byPort = new Map<number, number>();
  for (const { port, nodePort = 0 } of ports) if (nodePort > 0 && !byPort.has(port)) byPort.set(port, nodePort);
  const completedPorts: ServicePort[] = [];
  for (const port of ports) {
    const nodePort = port.nodePort || (byPort.get(port.port) ?? choose(used));
    if (nodePort === undefined) return 'full';
    used.add(nodePort);
    byPort.set(port.port, nodePort);
    completedPorts.push(port.nodePort ? port : { ...port, nodePort });
  }
  return completedPorts;
}
