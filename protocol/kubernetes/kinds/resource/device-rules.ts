/** The rules that claims and ResourceSlices share: for lists, taints, tolerations, and conditions of binding. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { duplicate, type FieldError, invalid, notSupported, required, tooMany } from '../../field-errors.ts';
import { labelValue, qualifiedName } from '../../names.ts';
import { nameErrors } from '../../validation/fields.ts';

const effects = ['NoExecute', 'NoSchedule', 'None'];
const operators = ['Equal', 'Exists'];
const maxBindingConditions = 4;

type Validate<T> = (item: T, path: string) => readonly FieldError[];

/** Validates each item of a list. If there are too many, the only error says so. */
export function validateList<T>(list: readonly T[], most: number, path: string, validate: Validate<T>): FieldError[] {
  if (list.length > most) return [tooMany(path, list.length, most)];
  return list.flatMap((item, i) => validate(item, `${path}[${i}]`));
}

/** Does the same for a list whose items must differ in their keys. */
export function validateSet<T>(
  list: readonly T[],
  most: number,
  path: string,
  keyOf: (item: T) => string,
  validate: Validate<T>,
  shownOf: (item: T) => unknown = keyOf,
): FieldError[] {
  const errors = validateList(list, most, path, validate);
  if (list.length > most) return errors;
  const keys = new Set<string>();
  list.forEach((item, i) => {
    const key = keyOf(item);
    if (keys.has(key)) errors.push(duplicate(`${path}[${i}]`, shownOf(item)));
    keys.add(key);
  });
  return errors;
}

/** Validates the taint of a device. */
export function validateDeviceTaint(taint: Partial<resourcev1.DeviceTaint>, path: string): FieldError[] {
  const { key, value, effect = '' } = taint;
  const errors = [...nameErrors(qualifiedName, key, `${path}.key`), ...nameErrors(labelValue, value, `${path}.value`)];
  if (effect === '') return [...errors, required(`${path}.effect`)];
  return [...errors, ...validateEffect(effect, path)];
}

/** Validates the toleration of a request for devices. */
export function validateDeviceToleration(toleration: resourcev1.DeviceToleration, path: string): FieldError[] {
  const { key, operator = '', value = '', effect } = toleration;
  const errors = key ? nameErrors(qualifiedName, key, `${path}.key`) : [];
  if (operator === '') errors.push(required(`${path}.operator`));
  else if (operator === 'Equal') errors.push(...nameErrors(labelValue, value, `${path}.value`));
  else if (operator !== 'Exists') errors.push(notSupported(`${path}.operator`, operator, operators));
  else if (value !== '') errors.push(invalid(`${path}.value`, value, 'must be empty for operator `Exists`'));
  return effect ? [...errors, ...validateEffect(effect, path)] : errors;
}

function validateEffect(effect: string, path: string): FieldError[] {
  return effects.includes(effect) ? [] : [notSupported(`${path}.effect`, effect, effects)];
}

interface BindingRules {
  readonly bindingConditions?: readonly string[];
  readonly bindingFailureConditions?: readonly string[];
}

/** Validates the conditions that a device must have before a pod is bound, and those that end the wait. */
export function validateBindingConditions(
  { bindingConditions = [], bindingFailureConditions = [] }: BindingRules,
  path: string,
): FieldError[] {
  const here = `${path}.bindingConditions`;
  const there = `${path}.bindingFailureConditions`;
  const validateType = (type: string, place: string) => nameErrors(qualifiedName, type, place);
  const errors = [
    ...validateList(bindingConditions, maxBindingConditions, here, validateType),
    ...validateList(bindingFailureConditions, maxBindingConditions, there, validateType),
    ...duplicates(bindingConditions, here),
    ...duplicates(bindingFailureConditions, there),
  ];
  bindingFailureConditions.forEach((type, i) => {
    const detail = 'bindingFailureConditions must not overlap with bindingConditions';
    if (bindingConditions.includes(type)) errors.push(invalid(`${there}[${i}]`, type, detail));
  });
  if (bindingConditions.length === 0 && bindingFailureConditions.length > 0) {
    errors.push(invalid(here, null, 'bindingConditions are required to use bindingFailureConditions'));
  }
  if (bindingFailureConditions.length === 0 && bindingConditions.length > 0) {
    errors.push(invalid(there, null, 'bindingFailureConditions are required to use bindingConditions'));
  }
  return errors;
}

function duplicates(texts: readonly string[], path: string): FieldError[] {
  return texts.flatMap((text, i) => (texts.indexOf(text) < i ? [duplicate(`${path}[${i}]`, text)] : []));
}
