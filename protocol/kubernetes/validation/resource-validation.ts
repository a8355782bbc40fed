/** The validation of compute resources: their names and quantities. */

import type * as core from '../../api-types/core-v1.ts';
import { ownField } from '../../copy-object.ts';
import { type FieldError, forbidden, invalid, required } from '../field-errors.ts';
import { validateClaimReferences } from '../kinds/core/pod/pod-claims.ts';
import { qualifiedName } from '../names.ts';
import { canonicalQuantity, compareQuantities, parseQuantity } from '../quantity.ts';
import { nameErrors } from './fields.ts';

const containerResources = new Set(['cpu', 'memory', 'ephemeral-storage']);
const countedResources = new Set([
  'pods',
  'resourcequotas',
  'services',
  'replicationcontrollers',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
]);
const standardResources = new Set([
  ...containerResources,
  ...countedResources,
  ...['requests.cpu', 'requests.memory', 'requests.ephemeral-storage', 'requests.storage', 'storage'],
  ...['limits.cpu', 'limits.memory', 'limits.ephemeral-storage'],
]);
const quotaResources = new Set([...standardResources].filter((name) => name !== 'storage'));

type Quantities = Readonly<Record<string, string>>;

const isHugePages = (name: string) => name.startsWith('hugepages-');
const isNative = (name: string) => !name.includes('/') || name.includes('kubernetes.io/');

/** Returns whether containers may have a higher limit of a resource than they request. */
export const isOvercommitAllowed = (name: string) => isNative(name) && !isHugePages(name);

/** Returns whether a resource is an extended one, which a device plug-in offers in whole units. */
export function isExtendedResource(name: string): boolean {
  return !isNative(name) && !name.startsWith('requests.') && qualifiedName(`requests.${name}`).length === 0;
}

/** Validates the resource name of a node, a claim or a limit. */
export function validateResourceName(name: string, path: string): FieldError[] {
  const wrong = nameErrors(qualifiedName, name, path);
  if (wrong.length > 0 || name.includes('/') || standardResources.has(name) || isHugePages(name)) return wrong;
  return [invalid(path, name, 'must be a standard resource type or fully qualified')];
}

/** Validates the resource name of a container's request or limit. */
export function validateContainerResourceName(name: string, path: string): FieldError[] {
  const wrong = validateResourceName(name, path);
  if (!name.includes('/')) {
    if (containerResources.has(name) || isHugePages(name)) return wrong;
    return [...wrong, invalid(path, name, 'must be a standard resource for containers')];
  }
  if (isNative(name) || isExtendedResource(name)) return wrong;
  return [...wrong, invalid(path, name, "doesn't follow extended resource name standard")];
}

/** Validates the resource name of a quota. */
export function validateQuotaResourceName(name: string, path: string): FieldError[] {
  const wrong = validateResourceName(name, path);
  if (name.includes('/') || isStandardQuotaResource(name)) return wrong;
  return [...wrong, invalid(path, name, 'must be a standard resource for quota')];
}

/** Returns whether a quota knows a resource by its short name. Others are counted as `count/RESOURCE`. */
export function isStandardQuotaResource(name: string): boolean {
  return quotaResources.has(name) || isHugePages(name) || name.startsWith('requests.hugepages-');
}

/** Validates the quantity of a resource. It may not be negative, and some resources need a whole number. */
export function validateAmount(name: string, quantity: string, path: string): FieldError[] {
  // Nearly all resources are cpu and memory, and written without a sign.
  if (containerResources.has(name) && !quantity.startsWith('-')) return [];
  const { nano } = parseQuantity(quantity);
  const errors: FieldError[] = [];
  if (nano < 0n) errors.push(invalid(path, canonicalQuantity(quantity), 'must be greater than or equal to 0'));
  const isCounted = countedResources.has(name) || isExtendedResource(name);
  if (isCounted && nano % 10n ** 9n !== 0n)
    errors.push(invalid(path, canonicalQuantity(quantity), 'must be an integer'));
  return errors;
}

/** Validates the requests, limits and claims of a container, or of a pod with the names that it may use. */
export function validateResources(
  resources: core.ResourceRequirements | undefined,
  path: string,
  podClaims: readonly core.PodResourceClaim[] = [],
  nameRule = validateContainerResourceName,
): FieldError[] {
  const limits = resources?.limits ?? {};
  const requests = resources?.requests ?? {};
  const errors = [
    ...Object.entries(limits).flatMap(([name, quantity]) =>
      validateQuantity(name, quantity, `${path}.limits[${name}]`, nameRule),
    ),
    ...Object.entries(requests).flatMap(([name, quantity]) => [
      ...validateQuantity(name, quantity, `${path}.requests[${name}]`, nameRule),
      ...validateRequest(name, quantity, limits, path),
    ]),
  ];
  const names = Object.keys({ ...limits, ...requests });
  if (names.some(isHugePages) && !names.includes('cpu') && !names.includes('memory')) {
    errors.push(forbidden(path, 'HugePages require cpu or memory'));
  }
  if (resources?.claims === undefined) return errors;
  return [...errors, ...validateClaimReferences(resources.claims, podClaims, `${path}.claims`)];
}

function validateQuantity(
  name: string,
  quantity: string,
  path: string,
  nameRule: typeof validateContainerResourceName,
): FieldError[] {
  const errors = [...nameRule(name, path), ...validateAmount(name, quantity, path)];
  if (!isHugePages(name)) return errors;
  const page = name.slice('hugepages-'.length);
  const isDivisible = parseQuantity(quantity).nano % parseQuantity(page).nano === 0n;
  const detail = `${canonicalQuantity(quantity)} is not positive integer multiple of ${name}`;
  return isDivisible ? errors : [...errors, invalid(path, canonicalQuantity(quantity), detail)];
}

function validateRequest(name: string, quantity: string, limits: Quantities, path: string): FieldError[] {
  const limit = ownField(limits, name);
  if (limit === undefined) {
    if (isOvercommitAllowed(name)) return [];
    return [required(`${path}.limits`, 'Limit must be set for non overcommitable resources')];
  }
  const order = compareQuantities(parseQuantity(quantity), parseQuantity(limit));
  const shown = canonicalQuantity(quantity);
  if (order !== 0 && !isOvercommitAllowed(name)) {
    return [invalid(`${path}.requests`, shown, `must be equal to ${name} limit of ${canonicalQuantity(limit)}`)];
  }
  if (order <= 0) return [];
  return [
    invalid(`${path}.requests`, shown, `must be less than or equal to ${name} limit of ${canonicalQuantity(limit)}`),
  ];
}
