/** The status of ResourceClaims: the allocated devices, what drivers say about them, and who uses the claim. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { type FieldError, forbidden, invalid, notSupported, required, tooLong, tooMany } from '../../field-errors.ts';
import { dns1123Label } from '../../names.ts';
import { validateConditions } from '../../validation/condition-validation.ts';
import { byteLength, nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { validateInterfaceAddress } from '../../validation/ip-validation.ts';
import { validateNodeSelector } from '../core/pod/affinity-validation.ts';
import {
  requestNames,
  validateConfiguration,
  validateJsonObject,
  validateReference,
  validateReferences,
} from './claim-requests.ts';
import { validateDriver, validatePool } from './device-names.ts';
import { validateBindingConditions, validateList, validateSet } from './device-rules.ts';

type ClaimStatus = resourcev1.ResourceClaimStatus;
type DeviceStatus = Partial<resourcev1.AllocatedDeviceStatus>;

const maxConsumers = 256;
const maxResults = 32;
const maxConfigurations = 64;
const maxConditions = 8;
const maxDataBytes = 10 * 1024;
const maxAddresses = 16;

/** Returns what identifies an allocated device, or a share of one. */
function deviceKey({ driver = '', pool = '', device = '', shareID = '' }: DeviceStatus): string {
  return [driver, pool, device, shareID].join(' ');
}

function allocatedDevices({ allocation }: ClaimStatus): Set<string> {
  return new Set(allocation?.devices?.results?.map(deviceKey));
}

/** Removes what drivers have said about devices that are no longer allocated. */
export function withoutDeallocated(status: ClaimStatus, old: ClaimStatus): ClaimStatus {
  const now = allocatedDevices(status);
  const before = allocatedDevices(old);
  const isGone = (device: DeviceStatus) => before.has(deviceKey(device)) && !now.has(deviceKey(device));
  if (status.devices === undefined || !status.devices.some(isGone)) return status;
  const { devices, ...rest } = status;
  const kept = devices.filter((device) => !isGone(device));
  return kept.length === 0 ? rest : { ...rest, devices: kept };
}

/** Validates the status of a claim. An allocation cannot change; it can only be removed. */
export function validateClaimStatus(
  status: ClaimStatus,
  old: ClaimStatus,
  claim: resourcev1.DeviceClaim,
  isDeleted: boolean,
): FieldError[] {
  const { allocation, devices = [], reservedFor = [] } = status;
  const allocated = allocatedDevices(status);
  const uidOf = ({ uid = '' }: Partial<resourcev1.ResourceClaimConsumerReference>) => uid;
  const errors = [
    ...validateSet(reservedFor, maxConsumers, 'status.reservedFor', uidOf, validateConsumer),
    ...validateSet(
      devices,
      Number.POSITIVE_INFINITY,
      'status.devices',
      deviceKey,
      (device, path) => validateDeviceStatus(device, allocated, path),
      ({ driver, pool, device, shareID }) => ({ driver, pool, device, shareID }),
    ),
  ];
  if (reservedFor.length > 0 && allocation === undefined) {
    errors.push(forbidden('status.reservedFor', 'may not be specified when `allocated` is not set'));
  } else if (isDeleted) {
    const known = new Set(old.reservedFor?.map(uidOf));
    const detail = 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
    if (reservedFor.some((one) => !known.has(uidOf(one)))) errors.push(forbidden('status.reservedFor', detail));
  }
  if (allocation === undefined) return errors;
  if (old.allocation === undefined) return [...errors, ...validateAllocation(allocation, requestNames(claim))];
  return [...errors, ...validateImmutableField(allocation, old.allocation, 'status.allocation')];
}

function validateConsumer(consumer: Partial<resourcev1.ResourceClaimConsumerReference>, path: string): FieldError[] {
  const fields = ['resource', 'name', 'uid'] as const;
  return fields.filter((field) => !consumer[field]).map((field) => required(`${path}.${field}`));
}

function validateDevice({ driver, pool, device, shareID }: DeviceStatus, path: string): FieldError[] {
  return [
    ...validateDriver(driver, `${path}.driver`),
    ...validatePool(pool, `${path}.pool`),
    ...nameErrors(dns1123Label, device, `${path}.device`),
    ...(shareID === undefined ? [] : validateUid(shareID, `${path}.shareID`)),
  ];
}

function validateUid(uid: string, path: string): FieldError[] {
  if (/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(uid)) return [];
  const refuse = (detail: string) => [invalid(path, uid, detail)];
  const problem = ![32, 36, 38, 45].includes(uid.length)
    ? `invalid UUID length: ${uid.length}`
    : /^[0-9a-f]{8}-?([0-9a-f]{4}-?){3}[0-9a-f]{12}$/i.test(uid)
      ? undefined
      : 'invalid UUID format';
  if (problem !== undefined) return refuse(`error validating uid: ${problem}`);
  return refuse(
    'uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters',
  );
}

function validateDeviceStatus(device: DeviceStatus, allocated: ReadonlySet<string>, path: string): FieldError[] {
  const { conditions = [], data, networkData = {} } = device;
  const { interfaceName = '', hardwareAddress = '', ips = [] } = networkData;
  const errors = validateDevice(device, path);
  if (!allocated.has(deviceKey(device))) errors.push(invalid(path, null, 'must be an allocated device in the claim'));
  if (conditions.length > maxConditions) {
    errors.push(tooMany(`${path}.conditions`, conditions.length, maxConditions));
  }
  errors.push(...validateConditions(conditions, `${path}.conditions`));
  if (data !== undefined) errors.push(...validateJsonObject(data, maxDataBytes, `${path}.data`));
  const here = `${path}.networkData`;
  if (byteLength(interfaceName) > 256) errors.push(tooLong(`${here}.interfaceName`, 256));
  if (byteLength(hardwareAddress) > 128) errors.push(tooLong(`${here}.hardwareAddress`, 128));
  return [...errors, ...validateSet(ips, maxAddresses, `${here}.ips`, (ip) => ip, validateInterfaceAddress)];
}

function validateAllocation(
  { devices = {}, nodeSelector }: resourcev1.AllocationResult,
  names: readonly string[],
): FieldError[] {
  const path = 'status.allocation';
  const { results = [], config = [] } = devices;
  return [
    ...validateList(results, maxResults, `${path}.devices.results`, (result, here) => [
      ...validateReference(result.request ?? '', names, `${here}.request`),
      ...validateDevice(result, here),
      ...validateBindingConditions(result, here),
    ]),
    ...validateList(config, maxConfigurations, `${path}.devices.config`, (one, here) => [
      ...validateSource(one.source, `${here}.source`),
      ...validateReferences(one.requests ?? [], names, `${here}.requests`),
      ...validateConfiguration(one, here),
    ]),
    ...(nodeSelector === undefined ? [] : validateNodeSelector(nodeSelector, `${path}.nodeSelector`)),
  ];
}

function validateSource(source: string | undefined, path: string): FieldError[] {
  if (!source) return [required(path)];
  const sources = ['FromClaim', 'FromClass'];
  return sources.includes(source) ? [] : [notSupported(path, source, sources)];
}
