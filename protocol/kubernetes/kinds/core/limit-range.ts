/** LimitRanges, which limit what each object of a namespace uses. */

import type * as core from '../../../api-types/core-v1.ts';
import { ownField } from '../../../copy-object.ts';
import type { StoredObject } from '../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain, qualifiedName } from '../../names.ts';
import { canonicalQuantity, compareQuantities, milliValue, parseQuantity, wholeValue } from '../../quantity.ts';
import { defaultTable } from '../../tables/column.ts';
import { nameErrors } from '../../validation/fields.ts';
import {
  isOvercommitAllowed,
  validateContainerResourceName,
  validateResourceName,
} from '../../validation/resource-validation.ts';
import { defineKind } from '../define-kind.ts';
import { mapEach, mapField } from '../fill-fields.ts';
import { fillMap } from './pod/pod-defaults.ts';

type LimitRange = StoredObject<core.LimitRange>;

/**
 * LimitRanges, which limit single containers, pods and claims in a namespace and set their defaults.
 */
export const limitRangeKind = defineKind<LimitRange>('limitranges', {
  nameRule: dns1123Subdomain,
  defaults: (range) =>
    mapField(range, 'spec', (spec) => mapField(spec, 'limits', (limits) => mapEach(limits, defaultLimit))),
  validate: validateLimitRange,
  allowsCreateOnUpdate: true,
  table: defaultTable,
  readiness: 'exists',
});

/**
 * Fills in the missing bounds for containers: the default limit from `max`, and the default request from the default
 * limit, then `min`.
 */
function defaultLimit(limit: core.LimitRangeItem): core.LimitRangeItem {
  if (limit.type !== 'Container') return limit;
  const byDefault = fillMap(limit.default ?? {}, limit.max ?? {});
  const requests = fillMap(fillMap(limit.defaultRequest ?? {}, byDefault), limit.min ?? {});
  const isSame = byDefault === limit.default && requests === limit.defaultRequest;
  return isSame ? limit : { ...limit, default: byDefault, defaultRequest: requests };
}

function validateLimitRange({ spec }: LimitRange): FieldError[] {
  const limits = spec?.limits ?? [];
  return limits.flatMap((limit, i) => {
    const path = `spec.limits[${i}]`;
    const errors = validateLimitType(limit.type ?? '', `${path}.type`);
    if (limits.findIndex(({ type }) => type === limit.type) < i)
      errors.push(duplicate(`${path}.type`, limit.type ?? ''));
    return [...errors, ...validateLimit(limit, path)];
  });
}

function validateLimitType(type: string, path: string): FieldError[] {
  const errors = nameErrors(qualifiedName, type, path);
  if (errors.length > 0 || type.includes('/') || ['Pod', 'Container', 'PersistentVolumeClaim'].includes(type))
    return errors;
  return [invalid(path, type, 'must be a standard limit type or fully qualified')];
}

type Bounds = { readonly [Bound in (typeof bounds)[number]]?: Readonly<Record<string, string>> | undefined };

const bounds = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;

function validateLimit(limit: core.LimitRangeItem, path: string): FieldError[] {
  const ofContainers = limit.type === 'Pod' || limit.type === 'Container';
  const rule = ofContainers ? validateContainerResourceName : validateResourceName;
  const errors: FieldError[] = [];
  for (const bound of bounds) {
    const quantities = limit[bound] ?? {};
    if (limit.type === 'Pod' && bound.startsWith('default')) {
      if (Object.keys(quantities).length === 0) continue;
      errors.push(forbidden(`${path}.${bound}`, "may not be specified when `type` is 'Pod'"));
    } else {
      for (const name in quantities) errors.push(...rule(name, `${path}.${bound}[${name}]`));
    }
  }
  if (limit.type === 'PersistentVolumeClaim' && limit.min?.storage === undefined && limit.max?.storage === undefined) {
    const detail = 'either minimum or maximum storage value is required, but neither was provided';
    errors.push(required(`${path}.limits`, detail));
  }
  return [...errors, ...validateOrder(limit, path)];
}

/**
 * The pairs of bounds of which the first may not exceed the second, with their names in messages, the field that
 * Kubernetes reports, and the bound whose value it reports there.
 */
const boundOrders = [
  ['min', 'max', 'min value', 'max value', 'min', 'min'],
  ['min', 'defaultRequest', 'min value', 'default request value', 'defaultRequest', 'defaultRequest'],
  ['defaultRequest', 'max', 'default request value', 'max value', 'defaultRequest', 'defaultRequest'],
  ['defaultRequest', 'default', 'default request value', 'default limit value', 'defaultRequest', 'defaultRequest'],
  ['min', 'default', 'min value', 'default value', 'default', 'min'],
  ['default', 'max', 'default value', 'max value', 'default', 'max'],
] as const;

function validateOrder(limit: core.LimitRangeItem, path: string): FieldError[] {
  // A Pod has no defaults: they are refused, and then count for nothing.
  const { max, min, maxLimitRequestRatio } = limit;
  const compared: Bounds = limit.type === 'Pod' ? { max, min, maxLimitRequestRatio } : limit;
  const names = new Set(bounds.flatMap((bound) => Object.keys(compared[bound] ?? {})));
  return [...names].flatMap((name) => {
    const errors = boundOrders.flatMap(([low, high, lowName, highName, blamed, shown]) => {
      const least = ownField(compared[low], name);
      const most = ownField(compared[high], name);
      if (least === undefined || most === undefined || isAtMost(least, most)) return [];
      const detail = `${lowName} ${canonicalQuantity(least)} is greater than ${highName} ${canonicalQuantity(most)}`;
      return [invalid(`${path}.${blamed}[${name}]`, compared[shown]?.[name], detail)];
    });
    const ratioErrors = validateRatio(ownField(max, name), ownField(min, name), ownField(maxLimitRequestRatio, name));
    return [
      ...errors,
      ...ratioErrors.map((detail) =>
        invalid(`${path}.maxLimitRequestRatio[${name}]`, ownField(maxLimitRequestRatio, name), detail),
      ),
      ...validateDefaults(name, compared, path),
    ];
  });
}

/** Returns what is wrong with the largest ratio of a limit to its request. */
function validateRatio(max: string | undefined, min: string | undefined, ratio: string | undefined): string[] {
  if (ratio === undefined) return [];
  const shown = canonicalQuantity(ratio);
  const errors = isAtMost('1', ratio) ? [] : [`ratio ${shown} is less than 1`];
  if (max === undefined || min === undefined) return errors;
  const quantities = [ratio, max, min].map(parseQuantity);
  const isExact = quantities.every((one) => wholeValue(one) < milliValueMax);
  const [given = 0, most = 0, least = 0] = quantities.map(isExact ? milliValue : wholeValue);
  const largest = most / least;
  const isTooLarge = (isExact ? given / 1000 : given) > largest;
  return isTooLarge ? [...errors, `ratio ${shown} is greater than max/min = ${largest.toFixed(6)}`] : errors;
}

/** From this amount on, Kubernetes does not count in thousandths (`MaxMilliValue`). */
const milliValueMax = Math.floor((2 ** 63 - 1) / 1000);

/** Of what cannot be shared, such as GPUs and huge pages, a container gets as much as it requests. */
function validateDefaults(name: string, limit: Bounds, path: string): FieldError[] {
  const byDefault = ownField(limit.default, name);
  const request = ownField(limit.defaultRequest, name);
  if (byDefault === undefined || request === undefined || isOvercommitAllowed(name)) return [];
  if (compareQuantities(parseQuantity(byDefault), parseQuantity(request)) === 0) return [];
  const values = `default value ${canonicalQuantity(byDefault)} must equal to defaultRequest value ${canonicalQuantity(request)}`;
  return [invalid(`${path}.defaultRequest[${name}]`, request, `${values} in ${name}`)];
}

function isAtMost(a: string, b: string): boolean {
  return compareQuantities(parseQuantity(a), parseQuantity(b)) <= 0;
}
