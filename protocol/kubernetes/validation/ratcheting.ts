/**
 * Validation ratcheting: an object that was stored under laxer rules can still be updated, as long as the update adds no
 * error. Kubernetes does this for each rule that it tightens; here it holds for all rules of the built-in kinds.
 */

import type { KubernetesObject } from '../../objects.ts';
import { type FieldError, formatFieldError } from '../field-errors.ts';

/** Validates an update of an object. */
type UpdateValidation = (object: KubernetesObject, old: KubernetesObject) => readonly FieldError[];

/** Returns the errors that a stored object has by today's rules. */
export function storedErrors(stored: KubernetesObject, validate: UpdateValidation): readonly FieldError[] {
  // A copy, since rules skip the parts that an update shares with the old object.
  return validate(JSON.parse(JSON.stringify(stored)), stored);
}

/** Validates an update, and returns only the errors that the stored object does not have already. */
export function newErrors(
  object: KubernetesObject,
  stored: KubernetesObject,
  validate: UpdateValidation,
): readonly FieldError[] {
  const errors = validate(object, stored);
  if (errors.length === 0) return errors;
  const known = new Set(storedErrors(stored, validate).map(formatFieldError));
  return errors.filter((error) => !known.has(formatFieldError(error)));
}
