/** The requirements of a pod that matter for scheduling. They are parsed once and then compared with many nodes. */

import { podRequests, type ResourceAmounts } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { claimNamesOf } from '../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { type NodeAffinity, nodeAffinityOf } from '../../../protocol/kubernetes/selectors/node-terms.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { Container, Pod } from '../../../protocol/objects.ts';
import { type Affinity, affinityOf } from './affinity.ts';
import { type SpreadConstraint, spreadConstraintsOf } from './spread.ts';

/** Amounts as integers: CPU in millicores, memory and ephemeral storage in bytes, and extended resources by name. */
export interface ResourceTotals {
  milliCpu: number;
  memory: number;
  ephemeralStorage: number;
  extended: Map<string, number>;
}

/** A port of the node that a pod requests. */
export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** The requirements of a pod. */
export interface PodRequirements {
  readonly requests: Readonly<ResourceTotals>;
  /** The requests, with 100m CPU and 200Mi for a container without any, so that such pods also count in scores. */
  readonly nonZeroMilliCpu: number;
  readonly nonZeroMemory: number;
  readonly hostPorts: readonly HostPort[];
  readonly priority: number;
  readonly nodes: NodeAffinity;
  readonly affinity: Affinity;
  readonly spread: readonly SpreadConstraint[];
  /** The names of its PersistentVolumeClaims. */
  readonly claims: readonly string[];
}

/** The values of kube-scheduler's DefaultMilliCPURequest and DefaultMemoryRequest. */
const defaultRequests = { cpu: '100m', memory: '200Mi' };

/** Parses the requirements of a pod. */
export function podRequirementsOf(pod: Pod): PodRequirements {
  const requests = podRequests(pod);
  const nonZero = requestsCpuAndMemory(pod) ? requests : podRequests(pod, defaultRequests);
  return {
    requests: sharedTotalsOf(requests),
    nonZeroMilliCpu: nonZero.cpu ?? 0,
    nonZeroMemory: nonZero.memory ?? 0,
    hostPorts: hostPortsOf(pod),
    priority: pod.spec.priority ?? 0,
    nodes: nodeAffinityOf(pod),
    affinity: affinityOf(pod),
    spread: spreadConstraintsOf(pod),
    claims: claimNamesOf(pod),
  };
}

/** The pods of a controller share their requests, and so these totals. */
const sharedTotalsOf = memoizeByObject(totalsOf);

function requestsCpuAndMemory(pod: Pod): boolean {
  const hasBoth = (container: Container) =>
    container.resources?.requests?.cpu !== undefined && container.resources.requests.memory !== undefined;
  return pod.spec.containers.every(hasBoth) && (pod.spec.initContainers ?? []).every(hasBoth);
}

/** Returns totals that are all zero. */
export function noAmounts(): ResourceTotals {
  return { milliCpu: 0, memory: 0, ephemeralStorage: 0, extended: new Map() };
}

/** Sorts amounts by resource. `pods` is left out because it is not an amount of a pod. */
export function totalsOf(amounts: ResourceAmounts): ResourceTotals {
  const { cpu = 0, memory = 0, 'ephemeral-storage': ephemeralStorage = 0, pods, ...extended } = amounts;
  return { milliCpu: cpu, memory, ephemeralStorage, extended: new Map(Object.entries(extended)) };
}

/** Returns the amounts that are not zero, by resource. */
export function positiveAmounts(totals: Readonly<ResourceTotals>): (readonly [string, number])[] {
  const { milliCpu, memory, ephemeralStorage, extended } = totals;
  const all = [['cpu', milliCpu], ['memory', memory], ['ephemeral-storage', ephemeralStorage], ...extended] as const;
  return all.filter(([, amount]) => amount > 0);
}

/** Adds amounts in place, or subtracts them if the sign is -1. */
export function addAmounts(to: ResourceTotals, amounts: Readonly<ResourceTotals>, sign: 1 | -1): void {
  to.milliCpu += sign * amounts.milliCpu;
  to.memory += sign * amounts.memory;
  to.ephemeralStorage += sign * amounts.ephemeralStorage;
  if (amounts.extended.size === 0) return;
  for (const [name, amount] of amounts.extended) to.extended.set(name, (to.extended.get(name) ?? 0) + sign * amount);
}

const noPorts: readonly HostPort[] = [];

/** Returns the ports of the node that a pod requests. */
export function hostPortsOf(pod: Pod): readonly HostPort[] {
  let ports: HostPort[] | undefined;
  for (const container of pod.spec.containers) {
    for (const { hostPort, hostIP, protocol } of container.ports ?? []) {
      if (!hostPort) continue;
      ports ??= [];
      ports.push({ ip: hostIP || '0.0.0.0', protocol: protocol ?? 'TCP', port: hostPort });
    }
  }
  return ports ?? noPorts;
}
