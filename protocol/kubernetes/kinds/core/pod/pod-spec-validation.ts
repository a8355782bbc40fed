/** The validation of a pod spec, in a pod or in a template. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec, PodTemplateSpec } from '../../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid, required, tooLong } from '../../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, dnsSearchDomain, qualifiedName, rangeMessage } from '../../../names.ts';
import { nameErrors, validateEnum } from '../../../validation/fields.ts';
import { validateIP } from '../../../validation/ip-validation.ts';
import { validateAnnotations, validateLabels } from '../../../validation/metadata.ts';
import { validateResources } from '../../../validation/resource-validation.ts';
import { validateAffinity, validateSpread } from './affinity-validation.ts';
import { validateContainers } from './container-validation.ts';
import { validateFileVolumes } from './env-file-reference.ts';
import { validateHostUsers, validateOs } from './host-validation.ts';
import { validatePodClaims } from './pod-claims.ts';
import { validatePodResources } from './pod-level-resources.ts';
import { validateHostProcesses, validatePodSecurityContext } from './security-validation.ts';
import { validateTolerations } from './taint-validation.ts';
import { validateVolumes } from './volume-validation.ts';

const restartPolicies = ['Always', 'OnFailure', 'Never'];
const dnsPolicies = ['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None'];
const preemptionPolicies = ['PreemptLowerPriority', 'Never'];
const highestInt32 = 2 ** 31 - 1;

/** Validates the pod template of a controller. */
export function validateTemplate(template: PodTemplateSpec, path: string): FieldError[] {
  const errors = [
    ...validateLabels(template.metadata?.labels, `${path}.labels`),
    ...validateAnnotations(template.metadata?.annotations, `${path}.annotations`),
    ...validatePodSpec(template.spec ?? ({} as PodSpec), `${path}.spec`, false),
  ];
  if ((template.spec?.ephemeralContainers ?? []).length > 0) {
    const detail = 'ephemeral containers not allowed in pod template';
    errors.push(forbidden(`${path}.spec.ephemeralContainers`, detail));
  }
  return errors;
}

/** Validates a pod spec. In a pod itself, host ports must equal container ports if the pod uses the host's network. */
export function validatePodSpec(spec: PodSpec, path: string, isPod: boolean): FieldError[] {
  const errors =
    spec.terminationGracePeriodSeconds === undefined ? [required(`${path}.terminationGracePeriodSeconds`)] : [];
  const volumes = validateVolumes(spec.volumes ?? [], `${path}.volumes`);
  return [
    ...errors,
    ...volumes.errors,
    ...validateContainers(volumes.valid === spec.volumes ? spec : { ...spec, volumes: volumes.valid }, path),
    ...validateHostNetwork(spec, path, isPod),
    ...validateEnum(spec.restartPolicy, restartPolicies, `${path}.restartPolicy`),
    ...validateEnum(spec.dnsPolicy, dnsPolicies, `${path}.dnsPolicy`),
    ...validateLabels(spec.nodeSelector, `${path}.nodeSelector`),
    ...validatePodSecurityContext(spec, `${path}.securityContext`),
    ...validateAffinity(spec.affinity, `${path}.affinity`),
    ...validateDns(spec, `${path}.dnsConfig`),
    ...validateGates(spec, path),
    ...validateSpread(spec.topologySpreadConstraints ?? [], `${path}.topologySpreadConstraints`),
    ...validateNames(spec, path),
    ...validateHostnameOverride(spec, path),
    ...validatePodResources(spec, `${path}.resources`),
    ...validateDeadline(spec.activeDeadlineSeconds, `${path}.activeDeadlineSeconds`),
    ...validateTolerations(spec.tolerations ?? [], `${path}.tolerations`),
    ...validateHostAliases(spec.hostAliases ?? [], `${path}.hostAliases`),
    ...validatePreemption(spec.preemptionPolicy, `${path}.preemptionPolicy`),
    ...validateResources({ limits: spec.overhead ?? {} }, `${path}.overhead`),
    ...validatePodClaims(spec.resourceClaims ?? [], `${path}.resourceClaims`),
    ...validateHostProcesses(spec, path),
    ...validateHostUsers(spec, path),
    ...validateOs(spec, path),
    ...validateFileVolumes(spec, path),
  ];
}

function validateHostNetwork(spec: PodSpec, path: string, isPod: boolean): FieldError[] {
  if (spec.hostNetwork !== true) return [];
  return (spec.containers ?? []).flatMap((container, i) =>
    (container.ports ?? []).flatMap(({ hostPort = 0, containerPort }, j) => {
      if ((!isPod && hostPort === 0) || hostPort === containerPort) return [];
      const detail = 'must match `containerPort` when `hostNetwork` is true';
      return [invalid(`${path}.containers[${i}].ports[${j}].hostPort`, hostPort, detail)];
    }),
  );
}

function validateDns({ dnsPolicy, dnsConfig }: PodSpec, path: string): FieldError[] {
  const servers = dnsConfig?.nameservers ?? [];
  const searches = dnsConfig?.searches ?? [];
  if (dnsPolicy === 'None') {
    if (dnsConfig === undefined) return [required(path, 'must provide `dnsConfig` when `dnsPolicy` is None')];
    if (servers.length === 0) {
      return [required(`${path}.nameservers`, 'must provide at least one DNS nameserver when `dnsPolicy` is None')];
    }
  }
  const errors: FieldError[] = [];
  if (servers.length > 3) errors.push(invalid(`${path}.nameservers`, servers, 'must not have more than 3 nameservers'));
  errors.push(...servers.flatMap((server, i) => validateIP(server, `${path}.nameservers[${i}]`)));
  if (searches.length > 32)
    errors.push(invalid(`${path}.searches`, searches, 'must not have more than 32 search paths'));
  if (searches.join(' ').length > 2048) {
    const detail = 'must not have more than 2048 characters (including spaces) in the search list';
    errors.push(invalid(`${path}.searches`, searches, detail));
  }
  searches.forEach((search, i) => {
    if (search === '.') return;
    errors.push(...nameErrors(dnsSearchDomain, search.replace(/\.$/, ''), `${path}.searches[${i}]`));
  });
  (dnsConfig?.options ?? []).forEach(({ name }, i) => {
    if (!name) errors.push(required(`${path}.options[${i}]`, 'must not be empty'));
  });
  return errors;
}

function validateGates(spec: PodSpec, path: string): FieldError[] {
  const names = new Set<string>();
  const readiness = (spec.readinessGates ?? []).flatMap(({ conditionType }, i) =>
    nameErrors(qualifiedName, conditionType, `${path}.readinessGates[${i}].conditionType`),
  );
  const scheduling = (spec.schedulingGates ?? []).flatMap(({ name }, i) => {
    const here = `${path}.schedulingGates[${i}]`;
    const errors = nameErrors(qualifiedName, name, here);
    if (names.has(name)) errors.push(duplicate(here, name ?? ''));
    names.add(name);
    return errors;
  });
  return [...readiness, ...scheduling];
}

const nameRules = [
  ['serviceAccountName', dns1123Subdomain],
  ['nodeName', dns1123Subdomain],
  ['hostname', dns1123Label],
  ['subdomain', dns1123Label],
  ['priorityClassName', dns1123Subdomain],
] as const;

function validateNames(spec: PodSpec, path: string): FieldError[] {
  const errors = nameRules.flatMap(([field, rule]) => {
    const name = spec[field];
    return name ? nameErrors(rule, name, `${path}.${field}`) : [];
  });
  const { runtimeClassName } = spec;
  if (runtimeClassName === undefined) return errors;
  return [...errors, ...nameErrors(dns1123Subdomain, runtimeClassName, `${path}.runtimeClassName`)];
}

const maxHostnameLength = 64;

/** Validates the hostname that replaces all others. It may have several labels, unlike `hostname`. */
function validateHostnameOverride(spec: PodSpec, path: string): FieldError[] {
  const { hostnameOverride, hostNetwork, setHostnameAsFQDN } = spec;
  if (hostnameOverride === undefined) return [];
  const errors = nameErrors(dns1123Subdomain, hostnameOverride, `${path}.hostnameOverride`);
  if (hostnameOverride.length > maxHostnameLength) errors.push(tooLong(`${path}.hostnameOverride`, maxHostnameLength));
  const refuse = (field: string) =>
    errors.push(forbidden(`${path}.hostnameOverride`, `may not be specified when ${field} is true`));
  if (setHostnameAsFQDN === true) refuse('setHostnameAsFQDN');
  if (hostNetwork === true) refuse('hostNetwork');
  return errors;
}

function validateDeadline(seconds: number | undefined, path: string): FieldError[] {
  if (seconds === undefined || (seconds >= 1 && seconds <= highestInt32)) return [];
  return [invalid(path, seconds, rangeMessage(1, highestInt32))];
}

function validateHostAliases(aliases: readonly core.HostAlias[], path: string): FieldError[] {
  return aliases.flatMap(({ ip = '', hostnames = [] }, i) => [
    ...validateIP(ip, `${path}[${i}].ip`),
    ...hostnames.flatMap((name, j) => nameErrors(dns1123Subdomain, name, `${path}[${i}].hostnames[${j}]`)),
  ]);
}

function validatePreemption(policy: string | undefined, path: string): FieldError[] {
  return policy === undefined ? [] : validateEnum(policy, preemptionPolicies, path);
}
