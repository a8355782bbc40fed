/** What workloads have in common: their replicas, selectors, templates and counts. */

import type * as apps from '../../api-types/apps-v1.ts';
import { copyWith } from '../../copy-object.ts';
import { deepEqual } from '../../deep-equal.ts';
import type { KubernetesObject, LabelSelector, PodTemplateSpec } from '../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../field-errors.ts';
import { validateTemplate } from '../kinds/core/pod/pod-spec-validation.ts';
import type { Readiness } from '../kinds/define-kind.ts';
import { fillMissing } from '../kinds/fill-fields.ts';
import { percent } from '../names.ts';
import {
  isEverything,
  matchesLabels,
  type Selector,
  SelectorError,
  selectorFromLabelSelector,
} from '../selectors/label-selectors.ts';
import { validateNonNegative } from '../validation/fields.ts';
import { validateLabelSelector } from '../validation/label-selector.ts';

/** A number, or a percentage of the replicas. */
export type IntOrPercent = number | string;

/** Validates a selector of `matchLabels` and `matchExpressions` that may not be empty. */
export function validateOwnSelector(selector: LabelSelector | undefined, empty: string): FieldError[] {
  if (selector === undefined) return [required('spec.selector')];
  const errors = validateLabelSelector(selector, 'spec.selector');
  return isEmpty(selector) ? [...errors, invalid('spec.selector', selector, empty)] : errors;
}

function isEmpty({ matchLabels = {}, matchExpressions = [] }: LabelSelector): boolean {
  return Object.keys(matchLabels).length + matchExpressions.length === 0;
}

/** Validates that a selector has not changed, as controllers of apps/v1 require. */
export function validateImmutableSelector(
  selector: LabelSelector | undefined,
  old: LabelSelector | undefined,
): FieldError[] {
  if (deepEqual(selector, old)) return [];
  return [invalid('spec.selector', selector, 'field is immutable')];
}

/** Parses a selector. Returns undefined if it is not valid; other validation reports the error. */
export function parseLabelSelector(selector: LabelSelector | undefined): Selector | undefined {
  try {
    return selectorFromLabelSelector(selector);
  } catch (error) {
    if (error instanceof SelectorError) return undefined;
    throw error;
  }
}

/** Validates that the selector matches the labels of the template. A missing selector matches no labels. */
function validateTemplateLabels(template: PodTemplateSpec, selector: Selector | undefined): FieldError[] {
  if (selector === undefined || isEverything(selector)) return [];
  const labels = template.metadata?.labels;
  if (matchesLabels(selector, labels)) return [];
  return [invalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`')];
}

/** Validates a template whose pods must run permanently. `kind` appears in the message that refuses a deadline. */
export function validateLastingTemplate(
  template: PodTemplateSpec | undefined,
  selector: Selector | undefined,
  kind: string,
): FieldError[] {
  if (template === undefined) return [required('spec.template')];
  const errors = [...validateTemplateLabels(template, selector), ...validateTemplate(template, 'spec.template')];
  return [...errors, ...validateLasting(template, kind)];
}

/** Validates that pods are always restarted, and that none has a deadline. */
export function validateLasting({ spec }: PodTemplateSpec, kind: string): FieldError[] {
  const policy = spec?.restartPolicy;
  const path = 'spec.template.spec';
  const errors = policy === 'Always' ? [] : [notSupported(`${path}.restartPolicy`, policy ?? '', ['Always'])];
  if (spec?.activeDeadlineSeconds === undefined) return errors;
  return [...errors, forbidden(`${path}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`)];
}

/**
 * Validates the selector of a controller, and the template of its pods. The template is not looked at while the selector
 * cannot be parsed.
 */
export function validateSelectorAndTemplate(
  { selector, template }: { selector?: LabelSelector; template?: PodTemplateSpec },
  empty: string,
  unparsed: string,
  kind: string,
): FieldError[] {
  const errors = validateOwnSelector(selector, empty);
  const parsed = parseLabelSelector(selector);
  if (parsed === undefined) return [...errors, invalid('spec.selector', selector, unparsed)];
  return [...errors, ...validateLastingTemplate(template ?? {}, parsed, kind)];
}

/** Validates a number or a percentage. */
export function validateIntOrPercent(value: IntOrPercent | undefined, path: string): FieldError[] {
  if (value === undefined) return [];
  if (typeof value === 'number') return validateNonNegative(value, path);
  return percent(value).map((message) => invalid(path, value, message));
}

/** Validates that a percentage is at most 100 %. */
export function validateAtMost100Percent(value: IntOrPercent | undefined, path: string): FieldError[] {
  if (typeof value !== 'string' || percent(value).length > 0 || Number.parseInt(value, 10) <= 100) return [];
  return [invalid(path, value, 'must not be greater than 100%')];
}

/** Returns whether a number or percentage is zero. Any other text counts as zero too. */
export function isZeroOrZeroPercent(value: IntOrPercent | undefined): boolean {
  const isPercent = typeof value === 'string' && percent(value).length === 0;
  return !Number(isPercent ? value.slice(0, -1) : value);
}

/** Fills in the counts that a status always has. A status update may leave them out. */
export function fillCounts<T extends object>(object: T, counts: Readonly<Record<string, number>>): T {
  const { status } = object as { status?: object };
  const filled = fillMissing<object>(status ?? {}, counts);
  return filled === status ? object : copyWith(object, { status: filled } as unknown as Partial<T>);
}

/** Validates that an update does not make the count of name collisions smaller. */
export function validateCollisions(count: number | undefined, old: number | undefined): FieldError[] {
  if (old === undefined || (count !== undefined && count >= old)) return [];
  return [invalid('status.collisionCount', count ?? 0, 'cannot be decremented')];
}

/** Validates the counts of a status: none may be negative, and no part may be larger than the total. */
export function validateCounts(
  status: Readonly<Record<string, unknown>>,
  fields: readonly string[],
  parts: readonly string[],
  readyReplicas = 'readyReplicas',
): FieldError[] {
  const count = (field: string) => Number(status[field] ?? 0);
  const errors = fields.flatMap((field) => validateNonNegative(count(field), `status.${field}`));
  for (const part of parts) {
    if (count(part) <= count('replicas')) continue;
    errors.push(invalid(`status.${part}`, count(part), 'cannot be greater than status.replicas'));
  }
  if (fields.includes('availableReplicas') && count('availableReplicas') > count('readyReplicas')) {
    const detail = `cannot be greater than ${readyReplicas}`;
    errors.push(invalid('status.availableReplicas', count('availableReplicas'), detail));
  }
  return errors;
}

export const replicaCounts = ['replicas', 'readyReplicas', 'availableReplicas', 'observedGeneration'];

/** Validates what Deployments and ReplicaSets have in common. Each is named in a message about the other. */
export function validateReplicatedTemplate(spec: apps.DeploymentSpec | apps.ReplicaSetSpec): FieldError[] {
  const empty = 'empty selector is invalid for deployment';
  return validateSelectorAndTemplate(spec, empty, 'invalid label selector', 'ReplicaSet');
}

/** The workloads whose readiness counts replicas. */
type Workload = KubernetesObject & {
  readonly spec: { readonly replicas?: number };
  readonly status?: {
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly updatedReplicas?: number;
    readonly availableReplicas?: number;
    readonly observedGeneration?: number;
  };
};

/** A workload is ready when all its replicas are, and its controller has observed the latest spec. */
export function checkReplicas({ spec, status, metadata }: Workload): Readiness {
  const wanted = spec.replicas ?? 1;
  const ready = status?.readyReplicas ?? 0;
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  const extra = (status?.replicas ?? 0) - wanted;
  // As during a rollout whose new pod does not start.
  const others = ready === wanted && extra > 0 ? `, and ${extra} more that ${extra === 1 ? 'is' : 'are'} not` : '';
  return {
    holds: isSeen && ready === wanted && extra === 0,
    seen: `has ${ready} of ${wanted} replicas ready${others}`,
  };
}

/** A rollout is complete when `updated` pods have the newest template, and all are available and ready. */
export function checkRollout(workload: Workload, updated: number): Readiness {
  const { updatedReplicas = 0, availableReplicas = 0 } = workload.status ?? {};
  const wanted = workload.spec.replicas ?? 1;
  if (updatedReplicas < updated)
    return { holds: false, seen: `has ${updatedReplicas} of ${updated} replicas up to date` };
  if (availableReplicas < wanted)
    return { holds: false, seen: `has ${availableReplicas} of ${wanted} replicas available` };
  return checkReplicas(workload);
}
