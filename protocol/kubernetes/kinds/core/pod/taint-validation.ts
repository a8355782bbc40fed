/** The validation of node taints and pod tolerations. */

import type { Taint, Toleration } from '../../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required } from '../../../field-errors.ts';
import { labelValue, qualifiedName } from '../../../names.ts';
import { nameErrors } from '../../../validation/fields.ts';

/** The effects that a taint can have. */
export const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

/** Validates the taints of a node. */
export function validateTaints(taints: readonly Taint[], path: string): FieldError[] {
  const seenTaints = new Set<string>();
  return taints.flatMap((taint, i) => {
    const here = `${path}[${i}]`;
    const { key = '', value = '', effect = '' } = taint as Partial<Taint>;
    const errors = nameErrors(qualifiedName, key, `${here}.key`);
    const wrong = labelValue(value);
    if (wrong.length > 0) errors.push(invalid(`${here}.value`, value, wrong.join(';')));
    if (effect === '') errors.push(required(`${here}.effect`));
    else if (!effects.includes(effect)) errors.push(notSupported(`${here}.effect`, effect, effects));
    if (seenTaints.has(`${effect} ${key}`)) {
      errors.push({ ...duplicate(here, taint), detail: 'taints must be unique by key and effect pair' });
    }
    seenTaints.add(`${effect} ${key}`);
    return errors;
  });
}

/** Validates the tolerations of a pod. */
export function validateTolerations(tolerations: readonly Toleration[], path: string): FieldError[] {
  return tolerations.flatMap((toleration, i) => validateToleration(toleration, `${path}[${i}]`));
}

function validateToleration(toleration: Toleration, path: string): FieldError[] {
  const { key = '', operator = '', effect = '', tolerationSeconds } = toleration;
  const errors = key === '' ? [] : nameErrors(qualifiedName, key, `${path}.key`);
  if (key === '' && operator !== 'Exists') {
    const detail = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
    errors.push(invalid(`${path}.operator`, operator, detail));
  }
  if (tolerationSeconds !== undefined && effect !== 'NoExecute') {
    errors.push(invalid(`${path}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set"));
  }
  errors.push(...validateOperator(operator, toleration.value ?? '', `${path}.operator`));
  if (effect !== '' && !effects.includes(effect)) errors.push(notSupported(`${path}.effect`, effect, effects));
  return errors;
}

/**
 * Validates operator and value. The default operator is `Equal`. Kubernetes reports a bad value under `operator` too.
 */
function validateOperator(operator: string, value: string, path: string): FieldError[] {
  if (operator === 'Exists') {
    return value === '' ? [] : [invalid(path, value, "value must be empty when `operator` is 'Exists'")];
  }
  if (operator === 'Lt' || operator === 'Gt') return [notSupported(path, operator, ['Equal', 'Exists', 'Lt', 'Gt'])];
  if (operator !== '' && operator !== 'Equal') return [notSupported(path, operator, ['Equal', 'Exists'])];
  const wrong = labelValue(value);
  return wrong.length === 0 ? [] : [invalid(path, value, wrong.join(';'))];
}
