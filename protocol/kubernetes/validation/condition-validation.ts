/** The validation of conditions in the form that newer kinds share (apimachinery's `ValidateConditions`). */

import type * as meta from '../../api-types/meta-v1.ts';
import { duplicate, type FieldError, invalid, notSupported, required, tooLong } from '../field-errors.ts';
import { qualifiedName } from '../names.ts';
import { byteLength, nameErrors } from './fields.ts';

const statuses = ['False', 'True', 'Unknown'];
const maxReasonBytes = 1024;
const maxMessageBytes = 32 * 1024;
const reasonPattern = '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?';
const wrongReason = `a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '${reasonPattern}')`;

/** Validates the conditions of a status. */
export function validateConditions(conditions: readonly Partial<meta.Condition>[], path: string): FieldError[] {
  return conditions.flatMap((condition, i) => {
    const isRepeated = conditions.findIndex(({ type }) => type === condition.type) < i;
    const errors = isRepeated ? [duplicate(`${path}[${i}].type`, condition.type ?? '')] : [];
    return [...errors, ...validateCondition(condition, `${path}[${i}]`)];
  });
}

function validateCondition(condition: Partial<meta.Condition>, path: string): FieldError[] {
  const { type, status = '', observedGeneration = 0, lastTransitionTime, reason = '', message = '' } = condition;
  const errors = nameErrors(qualifiedName, type, `${path}.type`);
  if (!statuses.includes(status)) errors.push(notSupported(`${path}.status`, status, statuses));
  if (observedGeneration < 0) {
    const detail = 'must be greater than or equal to zero';
    errors.push(invalid(`${path}.observedGeneration`, observedGeneration, detail));
  }
  if (!lastTransitionTime) errors.push(required(`${path}.lastTransitionTime`));
  if (reason === '') errors.push(required(`${path}.reason`));
  else if (!new RegExp(`^${reasonPattern}$`).test(reason)) errors.push(invalid(`${path}.reason`, reason, wrongReason));
  if (byteLength(reason) > maxReasonBytes) errors.push(tooLong(`${path}.reason`, maxReasonBytes));
  if (byteLength(message) > maxMessageBytes) errors.push(tooLong(`${path}.message`, maxMessageBytes));
  return errors;
}
