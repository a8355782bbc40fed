/** The validation of a pod's app containers, init containers and ephemeral containers. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notFound,
  notSupported,
  required,
  tooMany,
} from '../../../field-errors.ts';
import { dns1123Label, portName } from '../../../names.ts';
import { nameErrors, protocols, validateEnum, validatePortNumber } from '../../../validation/fields.ts';
import { validateResources } from '../../../validation/resource-validation.ts';
import { validateEnv, validateEnvFrom } from './env-validation.ts';
import { isSidecar } from './pod-resources.ts';
import { validateLifecycle, validateProbes } from './probe-validation.ts';
import { validateSecurityContext } from './security-validation.ts';
import { validateVolumeDevices, validateVolumeMounts } from './volume-mount-validation.ts';

/** Validates all containers of a pod spec. */
export function validateContainers(spec: PodSpec, path: string): FieldError[] {
  return [
    ...validateAppContainers(spec, `${path}.containers`),
    ...validateInitContainers(spec, `${path}.initContainers`),
    ...validateEphemeralContainers(spec, `${path}.ephemeralContainers`),
  ];
}

function validateAppContainers(spec: PodSpec, path: string): FieldError[] {
  const containers = spec.containers ?? [];
  if (containers.length === 0) return [required(path)];
  const names = new Set<string>();
  const errors = containers.flatMap((container, i) => {
    const here = `${path}[${i}]`;
    const own = validateCommon(container, spec, here);
    if (names.has(container.name ?? '')) own.push(duplicate(`${here}.name`, container.name ?? ''));
    names.add(container.name ?? '');
    own.push(...validateLifecycle(container.lifecycle, spec.terminationGracePeriodSeconds, `${here}.lifecycle`));
    own.push(...validateProbes(container, here));
    return [...own, ...validateContainerRestart(container, here)];
  });
  return [...errors, ...validateHostPorts(containers, (i) => `${path}[${i}]`)];
}

function validateInitContainers(spec: PodSpec, path: string): FieldError[] {
  const names = new Set((spec.containers ?? []).map(({ name = '' }) => name));
  return (spec.initContainers ?? []).flatMap((container, i) => {
    const here = `${path}[${i}]`;
    const own = validateCommon(container, spec, here);
    own.push(...validateInitRestart(container, here));
    const { name = '' } = container;
    if (names.has(name)) own.push(duplicate(`${here}.name`, name));
    else if (name) names.add(name);
    own.push(...validateHostPorts([container], () => here));
    if (!isSidecar(container)) return [...own, ...onlyForSidecars(container, here)];
    own.push(...validateLifecycle(container.lifecycle, spec.terminationGracePeriodSeconds, `${here}.lifecycle`));
    return [...own, ...validateProbes(container, here)];
  });
}

const allowedForSidecars = ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const;

function onlyForSidecars(container: core.Container, path: string): FieldError[] {
  const detail = 'may not be set for init containers without restartPolicy=Always';
  const errors = allowedForSidecars
    .filter((field) => container[field] !== undefined)
    .map((field) => forbidden(`${path}.${field}`, detail));
  return [...errors, ...validateInitResizePolicy(container.resizePolicy ?? [], `${path}.resizePolicy`)];
}

const forbiddenForEphemeral = [
  'ports',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle',
  'restartPolicy',
  'restartPolicyRules',
  'resizePolicy',
] as const;

function validateEphemeralContainers(spec: PodSpec, path: string): FieldError[] {
  const names = new Set([...(spec.containers ?? []), ...(spec.initContainers ?? [])].map(({ name = '' }) => name));
  const targets = new Set(names);
  return (spec.ephemeralContainers ?? []).flatMap((container, i) => {
    const here = `${path}[${i}]`;
    const own = validateCommon(container as core.Container, spec, here);
    own.push(...validateImagePadding(container.image ?? '', `${here}.image`));
    const { name = '' } = container;
    if (names.has(name)) own.push(duplicate(`${here}.name`, name));
    else names.add(name);
    const target = container.targetContainerName;
    if (target && !targets.has(target)) own.push(notFound(`${here}.targetContainerName`, target));
    const detail = 'cannot be set for an Ephemeral Container';
    for (const field of forbiddenForEphemeral) {
      if (container[field] !== undefined) own.push(forbidden(`${here}.${field}`, detail));
    }
    // The default is an empty object.
    const { resources = {} } = container as core.Container;
    if (Object.values(resources).some((value) => value !== undefined)) own.push(forbidden(`${here}.resources`, detail));
    (container.volumeMounts ?? []).forEach((mount, j) => {
      for (const field of ['subPath', 'subPathExpr'] as const)
        if (mount[field]) own.push(forbidden(`${here}.volumeMounts[${j}].${field}`, detail));
    });
    return own;
  });
}

/** Validates that an image has no surrounding whitespace. Only pods refuse it, templates do not. */
export function validateImagePadding(image: string, path: string): FieldError[] {
  return image.trim() === image ? [] : [invalid(path, image, 'must not have leading or trailing whitespace')];
}

/** When an image is pulled. */
export const pullPolicies = ['Always', 'IfNotPresent', 'Never'];

const messagePolicies = ['File', 'FallbackToLogsOnError'];

function validateCommon(container: core.Container, spec: PodSpec, path: string): FieldError[] {
  const { name = '', image = '' } = container as Partial<core.Container>;
  const errors = name === '' ? [required(`${path}.name`)] : nameErrors(dns1123Label, name, `${path}.name`);
  if (image === '') errors.push(required(`${path}.image`));
  errors.push(...validateEnum(container.terminationMessagePolicy, messagePolicies, `${path}.terminationMessagePolicy`));
  errors.push(...validatePorts(container.ports ?? [], `${path}.ports`));
  errors.push(...validateEnv(container.env ?? [], `${path}.env`));
  errors.push(...validateEnvFrom(container.envFrom ?? [], `${path}.envFrom`));
  errors.push(...validateVolumeMounts(container, spec, `${path}.volumeMounts`));
  errors.push(...validateVolumeDevices(container, spec, `${path}.volumeDevices`));
  errors.push(...validateEnum(container.imagePullPolicy, pullPolicies, `${path}.imagePullPolicy`));
  errors.push(...validateResources(container.resources, `${path}.resources`, spec.resourceClaims));
  errors.push(...validateResizePolicy(container.resizePolicy ?? [], spec.restartPolicy, `${path}.resizePolicy`));
  return [...errors, ...validateSecurityContext(container.securityContext, `${path}.securityContext`, spec)];
}

function validatePorts(ports: readonly core.ContainerPort[], path: string): FieldError[] {
  const names = new Set<string>();
  return ports.flatMap((port, i) => {
    const here = `${path}[${i}]`;
    const errors: FieldError[] = [];
    if (port.name) {
      const wrong = nameErrors(portName, port.name, `${here}.name`);
      if (wrong.length === 0 && names.has(port.name)) wrong.push(duplicate(`${here}.name`, port.name));
      names.add(port.name);
      errors.push(...wrong);
    }
    if (!port.containerPort) errors.push(required(`${here}.containerPort`));
    else errors.push(...validatePortNumber(port.containerPort, `${here}.containerPort`));
    if (port.hostPort) errors.push(...validatePortNumber(port.hostPort, `${here}.hostPort`));
    return [...errors, ...validateEnum(port.protocol, protocols, `${here}.protocol`)];
  });
}

function validateHostPorts(containers: readonly core.Container[], pathOf: (i: number) => string): FieldError[] {
  const usedPorts = new Set<string>();
  return containers.flatMap((container, i) =>
    (container.ports ?? []).flatMap((port, j) => {
      if (!port.hostPort) return [];
      const key = `${port.protocol ?? ''}/${port.hostIP ?? ''}/${port.hostPort}`;
      if (usedPorts.has(key)) return [duplicate(`${pathOf(i)}.ports[${j}].hostPort`, key)];
      usedPorts.add(key);
      return [];
    }),
  );
}

const policies = ['Always', 'Never', 'OnFailure'];

const actions = ['Restart', 'RestartAllContainers'];

const operators = ['In', 'NotIn'];

/** Validates the restart policy and the restart rules of a container. */
function validateContainerRestart(container: core.Container, path: string): FieldError[] {
  const { restartPolicy, restartPolicyRules = [] } = container;
  const errors: FieldError[] = [];
  if (restartPolicy !== undefined && !policies.includes(restartPolicy)) {
    errors.push(notSupported(`${path}.restartPolicy`, restartPolicy, policies));
  }
  if (restartPolicy === undefined && restartPolicyRules.length > 0) {
    errors.push(required(`${path}.restartPolicy`, 'must specify restartPolicy when restart rules are used'));
  }
  if (restartPolicyRules.length > 20) errors.push(tooMany(`${path}.restartPolicyRules`, restartPolicyRules.length, 20));
  return [
    ...errors,
    ...restartPolicyRules.flatMap((rule, i) => validateRule(rule, `${path}.restartPolicyRules[${i}]`)),
  ];
}

/** Does the same for an init container. Without a policy, Kubernetes does not look into its rules. */
function validateInitRestart(container: core.Container, path: string): FieldError[] {
  const isWithoutPolicy = container.restartPolicy === undefined && container.restartPolicyRules !== undefined;
  const errors = validateContainerRestart(container, path);
  return isWithoutPolicy ? errors.slice(0, 1) : errors;
}

function validateRule({ action, exitCodes }: core.ContainerRestartRule, path: string): FieldError[] {
  const errors = actions.includes(action) ? [] : [notSupported(`${path}.action`, action ?? '', actions)];
  if (exitCodes === undefined) return [...errors, required(`${path}.exitCodes`, 'must be specified')];
  const { operator, values = [] } = exitCodes;
  if (!operators.includes(operator)) {
    errors.push(notSupported(`${path}.exitCodes.operator`, operator ?? '', operators));
  }
  if (values.length > 255) errors.push(tooMany(`${path}.exitCodes.values`, values.length, 255));
  return errors;
}

const supported = {
  resourceName: ['cpu', 'memory'],
  restartPolicy: ['NotRequired', 'RestartContainer'],
} as const;

/** Validates the policies of a container. In a pod that never restarts its containers, a resize may not restart one. */
function validateResizePolicy(
  policies: readonly core.ContainerResizePolicy[],
  podRestartPolicy: string | undefined,
  path: string,
): FieldError[] {
  const names = new Set<string>();
  return policies.flatMap((policy, i) => {
    const { resourceName = '', restartPolicy = '' } = policy;
    const errors = names.has(resourceName) ? [duplicate(`${path}[${i}]`, resourceName)] : [];
    names.add(resourceName);
    // As in Kubernetes, the paths of these errors lack the list index.
    for (const field of ['resourceName', 'restartPolicy'] as const) {
      const allowed: readonly string[] = supported[field];
      if (!policy[field]) errors.push(required(path));
      else if (!allowed.includes(policy[field])) errors.push(notSupported(path, policy[field], allowed));
    }
    if (podRestartPolicy !== 'Never' || restartPolicy === 'NotRequired') return errors;
    const detail = "must be 'NotRequired' when pod `restartPolicy` is 'Never'";
    return [...errors, invalid(path, restartPolicy, detail)];
  });
}

/** Validates the policies of an init container that is no sidecar: no resize may restart it. */
function validateInitResizePolicy(policies: readonly core.ContainerResizePolicy[], path: string): FieldError[] {
  const detail = "must not be set to 'RestartContainer' for non-sidecar initContainers";
  return policies.flatMap(({ restartPolicy }, i) =>
    restartPolicy === 'RestartContainer' ? [invalid(`${path}[${i}].restartPolicy`, restartPolicy, detail)] : [],
  );
}
