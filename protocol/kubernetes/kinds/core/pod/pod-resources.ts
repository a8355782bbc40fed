/** The resource requests and limits of a pod, computed from its containers, for scheduler, kubelet and quota. */

import { ownField, setField } from '../../../../copy-object.ts';
import { memoizeByObject } from '../../../../memoize.ts';
import type { Container, Pod, PodSpec } from '../../../../objects.ts';
import {
  addQuantities,
  byteCount,
  compareQuantities,
  cpuMilli,
  milliValue,
  parseQuantity,
  type Quantity,
  wholeValue,
} from '../../../quantity.ts';

/** Amounts by resource name: `cpu` in millicores, all others in bytes or pieces. */
export type ResourceAmounts = Readonly<Record<string, number>>;

/** The QoS class of a pod, which decides who is evicted and killed first when a node runs out of resources. */
export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/** Quantities by resource name, as they stand in objects. */
type QuantityTexts = Readonly<Record<string, string>>;

/** Parsed quantities by resource name. */
type ResourceList = Readonly<Record<string, Quantity>>;

/** Returns the requests of a pod as numbers. `missing` has the requests of containers without their own. */
export function podRequests({ spec }: Pod, missing?: QuantityTexts): ResourceAmounts {
  return missing === undefined && hasOnlyContainers(spec)
    ? requestsOfContainers(spec.containers)
    : numbersOf(sumPodResources(spec, 'requests', missing));
}

/** Returns whether only the containers of a pod say what it needs. All pods of a controller share their list. */
function hasOnlyContainers({ initContainers, resources, overhead }: PodSpec): boolean {
  return initContainers === undefined && resources === undefined && overhead === undefined;
}

const requestsOfContainers = memoizeByObject((containers: PodSpec['containers']) =>
  numbersOf(sumPodResources({ containers }, 'requests')),
);

function numbersOf(quantities: ResourceList): ResourceAmounts {
  const amounts: Record<string, number> = {};
  for (const name in quantities) amounts[name] = numberOf(name, quantities[name] ?? zero);
  return amounts;
}

/**
 * Returns the exact requests or limits of a pod, as Kubernetes's `PodRequests` and `PodLimits`. This is the sum of its
 * containers and sidecars, or the most that an init container needs beside the sidecars before it, whichever is larger.
 * What the pod itself sets for all containers together takes precedence. The overhead of the pod is added, but only to
 * limits that are not zero.
 */
export function sumPodResources(spec: PodSpec, which: 'requests' | 'limits', missing?: QuantityTexts): ResourceList {
  const listOf = ({ resources }: Container) => parseList({ ...missing, ...resources?.[which] });
  const sum: Record<string, Quantity> = {};
  for (const container of spec.containers) addTo(sum, listOf(container));
  if (spec.initContainers !== undefined) addInitContainers(sum, spec.initContainers, listOf);
  Object.assign(sum, parseList(spec.resources?.[which] ?? {}));
  if (spec.overhead === undefined) return sum;
  const overhead = Object.entries(parseList(spec.overhead));
  const isRaised = (name: string) => which === 'requests' || (ownField(sum, name) ?? zero).nano > 0n;
  addTo(sum, Object.fromEntries(overhead.filter(([name]) => isRaised(name))));
  return sum;
}

/** Init containers run one after the other, each beside the sidecars that started before it. */
function addInitContainers(
  sum: Record<string, Quantity>,
  containers: readonly Container[],
  listOf: (container: Container) => Record<string, Quantity>,
): void {
  const sidecars: Record<string, Quantity> = {};
  const peak: Record<string, Quantity> = {};
  for (const container of containers) {
    const list = listOf(container);
    if (isSidecar(container)) {
      addTo(sum, list);
      addTo(sidecars, list);
    } else {
      addTo(list, sidecars);
      raiseTo(peak, list);
    }
  }
  raiseTo(sum, peak);
}

/** Returns whether an init container is a sidecar, which keeps running beside the others. */
export function isSidecar(container: Pick<Container, 'restartPolicy'>): boolean {
  return container.restartPolicy === 'Always';
}

/** Converts quantities to numbers. */
export function amountsOf(quantities: QuantityTexts | undefined): ResourceAmounts {
  const amounts: Record<string, number> = {};
  for (const name in quantities) {
    const quantity = quantities[name] ?? '0';
    amounts[name] = name === 'cpu' ? cpuMilli(quantity) : byteCount(quantity);
  }
  return amounts;
}

const zero = parseQuantity('0');

/** Converts a quantity to a number in the unit of its resource, rounded up. */
function numberOf(name: string, quantity: Quantity): number {
  return name === 'cpu' ? milliValue(quantity) : wholeValue(quantity);
}

function parseList(quantities: QuantityTexts): Record<string, Quantity> {
  const list: Record<string, Quantity> = {};
  for (const name in quantities) setField(list, name, parseQuantity(quantities[name] ?? '0'));
  return list;
}

function addTo(sum: Record<string, Quantity>, more: ResourceList): void {
  for (const name in more) setField(sum, name, addQuantities(ownField(sum, name) ?? zero, more[name] ?? zero));
}

function raiseTo(list: Record<string, Quantity>, least: ResourceList): void {
  for (const name in least) {
    const old = ownField(list, name);
    const amount = least[name] ?? zero;
    if (old === undefined || compareQuantities(old, amount) < 0) setField(list, name, amount);
  }
}

const qosResources = ['cpu', 'memory'] as const;

/**
 * Returns the QoS class of a pod (Kubernetes's `ComputePodQOS`): Guaranteed if every container has limits for CPU and
 * memory and equal requests, BestEffort if none has requests or limits for them, else Burstable. Resources of the pod
 * itself count instead of those of its containers, even if they are empty.
 */
export function qosClass({ spec }: Pick<Pod, 'spec'>): QosClass {
  return hasOnlyContainers(spec) ? qosOfContainers(spec.containers) : computeQosClass(spec);
}

const qosOfContainers = memoizeByObject((containers: PodSpec['containers']) => computeQosClass({ containers }));

function computeQosClass(spec: PodSpec): QosClass {
  const containers = spec.resources === undefined ? [...spec.containers, ...(spec.initContainers ?? [])] : [spec];
  const requests = containers.map((container) => container.resources?.requests);
  const limits = containers.map((container) => container.resources?.limits);
  if (qosResources.every((name) => total(requests, name) === 0n && total(limits, name) === 0n)) return 'BestEffort';
  const isLimited = limits.every((limit) => qosResources.every((name) => isAbove0(limit?.[name])));
  const isEqual = qosResources.every((name) => total(requests, name) === total(limits, name));
  return isLimited && isEqual ? 'Guaranteed' : 'Burstable';
}

function total(quantities: readonly (QuantityTexts | undefined)[], name: string): bigint {
  return quantities.reduce(
    (sum, one) => sum + (isAbove0(one?.[name]) ? parseQuantity(one?.[name] ?? '0').nano : 0n),
    0n,
  );
}

function isAbove0(quantity: string | undefined): boolean {
  return quantity !== undefined && parseQuantity(quantity).nano > 0n;
}
