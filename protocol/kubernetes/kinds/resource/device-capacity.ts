/** The capacities of devices, and the amounts of them that a claim may request from a shared device. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { type FieldError, forbidden, invalid, required } from '../../field-errors.ts';
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  wholeValue,
} from '../../quantity.ts';
import { validateSet } from './device-rules.ts';

const maxValidValues = 10;

/** Validates a capacity. Only a device that several claims can share has a policy for requests. */
export function validateCapacity(
  { value, requestPolicy }: resourcev1.DeviceCapacity,
  isShared: boolean,
  path: string,
): FieldError[] {
  if (requestPolicy === undefined) return [];
  const here = `${path}.requestPolicy`;
  if (!isShared) return [forbidden(here, 'allowMultipleAllocations must be true')];
  const { validValues = [], validRange } = requestPolicy;
  const hasValues = validValues.length > 0;
  if (hasValues && validRange !== undefined) {
    const detail =
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time';
    return [forbidden(here, detail)];
  }
  if (!hasValues && validRange === undefined) return [];
  if (requestPolicy.default === undefined) {
    return [required(`${here}.default`, `required when ${hasValues ? 'validValues' : 'validRange'} is defined`)];
  }
  const standard = parseQuantity(requestPolicy.default);
  const whole = parseQuantity(value ?? '0');
  if (validRange !== undefined) return validateRange(validRange, standard, whole, `${here}.validRange`);
  return validateValues(validValues.map(parseQuantity), standard, whole, `${here}.validValues`);
}

const isMore = (a: Quantity, b: Quantity) => compareQuantities(a, b) > 0;

function validateValues(values: readonly Quantity[], standard: Quantity, whole: Quantity, path: string): FieldError[] {
  const errors: FieldError[] = [];
  values.forEach((value, i) => {
    const before = values[i - 1];
    if (before === undefined || !isMore(before, value)) return;
    errors.push(invalid(`${path}[${i}]`, formatQuantity(value), 'values must be sorted in ascending order'));
  });
  const keyOf = (value: Quantity) => String(wholeValue(value));
  const validate = (value: Quantity, here: string) => {
    const detail = `option is larger than capacity value: ${formatQuantity(whole)}`;
    return isMore(value, whole) ? [invalid(here, formatQuantity(value), detail)] : [];
  };
  errors.push(...validateSet(values, maxValidValues, path, keyOf, validate));
  const isKnown = values.length <= maxValidValues && values.some((value) => compareQuantities(value, standard) === 0);
  if (isKnown) return errors;
  return [
    ...errors,
    invalid(path, formatQuantity(standard), 'default value is not valid according to the requestPolicy'),
  ];
}

function validateRange(
  range: Partial<resourcev1.CapacityRequestPolicyRange>,
  standard: Quantity,
  whole: Quantity,
  path: string,
): FieldError[] {
  if (range.min === undefined) return [required(`${path}.min`, 'required when validRange is defined')];
  const errors: FieldError[] = [];
  const refuse = (isWrong: boolean, field: string, value: Quantity, detail: string) => {
    if (isWrong) errors.push(invalid(`${path}.${field}`, formatQuantity(value), detail));
  };
  const min = parseQuantity(range.min);
  const max = range.max === undefined ? undefined : parseQuantity(range.max);
  const least = formatQuantity(min);
  const all = formatQuantity(whole);
  refuse(isMore(min, whole), 'min', min, `min is larger than capacity value: ${all}`);
  refuse(isMore(min, standard), 'min', standard, `default is less than min: ${least}`);
  if (max !== undefined) {
    refuse(isMore(min, max), 'max', min, `min is larger than max: ${formatQuantity(max)}`);
    refuse(isMore(max, whole), 'max', max, `max is larger than capacity value: ${all}`);
    refuse(isMore(standard, max), 'max', standard, `default is more than max: ${formatQuantity(max)}`);
  }
  if (range.step === undefined) return errors;
  const step = parseQuantity(range.step);
  const next = addQuantities(min, step);
  const size = formatQuantity(step);
  refuse(isMore(next, whole), 'step', step, `one step ${formatQuantity(next)} is larger than capacity value: ${all}`);
  for (const value of max === undefined ? [standard] : [standard, max]) {
    const isBetween = (wholeValue(value) - wholeValue(min)) % wholeValue(step) !== 0;
    refuse(isBetween, 'step', value, `value is not a multiple of a given step (${size}) from (${least})`);
  }
  return errors;
}
