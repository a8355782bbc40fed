/** The scope of a ResourceQuota: the objects that use what it limits. */

import type * as core from '../../api-types/core-v1.ts';
import type { KubernetesObject, Pod, StoredObject } from '../../objects.ts';
import { qosClass } from '../kinds/core/pod/pod-resources.ts';
import { resourceUsing } from './usage.ts';

/** A stored ResourceQuota. */
export type ResourceQuota = StoredObject<core.ResourceQuota>;

type PersistentVolumeClaim = Omit<core.PersistentVolumeClaim, 'metadata'> & KubernetesObject;
type Requirement = core.ScopedResourceSelectorRequirement;

/** Returns the names in a quota that objects of a resource use. */
export function namesUsedBy(resource: string, names: readonly string[]): string[] {
  return names.filter((name) => resourceUsing(name) === resource);
}

/** Returns whether an object is in all scopes of a quota. Only pods and claims can be in one. */
export function isInScopes({ spec = {} }: ResourceQuota, resource: string, object: KubernetesObject): boolean {
  const scopes = (spec.scopes ?? []).map((scopeName): Requirement => ({ scopeName, operator: 'Exists' }));
  const all = [...scopes, ...(spec.scopeSelector?.matchExpressions ?? [])];
  return all.every((scope) => {
    if (resource === 'persistentvolumeclaims') return isClaimInScope(scope, object as PersistentVolumeClaim);
    return resource === 'pods' && isPodInScope(scope, object as Pod);
  });
}

/** Returns whether a claim has, had or is getting a VolumeAttributesClass that a scope names. */
function isClaimInScope(scope: Requirement, { spec, status }: PersistentVolumeClaim): boolean {
  if (scope.scopeName !== 'VolumeAttributesClass') return false;
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ].filter((name): name is string => name !== undefined && name !== '');
  return names.length === 0 ? isOfClass(scope, '') : names.some((name) => isOfClass(scope, name));
}

function isPodInScope(scope: Requirement, pod: Pod): boolean {
  switch (scope.scopeName) {
    case 'Terminating':
      return (pod.spec.activeDeadlineSeconds ?? -1) >= 0;
    case 'NotTerminating':
      return (pod.spec.activeDeadlineSeconds ?? -1) < 0;
    case 'BestEffort':
      return qosClass(pod) === 'BestEffort';
    case 'NotBestEffort':
      return qosClass(pod) !== 'BestEffort';
    case 'PriorityClass':
      return isOfClass(scope, pod.spec.priorityClassName ?? '');
    case 'CrossNamespacePodAffinity':
      return affinityTerms(pod).some(
        ({ namespaces = [], namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined,
      );
    default:
      return false;
  }
}

/** Returns whether a requirement selects a class. An empty name stands for no class. */
function isOfClass({ operator, values = [] }: Requirement, name: string): boolean {
  if (operator === 'Exists') return name !== '';
  if (operator === 'DoesNotExist') return name === '';
  return values.includes(name) === (operator === 'In');
}

function affinityTerms({ spec: { affinity = {} } }: Pod): core.PodAffinityTerm[] {
  return [affinity.podAffinity, affinity.podAntiAffinity].flatMap((one) => [
    ...(one?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(one?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
}

/** Requests and limits that every container must have if a quota limits them. Other resources are optional. */
const requiredNames = ['cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory'];

/** Returns the missing requests and limits of a pod's containers; undefined if there are none. */
export function missingRequirements({ spec }: Pod, names: readonly string[]): string | undefined {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const missing = requiredNames
    .filter((name) => names.includes(name))
    .sort()
    .flatMap((name) => {
      const [, which = 'requests', resource = name] = /^(requests|limits)\.(.*)$/.exec(name) ?? [];
      const without = containers.filter(
        (one) => one.resources?.[which as 'requests' | 'limits']?.[resource] === undefined,
      );
      const called = [...new Set(without.map((container) => container.name))].sort();
      return called.length === 0 ? [] : [`${name} for: ${called.join(',')}`];
    });
  return missing.length === 0 ? undefined : `must specify ${missing.join('; ')}`;
}
