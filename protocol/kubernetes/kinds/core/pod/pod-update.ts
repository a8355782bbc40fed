/** The validation of pod updates. Very little of a pod's spec may change. */

import type * as core from '../../../../api-types/core-v1.ts';
import { deepEqual } from '../../../../deep-equal.ts';
import type { Pod, PodSpec, Toleration } from '../../../../objects.ts';
import { type FieldError, forbidden, invalid, required } from '../../../field-errors.ts';
import { rangeMessage } from '../../../names.ts';
import { omitField } from '../../fill-fields.ts';
import { validateImagePadding } from './container-validation.ts';
import { mirrorKey } from './pod-facts.ts';
import { validateTolerations } from './taint-validation.ts';

const mutableFields = [
  '`spec.containers[*].image`',
  '`spec.initContainers[*].image`',
  '`spec.activeDeadlineSeconds`',
  '`spec.tolerations` (only additions to existing tolerations)',
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
].join(',');

const highestInt32 = 2 ** 31 - 1;

/** Validates what an update has changed in a pod. The values of each field are already valid. */
export function validatePodChange(pod: Pod, old: Pod): FieldError[] {
  const errors = validateMirrorChange(pod, old);
  for (const field of ['containers', 'initContainers'] as const) {
    const wrong = validateContainerChange(pod.spec[field] ?? [], old.spec[field] ?? [], `spec.${field}`);
    errors.push(...wrong.errors);
    if (wrong.stops) return errors;
  }
  const deadline = validateDeadlineChange(pod.spec.activeDeadlineSeconds, old.spec.activeDeadlineSeconds);
  errors.push(...deadline);
  if (deadline.length > 0 && pod.spec.activeDeadlineSeconds !== undefined) return errors;
  errors.push(...onlyAddedTolerations(pod.spec.tolerations ?? [], old.spec.tolerations ?? []));
  errors.push(...onlyRemovedGates(pod.spec, old.spec));
  return [...errors, ...validateOtherFields(pod.spec, old.spec)];
}

/** Validates that the mark of a mirror pod has not changed. */
export function validateMirrorChange(pod: Pod, old: Pod): FieldError[] {
  const now = pod.metadata.annotations?.[mirrorKey];
  const before = old.metadata.annotations?.[mirrorKey];
  if (now === before) return [];
  const verb = before === undefined ? 'add' : 'remove or update';
  return [forbidden(`metadata.annotations[${mirrorKey}]`, `may not ${verb} mirror pod annotation`)];
}

interface ContainerChangeResult {
  errors: FieldError[];
  /** Whether the comparison ends here, since nothing further can be compared. */
  stops: boolean;
}

function validateContainerChange(
  containers: readonly core.Container[],
  old: readonly core.Container[],
  path: string,
): ContainerChangeResult {
  if (containers.length !== old.length) {
    return { errors: [forbidden(path, 'pod updates may not add or remove containers')], stops: true };
  }
  const errors = containers.flatMap(({ image = '' }, i) => {
    if (image === '') return [required(`${path}[${i}].image`)];
    return validateImagePadding(image, `${path}[${i}].image`);
  });
  return { errors, stops: false };
}

function validateDeadlineChange(seconds: number | undefined, old: number | undefined): FieldError[] {
  const path = 'spec.activeDeadlineSeconds';
  if (seconds === undefined) {
    return old === undefined ? [] : [invalid(path, null, 'must not update from a positive integer to nil value')];
  }
  if (seconds < 0 || seconds > highestInt32) return [invalid(path, seconds, rangeMessage(0, highestInt32))];
  return old !== undefined && old < seconds
    ? [invalid(path, seconds, 'must be less than or equal to previous value')]
    : [];
}

function onlyAddedTolerations(tolerations: readonly Toleration[], old: readonly Toleration[]): FieldError[] {
  const withoutSeconds = (toleration: Toleration) => omitField(toleration, 'tolerationSeconds');
  const tolerated = tolerations.map(withoutSeconds);
  if (!old.every((one) => tolerated.some((other) => deepEqual(withoutSeconds(one), other)))) {
    return [forbidden('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds')];
  }
  return validateTolerations(tolerations, 'spec.tolerations');
}

function onlyRemovedGates(spec: PodSpec, old: PodSpec): FieldError[] {
  const added = new Map((spec.schedulingGates ?? []).map(({ name = '' }, i) => [name, i]));
  for (const { name = '' } of old.schedulingGates ?? []) added.delete(name);
  return [...added].map(([name, i]) =>
    forbidden(`spec.schedulingGates[${i}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`),
  );
}

/** Validates that nothing else has changed, by comparing the specs without the mutable fields. */
function validateOtherFields(spec: PodSpec, old: PodSpec): FieldError[] {
  if (deepEqual(spec, old)) return [];
  const errors: FieldError[] = [];
  const changed = [...new Set([...Object.keys(spec), ...Object.keys(old)])].sort() as (keyof PodSpec)[];
  const wrong = changed.filter((field) => !deepEqual(immutablePart(field, spec, old), immutablePart(field, old, old)));
  const isGated = (old.schedulingGates ?? []).length > 0;
  const refused = wrong.filter((field) => !(isGated && field === 'nodeSelector'));
  if (refused.length !== wrong.length)
    errors.push(...onlyAddedSelectors(spec.nodeSelector ?? {}, old.nodeSelector ?? {}));
  if (refused.length === 0) return errors;
  const difference = refused.map(
    (field) => `-\t${field}: ${goSpecText(old[field])}\n+\t${field}: ${goSpecText(spec[field])}`,
  );
  const detail = `pod updates may not change fields other than ${mutableFields}\n${difference.join('\n')}\n`;
  return [...errors, forbidden('spec', detail)];
}

function goSpecText(value: unknown): string {
  return value === undefined ? 'nil' : JSON.stringify(value);
}

/** Returns the part of a field that no update may change. */
function immutablePart(field: keyof PodSpec, spec: PodSpec, old: PodSpec): unknown {
  switch (field) {
    case 'activeDeadlineSeconds':
    case 'tolerations':
    case 'schedulingGates':
      return undefined;
    case 'containers':
    case 'initContainers':
      return spec[field]?.map((container) => ({ ...container, image: '' }));
    case 'terminationGracePeriodSeconds':
      return (old[field] ?? 0) < 0 && spec[field] === 1 ? old[field] : spec[field];
    default:
      return spec[field];
  }
}

function onlyAddedSelectors(
  selector: Readonly<Record<string, string>>,
  old: Readonly<Record<string, string>>,
): FieldError[] {
  if (Object.entries(old).every(([key, value]) => selector[key] === value)) return [];
  const detail = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
  return [invalid('spec.nodeSelector', selector, detail)];
}
