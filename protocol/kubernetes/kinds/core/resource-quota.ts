/** ResourceQuotas, which limit what a namespace uses. */

import type * as core from '../../../api-types/core-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { canonicalQuantity, compareQuantities, parseQuantity } from '../../quantity.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { fieldsOf } from '../../tables/fields.ts';
import { quantityOf } from '../../tables/quantities.ts';
import {
  isStandardQuotaResource,
  validateAmount,
  validateQuotaResourceName,
} from '../../validation/resource-validation.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing } from '../fill-fields.ts';

type ResourceQuota = StoredObject<core.ResourceQuota>;

type Quantities = Readonly<Record<string, string>>;

const podAmounts = ['pods', 'cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory'];

/**
 * The scopes of quotas, with the standard resources that a quota can count in them. Pods without requests can only be
 * counted.
 */
const countedInScope = new Map<string, readonly string[]>([
  ['Terminating', podAmounts],
  ['NotTerminating', podAmounts],
  ['BestEffort', ['pods']],
  ['NotBestEffort', podAmounts],
  ['PriorityClass', podAmounts],
  ['CrossNamespacePodAffinity', podAmounts],
  ['VolumeAttributesClass', ['persistentvolumeclaims', 'requests.storage']],
]);

/** The scopes whose requirement can name classes. */
const scopesOfClasses = ['PriorityClass', 'VolumeAttributesClass'];

/** ResourceQuotas, which limit the total resources of all objects in a namespace. */
export const resourceQuotaKind = defineKind<ResourceQuota>('resourcequotas', {
  nameRule: dns1123Subdomain,
  defaults: (quota) => fillMissing(quota, { spec: {} }),
  initialStatus: () => ({}),
  warnings: (quota, old) => (old === undefined ? quotaWarnings(quota) : []),
  validate: ({ spec = {} }) => [
    ...validateHard(spec.hard, 'spec.hard'),
    ...validateScopes(spec),
    ...validateScopeSelector(spec),
  ],
  validateUpdate: ({ spec }, old) => {
    const now = spec?.scopes ?? [];
    const before = old.spec?.scopes ?? [];
    const isSame = now.every((scope) => before.includes(scope)) && before.every((scope) => now.includes(scope));
    return isSame ? [] : [invalid('spec.scopes', now, 'field is immutable')];
  },
  validateStatus: ({ status = {} }) => [
    ...validateHard(status.hard, 'status.hard'),
    ...validateHard(status.used, 'status.used'),
  ],
  table: kindTable([
    nameColumn,
    textColumn('Request', 'What is used of what may be requested, and counted.', (parts) => quotaCell(parts, false)),
    textColumn('Limit', 'What is used of what limits may come to.', (parts) => quotaCell(parts, true)),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** Returns the warnings about a quota that allows more requests than limits. */
function quotaWarnings({ spec }: { spec?: core.ResourceQuotaSpec }): string[] {
  const hard = spec?.hard ?? {};
  return ['cpu', 'memory', 'storage', 'ephemeral-storage'].flatMap((name) => {
    const isShort = hard[`requests.${name}`] === undefined && (name === 'cpu' || name === 'memory');
    const asked = isShort ? name : `requests.${name}`;
    const limited = `limits.${name}`;
    const request = hard[asked];
    const limit = hard[limited];
    if (request === undefined || limit === undefined) return [];
    if (compareQuantities(parseQuantity(request), parseQuantity(limit)) <= 0) return [];
    const most = `${limited} (${canonicalQuantity(limit)})`;
    return [`ResourceQuota ${asked} (${canonicalQuantity(request)}) should be less than ${most}`];
  });
}

function quotaCell({ status }: ObjectParts, ofLimits: boolean): string {
  return Object.keys(fieldsOf(status.hard))
    .sort()
    .filter((resource) => resource.startsWith('limits.') === ofLimits)
    .map((resource) => `${resource}: ${quantityOf(status.used, resource)}/${quantityOf(status.hard, resource)}`)
    .join(', ');
}

function validateHard(hard: Quantities | undefined, path: string): FieldError[] {
  return Object.entries(hard ?? {}).flatMap(([name, quantity]) => [
    ...validateQuotaResourceName(name, `${path}[${name}]`),
    ...validateAmount(name, quantity, `${path}[${name}]`),
  ]);
}

type QuotaSpec = NonNullable<ResourceQuota['spec']>;

/** Returns the standard resources of a quota that it cannot count in a scope. */
function resourcesOutside(scope: string, { hard = {} }: QuotaSpec): string[] {
  const counted = countedInScope.get(scope);
  if (counted === undefined) return [];
  return Object.keys(hard).filter((name) => isStandardQuotaResource(name) && !counted.includes(name));
}

const notCountable = 'unsupported scope applied to resource';

/** Validates the scopes that a selector names (`validateScopedResourceSelectorRequirement`). */
function validateScopeSelector(spec: QuotaSpec): FieldError[] {
  const { scopeSelector } = spec;
  const requirements = scopeSelector?.matchExpressions ?? [];
  const path = 'spec.scopeSelector.matchExpressions';
  const errors = requirements.flatMap((requirement) => [
    ...(countedInScope.has(requirement.scopeName)
      ? []
      : [invalid(`${path}.scopeName`, requirement.scopeName ?? '', 'unsupported scope')]),
    ...resourcesOutside(requirement.scopeName, spec).map(() => invalid(path, scopeSelector, notCountable)),
    ...validateScopeOperator(requirement, path),
  ]);
  const names = requirements.map(({ scopeName }) => scopeName);
  // Kubernetes shows the field `scopes` here, which is null if only the selector names scopes.
  return [...errors, ...conflictingScopes(names).map(() => invalid(path, spec.scopes, 'conflicting scopes'))];
}

function validateScopeOperator(
  { scopeName, operator = '', values = [] }: Partial<core.ScopedResourceSelectorRequirement>,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (
    scopeName !== undefined &&
    countedInScope.has(scopeName) &&
    !scopesOfClasses.includes(scopeName) &&
    operator !== 'Exists'
  ) {
    const detail =
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
    errors.push(invalid(`${path}.operator`, operator, detail));
  }
  switch (operator) {
    case 'In':
    case 'NotIn': {
      const detail = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
      return values.length > 0 ? errors : [...errors, required(`${path}.values`, detail)];
    }
    case 'Exists':
    case 'DoesNotExist': {
      const detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
      return values.length === 0 ? errors : [...errors, invalid(`${path}.values`, values, detail)];
    }
    default:
      return [...errors, invalid(`${path}.operator`, operator, 'not a valid selector operator')];
  }
}

function validateScopes(spec: QuotaSpec): FieldError[] {
  const names: readonly string[] = spec.scopes ?? [];
  const errors = names.flatMap((scope) => [
    ...(countedInScope.has(scope) ? [] : [invalid('spec.scopes', names, 'unsupported scope')]),
    ...resourcesOutside(scope, spec).map(() => invalid('spec.scopes', names, notCountable)),
  ]);
  return [...errors, ...conflictingScopes(names).map(() => invalid('spec.scopes', names, 'conflicting scopes'))];
}

/** Returns the pairs of scopes that no pod can be in at once. */
function conflictingScopes(names: readonly string[]): (readonly string[])[] {
  const opposites = [
    ['BestEffort', 'NotBestEffort'],
    ['Terminating', 'NotTerminating'],
  ] as const;
  return opposites.filter((pair) => pair.every((scope) => names.includes(scope)));
}
