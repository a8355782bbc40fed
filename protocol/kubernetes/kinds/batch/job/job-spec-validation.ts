/** The validation of the spec of Jobs. */

import type * as batch from '../../../../api-types/batch-v1.ts';
import {
  duplicate,
  type FieldError,
  invalid,
  notSupported,
  quoted,
  required,
  tooLong,
  tooMany,
} from '../../../field-errors.ts';
import { qualifiedName } from '../../../names.ts';
import { nameErrors, validateNonNegative } from '../../../validation/fields.ts';
import { validateTemplate } from '../../core/pod/pod-spec-validation.ts';
import { validatePrefixedPath } from '../../networking/ingress-class.ts';
import { countIndexes } from './job-indexes.ts';

const counts = [
  'parallelism',
  'completions',
  'activeDeadlineSeconds',
  'backoffLimit',
  'ttlSecondsAfterFinished',
  'backoffLimitPerIndex',
  'maxFailedIndexes',
] as const;

/** Validates a Job's spec. `path` is its path in the object. */
export function validateJobSpec(spec: batch.JobSpec, path: string): FieldError[] {
  const errors = counts.flatMap((field) => validateNonNegative(spec[field] ?? 0, `${path}.${field}`));
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.push(required(`${path}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified'));
  }
  errors.push(...validateManager(spec.managedBy, `${path}.managedBy`), ...validateMode(spec, path));
  if (spec.podFailurePolicy !== undefined) errors.push(...validatePolicy(spec, `${path}.podFailurePolicy`));
  errors.push(...validateSuccessPolicy(spec, `${path}.successPolicy`));
  errors.push(...validateReplacement(spec, `${path}.podReplacementPolicy`));
  errors.push(...validateTemplate(spec.template ?? {}, `${path}.template`));
  return [...errors, ...validateRestartPolicy(spec, `${path}.template.spec.restartPolicy`)];
}

const maxManagerBytes = 63;

/** Validates the name of the controller that a Job is for: `example.com/controller`. */
function validateManager(manager: string | undefined, path: string): FieldError[] {
  if (manager === undefined) return [];
  const errors = manager === '' ? [required(path)] : validatePrefixedPath(manager, path);
  return manager.length > maxManagerBytes ? [...errors, tooLong(path, maxManagerBytes)] : errors;
}

function validateMode(spec: batch.JobSpec, path: string): FieldError[] {
  const { completionMode = 'NonIndexed' } = spec;
  if (completionMode === 'Indexed') return validateIndexed(spec, path);
  const errors =
    completionMode === 'NonIndexed'
      ? []
      : [notSupported(`${path}.completionMode`, completionMode, ['NonIndexed', 'Indexed'])];
  for (const field of ['backoffLimitPerIndex', 'maxFailedIndexes'] as const) {
    if (spec[field] === undefined || completionMode !== 'NonIndexed') continue;
    errors.push(invalid(`${path}.${field}`, spec[field], 'requires indexed completion mode'));
  }
  return errors;
}

// Limits that keep the lists of indexes in the status short.
const maxParallelism = 100_000;
const maxIndexes = 100_000;
const maxWhenManyIndexes = 10_000;

function validateIndexed(spec: batch.JobSpec, path: string): FieldError[] {
  const { completions, parallelism = 0, maxFailedIndexes, backoffLimitPerIndex } = spec;
  const errors: FieldError[] = [];
  const atMost = (field: 'parallelism' | 'maxFailedIndexes', most: number, condition = '') => {
    const value = spec[field] ?? 0;
    if (value > most)
      errors.push(invalid(`${path}.${field}`, value, `must be less than or equal to ${most}${condition}`));
  };
  if (completions === undefined) errors.push(required(`${path}.completions`, 'when completion mode is Indexed'));
  if (parallelism > maxParallelism) atMost('parallelism', maxParallelism, ' when completion mode is Indexed');
  if (completions !== undefined && maxFailedIndexes !== undefined && maxFailedIndexes > completions) {
    errors.push(invalid(`${path}.maxFailedIndexes`, maxFailedIndexes, 'must be less than or equal to completions'));
  }
  atMost('maxFailedIndexes', maxIndexes);
  if ((completions ?? 0) <= maxIndexes || backoffLimitPerIndex === undefined) return errors;
  if (maxFailedIndexes === undefined) {
    errors.push(required(`${path}.maxFailedIndexes`, `must be specified when completions is above ${maxIndexes}`));
  }
  const whenManyIndexes = ` when completions are above ${maxIndexes} and used with backoff limit per index`;
  atMost('parallelism', maxWhenManyIndexes, whenManyIndexes);
  atMost('maxFailedIndexes', maxWhenManyIndexes, whenManyIndexes);
  return errors;
}

function validateReplacement({ podReplacementPolicy, podFailurePolicy }: batch.JobSpec, path: string) {
  const allowed = podFailurePolicy === undefined ? ['Failed', 'TerminatingOrFailed'] : ['Failed'];
  return podReplacementPolicy === undefined || allowed.includes(podReplacementPolicy)
    ? []
    : [notSupported(path, podReplacementPolicy, allowed)];
}

function validateRestartPolicy({ template, podFailurePolicy }: batch.JobSpec, path: string): FieldError[] {
  const restartPolicy = template?.spec?.restartPolicy ?? '';
  if (restartPolicy === '' || restartPolicy === 'Always') return [required(path, 'valid values: "OnFailure", "Never"')];
  if (restartPolicy !== 'OnFailure' && restartPolicy !== 'Never')
    return [notSupported(path, restartPolicy, ['OnFailure', 'Never'])];
  if (podFailurePolicy === undefined || restartPolicy === 'Never') return [];
  return [invalid(path, restartPolicy, 'only "Never" is supported when podFailurePolicy is specified')];
}

const actions = ['Count', 'FailIndex', 'FailJob', 'Ignore'];

const operators = ['In', 'NotIn'];

const statuses = ['False', 'True', 'Unknown'];

const mostRules = 20;
const mostPatterns = 20;
const mostExitCodes = 255;

function validatePolicy(spec: batch.JobSpec, path: string): FieldError[] {
  const rules = spec.podFailurePolicy?.rules ?? [];
  const { containers = [], initContainers = [] } = spec.template?.spec ?? {};
  const names = [...containers, ...initContainers].map(({ name }) => name);
  const errors = rules.length > mostRules ? [tooMany(`${path}.rules`, rules.length, mostRules)] : [];
  return [...errors, ...rules.flatMap((rule, i) => validateRule(spec, rule, `${path}.rules[${i}]`, names))];
}

function validateRule(
  { backoffLimitPerIndex }: batch.JobSpec,
  { action, onExitCodes, onPodConditions = [] }: batch.PodFailurePolicyRule,
  path: string,
  names: readonly string[],
): FieldError[] {
  const errors = validateEnum(action, actions, `${path}.action`);
  if (action === 'FailIndex' && backoffLimitPerIndex === undefined) {
    errors.push(invalid(`${path}.action`, action, 'requires the backoffLimitPerIndex to be set'));
  }
  if (onExitCodes !== undefined) errors.push(...validateExitCodes(onExitCodes, `${path}.onExitCodes`, names));
  errors.push(...validatePatterns(onPodConditions, `${path}.onPodConditions`));
  if ((onExitCodes !== undefined) !== onPodConditions.length > 0) return errors;
  const detail =
    onExitCodes === undefined
      ? 'specifying one of OnExitCodes and OnPodConditions is required'
      : 'specifying both OnExitCodes and OnPodConditions is not supported';
  return [...errors, { type: 'Invalid', field: path, detail }];
}

/** Validates a required string that must be one of a few values. */
function validateEnum(value: string | undefined, allowed: readonly string[], path: string): FieldError[] {
  if (!value) return [required(path, `valid values: [${allowed.map(quoted).join(' ')}]`)];
  return allowed.includes(value) ? [] : [notSupported(path, value, allowed)];
}

function validatePatterns(patterns: readonly batch.PodFailurePolicyOnPodConditionsPattern[], path: string) {
  const errors: FieldError[] = patterns.length > mostPatterns ? [tooMany(path, patterns.length, mostPatterns)] : [];
  for (const [i, { type, status }] of patterns.entries()) {
    errors.push(...nameErrors(qualifiedName, type, `${path}[${i}].type`));
    errors.push(...validateEnum(status, statuses, `${path}[${i}].status`));
  }
  return errors;
}

function validateExitCodes(
  { operator, containerName, values = [] }: batch.PodFailurePolicyOnExitCodesRequirement,
  path: string,
  names: readonly string[],
): FieldError[] {
  const errors = validateEnum(operator, operators, `${path}.operator`);
  if (containerName !== undefined && !names.includes(containerName)) {
    const detail = 'must be one of the container or initContainer names in the pod template';
    errors.push(invalid(`${path}.containerName`, containerName, detail));
  }
  if (values.length === 0) errors.push(invalid(`${path}.values`, values, 'at least one value is required'));
  if (values.length > mostExitCodes) errors.push(tooMany(`${path}.values`, values.length, mostExitCodes));
  for (const [i, value] of values.entries()) {
    if (operator === 'In' && value === 0) {
      errors.push(invalid(`${path}.values[${i}]`, value, 'must not be 0 for the In operator'));
    }
    if (values.indexOf(value) < i) errors.push(duplicate(`${path}.values[${i}]`, value));
  }
  const isOrdered = values.every((value, i) => i === 0 || value >= (values[i - 1] ?? 0));
  return isOrdered ? errors : [...errors, invalid(`${path}.values`, values, 'must be ordered')];
}

const maxRules = 20;

const maxIndexesBytes = 64 * 1024;

/** Validates the policy. `path` is its path in the object. */
function validateSuccessPolicy(spec: batch.JobSpec, path: string): FieldError[] {
  const { successPolicy, completionMode, completions = 0 } = spec;
  if (successPolicy === undefined) return [];
  if (completionMode !== 'Indexed') return [invalid(path, successPolicy, 'requires indexed completion mode')];
  const { rules = [] } = successPolicy as Partial<batch.SuccessPolicy>;
  const errors: FieldError[] = [];
  if (rules.length === 0) {
    errors.push(required(`${path}.rules`, 'at least one rules must be specified when the successPolicy is specified'));
  }
  if (rules.length > maxRules) errors.push(tooMany(`${path}.rules`, rules.length, maxRules));
  return [...errors, ...rules.flatMap((rule, i) => validateSuccessRule(rule, completions, `${path}.rules[${i}]`))];
}

function validateSuccessRule(rule: batch.SuccessPolicyRule, completions: number, path: string): FieldError[] {
  const { succeededCount, succeededIndexes } = rule;
  const errors: FieldError[] = [];
  if (succeededCount === undefined && succeededIndexes === undefined) {
    errors.push(required(path, 'at least one of succeededCount or succeededIndexes must be specified'));
  }
  const counted = succeededIndexes === undefined ? undefined : countIndexes(succeededIndexes, completions);
  if ((succeededIndexes?.length ?? 0) > maxIndexesBytes)
    errors.push(tooLong(`${path}.succeededIndexes`, maxIndexesBytes));
  if (typeof counted === 'string') {
    errors.push(invalid(`${path}.succeededIndexes`, succeededIndexes, `error parsing succeededIndexes: ${counted}`));
  }
  if (succeededCount === undefined) return errors;
  const atMost = (most: number, what: string) =>
    succeededCount <= most
      ? []
      : [
          invalid(
            `${path}.succeededCount`,
            succeededCount,
            `must be less than or equal to ${most} (the number of ${what})`,
          ),
        ];
  return [
    ...errors,
    ...validateNonNegative(succeededCount, `${path}.succeededCount`),
    ...atMost(completions, 'specified completions'),
    ...(succeededIndexes === undefined
      ? []
      : atMost(typeof counted === 'number' ? counted : 0, 'indexes in the specified succeededIndexes field')),
  ];
}
