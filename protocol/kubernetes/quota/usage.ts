/** The quota usage of an object, by the names in quotas, for admission and the quota controller. */

import type * as core from '../../api-types/core-v1.ts';
import type * as resourcev1 from '../../api-types/resource-v1.ts';
import type { KubernetesObject, Pod, PodSpec } from '../../objects.ts';
import { fromRfc3339 } from '../../time.ts';
import { sumPodResources } from '../kinds/core/pod/pod-resources.ts';
import { addQuantities, parseQuantity, type Quantity } from '../quantity.ts';

/** Amounts by name: `pods`, `requests.cpu`, `count/jobs.batch`. */
export type Usage = Readonly<Record<string, Quantity>>;

const one = parseQuantity('1');
const none = parseQuantity('0');

/** Kinds that quotas can also count by their plain name, from before `count/...` existed. */
const plainlyCounted = new Set(['configmaps', 'replicationcontrollers', 'resourcequotas', 'secrets']);
const classSuffix = '.storageclass.storage.k8s.io/';
const devicesSuffix = '.deviceclass.resource.k8s.io/devices';
/** The group-resource of ResourceClaims. */
export const deviceClaims = 'resourceclaims.resource.k8s.io';
/** What a request for all devices counts (`AllocationResultsMaxSize`). */
const maxDevices = 32;

/**
 * Returns the usage of an object.
 * `resource` is its group-resource (`pods`, `jobs.batch`), `nowMs` in ms since the Unix epoch.
 */
export function usageOf(resource: string, object: KubernetesObject, nowMs: number): Usage {
  const counted: Record<string, Quantity> = { [`count/${resource}`]: one };
  if (resource === 'pods') return podUsage(object as Pod, counted, nowMs);
  if (resource === 'services') return Object.assign(counted, serviceUsage(object as unknown as core.Service));
  if (resource === 'persistentvolumeclaims') {
    return Object.assign(counted, claimUsage(object as unknown as core.PersistentVolumeClaim));
  }
  if (resource === deviceClaims) return Object.assign(counted, deviceUsage(object as resourcev1.ResourceClaim));
  if (plainlyCounted.has(resource)) counted[resource] = one;
  return counted;
}

/**
 * Returns the usage of a pod. A pod that has ended, or should have long ago, uses no resources, but is still counted.
 */
function podUsage(pod: Pod, counted: Record<string, Quantity>, nowMs: number): Usage {
  if (!isCharged(pod, nowMs)) return counted;
  return Object.assign(counted, computeUsage(pod.spec));
}

function isCharged({ metadata, status }: Pod, nowMs: number): boolean {
  if (status?.phase === 'Failed' || status?.phase === 'Succeeded') return false;
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return true;
  return nowMs <= fromRfc3339(deletionTimestamp) + deletionGracePeriodSeconds * 1000;
}

/** Returns requests and limits by the names in quotas. */
function computeUsage(spec: PodSpec): Usage {
  const usage: Record<string, Quantity> = { pods: one };
  for (const [name, amount] of Object.entries(sumPodResources(spec, 'requests'))) {
    if (isComputed(name) || name.startsWith('hugepages-')) usage[name] = amount;
    usage[`requests.${name}`] = amount;
  }
  for (const [name, amount] of Object.entries(sumPodResources(spec, 'limits'))) {
    if (isComputed(name)) usage[`limits.${name}`] = amount;
  }
  return usage;
}

function isComputed(name: string): boolean {
  return name === 'cpu' || name === 'memory' || name === 'ephemeral-storage';
}

/** Adds a quantity to a sum, which may not exist yet. */
export function addUsage(sum: Quantity | undefined, more: Quantity): Quantity {
  return sum === undefined ? more : addQuantities(sum, more);
}

function serviceUsage({ spec = {} }: core.Service): Usage {
  const { ports = [], type, allocateLoadBalancerNodePorts } = spec;
  const isBalanced = type === 'LoadBalancer';
  const withPorts =
    isBalanced && allocateLoadBalancerNodePorts === false ? ports.filter(({ nodePort }) => nodePort) : ports;
  const count = isBalanced || type === 'NodePort' ? withPorts.length : 0;
  return {
    services: one,
    'services.loadbalancers': isBalanced ? one : none,
    'services.nodeports': parseQuantity(String(count)),
  };
}

function claimUsage({ metadata, spec }: core.PersistentVolumeClaim): Usage {
  const storage = spec?.resources?.requests?.storage;
  const storageClass =
    metadata?.annotations?.['volume.beta.kubernetes.io/storage-class'] ?? spec?.storageClassName ?? '';
  const usage: Record<string, Quantity> = { persistentvolumeclaims: one };
  if (storage !== undefined) usage['requests.storage'] = parseQuantity(storage);
  if (storageClass === '') return usage;
  for (const [name, amount] of Object.entries({ ...usage })) usage[storageClass + classSuffix + name] = amount;
  return usage;
}

/** Returns the devices of each class that a claim may get. Of alternatives, the largest one of each class counts. */
function deviceUsage({ spec }: resourcev1.ResourceClaim): Usage {
  const usage: Record<string, Quantity> = {};
  for (const { exactly, firstAvailable = [] } of spec?.devices?.requests ?? []) {
    const most = new Map<string, number>();
    for (const { deviceClassName, allocationMode, count = 0 } of exactly === undefined ? firstAvailable : [exactly]) {
      const name = deviceClassName + devicesSuffix;
      most.set(name, Math.max(most.get(name) ?? 0, allocationMode === 'All' ? maxDevices : count));
    }
    for (const [name, count] of most) usage[name] = addUsage(usage[name], parseQuantity(String(count)));
  }
  return usage;
}

/** Returns the group-resource whose objects use a name in a quota; undefined if there is none. */
export function resourceUsing(name: string): string | undefined {
  if (name.startsWith('count/')) return name.slice('count/'.length);
  if (plainlyCounted.has(name)) return name;
  if (name.endsWith(devicesSuffix)) return deviceClaims;
  if (name === 'services' || name.startsWith('services.')) return 'services';
  if (name === 'persistentvolumeclaims' || name === 'requests.storage' || name.includes(classSuffix)) {
    return 'persistentvolumeclaims';
  }
  const isOfPods = name === 'pods' || isComputed(name) || name.startsWith('hugepages-');
  return isOfPods || name.startsWith('requests.') || name.startsWith('limits.') ? 'pods' : undefined;
}
