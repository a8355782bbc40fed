/** The requests of a ResourceClaim. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { formatType } from '../../cel/cel-type.ts';
import { formatIssues } from '../../cel/syntax.ts';
import { type FieldError, invalid, notSupported, required, tooLong } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { byteLength, nameErrors } from '../../validation/fields.ts';
import { validateDriver } from './device-names.ts';
import { validateDeviceToleration, validateList, validateSet } from './device-rules.ts';
import { checkDeviceExpression } from './device-selector.ts';

type Request = Partial<resourcev1.ExactDeviceRequest>;

type Named = { readonly name?: string };

const maxRequests = 32;

const maxSubrequests = 8;

const maxSelectors = 32;

const maxParameterBytes = 10 * 1024;

const nameOf = ({ name = '' }: Named) => name;

/** Returns the names by which a claim can refer to its requests: `gpu`, or with an alternative, `gpu/small`. */
export function requestNames({ requests = [] }: resourcev1.DeviceClaim): string[] {
  return requests.flatMap((request) => [
    nameOf(request),
    ...(request.firstAvailable ?? []).map((one) => `${nameOf(request)}/${nameOf(one)}`),
  ]);
}

/** Validates the requests of a claim. */
export function validateRequests(requests: readonly resourcev1.DeviceRequest[], path: string): FieldError[] {
  return validateSet(requests, maxRequests, path, nameOf, validateRequest);
}

const oneOf = 'exactly one of `exactly` or `firstAvailable` is required';

function validateRequest(request: Partial<resourcev1.DeviceRequest>, path: string): FieldError[] {
  const { name, exactly, firstAvailable = [] } = request;
  const errors = nameErrors(dns1123Label, name, `${path}.name`);
  if (exactly !== undefined && firstAvailable.length > 0) {
    return [...errors, invalid(path, null, `${oneOf}, but multiple fields are set`)];
  }
  if (exactly !== undefined) return [...errors, ...validateDevices(exactly, `${path}.exactly`)];
  if (firstAvailable.length === 0) return [...errors, required(path, oneOf)];
  const validate = (one: resourcev1.DeviceSubRequest, here: string) => [
    ...nameErrors(dns1123Label, one.name, `${here}.name`),
    ...validateDevices(one, here),
  ];
  return [...errors, ...validateSet(firstAvailable, maxSubrequests, `${path}.firstAvailable`, nameOf, validate)];
}

function validateDevices(request: Request, path: string): FieldError[] {
  const { deviceClassName, selectors = [], allocationMode = '', count = 0, tolerations = [] } = request;
  const errors = deviceClassName
    ? nameErrors(dns1123Subdomain, deviceClassName, `${path}.deviceClassName`)
    : [required(`${path}.deviceClassName`)];
  errors.push(...validateSelectors(selectors, `${path}.selectors`));
  if (allocationMode === 'All' && count !== 0) {
    errors.push(invalid(`${path}.count`, count, "must not be specified when allocationMode is 'All'"));
  }
  if (allocationMode === 'ExactCount' && count <= 0)
    errors.push(invalid(`${path}.count`, count, 'must be greater than zero'));
  if (allocationMode !== 'All' && allocationMode !== 'ExactCount') {
    errors.push(notSupported(`${path}.allocationMode`, allocationMode, ['All', 'ExactCount']));
  }
  return [...errors, ...tolerations.flatMap((one, i) => validateDeviceToleration(one, `${path}.tolerations[${i}]`))];
}

/** Validates the selectors of devices, and that their expressions compile. */
export function validateSelectors(selectors: readonly resourcev1.DeviceSelector[], path: string): FieldError[] {
  return validateList(selectors, maxSelectors, path, ({ cel }, here) =>
    cel === undefined
      ? [required(`${here}.cel`)]
      : validateDeviceExpression(cel.expression ?? '', `${here}.cel.expression`),
  );
}

/** Validates a list of references to the requests of a claim. */
export function validateReferences(
  references: readonly string[],
  names: readonly string[],
  path: string,
): FieldError[] {
  const validate = (name: string, here: string) => validateReference(name, names, here);
  return validateSet(references, maxRequests, path, (name) => name, validate);
}

/** Validates a reference to a request of a claim. */
export function validateReference(name: string, names: readonly string[], path: string): FieldError[] {
  const detail =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  const parts = name.split('/');
  const errors = parts.length > 2 ? [] : parts.flatMap((part) => nameErrors(dns1123Label, part, path));
  return names.includes(name) ? errors : [...errors, invalid(path, name, detail)];
}

/** Validates the parameters for a driver. Their size is checked only when they are new. */
export function validateConfiguration(
  { opaque }: resourcev1.DeviceClassConfiguration,
  path: string,
  isNew = true,
): FieldError[] {
  if (opaque === undefined) return [required(`${path}.opaque`)];
  const { driver, parameters } = opaque as Partial<resourcev1.OpaqueDeviceConfiguration>;
  const size = isNew ? maxParameterBytes : Number.POSITIVE_INFINITY;
  return [
    ...validateDriver(driver, `${path}.opaque.driver`),
    ...validateJsonObject(parameters, size, `${path}.opaque.parameters`),
  ];
}

/** Validates data of a driver, which must be a JSON object. */
export function validateJsonObject(value: unknown, mostBytes: number, path: string): FieldError[] {
  if (value === undefined || value === null) return [required(path)];
  if (byteLength(JSON.stringify(value)) > mostBytes) return [tooLong(path, mostBytes)];
  if (typeof value === 'object' && !Array.isArray(value)) return [];
  return [invalid(path, '<value omitted>', 'must be a valid JSON object')];
}

const maxBytes = 10 * 1024;

/** Validates the expression of a selector. */
function validateDeviceExpression(text: string, path: string): FieldError[] {
  if (byteLength(text) > maxBytes) return [tooLong(path, maxBytes)];
  const checked = checkDeviceExpression(text);
  if (!('root' in checked)) return [invalid(path, text, `compilation failed: ${formatIssues(text, checked)}`)];
  const { type } = checked;
  if (type.kind === 'bool' || type.kind === 'dyn') return [];
  return [invalid(path, text, `must evaluate to bool or the unknown type, not ${formatType(type)}`)];
}
