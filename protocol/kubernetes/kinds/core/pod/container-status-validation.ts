/** The validation of what a pod's status says of its containers: their users, and the devices that they have. */

import { ownField } from '../../../../copy-object.ts';
import type { Container, ContainerStatus, Pod } from '../../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid, notSupported } from '../../../field-errors.ts';
import { validateId } from './security-validation.ts';

/** Validates the statuses of all containers. */
export function validateContainerStatuses({ spec, status = {} }: Pod): FieldError[] {
  const errors: FieldError[] = [];
  const validateList = (list: string, statuses?: readonly ContainerStatus[], containers?: readonly Container[]) =>
    statuses?.forEach((one, i) => {
      const path = `status.${list}[${i}]`;
      if (one.user !== undefined) errors.push(...validateUser(one, spec.os?.name, `${path}.user.linux`));
      if (one.allocatedResourcesStatus !== undefined) errors.push(...validateDevices(one, containers, path));
    });
  validateList('containerStatuses', status.containerStatuses, spec.containers);
  validateList('initContainerStatuses', status.initContainerStatuses, spec.initContainers);
  validateList('ephemeralContainerStatuses', status.ephemeralContainerStatuses);
  return errors;
}

function validateUser({ user }: ContainerStatus, system: string | undefined, path: string): FieldError[] {
  if (user?.linux === undefined) return [];
  if (system === 'windows') return [forbidden(path, 'cannot be set for a windows pod')];
  const { uid, gid, supplementalGroups = [] } = user.linux;
  return [
    ...validateId(uid, `${path}.uid`),
    ...validateId(gid, `${path}.gid`),
    ...supplementalGroups.flatMap((id, i) => validateId(id, `${path}.supplementalGroups[${i}]`)),
  ];
}

const healths = ['Healthy', 'Unhealthy', 'Unknown'];

/** Validates the health of devices. Ephemeral containers have none, so `containers` is absent for them. */
function validateDevices(
  { name, allocatedResourcesStatus = [] }: ContainerStatus,
  containers: readonly Container[] | undefined,
  path: string,
): FieldError[] {
  const here = `${path}.allocatedResourcesStatus`;
  if (path.startsWith('status.ephemeral'))
    return allocatedResourcesStatus.length === 0 ? [] : [forbidden(here, 'must not be specified in container status')];
  const container = containers?.find((one) => one.name === name);
  return allocatedResourcesStatus.flatMap((resource, i) => {
    const errors =
      container === undefined ? [] : validateResource(container, resource.name ?? '', `${here}[${i}].name`);
    const ids = new Set<string>();
    (resource.resources ?? []).forEach(({ resourceID = '', health = '' }, j) => {
      const place = `${here}[${i}].resources[${j}]`;
      if (!healths.includes(health)) errors.push(notSupported(`${place}.health`, health, healths));
      if (ids.has(resourceID)) errors.push(duplicate(`${place}.resourceID`, resourceID));
      ids.add(resourceID);
    });
    return errors;
  });
}

/** Validates that a container asks for a resource, or for a claim: `claim:NAME/REQUEST`. */
function validateResource({ resources = {} }: Container, name: string, path: string): FieldError[] {
  if (!name.startsWith('claim:')) {
    const isAsked = ownField(resources.requests, name) !== undefined;
    return isAsked ? [] : [invalid(path, name, "must match one of the container's resource requests")];
  }
  const claims = (resources.claims ?? []).map(
    (claim) => `claim:${claim.name}${claim.request ? `/${claim.request}` : ''}`,
  );
  if (claims.includes(name)) return [];
  const form = "in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
  return [invalid(path, name, `must match one of the container's resource claims ${form}`)];
}
