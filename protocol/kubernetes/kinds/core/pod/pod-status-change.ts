/** The validation of updates of a pod's status. Terminated containers may not come back. */

import type { ContainerStatus, Pod, PodSpec, PodStatus } from '../../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid } from '../../../field-errors.ts';
import { dns1123Subdomain, qualifiedName } from '../../../names.ts';
import { nameErrors, validateImmutableField } from '../../../validation/fields.ts';
import { validateAddressFamilies } from '../../../validation/ip-families.ts';
import { validateIP } from '../../../validation/ip-validation.ts';
import { validateContainerStatuses } from './container-status-validation.ts';
import { validateExtendedClaim } from './pod-claims.ts';
import { validateMirrorChange } from './pod-update.ts';
import { canRestartAll, isRestartedAfter } from './restart-policy.ts';

/** Fills each of the fields for the addresses of a pod from the other. The older one, `podIP`, counts. */
export function withBothAddresses(status: PodStatus): PodStatus {
  const { podIP, podIPs } = status;
  const first = podIPs?.[0]?.ip;
  if (podIP) return podIP === first ? status : { ...status, podIPs: [{ ip: podIP }] };
  return first ? { ...status, podIP: first } : status;
}

/** Restores the generations that a status no longer has, as they were observed before. */
export function withObservedGenerations(status: PodStatus, old: PodStatus): PodStatus {
  const isObserved = status.conditions?.every((condition) => condition.observedGeneration);
  if (status.observedGeneration && isObserved) return status;
  const observed = status.observedGeneration || old.observedGeneration;
  const conditions = status.conditions?.map((condition) => {
    if (condition.observedGeneration) return condition;
    const place = status.conditions?.filter(({ type }) => type === condition.type).indexOf(condition) ?? 0;
    const before = old.conditions?.filter(({ type }) => type === condition.type)[place];
    return before?.observedGeneration ? { ...condition, observedGeneration: before.observedGeneration } : condition;
  });
  const isSame = conditions?.every((condition, i) => condition === status.conditions?.[i]) ?? true;
  if (isSame && observed === status.observedGeneration) return status;
  return { ...status, ...(observed && { observedGeneration: observed }), ...(conditions && { conditions }) };
}

const systemConditions = new Set(['PodScheduled', 'Ready', 'Initialized']);

/** Validates what a status update has changed in a pod. */
export function validatePodStatusChange(pod: Pod, old: Pod): FieldError[] {
  const status = pod.status ?? {};
  const before = old.status ?? {};
  const errors = validateMirrorChange(pod, old);
  (status.conditions ?? []).forEach(({ type, observedGeneration }, i) => {
    const here = `status.conditions[${i}]`;
    errors.push(...validateObserved(observedGeneration, here));
    if (!systemConditions.has(type)) errors.push(...nameErrors(qualifiedName, type, `${here}.Type`));
  });
  errors.push(...validateObserved(status.observedGeneration, 'status'));
  errors.push(...validateClaimStatuses(pod, 'status.resourceClaimStatuses'));
  const nominated = status.nominatedNodeName;
  if (nominated && nominated !== before.nominatedNodeName) {
    errors.push(...nameErrors(dns1123Subdomain, nominated, 'status.nominatedNodeName'));
    const detail = 'may not be set on pods that are already bound to a node';
    if (old.spec.nodeName) errors.push(forbidden('status.nominatedNodeName', detail));
  }
  errors.push(...validateImmutableField(status.qosClass, before.qosClass, 'status.qosClass'));
  for (const list of statusLists) {
    (before[list] ?? []).forEach((oldStatus, i) => {
      if (!hasEndedForGood(oldStatus, list, old.spec)) return;
      const now = status[list]?.find(({ name }) => name === oldStatus.name);
      if (now === undefined || now.state?.terminated !== undefined) return;
      errors.push(forbidden(`status.${list}[${i}].state`, 'may not be transitioned to non-terminated state'));
    });
  }
  errors.push(...validateExtendedClaim(pod, 'status.extendedResourceClaimStatus'));
  errors.push(...validateAddresses(status.podIPs ?? [], before.podIPs ?? [], 'status.podIPs'));
  const [first] = status.hostIPs ?? [];
  if (first !== undefined && (first.ip ?? '') !== (status.hostIP ?? ''))
    errors.push(invalid('status.hostIPs[0].ip', first.ip ?? '', 'must be equal to `hostIP`'));
  errors.push(...validateAddresses(status.hostIPs ?? [], before.hostIPs ?? [], 'status.hostIPs'));
  return [...errors, ...validateContainerStatuses(pod)];
}

/** Validates addresses, at most one of each family. Those that were there before may stay. */
function validateAddresses(
  list: readonly { ip?: string }[],
  old: readonly { ip?: string }[],
  path: string,
): FieldError[] {
  // What an update does not change is the same object.
  if (list === old || list.length === 0) return [];
  const ips = list.map(({ ip = '' }) => ip);
  const errors = ips.flatMap((ip, i) =>
    old.some((one) => (one.ip ?? '') === ip) ? [] : validateIP(ip, `${path}[${i}]`),
  );
  return [...errors, ...validateAddressFamilies(ips, list, path)];
}

function validateObserved(generation: number | undefined, path: string): FieldError[] {
  if (generation === undefined || generation >= 0) return [];
  return [invalid(`${path}.observedGeneration`, generation, 'must be a non-negative integer')];
}

function validateClaimStatuses({ spec, status }: Pod, path: string): FieldError[] {
  const names = new Set<string>();
  return (status?.resourceClaimStatuses ?? []).flatMap(({ name = '', resourceClaimName }, i) => {
    const here = `${path}[${i}]`;
    const errors: FieldError[] = [];
    if (!spec.resourceClaims?.some((claim) => claim.name === name)) {
      errors.push(invalid(`${here}.name`, name, 'must match the name of an entry in `spec.resourceClaims`'));
    }
    if (names.has(name)) errors.push(duplicate(`${here}.name`, name));
    names.add(name);
    if (resourceClaimName === undefined) return errors;
    return [...errors, ...nameErrors(dns1123Subdomain, resourceClaimName, `${here}.resourceClaimName`)];
  });
}

const statusLists = ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const;

/**
 * Returns whether a container must stay terminated. That depends on its restart rules and policies. Ephemeral containers
 * never restart.
 */
function hasEndedForGood(status: ContainerStatus, list: (typeof statusLists)[number], spec: PodSpec): boolean {
  const ended = status.state?.terminated;
  if (ended === undefined) return false;
  if (list === 'ephemeralContainerStatuses') return true;
  if (canRestartAll(spec)) return false;
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  const container = all.find(({ name }) => name === status.name);
  return container === undefined || !isRestartedAfter(spec, container, ended.exitCode);
}
