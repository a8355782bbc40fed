/** The validation of the status of Jobs. */

import type * as batch from '../../../../api-types/batch-v1.ts';
import type { Job } from '../../../../objects.ts';
import { fromRfc3339 } from '../../../../time.ts';
import { hasCondition } from '../../../conditions.ts';
import { duplicate, type FieldError, invalid, required } from '../../../field-errors.ts';
import { validateNonNegative } from '../../../validation/fields.ts';
import { countIndexes, findOverlap } from './job-indexes.ts';

/** The fields and conditions that a status update has changed. */
type Changed = (...names: readonly StatusPart[]) => boolean;

type StatusPart = keyof batch.JobStatus | JobConditionType | 'finished';

type JobConditionType = 'Complete' | 'Failed' | 'FailureTarget' | 'SuccessCriteriaMet';

/** Validates the new status of a Job. */
export function validateJobStatus(job: Job, old: Job): FieldError[] {
  const changed: Changed = (...names) => names.some((name) => partOf(job, name) !== partOf(old, name));
  return [
    ...validateCounts(job.status ?? {}),
    ...validateEnd(job, changed),
    ...validateIndexes(job, changed),
    ...validateTransition(job, old, changed),
  ];
}

const conditionTypes: readonly string[] = ['Complete', 'Failed', 'FailureTarget', 'SuccessCriteriaMet'];

/** Returns what is compared to see whether a field or a condition has changed. */
function partOf(job: Job, name: StatusPart): unknown {
  if (name === 'finished') return isFinished(job);
  if (conditionTypes.includes(name)) return hasCondition(job, name);
  const value = job.status?.[name as keyof batch.JobStatus];
  if (name === 'active') return value ?? 0;
  if (name === 'completedIndexes') return value ?? '';
  if (name !== 'uncountedTerminatedPods' || value === undefined) return value;
  const { succeeded = [], failed = [] } = value as batch.UncountedTerminatedPods;
  return JSON.stringify([succeeded, failed]);
}

/** Returns whether a Job has completed or failed. */
export function isFinished(job: Job): boolean {
  return hasCondition(job, 'Complete') || hasCondition(job, 'Failed');
}

/** Collects the errors of rules that are broken. */
function errorsOf(...rules: readonly (readonly [isBroken: boolean, error: FieldError])[]): FieldError[] {
  return rules.filter(([isBroken]) => isBroken).map(([, error]) => error);
}

function wrongConditions(detail: string): FieldError {
  return { type: 'Invalid', field: 'status.conditions', detail };
}

const counts = ['active', 'succeeded', 'failed', 'ready', 'terminating'] as const;

function validateCounts(status: batch.JobStatus): FieldError[] {
  const errors = counts.flatMap((field) => validateNonNegative(status[field] ?? 0, `status.${field}`));
  const seen = new Set<string>();
  for (const list of ['succeeded', 'failed'] as const) {
    for (const [i, uid] of (status.uncountedTerminatedPods?.[list] ?? []).entries()) {
      const path = `status.uncountedTerminatedPods.${list}[${i}]`;
      if (uid === '') errors.push(invalid(path, uid, 'must not be empty'));
      else if (seen.has(uid)) errors.push(duplicate(path, uid));
      seen.add(uid);
    }
  }
  return errors;
}

/** Validates the conditions that end a Job, and the fields that must go with them. */
function validateEnd(job: Job, changed: Changed): FieldError[] {
  const { spec, status = {} } = job;
  const { active = 0, ready, terminating = 0, startTime, completionTime, uncountedTerminatedPods } = status;
  const isComplete = hasCondition(job, 'Complete');
  const hasFailed = hasCondition(job, 'Failed');
  const isFailing = hasCondition(job, 'FailureTarget');
  const isSuccess = hasCondition(job, 'SuccessCriteriaMet');
  const isOver = isComplete || hasFailed;
  const neverRuns = spec.suspend === true && spec.completions === 0;
  const isEarly = Boolean(startTime && completionTime && fromRfc3339(completionTime) < fromRfc3339(startTime));
  const isUncounted =
    (uncountedTerminatedPods?.succeeded?.length ?? 0) + (uncountedTerminatedPods?.failed?.length ?? 0) > 0;
  const atCompletion = changed('Complete', 'completionTime');
  return errorsOf(
    [
      isComplete && hasFailed && changed('Complete', 'Failed'),
      wrongConditions('cannot set Complete=True and Failed=true conditions'),
    ],
    [
      isComplete && isFailing && changed('Complete', 'FailureTarget'),
      wrongConditions('cannot set Complete=True and FailureTarget=true conditions'),
    ],
    [
      completionTime !== undefined && !isComplete && atCompletion,
      invalid(
        'status.completionTime',
        completionTime,
        'cannot set completionTime when there is no Complete=True condition',
      ),
    ],
    [
      completionTime === undefined && isComplete && atCompletion,
      required('status.completionTime', 'completionTime is required for Complete jobs'),
    ],
    [
      isEarly && changed('startTime', 'completionTime'),
      invalid('status.completionTime', completionTime, 'must be equal to or after `startTime`'),
    ],
    [
      hasFailed && !isFailing && changed('Failed', 'failedIndexes'),
      wrongConditions('cannot set Failed=True condition without the FailureTarget=true condition'),
    ],
    [
      isComplete && !isSuccess && changed('Complete', 'SuccessCriteriaMet'),
      wrongConditions('cannot set Complete=True condition without the SuccessCriteriaMet=true condition'),
    ],
    [
      isOver && active > 0 && changed('finished', 'active'),
      invalid('status.active', active, 'active>0 is invalid for finished job'),
    ],
    [
      isOver && startTime === undefined && changed('finished', 'startTime') && !neverRuns,
      required('status.startTime', 'startTime is required for finished job'),
    ],
    [
      isOver && isUncounted && changed('finished', 'uncountedTerminatedPods'),
      invalid('status.uncountedTerminatedPods', uncountedTerminatedPods, 'must be empty for finished job'),
    ],
    [
      isOver && terminating > 0 && changed('finished', 'terminating'),
      invalid('status.terminating', terminating, 'terminating>0 is invalid for finished job'),
    ],
    [
      ready !== undefined && ready > active && changed('ready', 'active'),
      invalid('status.ready', ready, 'cannot set more ready pods than active'),
    ],
    [isSuccess && hasFailed, wrongConditions('cannot set SuccessCriteriaMet=True and Failed=true conditions')],
    [isSuccess && isFailing, wrongConditions('cannot set SuccessCriteriaMet=True and FailureTarget=true conditions')],
    [
      spec.successPolicy !== undefined && !isSuccess && isComplete,
      wrongConditions('cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True'),
    ],
  );
}

/** Validates the lists of indexes that have succeeded and failed. */
function validateIndexes({ spec, status = {} }: Job, changed: Changed): FieldError[] {
  const { completions, completionMode, backoffLimitPerIndex } = spec;
  const { completedIndexes = '', failedIndexes } = status;
  const areCompletedNew = changed('completedIndexes');
  const areFailedNew = changed('failedIndexes');
  const errors: FieldError[] = [];
  const checkFormat = (field: 'completedIndexes' | 'failedIndexes', text: string) => {
    const result = countIndexes(text, completions ?? 0);
    if (typeof result === 'string') errors.push(invalid(`status.${field}`, text, `error parsing ${field}: ${result}`));
  };
  if (completions !== undefined && areCompletedNew) checkFormat('completedIndexes', completedIndexes);
  const isPerIndex = backoffLimitPerIndex !== undefined;
  if (completions !== undefined && isPerIndex && failedIndexes !== undefined && areFailedNew)
    checkFormat('failedIndexes', failedIndexes);
  if (completedIndexes !== '' && completionMode !== 'Indexed' && areCompletedNew) {
    const detail = 'cannot set non-empty completedIndexes when non-indexed completion mode';
    errors.push(invalid('status.completedIndexes', completedIndexes, detail));
  }
  if (failedIndexes === undefined) return errors;
  if (!isPerIndex && areFailedNew) {
    const detail = 'cannot set non-null failedIndexes when backoffLimitPerIndex is null';
    errors.push(invalid('status.failedIndexes', failedIndexes, detail));
  }
  if (completions === undefined || !(areCompletedNew || areFailedNew)) return errors;
  const common = findOverlap(completedIndexes, failedIndexes, completions);
  if (common === undefined) return errors;
  const detail = `failedIndexes and completedIndexes overlap at index: ${common}`;
  return [...errors, invalid('status.failedIndexes', failedIndexes, detail)];
}

const terminalConditions = ['Failed', 'Complete', 'FailureTarget'] as const;

/** Validates what a status may not take back. */
function validateTransition(job: Job, old: Job, changed: Changed): FieldError[] {
  const { spec, status = {} } = job;
  const before = old.status ?? {};
  const { failed = 0, succeeded = 0, completionTime, startTime } = status;
  const canShrink = spec.completionMode === 'Indexed' && spec.completions === spec.parallelism;
  const isResuming =
    hasCondition(old, 'Suspended') &&
    status.conditions?.some(({ type, status }) => type === 'Suspended' && status === 'False') === true;
  const wasSuccess = hasCondition(old, 'SuccessCriteriaMet');
  const isSuccess = hasCondition(job, 'SuccessCriteriaMet');
  return [
    ...terminalConditions
      .filter((type) => hasCondition(old, type) && !hasCondition(job, type))
      .map((type) => wrongConditions(`cannot disable the terminal ${type}=True condition`)),
    ...errorsOf(
      [failed < (before.failed ?? 0), invalid('status.failed', failed, 'cannot decrease the failed counter')],
      [
        succeeded < (before.succeeded ?? 0) && !canShrink,
        invalid('status.succeeded', succeeded, 'cannot decrease the succeeded counter'),
      ],
      [
        Boolean(completionTime && before.completionTime) && changed('completionTime'),
        invalid('status.completionTime', completionTime, 'field is immutable'),
      ],
      [
        before.startTime !== undefined && changed('startTime') && !isResuming && spec.suspend !== true,
        invalid('status.startTime', startTime, 'field is immutable for unsuspended job once set'),
      ],
      [wasSuccess && !isSuccess, wrongConditions('cannot disable the SuccessCriteriaMet=True condition')],
      [
        hasCondition(old, 'Complete') && !wasSuccess && isSuccess,
        wrongConditions('cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions'),
      ],
    ),
  ];
}
