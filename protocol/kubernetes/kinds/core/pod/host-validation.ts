/** The validation of what a pod shares with its node, and of the fields that its operating system knows. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import { type FieldError, forbidden, notSupported, required } from '../../../field-errors.ts';

/** Returns the security context of each container with its path, init containers first. */
function containersOf(spec: PodSpec, path: string): { readonly container: core.Container; readonly path: string }[] {
  return (['initContainers', 'containers', 'ephemeralContainers'] as const).flatMap((list) =>
    (spec[list] ?? []).map((container, i) => ({
      container: container as core.Container,
      path: `${path}.${list}[${i}]`,
    })),
  );
}

/** Validates a pod with users of its own (`hostUsers: false`): it can share little else with its node. */
export function validateHostUsers(spec: PodSpec, path: string): FieldError[] {
  if (spec.hostUsers !== false) return [];
  const detail = 'when `hostUsers` is false';
  // Kubernetes writes the names of Go's fields here.
  const shared = [
    ['hostNetwork', spec.hostNetwork],
    ['HostPID', spec.hostPID],
    ['HostIPC', spec.hostIPC],
  ] as const;
  const errors = shared.flatMap(([field, isShared]) => (isShared ? [forbidden(`${path}.${field}`, detail)] : []));
  const withDevices = containersOf(spec, path).filter(({ container }) => (container.volumeDevices ?? []).length > 0);
  return [...errors, ...withDevices.map((one) => forbidden(`${one.path}.volumeDevices`, detail))];
}

const systems = ['linux', 'windows'];

/** Validates the operating system, and that no field is set which it does not know. */
export function validateOs(spec: PodSpec, path: string): FieldError[] {
  const name = spec.os?.name;
  if (spec.os === undefined) return [];
  if (!name) return [required(`${path}.os.name`)];
  if (!systems.includes(name)) return [notSupported(`${path}.os`, name, systems)];
  const contexts = containersOf(spec, path).map((one) => ({
    context: one.container.securityContext,
    path: `${one.path}.securityContext`,
  }));
  if (name === 'linux') {
    const all = [{ context: spec.securityContext, path: `${path}.securityContext` }, ...contexts];
    const detail = 'windows options cannot be set for a linux pod';
    return all.flatMap((one) =>
      one.context?.windowsOptions === undefined ? [] : [forbidden(`${one.path}.windowsOptions`, detail)],
    );
  }
  return [
    ...setFields(spec, ['hostUsers', 'hostPID', 'hostIPC', 'shareProcessNamespace'], path),
    ...setFields(spec.securityContext, podFields, `${path}.securityContext`),
    ...contexts.flatMap((one) => setFields(one.context, containerFields, one.path)),
  ];
}

const podFields = [
  'appArmorProfile',
  'seLinuxOptions',
  'seccompProfile',
  'fsGroup',
  'fsGroupChangePolicy',
  'sysctls',
  'runAsUser',
  'runAsGroup',
  'supplementalGroups',
  'supplementalGroupsPolicy',
  'seLinuxChangePolicy',
] as const;

const containerFields = [
  'appArmorProfile',
  'seLinuxOptions',
  'seccompProfile',
  'capabilities',
  'readOnlyRootFilesystem',
  'privileged',
  'allowPrivilegeEscalation',
  'procMount',
  'runAsUser',
  'runAsGroup',
] as const;

function setFields<T extends object>(object: T | undefined, fields: readonly (keyof T & string)[], path: string) {
  return fields
    .filter((field) => object?.[field] !== undefined)
    .map((field) => forbidden(`${path}.${field}`, 'cannot be set for a windows pod'));
}
