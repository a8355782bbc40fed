/** The devices in ResourceSlices: their attributes, capacities, taints, counters and nodes. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import { type FieldError, invalid, required, tooLong, tooMany } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { byteLength, nameErrors } from '../../validation/fields.ts';
import { validateNodeSelector } from '../core/pod/affinity-validation.ts';
import { validateCapacity } from './device-capacity.ts';
import { validateAttributeName } from './device-names.ts';
import { validateBindingConditions, validateDeviceTaint, validateList, validateSet } from './device-rules.ts';

type Device = resourcev1.Device;

const maxAttributes = 32;
const maxValueLength = 64;
const maxTaints = 16;
const maxCounterSets = 2;
const maxCounters = 32;

/** Validates a device. `old` is the device of the same name before an update. */
export function validateDevice(
  device: Device,
  old: Device | undefined,
  choosesNode: boolean,
  path: string,
): FieldError[] {
  const { name, attributes = {}, capacity = {}, taints = [], consumesCounters = [] } = device;
  const errors = nameErrors(dns1123Label, name, `${path}.name`);
  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  if (count > maxAttributes) {
    errors.push(invalid(path, count, `the total number of attributes and capacities must not exceed ${maxAttributes}`));
  }
  for (const [key, value] of Object.entries(attributes)) {
    errors.push(...validateAttributeName(key, `${path}.attributes`));
    errors.push(...validateAttribute(value, `${path}.attributes[${key}]`));
  }
  for (const [key, value] of Object.entries(capacity)) {
    errors.push(...validateAttributeName(key, `${path}.capacity`));
    errors.push(...validateCapacity(value, device.allowMultipleAllocations === true, `${path}.capacity[${key}]`));
  }
  if (old === undefined || !deepEqual(old.taints ?? [], taints)) {
    errors.push(...validateList(taints, maxTaints, `${path}.taints`, validateDeviceTaint));
  }
  const setOf = ({ counterSet = '' }: Partial<resourcev1.DeviceCounterConsumption>) => counterSet;
  const validate = (one: resourcev1.DeviceCounterConsumption, here: string) =>
    validateCounters(one.counterSet, 'counterSet', one.counters, here);
  return [
    ...errors,
    ...validateSet(consumesCounters, maxCounterSets, `${path}.consumesCounters`, setOf, validate),
    ...(choosesNode ? validateNode(device, path) : validateNoNode(device, path)),
    ...validateBindingConditions(device, path),
  ];
}

/** Validates a set of counters, or what a device consumes of one. `field` has the name of the set. */
export function validateCounters(
  name: string | undefined,
  field: string,
  counters: Readonly<Record<string, resourcev1.Counter>> = {},
  path: string,
): FieldError[] {
  const errors = name ? nameErrors(dns1123Label, name, `${path}.${field}`) : [required(`${path}.${field}`)];
  const keys = Object.keys(counters);
  const here = `${path}.counters`;
  if (keys.length === 0) return [...errors, required(here)];
  if (keys.length > maxCounters) return [...errors, tooMany(here, keys.length, maxCounters)];
  return [...errors, ...keys.flatMap((key) => nameErrors(dns1123Label, key, here))];
}

const byDevice = 'is set to true in the ResourceSlice spec';
const nodeFields = ['nodeName', 'nodeSelector', 'allNodes'] as const;

/** Validates that a device says in one way on which nodes it is. */
function validateNode(device: Device, path: string): FieldError[] {
  const { nodeName, nodeSelector, allNodes } = device;
  const errors: FieldError[] = [];
  if (nodeName === '') errors.push(invalid(`${path}.nodeName`, '', 'must not be empty'));
  if (nodeName) errors.push(...nameErrors(dns1123Subdomain, nodeName, `${path}.nodeName`));
  if (nodeSelector !== undefined) errors.push(...validateNodeSelector(nodeSelector, `${path}.nodeSelector`));
  if (allNodes === false) errors.push(invalid(`${path}.allNodes`, false, 'must be either unset or set to true'));
  const fields = nodeFields.filter((field) => device[field]).map((field) => `\`${field}\``);
  const detail = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when \`perDeviceNodeSelection\` ${byDevice}`;
  if (fields.length === 0) errors.push(required(path, detail));
  if (fields.length > 1) errors.push(invalid(path, `{${fields.join(', ')}}`, detail));
  return errors;
}

function validateNoNode(device: Device, path: string): FieldError[] {
  if (nodeFields.every((field) => device[field] === undefined)) return [];
  const detail = `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if \`perDeviceNodeSelection\` ${byDevice}`;
  return [invalid(path, null, detail)];
}

/** Matches a version as semver.org 2.0.0 defines it. */
const semanticVersion =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(\.(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*)?(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?$/;

function validateAttribute(attribute: resourcev1.DeviceAttribute, path: string): FieldError[] {
  const { string, version } = attribute;
  const errors: FieldError[] = [];
  if (byteLength(string ?? '') > maxValueLength) errors.push(tooLong(`${path}.string`, maxValueLength));
  if (version !== undefined && !semanticVersion.test(version)) {
    errors.push(invalid(`${path}.version`, version, 'must be a string compatible with semver.org spec 2.0.0'));
  }
  if (byteLength(version ?? '') > maxValueLength) errors.push(tooLong(`${path}.version`, maxValueLength));
  const count = Object.keys(attribute).length;
  if (count === 1) return errors;
  return [...errors, invalid(path, count === 0 ? '' : attribute, 'exactly one value must be specified')];
}
