/** The validation of security contexts of pods and containers. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required } from '../../../field-errors.ts';
import { rangeMessage } from '../../../names.ts';
import { validateDescendingPath } from './volume-mount-validation.ts';
import { validateWindowsOptions } from './windows-options.ts';

const maxId = 2 ** 31 - 1;

/** Validates a user or group ID. */
export function validateId(id: number | undefined, path: string): FieldError[] {
  return id === undefined || (id >= 0 && id <= maxId) ? [] : [invalid(path, id, rangeMessage(0, maxId))];
}

/** Validates the security context of a container. Privileged containers are allowed, as with `--allow-privileged`. */
export function validateSecurityContext(
  context: core.SecurityContext | undefined,
  path: string,
  { hostUsers }: PodSpec,
): FieldError[] {
  if (context === undefined) return [];
  const errors = [
    ...validateId(context.runAsUser, `${path}.runAsUser`),
    ...validateId(context.runAsGroup, `${path}.runAsGroup`),
  ];
  if (context.procMount !== undefined && !['Default', 'Unmasked'].includes(context.procMount)) {
    errors.push(notSupported(`${path}.procMount`, context.procMount, ['Default', 'Unmasked']));
  }
  if (context.procMount === 'Unmasked' && hostUsers !== false) {
    errors.push(invalid(`${path}.procMount`, 'Unmasked', '`hostUsers` must be false to use `Unmasked`'));
  }
  errors.push(...validateProfile(context.seccompProfile, 'seccomp', 'seccompProfile', path));
  if (context.allowPrivilegeEscalation === false && context.privileged === true) {
    errors.push(invalid(path, context, 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true'));
  }
  if (context.allowPrivilegeEscalation === false && context.capabilities?.add?.includes('CAP_SYS_ADMIN')) {
    errors.push(
      invalid(path, context, 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN'),
    );
  }
  return [
    ...errors,
    ...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`),
    ...validateProfile(context.appArmorProfile, 'AppArmor', 'appArmorProfile', path),
  ];
}

const profileTypes = ['Localhost', 'RuntimeDefault', 'Unconfined'];

function validateProfile(
  profile: core.SeccompProfile | core.AppArmorProfile | undefined,
  name: string,
  field: string,
  path: string,
): FieldError[] {
  if (profile === undefined) return [];
  const here = `${path}.${field}`;
  const errors: FieldError[] = [];
  if (!profile.type) errors.push(required(`${here}.type`, `type is required when ${field} is set`));
  else if (!profileTypes.includes(profile.type)) errors.push(notSupported(`${here}.type`, profile.type, profileTypes));
  const local = profile.localhostProfile;
  if (profile.type !== 'Localhost') {
    const detail = `can only be set when ${name} type is Localhost`;
    // Kubernetes shows the whole seccomp profile here, and of an AppArmor profile only what it knows the type of.
    if (local === undefined || (name === 'AppArmor' && errors.length > 0)) return errors;
    return [...errors, invalid(`${here}.localhostProfile`, name === 'seccomp' ? profile : local, detail)];
  }
  if (local === undefined || (local === '' && name === 'AppArmor'))
    return [...errors, required(`${here}.localhostProfile`, `must be set when ${name} type is Localhost`)];
  if (name === 'seccomp') return [...errors, ...validateDescendingPath(local, `${here}.localhostProfile`)];
  if (local.trim() === local) return errors;
  return [...errors, invalid(`${here}.localhostProfile`, local, 'must not be padded with whitespace')];
}

const sysctlPattern = '([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const sysctlName = new RegExp(`^${sysctlPattern}$`);
const groupPolicies = ['Always', 'OnRootMismatch'];
/** The second value of `seLinuxChangePolicy`, MountOption, needs a feature that is off by default. */
const podPolicies = { supplementalGroupsPolicy: ['Merge', 'Strict'], seLinuxChangePolicy: ['Recursive'] };

/** Validates the security context that all containers of a pod share. */
export function validatePodSecurityContext(spec: PodSpec, path: string): FieldError[] {
  const context = spec.securityContext;
  if (context === undefined) return [];
  const errors = [
    ...validateId(context.fsGroup, `${path}.fsGroup`),
    ...validateId(context.runAsUser, `${path}.runAsUser`),
    ...validateId(context.runAsGroup, `${path}.runAsGroup`),
    ...(context.supplementalGroups ?? []).flatMap((id, i) => validateId(id, `${path}.supplementalGroups[${i}]`)),
  ];
  if (spec.shareProcessNamespace === true && spec.hostPID === true) {
    const detail = 'ShareProcessNamespace and HostPID cannot both be enabled';
    errors.push(invalid(`${path}.shareProcessNamespace`, true, detail));
  }
  errors.push(...validateSysctls(context.sysctls ?? [], `${path}.sysctls`));
  const policy = context.fsGroupChangePolicy;
  if (policy !== undefined && !groupPolicies.includes(policy)) {
    errors.push(notSupported(`${path}.fsGroupChangePolicy`, policy, groupPolicies));
  }
  for (const [field, allowed] of Object.entries(podPolicies)) {
    const value = context[field as keyof typeof context] as string | undefined;
    if (value !== undefined && !allowed.includes(value)) errors.push(notSupported(`${path}.${field}`, value, allowed));
  }
  errors.push(...validateProfile(context.seccompProfile, 'seccomp', 'seccompProfile', path));
  errors.push(...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`));
  return [...errors, ...validateProfile(context.appArmorProfile, 'AppArmor', 'appArmorProfile', path)];
}

/** Validates Windows's host processes: all containers of a pod are such processes or none is, on the host's network. */
export function validateHostProcesses(spec: PodSpec, path: string): FieldError[] {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  const errors: FieldError[] = [];
  const isHostProcess: boolean[] = [];
  for (const list of ['initContainers', 'containers', 'ephemeralContainers'] as const) {
    (spec[list] ?? []).forEach(({ securityContext }, i) => {
      const own = securityContext?.windowsOptions?.hostProcess;
      isHostProcess.push(own ?? ofPod ?? false);
      if (own === undefined || ofPod === undefined || own === ofPod) return;
      const detail = `pod hostProcess value must be identical if both are specified, was ${ofPod}`;
      errors.push(invalid(`${path}.${list}[${i}].securityContext.windowsOptions.hostProcess`, own, detail));
    });
  }
  if (!isHostProcess.includes(true)) return errors;
  if (isHostProcess.includes(false)) {
    const detail = 'If pod contains any hostProcess containers then all containers must be HostProcess containers';
    errors.push(invalid(path, '', detail));
  }
  if (spec.hostNetwork === true) return errors;
  const detail = 'hostNetwork must be true if pod contains any hostProcess containers';
  return [...errors, invalid(`${path}.hostNetwork`, false, detail)];
}

function validateSysctls(sysctls: readonly core.Sysctl[], path: string): FieldError[] {
  const names = new Set<string>();
  return sysctls.flatMap(({ name }, i) => {
    const here = `${path}[${i}].name`;
    if (!name) return [required(here)];
    if (name.length > 253 || !sysctlName.test(name)) {
      return [invalid(here, name, `must have at most 253 characters and match regex ^${sysctlPattern}$`)];
    }
    if (names.has(name)) return [duplicate(here, name)];
    names.add(name);
    return [];
  });
}
