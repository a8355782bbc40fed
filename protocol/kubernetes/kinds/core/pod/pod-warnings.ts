/** The warnings for those who write pods with deprecated fields. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { KubernetesObject, Pod, PodSpec, PodTemplateSpec } from '../../../../objects.ts';
import { kwokKeyWarnings } from '../../../kwok.ts';
import { dns1123Label } from '../../../names.ts';
import { deprecatedNodeLabels, fractionWarnings, labelWarning, termWarnings } from '../../../validation/warnings.ts';
import { containerWarnings, portWarnings } from './container-warnings.ts';

/** Returns the warnings for a new pod. Updates get none, because people rarely write them. */
export function warnOfPod(pod: Pod, old?: Pod): string[] {
  if (old !== undefined) return [];
  const named = nameWarnings(pod, "this is used in the Pod's hostname");
  return [...named, ...podWarnings(pod.spec, pod.metadata.annotations ?? {}, '')];
}

type WarningRule<T> = (object: T, old?: T) => string[];

/** Makes the rule for a kind with a pod template. It warns of a new object, and of one whose spec has changed. */
export function warnOfTemplate<T extends KubernetesObject>(
  path: string,
  templateOf: (object: T) => PodTemplateSpec | undefined,
): WarningRule<T> {
  return (object, old) => {
    const template = templateOf(object);
    if (template?.spec === undefined || old?.metadata.generation === object.metadata.generation) return [];
    return podWarnings(template.spec, template.metadata?.annotations ?? {}, `${path}.`);
  };
}

/** Makes the same rule for a kind whose name begins the names of its pods: it should be a DNS label. */
export function warnOfNameAndTemplate<T extends KubernetesObject>(
  path: string,
  templateOf: (object: T) => PodTemplateSpec | undefined,
): WarningRule<T> {
  const ofTemplate = warnOfTemplate(path, templateOf);
  return (object, old) => {
    const effect = 'this is used in Pod names and hostnames';
    return [...(old === undefined ? nameWarnings(object, effect) : []), ...ofTemplate(object, old)];
  };
}

function nameWarnings({ metadata }: KubernetesObject, effect: string): string[] {
  const wrong = dns1123Label(metadata.name);
  const advice = 'which can result in surprising behavior; a DNS label is recommended';
  return wrong.length === 0 ? [] : [`metadata.name: ${effect}, ${advice}: [${wrong.join(' ')}]`];
}

type Annotations = Readonly<Record<string, string>>;

function podWarnings(spec: PodSpec, annotations: Annotations, prefix: string): string[] {
  const path = `${prefix}spec`;
  return [
    ...nodeLabelWarnings(spec, path),
    ...spreadWarnings(spec.topologySpreadConstraints ?? [], `${path}.topologySpreadConstraints`),
    ...annotationWarnings(spec, annotations, `${prefix}metadata.annotations`),
    ...kwokKeyWarnings(annotations, `${prefix}metadata.annotations`),
    ...volumeWarnings(spec.volumes ?? [], `${path}.volumes`),
    ...duplicateWarnings(spec.hostAliases ?? [], 'ip', `${path}.hostAliases`),
    ...duplicateWarnings(spec.imagePullSecrets ?? [], 'name', `${path}.imagePullSecrets`),
    ...(spec.imagePullSecrets ?? []).flatMap(({ name }, i) =>
      name ? [] : [`${path}.imagePullSecrets[${i}].name: invalid empty name ""`],
    ),
    ...fractionWarnings(spec.overhead, `${path}.overhead`),
    ...containerWarnings(spec, path),
    ...portWarnings(spec, path),
    ...((spec.terminationGracePeriodSeconds ?? 0) < 0
      ? [`${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...affinityWarnings(spec.affinity?.podAffinity, `${path}.affinity.podAffinity`),
    ...affinityWarnings(spec.affinity?.podAntiAffinity, `${path}.affinity.podAntiAffinity`),
  ];
}

function nodeLabelWarnings({ nodeSelector = {}, affinity }: PodSpec, path: string): string[] {
  const selected = Object.keys(nodeSelector).flatMap((label) => {
    const message = deprecatedNodeLabels.get(label);
    return message === undefined ? [] : [`${path}.nodeSelector[${label}]: ${message}`];
  });
  const { requiredDuringSchedulingIgnoredDuringExecution, preferredDuringSchedulingIgnoredDuringExecution } =
    affinity?.nodeAffinity ?? {};
  const here = `${path}.affinity.nodeAffinity`;
  const terms = (requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []).flatMap((term, i) =>
    termWarnings(term, `${here}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[${i}]`),
  );
  const preferred = (preferredDuringSchedulingIgnoredDuringExecution ?? []).flatMap(({ preference }, i) =>
    termWarnings(preference, `${here}.preferredDuringSchedulingIgnoredDuringExecution[${i}].preference`),
  );
  return [...selected, ...terms, ...preferred];
}

function spreadWarnings(constraints: readonly core.TopologySpreadConstraint[], path: string): string[] {
  return constraints.flatMap(({ topologyKey, labelSelector }, i) => [
    ...labelWarning(topologyKey, `${path}[${i}].topologyKey`),
    ...selectorWarning(labelSelector, `${path}[${i}]`),
  ]);
}

function selectorWarning(selector: unknown, path: string): string[] {
  return selector === undefined ? [`${path}.labelSelector: a null labelSelector results in matching no pod`] : [];
}

function affinityWarnings(affinity: core.PodAffinity | undefined, path: string): string[] {
  const required = affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const preferred = affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return [
    ...required.flatMap((term, i) =>
      selectorWarning(term.labelSelector, `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}]`),
    ),
    ...preferred.flatMap(({ podAffinityTerm }, i) =>
      selectorWarning(
        podAffinityTerm?.labelSelector,
        `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}].podAffinityTerm`,
      ),
    ),
  ];
}

const deprecatedAnnotations: Annotations = {
  'scheduler.alpha.kubernetes.io/critical-pod': 'non-functional in v1.16+; use the "priorityClassName" field instead',
  'security.alpha.kubernetes.io/sysctls': 'non-functional in v1.11+; use the "sysctls" field instead',
  'security.alpha.kubernetes.io/unsafe-sysctls': 'non-functional in v1.11+; use the "sysctls" field instead',
};

function annotationWarnings(spec: PodSpec, annotations: Annotations, path: string): string[] {
  const useField = (key: string, since: string, field: string) =>
    annotations[key] === undefined ? [] : [`${path}[${key}]: ${since}; use the "${field}" field instead`];
  const warnings = Object.entries(deprecatedAnnotations).flatMap(([key, message]) =>
    annotations[key] === undefined ? [] : [`${path}[${key}]: ${message}`],
  );
  const seccomp = 'seccomp.security.alpha.kubernetes.io/pod';
  if (spec.securityContext?.seccompProfile === undefined)
    warnings.push(...useField(seccomp, 'non-functional in v1.27+', 'seccompProfile'));
  for (const { name, securityContext } of [...(spec.initContainers ?? []), ...(spec.containers ?? [])]) {
    const ofContainer = `container.seccomp.security.alpha.kubernetes.io/${name}`;
    if (securityContext?.seccompProfile === undefined)
      warnings.push(...useField(ofContainer, 'non-functional in v1.27+', 'seccompProfile'));
    if (!hasAppArmor(spec.securityContext) && !hasAppArmor(securityContext)) {
      const key = `container.apparmor.security.beta.kubernetes.io/${name}`;
      warnings.push(...useField(key, 'deprecated since v1.30', 'appArmorProfile'));
    }
  }
  return warnings;
}

function hasAppArmor(context: object | undefined): boolean {
  return context !== undefined && 'appArmorProfile' in context;
}

function duplicateWarnings<Field extends string>(
  items: readonly { readonly [name in Field]?: string }[],
  field: Field,
  path: string,
): string[] {
  const known = new Set<string>();
  return items.flatMap((item, i) => {
    const value = item[field] ?? '';
    if (known.has(value)) return [`${path}[${i}].${field}: duplicate ${field} ${JSON.stringify(value)}`];
    known.add(value);
    return [];
  });
}

const deprecatedPlugins = {
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  gitRepo: 'deprecated in v1.11',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
} as const;

/** Returns the warnings about the volumes of a pod. */
function volumeWarnings(volumes: readonly core.Volume[], path: string): string[] {
  return volumes.flatMap((volume, i) => {
    const here = `${path}[${i}]`;
    const plugins = Object.entries(deprecatedPlugins).flatMap(([plugin, message]) =>
      volume[plugin as keyof typeof deprecatedPlugins] === undefined
        ? []
        : // Kubernetes writes this one field otherwise than the API does.
          [`${here}.${plugin === 'storageos' ? 'storageOS' : plugin}: ${message}`],
    );
    const claim = `${here}.ephemeral.volumeClaimTemplate.spec.resources`;
    const { requests, limits } = volume.ephemeral?.volumeClaimTemplate?.spec?.resources ?? {};
    return [
      ...plugins,
      ...fractionWarnings(requests, `${claim}.requests`, ['storage']),
      ...fractionWarnings(limits, `${claim}.limits`, ['storage']),
    ];
  });
}
