/** Pod Security admission: the labels of a namespace set the level for its pods (PodSecurity). */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { type FieldError, invalid } from '../../../../protocol/kubernetes/field-errors.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type {
  KubernetesObject,
  ObjectMeta,
  Pod,
  PodSpec,
  PodTemplateSpec,
  Status,
} from '../../../../protocol/objects.ts';
import { nameForRefusal } from './naming.ts';
import { type SecurityLevel, type Standard, violationReasons, violations } from './pod-security-checks.ts';

const prefix = 'pod-security.kubernetes.io/';

/** The result of a check. */
export interface PodSecurityResult {
  readonly refusal?: Status;
  readonly warnings: readonly string[];
}

const noProblem: PodSecurityResult = { warnings: [] };

/** The kinds that are pods or have a pod template. */
const checkedKinds = new Set([
  'v1 Pod',
  'v1 PodTemplate',
  'v1 ReplicationController',
  'apps/v1 DaemonSet',
  'apps/v1 Deployment',
  'apps/v1 ReplicaSet',
  'apps/v1 StatefulSet',
  'batch/v1 CronJob',
  'batch/v1 Job',
]);

/** Returns whether objects of a kind are checked. */
export function isSecured({ apiVersion, kind }: Pick<KubernetesObject, 'apiVersion' | 'kind'>): boolean {
  return checkedKinds.has(`${apiVersion} ${kind}`);
}

/** Checks a new pod, or the pod template of a controller, against the level of its namespace. */
export function evaluatePod(object: KubernetesObject, namespace: KubernetesObject | undefined): PodSecurityResult {
  const labels = namespace?.metadata.labels;
  if (labels === undefined || !hasPolicy(labels)) return noProblem;
  const subject = podTemplateOf(object);
  if (subject === undefined) return noProblem;
  const { spec, metadata } = subject;
  const enforced = enforcedPolicy(labels);
  if (object.kind === 'Pod') {
    const problems = violations(enforced, spec, metadata);
    if (problems !== '') {
      const detail = `violates PodSecurity "${enforced.level}:${enforced.version}": ${problems}`;
      return { refusal: failure.forbidden('pods', nameForRefusal(object), detail), warnings: [] };
    }
  }
  const warned = warningPolicy(labels);
  const problems = violations(warned, spec, metadata);
  if (problems === '') return noProblem;
  return { warnings: [`would violate PodSecurity "${warned.level}:${warned.version}": ${problems}`] };
}

function hasPolicy(labels: Readonly<Record<string, string>>): boolean {
  for (const name in labels) if (name.startsWith(prefix)) return true;
  return false;
}

type Labels = Readonly<Record<string, string>>;

/** Returns the enforced level. An unknown level counts as the strictest one. */
function enforcedPolicy(labels: Labels): Standard {
  const level = labels[`${prefix}enforce`] ?? 'privileged';
  const version = labels[`${prefix}enforce-version`] ?? 'latest';
  return { level: isLevel(level) ? level : 'restricted', version };
}

/**
 * Returns the level for warnings. By default it is the enforced one, so that controllers get a warning before their
 * pods are refused.
 */
function warningPolicy(labels: Labels): Standard {
  const level = labels[`${prefix}warn`];
  const version = labels[`${prefix}warn-version`];
  if (level !== undefined) return { level: isLevel(level) ? level : 'privileged', version: version ?? 'latest' };
  const enforced = enforcedPolicy(labels);
  return version === undefined ? enforced : { level: enforced.level, version };
}

function isLevel(text: string): text is SecurityLevel {
  return (levels as readonly string[]).includes(text);
}

/** Refuses invalid labels of a namespace, and warns about existing pods that violate a new level. */
export function evaluateNamespace(
  namespace: KubernetesObject,
  old: KubernetesObject | undefined,
  listPods: () => readonly Pod[],
): PodSecurityResult {
  const labels = namespace.metadata.labels ?? {};
  const before = old?.metadata.labels ?? {};
  if (labels === before) return noProblem;
  const errors = labelErrors(labels);
  if (errors.length > 0 && (old === undefined || !deepEqual(errors, labelErrors(before)))) {
    return { refusal: failure.invalid('Namespace', namespace.metadata.name, errors), warnings: [] };
  }
  const now = enforcedPolicy(labels);
  const was = enforcedPolicy(before);
  const isRelaxed = now.version === was.version && levels.indexOf(now.level) <= levels.indexOf(was.level);
  if (old === undefined || now.level === 'privileged' || isRelaxed) return noProblem;
  return { warnings: podWarnings(namespace.metadata.name, now, listPods()) };
}

/** The levels from the least to the most strict. */
const levels: readonly SecurityLevel[] = ['privileged', 'baseline', 'restricted'];

function labelErrors(labels: Labels): FieldError[] {
  return ['enforce', 'audit', 'warn'].flatMap((mode) => {
    const level = labels[prefix + mode];
    const version = labels[`${prefix}${mode}-version`];
    const refuse = (name: string, value: string, detail: string) => [
      invalid(`metadata.labels[${name}]`, value, detail),
    ];
    return [
      ...(level === undefined || isLevel(level)
        ? []
        : refuse(prefix + mode, level, `must be one of ${levels.join(', ')}`)),
      ...(version === undefined || /^(latest|v1\.(0|[1-9][0-9]*))$/.test(version)
        ? []
        : refuse(`${prefix}${mode}-version`, version, 'must be "latest" or "v1.x"')),
    ];
  });
}

/** Returns a warning for each set of violations, with the first pod's name and the number of other pods. */
function podWarnings(namespace: string, standard: Standard, pods: readonly Pod[]): string[] {
  const { level, version } = standard;
  const namesByReason = new Map<string, string[]>();
  for (const { spec, metadata } of pods) {
    const reasons = violationReasons(standard, spec, metadata);
    if (reasons !== '') namesByReason.set(reasons, [...(namesByReason.get(reasons) ?? []), metadata.name]);
  }
  if (namesByReason.size === 0) return [];
  const lines = [...namesByReason].map(([reasons, names]) => {
    const others = names.length - 1;
    const more = others === 0 ? '' : ` (and ${others} other ${others === 1 ? 'pod' : 'pods'})`;
    return `${names.sort()[0]}${more}: ${reasons}`;
  });
  const first = `existing pods in namespace "${namespace}" violate the new PodSecurity enforce level "${level}:${version}"`;
  return [first, ...lines.sort()];
}

/** Returns the spec and metadata of a pod, or of the object's pod template. */
function podTemplateOf(object: KubernetesObject): { spec: PodSpec; metadata: Partial<ObjectMeta> } | undefined {
  if (object.kind === 'Pod') return { spec: (object as Pod).spec, metadata: object.metadata };
  const owner = object as { spec?: Templated; template?: PodTemplateSpec };
  const template = owner.template ?? owner.spec?.template ?? owner.spec?.jobTemplate?.spec?.template;
  return template?.spec?.containers === undefined
    ? undefined
    : { spec: template.spec, metadata: (template.metadata ?? {}) as Partial<ObjectMeta> };
}

interface Templated {
  readonly template?: PodTemplateSpec;
  readonly jobTemplate?: { spec?: { template?: PodTemplateSpec } };
}
